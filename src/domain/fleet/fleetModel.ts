import type { Clock } from '../../base/clock.ts';
import type { Event } from '../../base/event.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { compareNatural } from '../../base/text.ts';
import { fleetListNames } from '../../contract/model/fleetLists.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { HaRule } from '../../contract/model/placement.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { Finding } from '../../ha/checks/finding.ts';
import { AlarmRegistry } from '../alarms/alarmRegistry.ts';
import { BackgroundNotes } from '../model/backgroundNotes.ts';
import { BackgroundWork } from '../model/backgroundWork.ts';
import { ChangeEvents } from '../model/changeEvents.ts';
import {
  type ClusterContext,
  clusterContext,
  contextSignature,
  type LastKnownReason,
} from '../model/clusterContext.ts';
import { ClusterIndex } from '../model/clusterIndex.ts';
import {
  type ClusterEntry,
  ConnectedRecords,
  type ModelConnection,
  type OpenedConnection,
} from '../model/connectedRecords.ts';
import { parseConsoleId, toConsoleId } from '../model/fleetIds.ts';
import type { JoinedRecords } from '../model/joinedRecords.ts';
import type { Judgement, MemberKind } from '../model/judgement.ts';
import type { LossFates } from '../model/lossFates.ts';
import { type ModelChange, type MutableChange, newChange } from '../model/modelChange.ts';
import type { NetBoxNote } from '../model/netboxNote.ts';
import { leftOn, type NodeLoss, NodeLosses } from '../model/nodeLosses.ts';
import { linkOf } from '../model/recordLinks.ts';
import type { Rights } from '../model/rights.ts';
import { Touched } from '../model/touchedRecords.ts';
import { memoriesOf } from '../model/unreadParts.ts';
import { verdictOn, verdictOnNode } from '../model/verdicts.ts';
import { type ShutdownMode, withoutQuorum } from '../states/nodeStates.ts';
import { isProblemTone, lastKnownState } from '../states/states.ts';
import type { Survival } from '../states/survival.ts';
import type { StoreChange } from '../store/fleetStore.ts';

export type { ClusterEntry, ConnectionKind, ModelConnection } from '../model/connectedRecords.ts';
export { parseConsoleId, recordIdOfRow, toConsoleId } from '../model/fleetIds.ts';
export type { ModelChange } from '../model/modelChange.ts';

const tickMs = 5_000;
/** Latency makes the clock offset of every message differ a little; ages must not jitter with it. */
const offsetToleranceMs = 1_000;

/** Everything known over all connections, with joins, counts and verdicts that are kept up by what changed. */
export class FleetModel extends ConnectedRecords implements JoinedRecords, Disposable {
  readonly #clock: Clock;
  readonly #indexes = new Map<string, ClusterIndex>();
  readonly #clusterOf = new Map<string, string>();
  readonly #losses = new NodeLosses();
  readonly #lastKnown = new Map<string, LastKnownReason>();
  readonly #signatures = new Map<string, string>();
  readonly #offGuests = new Map<string, readonly number[]>();
  readonly #events: ChangeEvents;
  readonly #notes = new BackgroundNotes();
  /** What an operator must act on, for every screen. */
  readonly alarms: AlarmRegistry;
  /** For whatever is worked out over the records of a cluster beside everything else. */
  readonly background: BackgroundWork;
  #tickTimer: Disposable | null = null;
  #disposed = false;

  /** At most one event per 250 ms, for everything that draws. */
  readonly onDidChange: Event<ModelChange>;
  /** As it happens, for those who must not miss an edge. */
  readonly onDidChangeNow: Event<ModelChange>;

  constructor(clock: Clock) {
    super();
    this.#clock = clock;
    this.#events = new ChangeEvents(clock);
    this.background = new BackgroundWork(clock);
    this.alarms = new AlarmRegistry(this, clock);
    this.#events.now((change) => this.alarms.renew(change));
    this.alarms.acknowledgements.onDidChange(() => {
      const change = newChange();
      for (const { id } of this.clusters()) change.changed.add(id);
      for (const { id } of this.connections) change.connections.add(id);
      this.#events.publish(change);
    });
    this.onDidChange = this.#events.batched;
    this.onDidChangeNow = this.#events.now;
  }

  dispose(): void {
    this.#disposed = true;
    this.#tickTimer?.dispose();
    this.background.dispose();
    for (const { subscriptions } of this.opened.values()) subscriptions.dispose();
    this.opened.clear();
    this.byId.clear();
    this.#events.dispose();
  }

  /** Replaces the list: unknown ids are added, missing ones go with all their rows, others keep their data. */
  setConnections(list: readonly ModelConnection[]): void {
    const wanted = new Map(list.map((entry) => [entry.id, entry]));
    const change = newChange();
    for (const [id, opened] of [...this.opened]) {
      if (wanted.get(id)?.connection !== opened.entry.connection) this.#remove(opened, change);
    }
    for (const entry of list) {
      const opened = this.opened.get(entry.id);
      if (opened === undefined) this.#add(entry, change);
      else if (opened.entry.name !== entry.name || opened.entry.tls !== entry.tls) {
        opened.entry = entry;
        change.connections.add(entry.id);
        for (const id of this.clusterIdsOf(entry.id)) change.contexts.add(id);
      }
    }
    this.forgetOrder();
    this.#events.publish(change);
    this.#runTicks();
  }

  /** All clusters: those with alarms first, simulated ones last, else by name. */
  override clusters(): readonly ClusterEntry[] {
    return this.alarms.inOrder(super.clusters());
  }

  /** The cluster that a record belongs to, or that has this id itself. */
  entryOf(id: string): ClusterEntry | undefined {
    return this.clusterEntry(this.clusterIdOf(id) ?? '');
  }

  /** Console id of the cluster that a record or cluster id belongs to. */
  clusterIdOf(id: string): string | undefined {
    return id.startsWith('cluster:') ? id : this.#clusterOf.get(id);
  }

  /** Joins and counts of a cluster. */
  index(clusterId: string): ClusterIndex {
    return this.#indexes.get(clusterId) ?? emptyIndex;
  }

  /** The cluster's own states as of `nowMs`. */
  context(clusterId: string, nowMs: number = this.#clock.now()): ClusterContext | undefined {
    const entry = this.clusterEntry(clusterId);
    return entry === undefined ? undefined : this.#contextOf(entry, nowMs);
  }

  /** Why the rows of a cluster are memories, as of the last change or tick. */
  lastKnown(clusterId: string): LastKnownReason {
    return this.#lastKnown.get(clusterId) ?? null;
  }

  /** What becomes of HA resources on the nodes that are lost now; `undefined` before that was worked out, and without any. */
  lossFates(clusterId: string): LossFates | undefined {
    const lost = this.lostNodes(clusterId);
    const reported = this.#notes.lossFates(clusterId);
    return reported !== undefined && reported.lost.join('\n') === lost.join('\n') ? reported : undefined;
  }

  /** Notes what was foreseen of the nodes that are lost; `null` when none is. */
  setLossFates(clusterId: string, reported: LossFates | null): void {
    if (this.clusterEntry(clusterId) === undefined) return;
    const before = this.#notes.lossFates(clusterId);
    if (!this.#notes.noteLossFates(clusterId, reported)) return;
    const touched = new Touched();
    for (const fates of [before?.fates, reported?.fates])
      for (const sid of fates?.keys() ?? []) touched.others.add(this.resourceId(clusterId, sid));
    const change = newChange();
    change.changed.add(clusterId);
    this.#judgeTouched(touched, change);
    this.#events.publish(change);
  }

  /** Names of the nodes of a cluster that are lost, in order. */
  lostNodes(clusterId: string): string[] {
    return [...this.index(clusterId).ids.node]
      .filter((id) => this.#losses.has(id))
      .flatMap((id) => this.node(id)?.name ?? [])
      .sort();
  }

  /** Whether the cluster goes on when any one node fails; `undefined` before that was worked out, or for a lone node. */
  survival(clusterId: string): Survival | undefined {
    return this.#notes.survival(clusterId, this.lastKnown(clusterId));
  }

  /** Notes what was foreseen; `null` when there is nothing to foresee. */
  setSurvival(clusterId: string, state: Survival | null): void {
    if (this.clusterEntry(clusterId) === undefined) return;
    if (this.#notes.noteSurvival(clusterId, state)) this.#publishChanged([clusterId]);
  }

  /** How far the drain of a node in maintenance has got; `undefined` for others and before that was worked out. */
  drain(nodeId: string): DrainProgress | undefined {
    return this.#notes.drain(nodeId);
  }

  /** Notes the drains that go on in a cluster, by the name of their node. */
  setDrains(clusterId: string, drains: ReadonlyMap<string, DrainProgress>): void {
    const touched = new Touched();
    for (const id of this.index(clusterId).ids.node)
      if (this.#notes.noteDrain(id, drains.get(this.node(id)?.name ?? ''))) touched.nodes.add(id);
    if (touched.nodes.size === 0) return;
    const change = newChange();
    this.#judgeTouched(touched, change);
    this.#events.publish(change);
  }

  /** What is wrong with a cluster's HA at rest; `undefined` before it was looked for, or while that is about to be renewed. */
  findings(clusterId: string): readonly Finding[] | undefined {
    return this.#notes.findings(clusterId, this.lastKnown(clusterId));
  }

  /** Notes what was found while the cluster's rows were as {@link lastKnown} says now. */
  setFindings(clusterId: string, reported: readonly Finding[]): void {
    if (this.clusterEntry(clusterId) === undefined) return;
    if (this.#notes.noteFindings(clusterId, reported, this.lastKnown(clusterId)))
      this.#publishChanged([clusterId]);
  }

  /** What NetBox has of a cluster, node or guest; `undefined` where nobody reported. */
  netbox(id: string): NetBoxNote | undefined {
    return this.#notes.netbox(id);
  }

  /** Notes what the NetBox that a connection's server keeps has, by console id. */
  setNetBox(connectionId: string, notes: ReadonlyMap<string, NetBoxNote>): void {
    this.#publishChanged(this.#notes.noteNetBox(connectionId, notes));
  }

  /** What the server of a connection lets its person change; `undefined` before it said so. */
  rights(connectionId: string): Rights | undefined {
    return this.#notes.rights(connectionId);
  }

  /** Notes what a server lets its person change: the menus of all its rows depend on it. */
  setRights(connectionId: string, rights: Rights): void {
    if (this.connection(connectionId) === undefined || !this.#notes.noteRights(connectionId, rights)) return;
    const change = newChange();
    for (const id of this.clusterIdsOf(connectionId)) change.contexts.add(id);
    this.#events.publish(change);
  }

  /** Tells that records read differently because of something that was noted about them. */
  #publishChanged(ids: readonly string[]): void {
    const change = newChange();
    for (const id of ids) change.changed.add(id);
    this.#events.publish(change);
  }

  /** Whether the server reported something newer of a record that could not be read. */
  #isOutdated(id: string): boolean {
    const parsed = parseConsoleId(id);
    return (
      parsed !== null &&
      this.connection(parsed.connectionId)?.connection.store.isOutdated(parsed.recordId) === true
    );
  }

  /** A record's verdict by itself, without regard to quorum and age. */
  judgement(id: string): Judgement | undefined {
    const clusterId = this.#clusterOf.get(id);
    return clusterId === undefined ? undefined : this.#indexes.get(clusterId)?.judgement(id);
  }

  /** A record's state as it may be shown: "was started" while its cluster cannot be judged. */
  state(id: string): StateView | undefined {
    const judgement = this.judgement(id);
    const clusterId = this.#clusterOf.get(id);
    if (judgement === undefined || clusterId === undefined) return undefined;
    if (!this.isMemory(id)) return judgement.state;
    const node = this.node(id);
    const isMembershipKnown =
      this.lastKnown(clusterId) === 'noQuorum' && this.cluster(clusterId)?.sections.status.state === 'read';
    return (
      (node !== undefined && isMembershipKnown ? withoutQuorum(node) : null) ??
      lastKnownState(judgement.state)
    );
  }

  /** Whether a record's state is a memory: its cluster cannot be judged, or the part that reported it could not be read. */
  isMemory(id: string): boolean {
    const clusterId = this.#clusterOf.get(id);
    const cluster = clusterId === undefined ? undefined : this.cluster(clusterId);
    if (clusterId === undefined || cluster === undefined) return false;
    if (this.lastKnown(clusterId) !== null || this.#isOutdated(id)) return true;
    const memories = memoriesOf(parseConsoleId(id)?.kind as MemberKind, cluster);
    return memories === 'good'
      ? !isProblemTone(this.judgement(id)?.state.tone ?? 'unknown')
      : memories === 'all';
  }

  /** The guest behind an HA resource. */
  guestOf(resourceId: string): Guest | undefined {
    const clusterId = this.#clusterOf.get(resourceId);
    const vmid = this.resource(resourceId)?.vmid;
    return clusterId === undefined || vmid === undefined || vmid === null
      ? undefined
      : this.guest(this.guestId(clusterId, vmid));
  }

  /** Id of the HA resource of a guest, when there is one. */
  resourceIdOf(guestId: string): string | undefined {
    const clusterId = this.#clusterOf.get(guestId);
    const guest = this.guest(guestId);
    if (clusterId === undefined || guest === undefined) return undefined;
    const kinds = guest.kind === 'lxc' ? ['ct', 'vm'] : ['vm', 'ct'];
    return kinds
      .map((kind) => this.resourceId(clusterId, `${kind}:${guest.vmid}`))
      .find((id) => this.#clusterOf.has(id));
  }

  /** Rules that name a resource, by name. */
  rulesNaming(clusterId: string, sid: string): readonly HaRule[] {
    return [...this.index(clusterId).rulesNaming(sid)]
      .flatMap((id) => this.rule(id) ?? [])
      .sort((a, b) => compareNatural(a.name, b.name));
  }

  /** How a node that is lost now was lost; `undefined` for any other. */
  lossOf(nodeId: string): NodeLoss | undefined {
    return this.#losses.get(nodeId);
  }

  /** Whether what a node reports is worth less, because it left the quorate part or the list of members lacks it. */
  isLost(clusterId: string, node: string | null): boolean {
    if (node === null) return false;
    const id = this.nodeId(clusterId, node);
    const members = this.index(clusterId).ids.node;
    return this.#losses.has(id) || (members.size > 0 && !members.has(id));
  }

  /** Returns the mode of a node's clean shutdown or reboot, from its start until five minutes offline; else `null`. */
  shutdownOf(clusterId: string, node: string | null): ShutdownMode | null {
    return node === null ? null : this.#losses.shutdownOf(this.nodeId(clusterId, node));
  }

  #add(entry: ModelConnection, change: MutableChange): void {
    const subscriptions = new DisposableStore();
    const { connection } = entry;
    const opened: OpenedConnection = { entry, subscriptions, clockOffsetMs: connection.store.clockOffsetMs };
    this.opened.set(entry.id, opened);
    subscriptions.add(connection.store.onDidChange((step) => this.#storeChanged(opened, step)));
    subscriptions.add(connection.onDidChangeState(() => this.#connectionChanged(entry.id)));
    change.connections.add(entry.id);
    const all = new Set<string>();
    for (const name of fleetListNames) for (const id of connection.store.list(name).keys()) all.add(id);
    this.#apply(opened, { changed: all, removed: new Set() }, change);
  }

  #remove(opened: OpenedConnection, change: MutableChange): void {
    const { entry } = opened;
    opened.subscriptions.dispose();
    this.opened.delete(entry.id);
    this.#notes.forget(entry.id);
    change.connections.add(entry.id);
    for (const id of this.byId.keys())
      if (id.startsWith(`${entry.id}.`, id.indexOf(':') + 1)) this.byId.delete(id);
    const prefix = `cluster:${entry.id}.`;
    for (const [id, clusterId] of [...this.#clusterOf]) {
      if (!clusterId.startsWith(prefix)) continue;
      this.#clusterOf.delete(id);
      this.#losses.forget(id);
      this.#notes.forget(id);
      change.changed.delete(id);
      change.removed.add(id);
    }
    for (const map of [this.#indexes, this.#lastKnown, this.#signatures, this.#offGuests] as Map<
      string,
      unknown
    >[]) {
      for (const clusterId of [...map.keys()]) {
        if (!clusterId.startsWith(prefix)) continue;
        map.delete(clusterId);
        this.#notes.forget(clusterId);
        change.removed.add(clusterId);
      }
    }
  }

  #connectionChanged(connectionId: string): void {
    const change = newChange();
    change.connections.add(connectionId);
    for (const id of this.clusterIdsOf(connectionId)) {
      change.changed.add(id);
      this.#renewContext(id, change);
    }
    this.#events.publish(change);
  }

  #storeChanged(opened: OpenedConnection, step: StoreChange): void {
    const offsetMs = opened.entry.connection.store.clockOffsetMs;
    if (Math.abs(offsetMs - opened.clockOffsetMs) > offsetToleranceMs) opened.clockOffsetMs = offsetMs;
    const change = newChange();
    this.forgetOrder();
    this.#apply(opened, step, change);
    this.#events.publish(change);
  }

  #apply(opened: OpenedConnection, step: StoreChange, change: MutableChange): void {
    const connectionId = opened.entry.id;
    const touched = new Touched();
    // All of them first, because a record is joined to others of the same step.
    const take = (recordId: string): string => {
      const id = toConsoleId(connectionId, recordId);
      const record = opened.entry.connection.store.get(recordId);
      if (record === undefined) this.byId.delete(id);
      else this.byId.set(id, record);
      return id;
    };
    const removed = [...step.removed].map(take);
    const changed = [...step.changed].map(take);
    for (const id of removed) {
      change.removed.add(id);
      this.#unlink(id, touched);
    }
    for (const id of changed) {
      change.changed.add(id);
      this.#link(id, touched);
    }
    this.#judgeTouched(touched, change);
    for (const clusterId of touched.clusters) this.#renewContext(clusterId, change);
  }

  /** Takes a record into joins and counts, and notes whose words depend on it. */
  #link(id: string, touched: Touched): void {
    if (id.startsWith('cluster:')) {
      touched.clusters.add(id);
      for (const nodeId of this.index(id).ids.node) touched.nodes.add(nodeId);
      this.#noteOffGuests(id, touched);
      return;
    }
    const record = this.record(id);
    if (record === undefined || !('cluster' in record)) return;
    const parsed = parseConsoleId(id);
    if (parsed === null) return;
    const clusterId =
      this.#clusterOf.get(id) ?? toConsoleId(parsed.connectionId, `cluster:${record.cluster}`);
    const index = this.#indexes.get(clusterId) ?? new ClusterIndex();
    this.#indexes.set(clusterId, index);
    const before = index.link(id);
    const after = linkOf(parsed.kind as MemberKind, record);
    index.put(id, after);
    this.#clusterOf.set(id, clusterId);
    touched.clusters.add(clusterId);
    if (after.kind === 'guest' && after.node !== null && this.guest(id)?.status === 'running')
      this.#losses.noteRunning(this.nodeId(clusterId, after.node), id);
    if (before === undefined && after.kind === 'node') touched.membersOn(this, id, clusterId);
    touched.neighbours(this, id, clusterId, before, after);
  }

  /** Which guests are off unasked stands in the cluster's record; those that came or went are judged again. */
  #noteOffGuests(clusterId: string, touched: Touched): void {
    const { unaskedStops = [], missedStarts = [] } = this.cluster(clusterId) ?? {};
    const before = this.#offGuests.get(clusterId) ?? [];
    const now = [...unaskedStops.map(({ vmid }) => vmid), ...missedStarts];
    if (before.length === 0 && now.length === 0) return;
    this.#offGuests.set(clusterId, now);
    for (const vmid of new Set([...before, ...now])) touched.others.add(this.guestId(clusterId, vmid));
  }

  #unlink(id: string, touched: Touched): void {
    const clusterId = this.clusterIdOf(id);
    if (clusterId === undefined) return;
    touched.clusters.add(clusterId);
    if (id === clusterId) {
      this.#lastKnown.delete(id);
      this.#signatures.delete(id);
      this.#offGuests.delete(id);
      this.#notes.forget(id);
      return;
    }
    const index = this.index(clusterId);
    const before = index.link(id);
    index.remove(id);
    this.#clusterOf.delete(id);
    if (before === undefined) return;
    this.#notes.forget(id);
    this.#losses.forget(id);
    if (before.kind === 'node') touched.membersOn(this, id, clusterId);
    touched.neighbours(this, id, clusterId, before, undefined);
    touched.forget(id);
    if (index.isEmpty) this.#indexes.delete(clusterId);
  }

  /** Nodes first, because a node's loss decides what its guests' run states are worth. */
  #judgeTouched(touched: Touched, change: MutableChange): void {
    for (const id of touched.joined) {
      if (!this.#clusterOf.has(id)) continue;
      change.changed.add(id);
      if (id.startsWith('node:')) touched.nodes.add(id);
    }
    for (const id of touched.nodes) {
      const clusterId = this.#clusterOf.get(id);
      const node = this.node(id);
      if (clusterId === undefined || node === undefined) continue;
      const shutdown = this.#losses.shutdownOf(id);
      const isNews = this.#losses.look(id, node, this.#clock.now(), () => leftOn(this, clusterId, node.name));
      if (this.#losses.shutdownOf(id) !== shutdown) touched.membersOn(this, id, clusterId);
      const verdict = verdictOnNode(this, id, clusterId, node, this.#losses.get(id));
      if (this.index(clusterId).judge(id, verdict)) change.changed.add(id);
      if (!isNews) continue;
      if (this.#losses.has(id)) this.#notes.withdrawPromise(clusterId);
      else this.#notes.noteSurvival(clusterId, null);
      touched.membersOn(this, id, clusterId);
    }
    for (const id of touched.others) {
      const clusterId = this.#clusterOf.get(id);
      if (clusterId === undefined) continue;
      const judgement = verdictOn(this, id, clusterId, this.#clock.now());
      if (judgement !== undefined && this.index(clusterId).judge(id, judgement)) change.changed.add(id);
    }
  }

  #contextOf(entry: ClusterEntry, nowMs: number): ClusterContext {
    return clusterContext(entry.record, {
      connection: {
        state: entry.connection.connection.state,
        clockOffsetMs: this.clockOffsetMs(entry.connection.id),
      },
      resources: this.index(entry.id).tallies.ha.total,
      isOutdated: this.#isOutdated(entry.id),
      nowMs,
    });
  }

  #renewContext(clusterId: string, change: MutableChange): void {
    const context = this.context(clusterId);
    if (context === undefined) return;
    change.changed.add(clusterId);
    const signature = contextSignature(context);
    if (this.#signatures.get(clusterId) === signature) return;
    const placementMoved = this.#signatures.has(clusterId);
    this.#signatures.set(clusterId, signature);
    this.#lastKnown.set(clusterId, context.lastKnown);
    change.contexts.add(clusterId);
    if (!placementMoved) return;
    const index = this.index(clusterId);
    for (const id of index.ids.group) {
      const judgement = verdictOn(this, id, clusterId, this.#clock.now());
      if (judgement !== undefined) index.judge(id, judgement);
    }
  }

  #runTicks(): void {
    if (this.opened.size === 0) {
      this.#tickTimer?.dispose();
      this.#tickTimer = null;
    } else if (this.#tickTimer === null && !this.#disposed) {
      this.#tickTimer = this.#clock.setTimeout(() => {
        this.#tickTimer = null;
        this.#tick();
        this.#runTicks();
      }, tickMs);
    }
  }

  #tick(): void {
    const change = newChange();
    change.ticked = true;
    const touched = new Touched();
    for (const index of this.#indexes.values())
      for (const id of index.timed) touched.of(id, index.link(id)?.kind);
    this.#judgeTouched(touched, change);
    for (const { id } of this.clusters()) this.#renewContext(id, change);
    this.#events.publish(change);
  }
}

const emptyIndex = new ClusterIndex();
