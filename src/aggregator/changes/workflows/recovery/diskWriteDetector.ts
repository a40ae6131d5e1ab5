import { type Clock, delay } from '../../../../base/clock.ts';
import { minuteMs } from '../../../../base/units.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { blocked, type CheckResult } from '../../checks/findings/checkResult.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { readClusterTime } from '../../facts/clusterTime.ts';
import type { DraftPlan } from './planRecovery.ts';
import { sharedDiskMessages as messages } from './sharedDiskMessages.ts';

/** How long a disk with a recent time is watched, unless an earlier plan has read it. */
const watchMs = 10_000;
const intervalMs = 5_000;
const recentMs = 2 * minuteMs;
/** A guest that is nearly idle writes about once a minute. */
const quietMs = minuteMs;
/** A change since an older sample may have ended long ago. */
const maxSampleAgeMs = 5 * minuteMs;

/** A shared disk that only an offline node could write. */
interface WatchedDisk {
  /** Differs for each outage, and after a move of the guest. */
  readonly key: string;
  readonly lostNode: string;
  readonly guest: string;
  readonly volume: string;
  /** The list that has it, on an online node. */
  readonly query: { readonly node: string; readonly storage: string; readonly content: 'images' | 'rootdir' };
}

/** Its times are monotonic, except for `ctime`. */
interface Sample {
  readonly ctime: number;
  readonly firstReadMs: number;
  readonly lastReadMs: number;
  readonly changedAtMs: number | undefined;
}

/**
 * Detects an offline node that still writes to shared storage. The `ctime` of an image file changes with each write. LVM
 * reports the time of creation, and Ceph RBD and ZFS report none. A file server sets that time by its own clock, so only a
 * change between two reads counts as a write. An idle or unreadable disk proves nothing.
 */
export class DiskWriteDetector {
  readonly #clock: Clock;
  readonly #samples = new Map<string, Sample>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the blocker of a plan whose lost node still writes to a disk. It may wait up to ten seconds. */
  async check(plan: DraftPlan): Promise<CheckResult[]> {
    const { isDrill, choices, copies, probe: target } = plan.context;
    if (isDrill) return [];
    const probe = choices.source === choices.target ? target : await copies.probeOf(choices.source);
    const facts = probe && (await orNull(probe.facts()));
    const disks = facts ? listDisks(plan, facts) : [];
    if (probe === null || disks.length === 0) return [];
    for (const [key, { lastReadMs }] of this.#samples)
      if (this.#ageOf(lastReadMs) > maxSampleAgeMs) this.#samples.delete(key);
    const clusterMs = (await readClusterTime(probe.api)) ?? this.#clock.now();
    for (let waitedMs = 0; ; waitedMs += intervalMs) {
      await this.#read(probe.api, disks);
      const written = disks.find(({ key }) => this.#ageOf(this.#samples.get(key)?.changedAtMs) < quietMs);
      if (written !== undefined) {
        const { lostNode: node, guest, volume } = written;
        return [blocked('disk_in_use', messages.diskIsWritten({ node, guest, volume }))];
      }
      const isUndecided = disks
        .flatMap(({ key }) => this.#samples.get(key) ?? [])
        .some(
          ({ ctime, firstReadMs }) =>
            ctime * 1000 > clusterMs - recentMs && this.#ageOf(firstReadMs) < watchMs,
        );
      if (!isUndecided || waitedMs >= watchMs) return [];
      await delay(this.#clock, intervalMs);
    }
  }

  #ageOf(monotonicMs = Number.NEGATIVE_INFINITY): number {
    return this.#clock.monotonicMs() - monotonicMs;
  }

  async #read(api: ClusterApi, disks: readonly WatchedDisk[]): Promise<void> {
    const queries = new Map(disks.map(({ query }) => [`${query.storage} ${query.content}`, query]));
    const lists = await Promise.all(
      [...queries.values()].map((query) => orNull(pveApi.storageContent.read(api, query))),
    );
    const times = new Map(
      lists.flatMap((list) => list?.rows ?? []).map(({ volid, ctime }) => [volid, ctime]),
    );
    const nowMs = this.#clock.monotonicMs();
    for (const { key, volume } of disks) {
      const ctime = times.get(volume);
      if (ctime == null) continue;
      const last = this.#samples.get(key);
      this.#samples.set(key, {
        // A slow reply to another plan must not set the time back.
        ctime: Math.max(ctime, last?.ctime ?? ctime),
        firstReadMs: last?.firstReadMs ?? nowMs,
        lastReadMs: nowMs,
        changedAtMs: last !== undefined && ctime > last.ctime ? nowMs : last?.changedAtMs,
      });
    }
  }
}

/** Lists the disks of all guests of the plan's lost nodes, because a write by any of them shows that its node runs. */
function listDisks(
  { context: { saved, sources, choices }, drafts }: DraftPlan,
  facts: ClusterFacts,
): WatchedDisk[] {
  const online = new Set(facts.nodes.flatMap(({ name, online }) => (online === true ? name : [])));
  const lostNodes = new Set(
    drafts
      .flatMap(({ status, move, guest }) => (status === 'ready' ? (move?.from ?? guest.node ?? []) : []))
      .filter((node) => !online.has(node)),
  );
  const movedFrom = new Map(drafts.map(({ guest, move }) => [guest.vmid, move?.from]));
  const usedElsewhere = new Set<string>();
  const disks: WatchedDisk[] = [];
  for (const { vmid, profile } of saved.guests) {
    const row = facts.guests.get(vmid);
    if (row?.node == null) continue;
    const lostNode = (row.status === 'stopped' ? movedFrom.get(vmid) : undefined) ?? row.node;
    for (const { volume, storage } of profile?.disks ?? []) {
      if (!lostNodes.has(lostNode)) {
        usedElsewhere.add(volume);
        continue;
      }
      const place = facts.storages.find(
        (each) => each.storage === storage && each.shared && each.available && online.has(each.node),
      );
      if (place === undefined) continue;
      const key = JSON.stringify([
        choices.source,
        sources.offlineSinceMs(choices.source, lostNode),
        row.node,
        volume,
      ]);
      const content = row.kind === 'lxc' ? 'rootdir' : 'images';
      disks.push({
        key,
        lostNode,
        guest: guestLabel(row),
        volume,
        query: { node: place.node, storage: place.storage, content },
      });
    }
  }
  return disks.filter(({ volume }) => !usedElsewhere.has(volume));
}
