import * as z from 'zod';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import type { FleetIdentities } from './fleetIdentities.ts';

/** A running guest, with the guest of another cluster that has its identity. */
export const duplicateGuestSchema = z.object({
  vmid: z.number(),
  mac: z.string(),
  other: z.object({ cluster: z.string(), vmid: z.number() }),
});

const intervalMs = 60_000;
/** An older configuration raises no alarm, because the address may have been changed since. */
const maxAgeMs = 2 * intervalMs;

/** Finds the guests that also run on another cluster, as when a lost cluster returns after their recovery. */
export class DuplicateGuestCheck implements BackgroundCheck {
  duplicates: z.infer<typeof duplicateGuestSchema>[] = [];
  readonly #options: CheckOptions;
  readonly #fleet: FleetIdentities;
  /** Reads the configurations of suspects again, by VMID. */
  readonly #poller: KeyedPoller<true>;
  #guests: readonly Guest[] = [];

  constructor(options: CheckOptions, fleet: FleetIdentities) {
    this.#options = options;
    this.#fleet = fleet;
    this.#poller = new KeyedPoller({
      ...options,
      intervalMs: () => intervalMs,
      read: (vmid) => this.#read(Number(vmid)),
    });
  }

  update({ records }: CheckInput): Promise<void> {
    const fleet = this.#fleet;
    const cluster = records.clusters[0]?.key ?? '';
    const nowMs = this.#options.clock.monotonicMs();
    const pairs = fleet.pairsOf(cluster);
    const running = pairs.filter(({ own, other }) => fleet.isRunning(own) && fleet.isRunning(other));
    this.#guests = records.guests;
    this.duplicates = this.duplicates.filter(({ vmid, other }) => {
      const both = [{ cluster, vmid }, other];
      const isPair = pairs.some((pair) => pair.own.vmid === vmid && pair.other.cluster === other.cluster);
      return (
        both.every((guest) => fleet.isRunning(guest) !== false) &&
        (isPair || !both.every((guest) => fleet.has(guest)))
      );
    });
    for (const { own, other, mac } of running) {
      const isCurrent = nowMs - Math.min(own.readAtMs, other.readAtMs) < maxAgeMs;
      if (isCurrent && !this.duplicates.some(({ vmid }) => vmid === own.vmid))
        this.duplicates.push({ vmid: own.vmid, mac, other: { cluster: other.cluster, vmid: other.vmid } });
    }
    const suspects = [...running.map(({ own }) => own), ...this.duplicates];
    return this.#poller.readDue([...new Set(suspects.map(({ vmid }) => String(vmid)))]);
  }

  /** Returns none, because a finding stays until both configurations disprove it. */
  gaps(): CheckGap[] {
    return [];
  }

  async #read(vmid: number): Promise<true | null> {
    const { get, clock } = this.#options;
    const guest = this.#guests.find((other) => other.vmid === vmid);
    if (guest?.node == null || guest.kind === 'unknown') return null;
    const config = await pveApi.guestConfig.read(get, {
      node: guest.node,
      kind: guest.kind,
      vmid,
      current: 1,
    });
    this.#fleet.record({ cluster: guest.cluster, vmid }, config, clock.monotonicMs());
    return true;
  }
}
