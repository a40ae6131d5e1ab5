import { randomBytes } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import { Emitter } from '../../base/event.ts';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { productVersion } from '../../base/productVersion.ts';
import {
  emptyRecords,
  type FleetDelta,
  type FleetRecords,
  type FleetSnapshot,
} from '../../contract/model/fleet.ts';
import { fleetListNames } from '../../contract/model/fleetLists.ts';
import { fleetSchemaVersion } from '../../contract/version.ts';
import type { ClusterPaths } from '../clusterPaths.ts';
import type { FleetCollector } from '../collector.ts';
import { toSeenTasks } from '../history/taskEvents.ts';
import { diffRecords } from '../model/diff.ts';
import { comparisonKey, findDuplicates, markedCluster } from '../model/duplicates.ts';
import { CachedReader } from './cachedReader.ts';
import { readClusterAddresses } from './clusterAddresses.ts';
import { ClusterCollector } from './clusterCollector.ts';
import { ClusterLoop } from './clusterLoop.ts';
import type { PveClusterReader } from './clusterReader.ts';
import { ConfigTasks } from './configTasks.ts';
import { DelayedRefCount } from './delayedRefCount.ts';
import { readGuestDetail } from './guestDetail.ts';
import { GuestPace } from './guestPace.ts';
import { PollPace, type PollPaceOptions } from './pollPace.ts';
import { withLimit } from './withLimit.ts';

export interface FleetCollectorOptions {
  readonly readers: readonly PveClusterReader[];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: () => number;
  readonly pollIntervalMs: number;
  /** See {@link PollPaceOptions.busyMs}. Left out: not known. */
  readonly busyMs?: PollPaceOptions['busyMs'];
}

/** That many clusters are read at once when reading begins; each further one begins this much later, milliseconds. */
const atOnce = 8;
const apartMs = 50;

/** How much longer others are waited for once a cluster was read: those never read before, and the rest, milliseconds. */
const firstGraceMs = 1_000;
const graceMs = 400;

/** How late a regular reading may be before somebody who asks has it made at once, milliseconds. */
const spareMs = 1_000;
/** How long a refresh waits for rights and certificates before it reads without them, milliseconds. */
const traitsLimitMs = 1_000;

interface Member {
  readonly collector: ClusterCollector;
  /** For those who ask for lists. */
  readonly lists: CachedReader;
  /** What watchers know of it. */
  published: FleetRecords;
  readonly loop: ClusterLoop;
  readonly lastRound: { tookMs: number };
  readonly tasks: ConfigTasks;
  readonly paths: ClusterPaths;
  /** Changes when it has to be compared with the others again. */
  comparison: string;
}

/** A collector whose clusters may come and go. */
export interface ChangingFleetCollector extends FleetCollector {
  /** Reads one more cluster from now on. Its key must be free. */
  add(reader: PveClusterReader): void;
  /** Forgets a cluster, and closes its connections. */
  remove(clusterKey: string): void;
}

/** Collects all clusters, each in a loop of its own, and tells every change as a delta. */
export function createFleetCollector(options: FleetCollectorOptions): ChangingFleetCollector {
  const { clock, logger } = options;
  const epoch = randomBytes(8).toString('hex');
  const changed = new Emitter<FleetDelta>((error) =>
    logger.error('a listener of fleet changes failed', { error }),
  );
  let seq = 0;
  let disposed = false;

  const pace = new PollPace({
    clock,
    intervalMs: options.pollIntervalMs,
    busyMs: options.busyMs ?? null,
  });

  const guestPace = new GuestPace(() => pace.load);

  const announce = (before: FleetRecords, after: FleetRecords): void => {
    const diff = diffRecords(before, after);
    if (diff === null) return;
    seq += 1;
    changed.fire({ schemaVersion: fleetSchemaVersion, epoch, seq, serverTimeMs: clock.now(), ...diff });
  };

  /** Announces what changed of a member since this was last done. */
  const publish = (member: Member): void => {
    const before = member.published;
    const { records } = member.collector;
    if (disposed || before === records || !members.includes(member)) return;
    member.published = records;
    announce(before, records);
  };

  /** Notes which members look like one cluster, and tells those where that changed, except the one given. */
  const noteDuplicates = (read: Member | null): void => {
    const duplicates = findDuplicates(
      members.flatMap(({ collector }) => markedCluster(collector.records) ?? []),
    );
    for (const member of members) {
      const { collector } = member;
      collector.setDuplicateOf(duplicates.get(collector.reader.key) ?? null);
      if (member !== read) publish(member);
    }
  };

  const compareIfChanged = (read: Member): void => {
    const comparison = comparisonKey(read.collector.records);
    if (comparison === read.comparison) return;
    read.comparison = comparison;
    noteDuplicates(read);
  };

  /** How old an answer may get where the cluster is read regularly, milliseconds. */
  const regularMs = ({ tookMs }: Member['lastRound']): number => pace.intervalMs + tookMs + spareMs;

  const createMember = (reader: PveClusterReader, delayMs: number): Member => {
    const lastRound = { tookMs: 0 };
    const noteDefect = (defect: unknown): void =>
      logger.error('a round of reading ended in a defect', { cluster: reader.key, defect });
    const collector = new ClusterCollector(
      reader,
      clock,
      // What lies between two readings is the pause and the reading itself, where that takes its time.
      () => pace.intervalMs + Math.floor(lastRound.tookMs / 1_000) * 1_000,
      { changed: () => publish(member), defect: noteDefect },
      options.random,
    );
    const loop = new ClusterLoop({
      intervalMs: () => pace.intervalMs,
      delayMs,
      clock,
      random: options.random,
      round: async () => {
        const startedMs = clock.monotonicMs();
        const { outcome } = await collector.round();
        lastRound.tookMs = clock.monotonicMs() - startedMs;
        compareIfChanged(member);
        publish(member);
        pace.note();
        return outcome;
      },
    });
    collector.pace = guestPace;
    const { records } = collector;
    const member: Member = {
      collector,
      lists: new CachedReader(reader, clock, {
        intervalMs: () => pace.intervalMs,
        goodForMs: () => regularMs(lastRound),
        isOn: () => loop.isOn,
      }),
      published: records,
      loop,
      lastRound,
      tasks: new ConfigTasks(),
      paths: {
        key: reader.key,
        get: (path, deadlineMs) => reader.endpoints.getAside(path, deadlineMs),
      },
      comparison: '',
    };
    return member;
  };
  const members: Member[] = options.readers.map((reader, index) =>
    createMember(
      reader,
      Math.max(0, index + 1 - atOnce) * Math.min(apartMs, options.pollIntervalMs / options.readers.length),
    ),
  );
  const readers = members.map(({ lists }) => lists);

  const memberOf = (key: string): Member | undefined =>
    members.find(({ collector }) => collector.reader.key === key);

  /** The member of that key, all without one. */
  const chosenMembers = (key: string | undefined): readonly Member[] =>
    members.filter(({ collector }) => key === undefined || collector.reader.key === key);

  const isOn = { loops: false, ties: false };
  const loops = new DelayedRefCount(clock, (on) => {
    isOn.loops = on;
    for (const { loop } of members) loop.setOn(on);
  });
  const ties = new DelayedRefCount(clock, (on) => {
    isOn.ties = on;
    for (const { collector } of members) collector.readGuests(on);
  });
  const end = ({ collector, loop, lists }: Member): void => {
    loop.dispose();
    lists.dispose();
    collector.dispose();
  };

  const snapshot = (): FleetSnapshot => {
    const records = emptyRecords();
    for (const { collector } of members) appendRecords(records, collector.records);
    return {
      schemaVersion: fleetSchemaVersion,
      epoch,
      seq,
      serverTimeMs: clock.now(),
      aggregatorVersion: productVersion,
      ...records,
    };
  };

  return {
    readers,
    add(reader) {
      const member = createMember(reader, 0);
      members.push(member);
      readers.push(member.lists);
      member.published = emptyRecords();
      publish(member);
      if (isOn.loops) member.loop.setOn(true);
      if (isOn.ties) member.collector.readGuests(true);
    },
    remove(clusterKey) {
      const member = memberOf(clusterKey);
      if (member === undefined) return;
      members.splice(members.indexOf(member), 1);
      readers.splice(readers.indexOf(member.lists), 1);
      end(member);
      announce(member.published, emptyRecords());
      noteDuplicates(null);
    },
    snapshot,
    records: (clusterKey) => memberOf(clusterKey)?.collector.records ?? null,
    onDidChange: changed.event,
    watch(wanted) {
      const handles = [loops.hold(), ...(wanted?.ties === true ? [ties.hold()] : [])];
      return toDisposable(() => {
        for (const handle of handles) handle.dispose();
      });
    },
    async refresh(clusterKey) {
      const chosen = chosenMembers(clusterKey);
      const isRead = ({ collector }: Member): boolean =>
        collector.records.clusters[0]?.freshness.error === null;
      await Promise.all(
        chosen.map(async (member) => {
          const joins = member.collector.reader.isBusy;
          // What somebody has just changed counts for what is read now.
          await withLimit(member.collector.traits.readNow(), clock, traitsLimitMs);
          await member.loop.runNow();
          if (!joins) return;
          // A call that was sent before says nothing of now: what fails with one is asked once more.
          await member.collector.answered;
          if (hasFailedPart(member)) await member.loop.runNow();
        }),
      );
      return chosen.filter(isRead).map(({ collector }) => collector.reader.key);
    },
    async ensureFresh(maxAgeMs, waitMs, clusterKey) {
      // What is read regularly is not read once more for everybody who asks just before its next turn.
      const isFresh = ({ collector, loop, lastRound }: Member): boolean =>
        collector.ageMs <= Math.max(maxAgeMs, loop.isOn ? regularMs(lastRound) : 0);
      const due = chosenMembers(clusterKey).filter((member) => !isFresh(member));
      const waits = due.flatMap((member) => {
        const { collector, loop } = member;
        const failing = collector.records.clusters[0]?.freshness.error !== null;
        // What others have waited for in vain is not waited for again.
        const leftMs = waitMs - (loop.underWayMs ?? 0);
        const run = loop.runIfDue();
        return failing || leftMs <= 0 ? [] : [{ member, run, leftMs }];
      });
      if (waits.length > 0) await waitTogether(waits, isFresh, clock);
    },
    async ensureTies(clusterKey, vmids, waitMs) {
      const member = memberOf(clusterKey);
      if (member === undefined || disposed) return;
      await member.collector.ensureTies(vmids, waitMs);
      publish(member);
    },
    noteTasks(clusterKey, reading) {
      const member = memberOf(clusterKey);
      if (member === undefined || reading.state !== 'read') return;
      member.collector.ties.noteChanged(member.tasks.take(reading.rows));
      member.collector.traits.noteTasks(toSeenTasks(reading.rows), clock.now());
    },
    setAcknowledgements(clusterKey, list) {
      const member = memberOf(clusterKey);
      if (member === undefined) return;
      member.collector.setAcknowledgements(list);
      publish(member);
    },
    async guestDetail(clusterKey, vmid, timeframe) {
      const member = memberOf(clusterKey);
      return member === undefined ? null : readGuestDetail(member.collector, vmid, timeframe, clock);
    },
    paths: (clusterKey) => memberOf(clusterKey)?.paths ?? null,
    async addresses(clusterKey) {
      const member = memberOf(clusterKey);
      return member === undefined ? null : readClusterAddresses(member.collector.reader.endpoints, clock);
    },
    dispose() {
      disposed = true;
      loops.dispose();
      ties.dispose();
      for (const member of members) end(member);
      changed.dispose();
    },
  };
}

interface Wait {
  readonly member: Member;
  readonly run: Promise<void>;
  /** How long this one is waited for at most, milliseconds. */
  readonly leftMs: number;
}

function hasFailedPart({ collector }: Member): boolean {
  const [cluster] = collector.records.clusters;
  return cluster !== undefined && Object.values(cluster.sections).some(({ state }) => state === 'failed');
}

/** Waits for rounds to end. Once one brought something, the others have only a grace: theirs is reported by its age. */
function waitTogether(
  waits: readonly Wait[],
  isFresh: (member: Member) => boolean,
  clock: Clock,
): Promise<void> {
  return new Promise((resolve) => {
    const open = new Set(waits);
    let grace: Disposable | null = null;
    const end = (): void => {
      limit.dispose();
      grace?.dispose();
      open.clear();
      resolve();
    };
    const limit = clock.setTimeout(end, Math.max(...waits.map(({ leftMs }) => leftMs)));
    for (const wait of waits)
      void wait.run.then(() => {
        if (!open.delete(wait)) return;
        if (open.size === 0) end();
        else if (isFresh(wait.member)) {
          grace?.dispose();
          const isFirst = [...open].some(({ member }) => member.collector.lastSuccessMs === null);
          grace = clock.setTimeout(end, isFirst ? firstGraceMs : graceMs);
        }
      });
  });
}

function appendRecords(target: FleetRecords, source: FleetRecords): void {
  for (const name of fleetListNames) {
    const list: unknown[] = target[name];
    for (const record of source[name]) list.push(record);
  }
}
