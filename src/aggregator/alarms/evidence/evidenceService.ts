import { createHash } from 'node:crypto';
import { KeyedQueue } from '../../../base/keyedQueue.ts';
import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { dayMs } from '../../../base/units.ts';
import type { AlarmEvidence, SubjectEvidence } from '../../../contract/model/alarms/alarmEvidence.ts';
import { alarmSeverities } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { AlarmUpdate } from '../../../contract/model/alarms/alarmUpdate.ts';
import type { Alarm } from '../../../domain/alarms/alarm.ts';
import { type EvidenceTarget, evidenceTargets } from '../../../domain/alarms/evidence/evidenceTargets.ts';
import { stripConnectionId } from '../../../domain/alarms/fleetAlarms.ts';
import { vmidOf } from '../../../domain/alarms/guestNames.ts';
import { evidenceScopeOf } from '../../../domain/alarms/kinds/evidenceScopes.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { ClusterApiClient } from '../../collect/clusterApiClient.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import type { AlarmOccurrence } from '../../store/records/alarmStore.ts';
import type { AlarmEngine } from '../engine/alarmEngine.ts';
import type { AlarmRecorder } from '../engine/alarmRecorder.ts';
import { EvidenceReader, type EvidenceSources, justFailedMs } from './evidenceReader.ts';
import { NodeVersions } from './nodeVersions.ts';

export interface EvidenceServiceOptions extends Omit<EvidenceSources, 'versions'> {
  readonly engine: Pick<
    AlarmEngine,
    'model' | 'clusterId' | 'onDidUpdate' | 'onDidChange' | 'setEvidence' | 'attempts'
  >;
  readonly recorder: Pick<AlarmRecorder, 'store' | 'flush'>;
  readonly collector: Pick<FleetCollector, 'readers' | 'records' | 'apiClient'>;
  readonly logger: Logger;
}

/** An alarm whose kind has evidence. */
interface Entry {
  readonly id: string;
  readonly cluster: string;
  readonly sinceMs: number;
  alarm: Alarm;
  /** When each subject joined the alarm, by label. */
  readonly joinedMs: Map<string, number>;
  /** Whether it is among the alarms that are examined without a request. */
  isSelected: boolean;
  endedMs: number | null;
  evidence: AlarmEvidence | null;
  /** Identifies the subjects that the evidence is about, and the state of their failed starts. */
  basis: string;
  startState: string;
  /** On the monotonic clock. */
  checkedMs: number;
  failures: number;
  work: Promise<void> | null;
}

const maxSubjects = 3;
/** The history also keeps the subjects that have left the alarm. */
const maxStoredSubjects = 6;
const maxAlarmsPerCluster = 20;
const maxEndedAlarms = 200;
/** An alarm is examined at most this often. */
const minIntervalMs = 10_000;
/** How often a guest whose start has failed is checked for a fix or another attempt. */
const watchIntervalMs = 30_000;
const retriesMs = { first: 30_000, max: 10 * 60_000 };
const maxRetriesAfterEnd = 3;
const tickMs = 1_000;

/**
 * Reads the evidence of alarms after they were raised, one alarm of a cluster at a time. It gives the evidence to the
 * engine, and stores it with the alarm's occurrence. An alarm about an offline node is examined after it has ended.
 */
export class EvidenceService implements Disposable {
  readonly #options: EvidenceServiceOptions;
  readonly #versions: NodeVersions;
  readonly #queue = new KeyedQueue();
  readonly #current = new Map<string, Map<string, Entry>>();
  #ended: Entry[] = [];
  readonly #disposables = new DisposableStore();
  #timer: Disposable | null = null;

  constructor(options: EvidenceServiceOptions) {
    const { engine, recorder } = options;
    this.#options = options;
    this.#versions = new NodeVersions({ ...options, store: recorder.store });
    this.#disposables.add(engine.onDidUpdate((update) => this.#track(update)));
    this.#disposables.add(
      engine.attempts.onDidFailToStart(({ cluster, vmid }) => {
        for (const entry of this.#current.get(cluster)?.values() ?? [])
          if (entry.alarm.guests.some(({ id }) => vmidOf(id) === vmid)) entry.basis = '';
      }),
    );
    // Evaluations happen only while the fleet is polled, so an idle aggregator sends nothing.
    this.#disposables.add(
      engine.onDidChange(() => {
        this.#versions.updateInBackground();
        this.#schedule();
      }),
    );
  }

  /** Examines a current alarm unless its evidence is up to date. Never rejects. */
  async ensure(cluster: string, id: string): Promise<void> {
    const entry = this.#current.get(cluster)?.get(id);
    if (entry === undefined) return;
    await entry.work;
    const isRecent = this.#options.clock.monotonicMs() - entry.checkedMs < minIntervalMs;
    if (!isRecent) await this.#start(entry, true);
  }

  dispose(): void {
    this.#disposables.dispose();
    this.#timer?.dispose();
  }

  #track({ cluster, alarms }: AlarmUpdate): void {
    if (cluster === null) return;
    const { engine, clock } = this.#options;
    const known = this.#current.get(cluster) ?? new Map<string, Entry>();
    const withEvidence = alarms.filter(({ kind }) => evidenceScopeOf(kind) !== null);
    if (known.size === 0 && withEvidence.length === 0) return;
    const raised = new Map(
      engine.model.alarms
        .raised(engine.clusterId(cluster))
        .map((alarm) => [stripConnectionId(alarm.id, alarm.connectionId), alarm]),
    );
    const current = new Map<string, Entry>();
    for (const { id, sinceMs } of withEvidence) {
      const alarm = raised.get(id) ?? known.get(id)?.alarm;
      if (alarm === undefined) continue;
      const entry = known.get(id) ?? newEntry(id, cluster, sinceMs, alarm);
      entry.alarm = alarm;
      entry.isSelected = current.size < maxAlarmsPerCluster;
      const labels = new Set(alarm.guests.map(({ label }) => label));
      for (const label of entry.joinedMs.keys()) if (!labels.has(label)) entry.joinedMs.delete(label);
      for (const label of labels)
        if (!entry.joinedMs.has(label)) entry.joinedMs.set(label, known.has(id) ? clock.now() : sinceMs);
      current.set(id, entry);
    }
    this.#current.set(cluster, current);
    for (const entry of known.values()) {
      if (current.has(entry.id)) continue;
      entry.endedMs = clock.now();
      if (entry.evidence !== null) engine.setEvidence(cluster, entry.id, null);
      // A guest's records no longer describe its failure, but a node's outage can be examined only now.
      if (evidenceScopeOf(entry.alarm.kind)?.period === 'outage')
        this.#ended = [...this.#ended, entry].slice(-maxEndedAlarms);
    }
  }

  #schedule(): void {
    if (this.#timer !== null) return;
    if (this.#ended.length === 0 && [...this.#current.values()].every(({ size }) => size === 0)) return;
    const { clock, collector } = this.#options;
    this.#timer = clock.setTimeout(() => {
      this.#timer = null;
      for (const key of this.#current.keys()) if (collector.records(key) === null) this.#current.delete(key);
      this.#ended = this.#ended.filter(
        ({ endedMs, failures, evidence }) =>
          clock.now() - (endedMs ?? 0) < dayMs &&
          failures <= maxRetriesAfterEnd &&
          evidence?.gaps.length !== 0,
      );
      const current = [...this.#current.values()].flatMap((entries) => [...entries.values()]);
      for (const entry of [...current.filter(({ isSelected }) => isSelected), ...this.#ended])
        if (entry.work === null && clock.monotonicMs() - entry.checkedMs >= minIntervalMs)
          void this.#start(entry, false);
    }, tickMs);
  }

  #start(entry: Entry, isRequested: boolean): Promise<void> {
    const { logger } = this.#options;
    entry.work ??= this.#queue
      .run(entry.cluster, () => this.#update(entry, isRequested))
      .catch((error: unknown) => {
        entry.checkedMs = this.#options.clock.monotonicMs() + retriesMs.max;
        logger.error('could not read the evidence of an alarm', { alarm: entry.id, error });
      })
      .finally(() => {
        entry.work = null;
      });
    return entry.work;
  }

  async #update(entry: Entry, isRequested: boolean): Promise<void> {
    const { engine, collector, clock } = this.#options;
    const cluster = engine.model.clusterEntry(engine.clusterId(entry.cluster));
    const api = collector.apiClient(entry.cluster);
    if (this.#disposables.isDisposed || api === null || cluster?.record.freshness.error !== null) return;
    if (entry.endedMs !== null && !this.#ended.includes(entry)) return;
    const momentOf = ({ atMs, label, guest }: EvidenceTarget): number =>
      atMs ?? (guest && entry.joinedMs.get(label)) ?? entry.sinceMs;
    const all = evidenceTargets(engine.model, cluster, entry.alarm).sort((a, b) => momentOf(b) - momentOf(a));
    const targets = all.slice(0, maxSubjects);
    const basis = createHash('sha256')
      .update(JSON.stringify([targets, all.length]))
      .digest('base64url');
    if (entry.evidence === null) await this.#adoptStored(entry, basis);
    if (entry.basis === basis && !(await this.#isOutdated(entry, api, targets, isRequested)))
      return this.#ageFailedStarts(entry);

    const reader = new EvidenceReader(api, { ...this.#options, versions: this.#versions });
    const subjects: SubjectEvidence[] = [];
    for (const target of targets) subjects.push(await reader.read(target, momentOf(target)));
    const { gaps } = reader;
    entry.startState = await this.#readStartState(api, targets);
    if (this.#disposables.isDisposed) return;
    const evidence = { readAtMs: clock.now(), subjects, omittedSubjects: all.length - targets.length, gaps };
    entry.failures = gaps.some(({ code }) => code !== 'nodeOffline') ? entry.failures + 1 : 0;
    entry.checkedMs = clock.monotonicMs();
    this.#publish(entry, basis, evidence);
    await this.#save(entry, evidence).catch((error: unknown) =>
      this.#options.logger.warn('could not store the evidence of an alarm', { error }),
    );
  }

  /** Lets a start lead again after a while, because a repair on the node leaves no trace in the guest's settings. */
  #ageFailedStarts(entry: Entry): void {
    const { evidence } = entry;
    if (!evidence?.subjects.some(({ hasJustFailed }) => hasJustFailed)) return;
    if (this.#options.clock.now() - evidence.readAtMs < justFailedMs) return;
    const subjects = evidence.subjects.map((subject) => ({ ...subject, hasJustFailed: false }));
    this.#publish(entry, entry.basis, { ...evidence, subjects });
  }

  /** Whether a failed read is due again, or a guest whose start has failed was changed or started since. */
  async #isOutdated(
    entry: Entry,
    api: ClusterApiClient,
    targets: readonly EvidenceTarget[],
    isRequested: boolean,
  ): Promise<boolean> {
    const { clock } = this.#options;
    const readAgoMs = Math.abs(clock.now() - (entry.evidence?.readAtMs ?? 0));
    const retryMs = Math.min(retriesMs.max, retriesMs.first * 2 ** (entry.failures - 1));
    if (entry.failures > 0 && (isRequested || readAgoMs >= retryMs)) return true;
    if (!isRequested && clock.monotonicMs() - entry.checkedMs < watchIntervalMs) return false;
    entry.checkedMs = clock.monotonicMs();
    return (await this.#readStartState(api, targets)) !== entry.startState;
  }

  /** Returns a text that changes with the settings and the tasks of the guests whose start has failed. */
  async #readStartState(api: ClusterApiClient, targets: readonly EvidenceTarget[]): Promise<string> {
    const states: unknown[] = [];
    for (const { guest, node, period, task, isNodeUp } of targets) {
      if (guest === undefined || period !== 'stop' || task === undefined || !isNodeUp) continue;
      const config = await orNull(pveApi.guestConfig.read(api, { node, ...guest }));
      const filter = { cluster: api.key, vmid: guest.vmid, kinds: ['task', 'config'] } as const;
      const latest = await this.#options.history.store.page(filter, null, 2).catch(() => null);
      states.push(
        config?.digest,
        latest?.events.map(({ id, endMs }) => [id, endMs]),
      );
    }
    return states.length === 0 ? '' : JSON.stringify(states);
  }

  /** Uses what this or another aggregator has stored, because the journal may have been rotated since. */
  async #adoptStored(entry: Entry, basis: string): Promise<void> {
    const stored = (await this.#findOccurrence(entry).catch(() => undefined))?.evidence;
    if (stored?.basis === basis && stored.evidence.gaps.length === 0)
      this.#publish(entry, basis, stored.evidence);
  }

  #publish(entry: Entry, basis: string, evidence: AlarmEvidence): void {
    entry.basis = basis;
    entry.evidence = evidence;
    if (entry.endedMs === null) this.#options.engine.setEvidence(entry.cluster, entry.id, evidence);
  }

  async #save(entry: Entry, evidence: AlarmEvidence): Promise<void> {
    const { recorder } = this.#options;
    await recorder.flush();
    const occurrence = await this.#findOccurrence(entry);
    if (occurrence === undefined || this.#disposables.isDisposed) return;
    const stored = occurrence.evidence?.evidence.subjects ?? [];
    // A fix removes the setting or the change from the evidence, but the history must still show it.
    const subjects = evidence.subjects.map((subject) => {
      const first = stored.find(({ label, atMs }) => label === subject.label && atMs === subject.atMs);
      return first !== undefined && weightOf(first) > weightOf(subject) ? first : subject;
    });
    const former = stored.filter(({ label }) => !subjects.some((subject) => subject.label === label));
    await recorder.store.saveEvidence(occurrence.row, {
      basis: entry.basis,
      evidence: { ...evidence, subjects: [...subjects, ...former].slice(0, maxStoredSubjects) },
    });
  }

  async #findOccurrence({ id, cluster, sinceMs }: Entry): Promise<AlarmOccurrence | undefined> {
    const period = { sinceMs: Math.floor(sinceMs), untilMs: Math.ceil(sinceMs), beforeRow: undefined };
    const filter = { ...period, clusters: [cluster], ids: [id], severities: alarmSeverities };
    return (await this.#options.recorder.store.page(filter, 1))[0];
  }
}

function weightOf({ logs, failures, namedSettings, changes }: SubjectEvidence): number {
  return (
    [...logs, ...failures].flatMap(({ lines }): unknown[] => lines).length +
    namedSettings.length +
    changes.length
  );
}

function newEntry(id: string, cluster: string, sinceMs: number, alarm: Alarm): Entry {
  return {
    id,
    cluster,
    sinceMs,
    alarm,
    joinedMs: new Map(),
    isSelected: false,
    endedMs: null,
    evidence: null,
    basis: '',
    startState: '',
    checkedMs: Number.NEGATIVE_INFINITY,
    failures: 0,
    work: null,
  };
}
