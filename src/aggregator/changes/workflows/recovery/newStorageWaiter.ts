import { type Clock, delay } from '../../../../base/clock.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';

/** Proxmox updates the status of its storages every ten seconds. */
const maxWaitMs = 14_000;
const intervalMs = 2_000;

/** Delays the plan for an empty host until Proxmox reports the storages that were just added to it. */
export class NewStorageWaiter {
  readonly #clock: Clock;
  /** By cluster, the storages that stayed inactive. They do not delay the next plan. */
  readonly #inactive = new Map<string, readonly string[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns a probe with the cluster's facts after the wait. Rejects with `HttpFailure`. */
  async probe({ key, api }: IntentCluster): Promise<ClusterProbe> {
    for (let waitedMs = 0; ; waitedMs += intervalMs) {
      const probe = new ClusterProbe(api);
      const { guests, storages } = await probe.facts();
      const inactive = storages.flatMap(({ storage, available }) =>
        available || guests.size > 0 ? [] : storage,
      );
      if (waitedMs >= maxWaitMs || inactive.every((name) => this.#inactive.get(key)?.includes(name))) {
        this.#inactive.set(key, inactive);
        return probe;
      }
      await delay(this.#clock, intervalMs);
    }
  }
}
