import type { Clock } from '../../../../base/clock.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { dayMs, hourMs, minuteMs } from '../../../../base/units.ts';
import { waitWithTimeout } from '../../../../base/waitWithTimeout.ts';
import type { FleetRecords } from '../../../../contract/model/fleet.ts';
import { keepAll, keepCounts } from '../../../../contract/operate/retention.ts';
import type { UnlimitedJob } from '../../../../domain/alarms/advisories/checkRetentions.ts';
import { defaultStorage } from '../../../../domain/model/systemDisk.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveGet, PveSource } from '../../../../pve/api/reader.ts';
import { nextOccurrence } from '../../../../pve/calendarEvent.ts';
import type { BackupServers } from '../../../collect/backupServers/backupServers.ts';
import { backupReadTimeoutMs } from '../../../collect/backups/backupListing.ts';
import type { ScheduledJob } from '../../../collect/backups/scheduledJob.ts';
import { selectsGuest, toScheduledJob } from '../../../collect/backups/scheduledJob.ts';
import type { FleetCollector } from '../../../collect/collector.ts';
import { readRetention } from '../guards/backups/jobRetention.ts';
import { looksUnpruned } from './looksUnpruned.ts';

const maxAgeMs = 6 * hourMs;
/** For a job that keeps everything because of `remove`, whose change the records do not show. */
const unprunedMaxAgeMs = 10 * minuteMs;
const retryMs = 5 * minuteMs;
const timeoutMs = 4_000;

type Sources = {
  readonly backupServers?: Pick<BackupServers, 'prunes'> | undefined;
  readonly clock: Clock;
  readonly collector: Pick<FleetCollector, 'records' | 'apiClient'>;
};

interface Candidate extends UnlimitedJob {
  /** Whether its listed backups leave open that a backup server prunes them. */
  readonly mayBePruned: boolean;
  /** Whether it has rules of its own, and does not apply them. */
  readonly ignoresRules: boolean;
}

interface Reading {
  /** The jobs' settings at that time. */
  readonly version: string;
  dueAtMs: number;
  jobs: Candidate[] | null;
  done?: Promise<void>;
}

/** Finds the backup jobs that keep everything. It reads on request, and again only after hours or when a job has changed. */
export class UnlimitedJobReader {
  readonly #sources: Sources;
  readonly #readings = new Map<string, Reading>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Returns within a few seconds; `null` if the jobs could not be checked. */
  async read(key: string): Promise<UnlimitedJob[] | null> {
    const { collector, clock, backupServers } = this.#sources;
    const records = collector.records(key);
    const api = collector.apiClient(key);
    const cluster = records?.clusters[0];
    const listed = cluster?.backups?.jobs ?? [];
    if (records === null || api === null || cluster?.freshness.error != null) return null;
    if (listed.length === 0) return cluster?.backups?.jobs === null ? null : [];
    const version = JSON.stringify(
      listed.map(({ id, definition, guestCount, lastRunMs }) => [
        id,
        definition,
        guestCount,
        lastRunMs === null,
      ]),
    );
    const last = this.#readings.get(key);
    const isCurrent = last?.version === version && clock.now() < last.dueAtMs;
    const reading: Reading = isCurrent ? last : { version, dueAtMs: clock.now() + retryMs, jobs: null };
    this.#readings.set(key, reading);
    reading.done ??= orNull(this.#find(key, api, records)).then((jobs) => {
      reading.jobs = jobs;
      if (jobs === null) return;
      reading.dueAtMs =
        clock.now() + (jobs.some(({ ignoresRules }) => ignoresRules) ? unprunedMaxAgeMs : maxAgeMs);
    });
    await waitWithTimeout(reading.done, clock, timeoutMs);
    return (
      reading.jobs?.filter(
        ({ storage, mayBePruned }) => !(backupServers?.prunes(key, storage) ?? mayBePruned),
      ) ?? null
    );
  }

  async #find(key: string, api: PveSource, records: FleetRecords): Promise<Candidate[] | null> {
    const nowMs = this.#sources.clock.now();
    const jobs = (await pveApi.backupJobs.readAll(api)).filter(({ dumpdir }) => !dumpdir);
    const found: Candidate[] = [];
    const cachedApi = cacheReads(api);
    for (const { name: storage, node, nodes, unresponsiveNodes, type } of records.storages) {
      const responsive = nodes.filter((name) => !unresponsiveNodes.includes(name));
      const [reader] = responsive;
      const unlimited: ScheduledJob[] = [];
      let guests = records.guests.filter((guest) => node === null || guest.node === node);
      for (const record of jobs.filter((job) => (job.storage ?? defaultStorage) === storage)) {
        const job = toScheduledJob(record, nowMs);
        if (!job.isEnabled) continue;
        if (reader === undefined) return null;
        const selected = guests.filter((guest) => selectsGuest(job, guest));
        const pruned = new Set<number>();
        for (const [own, members] of groupBy(
          selected,
          (guest) => responsive.find((name) => name === guest.node) ?? reader,
        )) {
          const retention = await readRetention(cachedApi, record, own, { needsProof: true });
          if (retention === null) return null;
          if (retention !== keepAll) for (const { vmid } of members) pruned.add(vmid);
        }
        if (pruned.size < selected.length) unlimited.push(job);
        // A retention also removes the backups that other jobs make of its guests.
        guests = guests.filter(({ vmid }) => !pruned.has(vmid));
      }
      if (reader === undefined || unlimited.length === 0) continue;
      const isServer = type === 'pbs';
      const needsList = !isServer || this.#sources.backupServers?.prunes(key, storage) == null;
      const backups = needsList ? await readBackups(api, reader, storage) : null;
      for (const job of unlimited) {
        const series = guests
          .filter((guest) => selectsGuest(job, guest))
          .map(({ vmid }) => backups?.get(vmid) ?? []);
        if (series.length === 0) continue;
        const rate = runsPerDay(job, nowMs);
        const runBytes = isServer ? 0 : series.reduce((sum, own) => sum + (own.at(-1)?.size ?? 0), 0);
        const mayBePruned = isServer && !series.some((own) => looksUnpruned(own, rate));
        const ignoresRules = keepCounts(job['prune-backups'] ?? keepAll).size > 0;
        found.push({
          job: job.id,
          storage,
          node,
          bytesPerDay: runBytes * rate || null,
          mayBePruned,
          ignoresRules,
        });
      }
    }
    return found;
  }
}

/** Lets the jobs of a storage share the defaults of each node. */
function cacheReads(api: PveSource): PveGet {
  const replies = new Map<string, Promise<unknown>>();
  return (path) => {
    const reply = replies.get(path) ?? (typeof api === 'function' ? api(path) : api.get(path));
    replies.set(path, reply);
    return reply;
  };
}

/** Returns the backups by VMID, oldest first. */
async function readBackups(api: PveSource, node: string, storage: string) {
  const volumes = await pveApi.storageContent.readAll(
    api,
    { node, storage, content: 'backup' },
    backupReadTimeoutMs,
  );
  return groupBy(
    volumes.toSorted((a, b) => (a.ctime ?? 0) - (b.ctime ?? 0)),
    ({ vmid }) => vmid,
  );
}

/** Averages over at least a week. */
function runsPerDay({ event }: ScheduledJob, nowMs: number): number {
  if (event === null) return 0;
  const firstMs = nextOccurrence(event, 'UTC', nowMs);
  let count = 0;
  for (let atMs = firstMs; firstMs !== null && atMs !== null; atMs = nextOccurrence(event, 'UTC', atMs)) {
    if (atMs - firstMs >= 7 * dayMs) return (count * dayMs) / (atMs - firstMs);
    count += 1;
  }
  return 0;
}
