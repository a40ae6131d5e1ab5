import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../../base/clock.ts';
import type { IntentStore } from '../../../store/repositories/intentStore.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';

/** How long a user may take to confirm a plan. */
const holdMs = 10 * 60_000;
/** How long other aggregators avoid the VMID. The store allows no longer lease. */
const leaseMs = 4 * 60_000;

/** Keeps two plans from choosing the same VMID before either has been started. */
export class PlannedVmids {
  readonly #clock: Clock;
  readonly #leases: IntentStore['leases'];
  readonly #heldUntilMs = new Map<string, number>();

  constructor(clock: Clock, leases: IntentStore['leases']) {
    this.#leases = leases;
    this.#clock = clock;
  }

  /** Returns a free VMID that no recent plan has, and adds it to `excluded`. Rejects with `HttpFailure`. */
  async take(cluster: string, probe: ClusterProbe, excluded: Set<number | null>): Promise<number> {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, untilMs] of this.#heldUntilMs) if (untilMs <= nowMs) this.#heldUntilMs.delete(key);
    const isHeld = (vmid: number | null): boolean => this.#heldUntilMs.has(`${cluster}/${vmid}`);
    for (;;) {
      const vmid = await probe.nextVmid({ has: (candidate) => excluded.has(candidate) || isHeld(candidate) });
      // Another plan may have taken it during the check.
      if (isHeld(vmid)) continue;
      this.#heldUntilMs.set(`${cluster}/${vmid}`, nowMs + holdMs);
      excluded.add(vmid);
      if (await this.#leases.claim(`vmid:${cluster}/${vmid}`, randomUUID(), leaseMs)) return vmid;
    }
  }
}
