import { plainText } from '../../../base/text.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { UnexpectedStop } from '../../../contract/model/guests/unexpectedStop.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { parseGuestHardware } from '../../../pve/guestHardware.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import type { GuestConfigView } from '../guestConfigs/guestConfigView.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';
import type { KnownMetadata } from '../model/recordInputs.ts';

/** Collects what explains why a guest is not running: the error of its last start, and its `onboot` setting. */
export class StopCauses {
  readonly #startsOnBoot: GuestConfigView<boolean>;
  /** The last start of each guest, if it failed. It is kept after it has dropped out of the task list. */
  readonly #failedStarts = new Map<number, ClusterTask>();

  /** The last known `onboot` setting of each stopped guest, which keeps its severity while the guest is hidden. */
  #lastSettings = new Map<number, boolean | undefined>();

  constructor(cache: GuestConfigCache) {
    this.#startsOnBoot = cache.backgroundView<boolean>({
      refreshAfterMs: 30 * 60_000,
      derive: (config, { kind }) => parseGuestHardware(kind, config)?.startsOnBoot ?? null,
    });
  }

  /** Processes the cluster's task list. */
  recordTasks(tasks: readonly ClusterTask[]): void {
    const starts = tasks.filter(({ type }) => type === 'qmstart' || type === 'vzstart');
    for (const task of starts.sort((a, b) => a.startMs - b.startMs)) {
      const { vmid, status, startMs, endMs } = task;
      if (
        vmid === null ||
        status === null ||
        endMs === null ||
        startMs < (this.#failedStarts.get(vmid)?.startMs ?? 0)
      )
        continue;
      if (/^(?:OK$|WARNINGS)|already running/.test(status)) this.#failedStarts.delete(vmid);
      else this.#failedStarts.set(vmid, task);
    }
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
    if (this.#failedStarts.size === 0) return;
    const notRunning = new Set(guests.filter(({ status }) => status !== 'running').map(({ vmid }) => vmid));
    const unlisted = unlistedVmids(cluster);
    for (const vmid of this.#failedStarts.keys())
      if (!notRunning.has(vmid) && !unlisted.has(vmid)) this.#failedStarts.delete(vmid);
  }

  /** Returns the fields of the cluster's record, given the confirmed stops. */
  describe(stops: readonly UnexpectedStop[]): Pick<KnownMetadata, 'unexpectedStops' | 'failedStarts'> {
    return {
      unexpectedStops: stops.map((stop) => {
        const startsOnBoot = this.#settingOf(stop.vmid);
        return startsOnBoot === undefined ? stop : { ...stop, startsOnBoot };
      }),
      failedStarts: [...this.#failedStarts].map(([vmid, { status }]) => ({
        vmid,
        error: plainText(status ?? '', 200),
      })),
    };
  }

  #settingOf(vmid: number): boolean | undefined {
    return this.#startsOnBoot.entries.get(vmid)?.value ?? this.#lastSettings.get(vmid);
  }
}
