import {
  findAbsentVmids,
  observeVmids,
  type TaskFacts,
} from '../../../src/aggregator/collect/vmids/observeVmids.ts';
import { readTaskFacts } from '../../../src/aggregator/collect/vmids/readTaskFacts.ts';
import type { IdChange } from '../../../src/aggregator/collect/vmids/relateGuests.ts';
import { findDiskProof } from '../../../src/aggregator/collect/vmids/survivingDisks.ts';
import { emptyLedger, type VmidLedger, withProof } from '../../../src/aggregator/collect/vmids/vmidLedger.ts';
import { VmidTimelines } from '../../../src/aggregator/collect/vmids/vmidTimeline.ts';
import { type GuestIdentity, generatedIdsOf } from '../../../src/pve/guestIdentity.ts';
import { type TrueTask, vmid, type World } from './world.ts';

/** An aggregator that looks at a world now and then, with the pure functions that the collector uses. */
export interface Observer {
  readonly ledger: VmidLedger;
  /** The history of the settings, which takes every other configuration under a VMID for an edit. */
  readonly idChanges: readonly IdChange[];
  readonly last: { readonly identity: GuestIdentity; readonly atMs: number } | null;
  /** The times at which it has seen that VMID 100 is free, or that it may have changed hands. */
  readonly breaksSeconds: readonly number[];
  /** How many restores it has read about. A reinstallation erases the others. */
  readonly restoreCount: number;
  readonly hasSeenCopyGo?: boolean;
  readonly hasSeenCopy?: boolean;
}

export const newObserver: Observer = {
  ledger: emptyLedger,
  idChanges: [],
  last: null,
  breaksSeconds: [],
  restoreCount: 0,
};

const factsByTask = new WeakMap<TrueTask, TaskFacts>();

/** Reads the logs of a world's new tasks. */
export async function readLogs({ tasks }: World): Promise<void> {
  const get = async (path: string) => {
    const { log = '' } = tasks.find(({ upid }) => path.includes(encodeURIComponent(upid))) ?? {};
    return [{ n: 1, t: log }];
  };
  for (const task of tasks.filter((each) => !factsByTask.has(each)))
    factsByTask.set(
      task,
      await readTaskFacts(emptyLedger, {
        api: get,
        tasks: [task],
        backupTasks: () => tasks.filter(({ type }) => type === 'vzdump'),
        reachesBackTo: (seconds) => (tasks[0]?.startMs ?? 0) <= seconds * 1000,
        maxLogs: 1,
      }),
    );
}

/** @param hasPaused whether it has restarted or lost the connection since its last look. */
export function look(observer: Observer, world: World, hasPaused: boolean): Observer {
  const { ledger: before, last } = observer;
  const atSeconds = world.nowSeconds + 600;
  const sinceSeconds = before.listedAtSeconds ?? 0;
  const unread = world.tasks.filter(({ startMs }) => startMs > sinceSeconds * 1000);
  const facts = unread.map((task) => factsByTask.get(task) as TaskFacts);
  const tasks = {
    events: facts.flatMap((each) => each.events),
    unnamedClones: facts.flatMap((each) => each.unnamedClones),
    examined: [],
  };
  const arrived = tasks.events.flatMap(([id]) => (world.guests.has(id) ? [] : id));
  const freeVmids = new Set([...findAbsentVmids(before, (id) => world.guests.has(id)), ...arrived]);
  const guests = new Map([...world.guests].map(([id, { identity }]) => [id, identity]));
  const isReinstalled = world.installedSeconds > sinceSeconds;
  const reach = {
    atSeconds,
    startsSeconds: [(world.tasks[0]?.startMs ?? 0) / 1000],
    caValidFromSeconds: world.installedSeconds - 86_400,
  };
  const installationId = world.hasUids ? `id-${world.installedSeconds}` : undefined;
  const list = { atSeconds, guests, freeVmids, installationId, isReadAfter: () => true };
  let ledger = observeVmids(before, {
    tasks,
    list,
    reach: hasPaused || isReinstalled ? reach : undefined,
  });
  const holder = world.guests.get(vmid);
  if (holder !== undefined && ledger.events.has(vmid)) {
    // The next round reads the configuration of a new guest.
    ledger = { ...ledger, guests };
    const disks = [world.variant.datesDisks ? holder.diskSeconds : null];
    const proof = findDiskProof(new VmidTimelines(ledger).of(vmid), disks, atSeconds);
    if (proof !== null) ledger = withProof(ledger, vmid, proof);
  }

  const change = last &&
    holder && { before: generatedIdsOf(last.identity), after: generatedIdsOf(holder.identity) };
  const isEdit =
    change &&
    change.before[0] !== change.after[0] &&
    last.identity.createdAtSeconds === holder.identity.createdAtSeconds;
  const restores = unread.filter(
    ({ type, status }) => type.endsWith('restore') && status === world.variant.success,
  );
  const breaks = [
    ...(holder === undefined ? [atSeconds] : []),
    ...(isReinstalled && before.listedAtSeconds !== null ? [world.installedSeconds] : []),
    ...tasks.events.flatMap(([id, event]) =>
      id === vmid && event.type !== 'restored' ? event.atSeconds : [],
    ),
  ];
  return {
    ledger,
    hasSeenCopy: holder?.isCopiedBack === true,
    hasSeenCopyGo: observer.hasSeenCopyGo || (observer.hasSeenCopy === true && !holder?.isCopiedBack),
    restoreCount: observer.restoreCount + restores.length,
    idChanges: [
      ...observer.idChanges,
      ...(isEdit ? [{ ...change, seenAtMs: last.atMs, atMs: atSeconds * 1000 }] : []),
      ...restores.flatMap((task) => task.recordedIds ?? []),
    ],
    last:
      holder === undefined
        ? hasPaused
          ? last
          : null
        : { identity: holder.identity, atMs: atSeconds * 1000 },
    breaksSeconds: breaks.length === 0 ? observer.breaksSeconds : [...observer.breaksSeconds, ...breaks],
  };
}
