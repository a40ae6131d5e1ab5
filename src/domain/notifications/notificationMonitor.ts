import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { Stopwatch } from '../../base/stopwatch.ts';
import type { SectionName } from '../../contract/model/cluster.ts';
import { clusterFingerprint, fingerprintsMatch } from '../../contract/model/clusterFingerprint.ts';
import { severityOf } from '../alarms/alarm.ts';
import type { ClusterEntry, FleetModel, ModelChange } from '../fleet/fleetModel.ts';
import { monitoredSections } from '../model/missingSections.ts';
import { ClusterTransitions, type DueTransition, deduplicationKey } from './clusterTransitions.ts';
import { notifiableConditions } from './notifiableConditions.ts';
import {
  type NotificationContent,
  notificationButtons,
  notificationSeverity,
  notificationText,
} from './notificationText.ts';
import {
  cooldownMs,
  type Notification,
  type NotificationSettings,
  type TransitionName,
  transitionNames,
  transitionRule,
} from './notificationTypes.ts';

/** Watches the alarms of all clusters, and emits the notifications that the editor shows. */

export interface NotificationMonitorOptions {
  readonly model: FleetModel;
  readonly clock: Clock;
  readonly settings: NotificationSettings;
  readonly notify: (notification: Notification) => void;
}

/** A reported transition. It is remembered so that a second connection to the same cluster does not report it again. */
interface ReportedTransition {
  readonly transition: TransitionName;
  readonly clusterId: string;
  /** The subject, in a form that is the same for all connections. */
  readonly subject: string;
  /** Measured by {@link Stopwatch}, like all debounce and quiet periods here. */
  readonly atMs: number;
}

/**
 * Emits notifications when alarms start and when quorum is regained, for all clusters of a model. It does not request
 * any data itself, so it sees only the clusters that are being polled.
 */
export class NotificationMonitor implements Disposable {
  readonly #options: NotificationMonitorOptions;
  readonly #clusters = new Map<string, ClusterTransitions>();
  readonly #subscription: Disposable;
  readonly #elapsed: Stopwatch;
  #reported: ReportedTransition[] = [];
  #timer: Disposable | null = null;

  constructor(options: NotificationMonitorOptions) {
    this.#options = options;
    this.#elapsed = new Stopwatch(options.clock);
    this.#subscription = options.model.onDidChange((change) => this.#modelChanged(change));
    this.#observe(options.model.clusters().map(({ id }) => id));
    this.#flush();
  }

  /** Whether this cluster has had a notification recently, or is about to get a critical one, so that a summary can skip it. */
  hasReported(clusterId: string): boolean {
    const isPending = (name: TransitionName): boolean =>
      this.#options.settings.isEnabled(transitionRule(name).kind) &&
      (this.#clusters.get(clusterId)?.listUnreported(name) ?? []).some(
        ({ alarm }) => severityOf(alarm) === 'critical',
      );
    return (
      this.#reported.some((reported) => reported.clusterId === clusterId) || transitionNames.some(isPending)
    );
  }

  dispose(): void {
    this.#subscription.dispose();
    this.#timer?.dispose();
  }

  #modelChanged(change: ModelChange): void {
    const { model } = this.#options;
    const clusterIds = model.clusters().map(({ id }) => id);
    const currentIds = new Set(clusterIds);
    for (const id of this.#clusters.keys()) if (!currentIds.has(id)) this.#clusters.delete(id);
    const touched = new Set(
      [...change.changed, ...change.removed, ...change.contexts].flatMap((id) => model.clusterIdOf(id) ?? []),
    );
    // A removed record no longer identifies its cluster. Removals are rare enough to check all clusters.
    this.#observe(
      change.ticked || change.removed.size > 0 ? clusterIds : clusterIds.filter((id) => touched.has(id)),
    );
    this.#flush();
  }

  #observe(clusterIds: readonly string[]): void {
    const { model, clock, settings } = this.#options;
    const nowMs = clock.now();
    for (const id of clusterIds) {
      const cluster = model.cluster(id);
      if (cluster === undefined) continue;
      const transitions = this.#clusters.get(id) ?? new ClusterTransitions();
      this.#clusters.set(id, transitions);
      const stateOf = (name: SectionName) => cluster.sections[name].state;
      const quorumSections = monitoredSections(cluster, ['status', 'haStatus']);
      // The quorum data can arrive before the first list of guests.
      const isLoaded =
        model.staleReason(id) === null &&
        ![...quorumSections, 'resources' as const].some((name) => stateOf(name) === 'notLoaded');
      const isComplete = isLoaded && quorumSections.every((name) => stateOf(name) === 'read');
      transitions.observe(
        notifiableConditions(model.alarms.forCluster(id), settings, nowMs),
        { isLoaded, isComplete },
        this.#elapsed.ms,
      );
    }
  }

  #flush(): void {
    const { clock } = this.#options;
    this.#timer?.dispose();
    this.#timer = null;
    const elapsedMs = this.#elapsed.ms;
    this.#reported = this.#reported.filter(({ atMs }) => elapsedMs - atMs < cooldownMs);
    const unreachable: [clusterId: string, transition: DueTransition][] = [];
    let nextMs: number | null = null;
    for (const [clusterId, cluster] of this.#clusters) {
      this.#notifyPartition(clusterId, cluster, elapsedMs);
      const due = cluster.due(elapsedMs);
      if (due.nextMs !== null) nextMs = Math.min(nextMs ?? due.nextMs, due.nextMs);
      const toNotify = due.transitions.filter((transition) =>
        this.#shouldNotify(clusterId, cluster, transition, elapsedMs),
      );
      for (const { state } of due.transitions) state.accept();
      for (const item of toNotify) if (item.transition === 'unreachable') unreachable.push([clusterId, item]);
      this.#notifyCluster(clusterId, cluster, toNotify, elapsedMs);
    }
    this.#notifyUnreachable(unreachable, elapsedMs);
    if (nextMs !== null) this.#timer = clock.setTimeout(() => this.#flush(), Math.max(0, nextMs - elapsedMs));
  }

  /**
   * Reports a network partition and its offline nodes as one notification, because they have one cause. The partition
   * is not reported if its nodes already were. The remaining transitions are reported as usual.
   */
  #notifyPartition(clusterId: string, cluster: ClusterTransitions, elapsedMs: number): void {
    const { model } = this.#options;
    const entry = model.clusterEntry(clusterId);
    const [partition] = cluster.listUnreported('partitioned');
    const offline = cluster.active('nodeLost');
    // `impact` is `null` if the partitions are unknown. That alarm cannot stand in for the node notifications.
    if (
      entry === undefined ||
      partition === undefined ||
      partition.alarm.impact === null ||
      offline.length === 0
    )
      return;
    const unreported = cluster.listUnreported('nodeLost');
    if (unreported.length === 0 && offline.every((node) => this.#findReport(clusterId, node) !== undefined)) {
      partition.state.accept();
      return;
    }
    const isDue = cluster
      .due(elapsedMs)
      .transitions.some(({ transition }) => transition === 'partitioned' || transition === 'nodeLost');
    if (!isDue || !this.#shouldNotify(clusterId, cluster, partition, elapsedMs)) return;
    for (const node of unreported) this.#recordReport(clusterId, node, elapsedMs);
    for (const item of [partition, ...unreported]) {
      item.state.accept();
      cluster.markReported(item, elapsedMs);
    }
    this.#notify('partitioned', { model, entries: [entry], transitions: [partition] }, unreported);
  }

  /** Whether a transition is enabled and has not been reported for the same cluster through another connection. */
  #shouldNotify(
    clusterId: string,
    cluster: ClusterTransitions,
    due: DueTransition,
    elapsedMs: number,
  ): boolean {
    const { model, settings } = this.#options;
    // Acknowledging an alarm also ends its condition, but does not restore quorum.
    if (
      due.transition === 'quorumRegained' &&
      model.alarms.forCluster(clusterId).some(({ id }) => id === due.alarm.id)
    )
      return false;
    if (!settings.isEnabled(transitionRule(due.transition).kind)) return false;
    // `unreachable` is specific to one connection, so it is not deduplicated across connections.
    const before = due.transition === 'unreachable' ? undefined : this.#findReport(clusterId, due);
    if (before === undefined) this.#recordReport(clusterId, due, elapsedMs);
    else cluster.markReported(due, before.atMs);
    return before === undefined;
  }

  #recordReport(clusterId: string, due: DueTransition, atMs: number): void {
    this.#reported.push({ transition: due.transition, clusterId, subject: deduplicationKey(due), atMs });
  }

  #findReport(clusterId: string, due: DueTransition): ReportedTransition | undefined {
    return this.#reported.find(
      (reported) =>
        reported.transition === due.transition &&
        reported.subject === deduplicationKey(due) &&
        isSameCluster(this.#options.model, reported.clusterId, clusterId),
    );
  }

  #notifyCluster(
    clusterId: string,
    cluster: ClusterTransitions,
    due: readonly DueTransition[],
    elapsedMs: number,
  ): void {
    const { model } = this.#options;
    const entry = model.clusterEntry(clusterId);
    if (entry === undefined || due.length === 0) return;
    const byTransition = new Map<TransitionName, DueTransition[]>();
    for (const item of due)
      byTransition.set(item.transition, [...(byTransition.get(item.transition) ?? []), item]);
    for (const item of due) cluster.markReported(item, elapsedMs);
    for (const transition of transitionNames) {
      const transitions = byTransition.get(transition);
      // Unreachable clusters are reported together.
      if (transitions === undefined || transition === 'unreachable') continue;
      this.#notify(transition, { model, entries: [entry], transitions });
    }
  }

  /** Reports the unreachable clusters of one server together, even though their last updates had different times. */
  #notifyUnreachable(
    due: readonly (readonly [clusterId: string, transition: DueTransition])[],
    elapsedMs: number,
  ): void {
    const { model } = this.#options;
    const connections = new Set(due.map(([id]) => model.clusterEntry(id)?.connection.id));
    const byConnection = new Map<
      string,
      { readonly entries: ClusterEntry[]; readonly transitions: DueTransition[] }
    >();
    for (const [id, cluster] of this.#clusters) {
      const entry = model.clusterEntry(id);
      if (entry === undefined || !connections.has(entry.connection.id)) continue;
      const transition =
        due.find(([clusterId]) => clusterId === id)?.[1] ?? cluster.listUnreported('unreachable')[0];
      if (transition === undefined) continue;
      if (
        !due.some(([clusterId]) => clusterId === id) &&
        !this.#shouldNotify(id, cluster, transition, elapsedMs)
      )
        continue;
      transition.state.accept();
      cluster.markReported(transition, elapsedMs);
      const group = byConnection.get(entry.connection.id) ?? { entries: [], transitions: [] };
      group.entries.push(entry);
      group.transitions.push(transition);
      byConnection.set(entry.connection.id, group);
    }
    for (const group of byConnection.values()) this.#notify('unreachable', { model, ...group });
  }

  /**
   * @param covered transitions of other kinds that the notification also covers. It stays relevant while any of them
   * is active.
   */
  #notify(
    transition: TransitionName,
    content: Omit<NotificationContent, 'nowMs'>,
    covered: readonly DueTransition[] = [],
  ): void {
    const subject = { ...content, nowMs: this.#options.clock.now() };
    const { model, entries, transitions } = subject;
    const stillApplies = ({ alarm, state }: DueTransition): boolean =>
      transition === 'quorumRegained'
        ? !model.alarms.all().some(({ id }) => id === alarm.id)
        : state.isActive;
    this.#options.notify({
      kind: transitionRule(transition).kind,
      transition,
      eventId: [
        transition,
        ...[...entries.map(({ id }) => id), ...transitions.map((each) => each.subject)].sort(),
      ].join(' '),
      ...notificationSeverity(transition, [...transitions, ...covered]),
      text: notificationText(transition, subject),
      buttons: notificationButtons(subject),
      isRelevant: () =>
        entries.some(({ id }) => model.cluster(id) !== undefined) &&
        [...transitions, ...covered].some(stillApplies),
    });
  }
}

/**
 * Whether two connections report the same cluster, so that its events are reported only once. It compares
 * certificates and guests, because sites cloned from one image share names and addresses.
 */
export function isSameCluster(model: FleetModel, firstId: string, secondId: string): boolean {
  if (firstId === secondId) return true;
  const fingerprints = [firstId, secondId].flatMap((id) => {
    const cluster = model.cluster(id);
    if (cluster === undefined) return [];
    const { node, guest } = model.index(id).ids;
    return clusterFingerprint(
      cluster,
      [...node].flatMap((memberId) => model.node(memberId) ?? []),
      [...guest].flatMap((memberId) => model.guest(memberId) ?? []),
    );
  });
  const [first, second] = fingerprints;
  return first !== undefined && second !== undefined && fingerprintsMatch(first, second);
}
