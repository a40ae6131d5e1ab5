import type { Clock } from '../../base/clock.ts';
import { formatNameList } from '../../base/format.ts';
import { DueTime } from '../model/dueTime.ts';
import { toFleetId } from '../model/fleetIds.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';
import type { ModelChange } from '../model/modelChange.ts';
import { advisoryAlarms } from './advisories/advisoryAlarms.ts';
import { type Alarm, isRisk } from './alarm.ts';
import { AlarmDelays } from './alarmDelays.ts';
import { kindOfAlarmId } from './alarmIds.ts';
import { alarmKind, propertiesOf } from './alarmKinds.ts';
import { alarmMessages } from './alarmMessages.ts';
import { sortAlarms, sortClusters } from './alarmOrder.ts';
import { canBeHeadline, isListedAlarm } from './alarmProminence.ts';
import type { AlarmSource } from './alarmSource.ts';
import { mergeLeadingAlarms, staticHeadline } from './alarmText.ts';
import { clusterAlarms } from './clusterAlarms.ts';
import { withoutSuperseded } from './listProblems.ts';
import { reportedClusterAlarms, reportedServerAlarms } from './reportedAlarms.ts';
import { connectionAlarm, isAggregatorDown } from './rules/connectivityAlarms.ts';
import { AcknowledgementTracker } from './suppression/acknowledgementTracker.ts';
import { dismissalOf } from './suppression/dismissals.ts';
import { sharedAcknowledgements } from './suppression/sharedAcknowledgements.ts';
import { findSilence } from './suppression/silences.ts';

interface Evaluation {
  readonly raised: readonly Alarm[];
  readonly shown: readonly Alarm[];
  readonly due: DueTime;
}

/**
 * Holds the alarms of all clusters, and updates them only for clusters that changed. It uses the alarms that a server
 * reports, and evaluates the rules for all other clusters.
 */
export class AlarmRegistry {
  readonly acknowledgements = new AcknowledgementTracker();
  readonly #source: AlarmSource;
  readonly #clock: Clock;
  readonly #cache = new Map<string, Evaluation>();
  readonly #delays = new AlarmDelays();
  #order: { readonly entries: readonly ClusterEntry[]; readonly ordered: readonly ClusterEntry[] } | null =
    null;
  /** When each alarm was first seen, by cluster id and alarm id. Used if Proxmox reports no start time. */
  readonly #firstSeen = new Map<string, ReadonlyMap<string, number | null>>();
  readonly #lastFound = new Map<string, readonly Alarm[]>();
  /** The alarms that each cluster had when it was last reachable. */
  readonly #lastReachableAlarms = new Map<string, readonly Alarm[]>();
  /** The headline alarm that each cluster had when its aggregator was last reachable. */
  readonly #lastProblems = new Map<string, Alarm | undefined>();

  constructor(source: AlarmSource, clock: Clock) {
    this.#source = source;
    this.#clock = clock;
    this.acknowledgements.onDidChange(() => {
      this.#cache.clear();
      this.#order = null;
    });
  }

  /** Returns the alarms of a cluster that the views show, most severe first. */
  forCluster(clusterId: string): readonly Alarm[] {
    return this.#evaluate(clusterId).shown;
  }

  /** Like {@link forCluster}, but with the alarms that another one states or implies. The API has those too. */
  raised(clusterId: string): readonly Alarm[] {
    return this.#evaluate(clusterId).raised;
  }

  /** Whether the rules of a cluster must run again, even if its records have no news. */
  isDue(clusterId: string): boolean {
    return this.#cache.get(clusterId)?.due.isDue(this.#clock.now()) ?? true;
  }

  #evaluate(clusterId: string): Evaluation {
    const cached = this.#cache.get(clusterId);
    if (cached !== undefined) return cached;
    const nowMs = this.#clock.now();
    const due = new DueTime(nowMs);
    const found = this.#find(clusterId, nowMs, due);
    const alarms = sortAlarms(
      this.#withAcknowledgements(
        clusterId,
        this.#withPreviousAlarms(clusterId, this.#withLastProblem(clusterId, found)).map((alarm) =>
          this.#withStartTime(clusterId, alarm),
        ),
      ),
    );
    if (this.#source.staleReason(clusterId) === null) this.#clearEndedAcknowledgements(clusterId, alarms);
    this.#firstSeen.set(clusterId, new Map(alarms.map(({ id, sinceMs }) => [id, sinceMs])));
    const result = { raised: alarms, shown: withoutSuperseded(this.#source, alarms), due };
    this.#cache.set(clusterId, result);
    return result;
  }

  /** Sets the predicate for alarms that skip their delay, because they were raised elsewhere or before a restart. */
  setOngoing(isOngoing: (alarmId: string) => boolean): void {
    this.#delays.isOngoing = isOngoing;
  }

  /** Returns the last result of {@link raised}; `undefined` if the cluster has changed since. */
  cached(clusterId: string): readonly Alarm[] | undefined {
    return this.#cache.get(clusterId)?.raised;
  }

  /** Whether the condition of an alarm, or of a harm that it warns of, holds, but has not lasted long enough to raise it. */
  isDelayed(clusterId: string, alarmId: string): boolean {
    return this.#delays.isDelayed(clusterId, alarmId, propertiesOf(kindOfAlarmId(alarmId) ?? '').harms ?? []);
  }

  /**
   * Sorts clusters for display: real ones before simulated ones, then by their most severe alarm. The sort is stable.
   */
  sortForDisplay(entries: readonly ClusterEntry[]): readonly ClusterEntry[] {
    if (this.#order?.entries === entries) return this.#order.ordered;
    const ordered = sortClusters(entries, (id) => this.forCluster(id));
    this.#order = { entries, ordered };
    return ordered;
  }

  /** Returns the listed alarms of the whole fleet, most severe first. Those of simulated clusters come last. */
  all(): readonly Alarm[] {
    const nowMs = this.#clock.now();
    const connectionAlarms = this.#source.connections
      .flatMap((connection) => {
        const isEmpty = connection.connection.store.list('clusters').size === 0;
        const failure =
          isEmpty || isAggregatorDown(connection, nowMs) ? connectionAlarm(connection, nowMs) : null;
        return [...(failure === null ? [] : [failure]), ...reportedServerAlarms(this.#source, connection)];
      })
      .map((alarm) => ({
        ...alarm,
        acknowledged: alarm.acknowledged ?? this.acknowledgements.find(alarm, [], nowMs),
      }));
    return sortAlarms(
      [
        ...this.#source
          .clusters()
          .flatMap(({ id }) => this.forCluster(id))
          .filter((alarm) => !alarm.isPlaceholder && isListedAlarm(alarm)),
        ...connectionAlarms,
      ],
      ({ connectionId }) => this.#source.connection(connectionId)?.kind === 'demo',
    );
  }

  /**
   * Returns the alarms for the status bar and the badge. Simulated clusters are excluded unless there are no others.
   */
  prominentAlarms(): readonly Alarm[] {
    const alarms = this.all();
    return this.#source.connections.every(({ kind }) => kind === 'demo')
      ? alarms
      : alarms.filter(({ connectionId }) => this.#source.connection(connectionId)?.kind !== 'demo');
  }

  /** Invalidates the cached alarms that a change affects. Must run before other listeners are notified. */
  invalidate({ changed, removed, contexts, connections, ticked }: ModelChange): void {
    this.#order = null;
    if (ticked || connections.size > 0) this.#cache.clear();
    for (const ids of [changed, removed, contexts])
      for (const id of ids) this.#cache.delete(this.#source.clusterIdOf(id) ?? id);
    for (const id of removed) {
      this.#firstSeen.delete(id);
      this.#delays.delete(id);
      this.#lastReachableAlarms.delete(id);
      this.#lastProblems.delete(id);
      this.#lastFound.delete(id);
    }
  }

  /** Returns the alarms that the cluster's server reports, and otherwise evaluates the rules. */
  #find(clusterId: string, nowMs: number, due: DueTime): readonly Alarm[] {
    const entry = this.#source.clusterEntry(clusterId);
    if (entry === undefined) return [];
    const source = this.#source;
    const alarms =
      reportedClusterAlarms(source, entry, nowMs) ??
      this.#delays.filter(clusterId, clusterAlarms(source, clusterId, nowMs, due), nowMs, due);
    const advisories = source.errors.attempt(clusterId, 'advisory rule', () =>
      advisoryAlarms(source, entry, alarms, this.#lastFound.get(clusterId) ?? [], nowMs),
    );
    const found = [...alarms, ...(advisories ?? [])];
    this.#lastFound.set(clusterId, found);
    return found;
  }

  /** Adds to each alarm the acknowledgment or silence that covers it. */
  #withAcknowledgements(clusterId: string, alarms: readonly Alarm[]): readonly Alarm[] {
    const entry = this.#source.clusterEntry(clusterId);
    if (entry === undefined) return alarms;
    const nowMs = this.#clock.now();
    const shared = sharedAcknowledgements(this.#source, entry);
    return alarms.map((alarm) => ({
      ...alarm,
      acknowledged:
        this.acknowledgements.find(alarm, shared, nowMs) ??
        dismissalOf(this.#source, entry, alarm, nowMs) ??
        findSilence(this.#source, entry, alarm, nowMs),
    }));
  }

  /** While a cluster's aggregator is unreachable, adds the cluster's last headline alarm to the placeholder. */
  #withLastProblem(clusterId: string, found: readonly Alarm[]): readonly Alarm[] {
    if (!found.some(({ isPlaceholder }) => isPlaceholder)) {
      this.#lastProblems.set(clusterId, mergeLeadingAlarms(sortAlarms(found.filter(canBeHeadline)))?.alarm);
      return found;
    }
    const lastProblem = this.#lastProblems.get(clusterId);
    return found.map((alarm) => (alarm.isPlaceholder && lastProblem ? { ...alarm, lastProblem } : alarm));
  }

  /**
   * While a cluster is unreachable, adds its previous alarms to the explanation, because they are probably still
   * active.
   */
  #withPreviousAlarms(clusterId: string, found: readonly Alarm[]): readonly Alarm[] {
    const unreachable = found.find(({ kind }) => kind === 'unreachable' || kind === 'connection');
    if (unreachable === undefined) {
      this.#lastReachableAlarms.set(
        clusterId,
        found.filter((alarm) => !isRisk(alarm) || alarm.kind === 'haInactive'),
      );
      return found;
    }
    const previous = sortAlarms(this.#lastReachableAlarms.get(clusterId) ?? []).filter(
      (before) => !found.some(({ id }) => id === before.id),
    );
    if (previous.length === 0) return found;
    const headlines = previous.map(staticHeadline);
    const explanation = `${unreachable.explanation} ${alarmMessages.previousAlarms({ alarms: formatNameList(headlines, 2) })}`;
    return found.map((alarm) => (alarm === unreachable ? { ...alarm, explanation } : alarm));
  }

  /**
   * Removes the acknowledgments of alarms that have ended. Risks keep theirs, because they disappear briefly while
   * they are recalculated.
   */
  #clearEndedAcknowledgements(clusterId: string, alarms: readonly Alarm[]): void {
    const activeIds = new Set(alarms.map(({ id }) => id));
    const endedIds = [...(this.#firstSeen.get(clusterId)?.keys() ?? [])].filter((id) => {
      const kind = kindOfAlarmId(id);
      return !activeIds.has(id) && (kind === undefined || !isRisk({ kind }));
    });
    this.acknowledgements.end(endedIds);
    const entry = this.#source.clusterEntry(clusterId);
    if (entry === undefined || endedIds.length === 0) return;
    const { record, connection } = entry;
    this.acknowledgements.endShared(
      record.acknowledgements
        // If the severity is set, the server tracks the alarm and removes the acknowledgment itself.
        .filter(
          ({ alarm, severity }) => severity === null && endedIds.includes(toFleetId(connection.id, alarm)),
        )
        .map(({ alarm, atMs }) => ({ connectionId: connection.id, cluster: record.key, alarm, atMs })),
    );
  }

  /**
   * Sets the start time to when the alarm was first seen. An alarm found in the first evaluation may be old, so it
   * gets none.
   */
  #withStartTime(clusterId: string, alarm: Alarm): Alarm {
    const before = this.#firstSeen.get(clusterId);
    if (alarm.sinceMs !== null || alarmKind(alarm.kind).usesFirstSeenTime !== true || before === undefined)
      return alarm;
    const seenMs = before.get(alarm.id);
    if (seenMs === null) return alarm;
    const nowMs = this.#clock.now();
    // The system clock may have been set back.
    return { ...alarm, sinceMs: Math.min(seenMs ?? nowMs, nowMs) };
  }
}
