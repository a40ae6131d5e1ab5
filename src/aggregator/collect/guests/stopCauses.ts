import type { Clock } from '../../../base/clock.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { UnexpectedStop } from '../../../contract/model/guests/unexpectedStop.ts';
import { parseGuestHardware } from '../../../pve/guestHardware.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import type { GuestConfigView } from '../guestConfigs/guestConfigView.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';

/** Covers the time in which an alarm lists the guests that have not started since their node's return. */
const recentBootMs = 15 * 60_000;

/** Reads the `onboot` setting of guests that have stopped unexpectedly, or are stopped on a node that has just booted. */
export class StopCauses {
  readonly #startsOnBoot: GuestConfigView<boolean>;
  /** The last known `onboot` setting of each stopped guest, which keeps its severity while the guest is hidden. */
  #lastSettings = new Map<number, boolean | undefined>();
  #stoppedAfterBoot: readonly number[] = [];
  readonly #clock: Clock;

  constructor(cache: GuestConfigCache) {
    this.#clock = cache.clock;
    this.#startsOnBoot = cache.backgroundView<boolean>({
      refreshAfterMs: 30 * 60_000,
      derive: (config, { kind }) => parseGuestHardware(kind, config)?.startsOnBoot ?? null,
    });
  }

  /** The stopped guests on nodes that have just booted, if they are known not to start at boot. */
  get stayingOff(): number[] {
    return this.#stoppedAfterBoot.filter((vmid) => this.#settingOf(vmid) === false);
  }

  /** Selects the guests to read from the cluster's latest records. */
  update({ clusters: [cluster], nodes, guests }: FleetRecords): void {
    if (cluster === undefined) return;
    const vmids = new Set([...cluster.unexplainedStops, ...cluster.unexpectedStops.map(({ vmid }) => vmid)]);
    this.#lastSettings = new Map([...vmids].map((vmid) => [vmid, this.#settingOf(vmid)]));
    const sinceMs = this.#clock.now() - recentBootMs;
    const booted = new Set<string | null>(
      nodes.flatMap(({ name, online, bootedAtMs }) => (online && (bootedAtMs ?? 0) > sinceMs ? name : [])),
    );
    const isStoppedAfterBoot = ({ node, status, template }: Guest): boolean =>
      status === 'stopped' && !template && booted.has(node);
    const stopped = guests.filter(
      (guest): guest is Guest & GuestLocation =>
        (vmids.has(guest.vmid) || isStoppedAfterBoot(guest)) &&
        guest.haManaged !== 'managed' &&
        guest.kind !== 'unknown' &&
        guest.node !== null,
    );
    this.#stoppedAfterBoot = stopped.filter(isStoppedAfterBoot).map(({ vmid }) => vmid);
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
