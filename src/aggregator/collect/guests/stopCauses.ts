import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { UnexpectedStop } from '../../../contract/model/guests/unexpectedStop.ts';
import { parseGuestHardware } from '../../../pve/guestHardware.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import type { GuestConfigView } from '../guestConfigs/guestConfigView.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';

/** Reads the `onboot` setting of guests that have stopped unexpectedly, which determines the severity. */
export class StopCauses {
  readonly #startsOnBoot: GuestConfigView<boolean>;
  /** The last known `onboot` setting of each stopped guest, which keeps its severity while the guest is hidden. */
  #lastSettings = new Map<number, boolean | undefined>();

  constructor(cache: GuestConfigCache) {
    this.#startsOnBoot = cache.backgroundView<boolean>({
      refreshAfterMs: 30 * 60_000,
      derive: (config, { kind }) => parseGuestHardware(kind, config)?.startsOnBoot ?? null,
    });
  }

  /** Selects the guests to read from the cluster's latest records. */
  update({ clusters: [cluster], nodes, guests }: FleetRecords): void {
    if (cluster === undefined) return;
    const vmids = new Set([...cluster.unexplainedStops, ...cluster.unexpectedStops.map(({ vmid }) => vmid)]);
    this.#lastSettings = new Map([...vmids].map((vmid) => [vmid, this.#settingOf(vmid)]));
    const stopped = guests.filter(
      (guest): guest is Guest & GuestLocation =>
        vmids.has(guest.vmid) &&
        guest.haManaged !== 'managed' &&
        guest.kind !== 'unknown' &&
        guest.node !== null,
    );
    const onlineNodes = new Set(nodes.filter(({ online }) => online).map(({ name }) => name));
    const unread = stopped.filter(
      ({ vmid, node }) => onlineNodes.has(node) && !this.#startsOnBoot.entries.has(vmid),
    );
    this.#startsOnBoot.setGuests(
      stopped,
      { onlineNodes, isReadable: cluster.freshness.error === null },
      unread.map(({ vmid }) => vmid),
    );
  }

  /** Adds the setting to the confirmed stops. */
  describe(stops: readonly UnexpectedStop[]): UnexpectedStop[] {
    return stops.map((stop) => {
      const startsOnBoot = this.#settingOf(stop.vmid);
      return startsOnBoot === undefined ? stop : { ...stop, startsOnBoot };
    });
  }

  #settingOf(vmid: number): boolean | undefined {
    return this.#startsOnBoot.entries.get(vmid)?.value ?? this.#lastSettings.get(vmid);
  }
}
