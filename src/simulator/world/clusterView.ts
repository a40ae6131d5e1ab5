import type { ServiceRecord } from '../../ha/haRecords.ts';
import { broadcastOf } from './broadcast.ts';
import type { ClusterStore, SimCluster, SimGuest, SimNode } from './model.ts';

/**
 * The cluster as one node sees it. Members of the main partition share one state. An isolated node keeps its last
 * copy of the cluster file system and sees only itself.
 */
export class ClusterView {
  readonly cluster: SimCluster;
  /** The node whose view this is. */
  readonly node: SimNode;
  readonly nowMs: number;

  constructor(cluster: SimCluster, node: SimNode, nowMs: number) {
    this.cluster = cluster;
    this.node = node;
    this.nowMs = nowMs;
  }

  get #isInMainPartition(): boolean {
    return this.node.member;
  }

  get quorate(): boolean {
    return this.cluster.standalone || (this.#isInMainPartition && this.cluster.quorate);
  }

  get store(): ClusterStore {
    return this.node.frozenStore ?? this.cluster.store;
  }

  /** Whether this node has a member list. Without one, it describes itself as a standalone host does. */
  get hasMemberList(): boolean {
    return !this.cluster.standalone && this.node.frozenMembers !== null;
  }

  /** Whether this node has been alone since it booted. Members exchange addresses and statistics only in memory. */
  get hasBootedAlone(): boolean {
    return !this.node.member && this.node.bootedAtMs >= (this.node.lostAtMs ?? Number.POSITIVE_INFINITY);
  }

  /** Whether this node lists the other as a member. */
  isOnline(node: SimNode): boolean {
    return this.isInContact(node) || this.node.frozenMembers?.online.has(node.name) === true;
  }

  /** Whether this node receives what the other broadcasts. */
  isInContact(node: SimNode): boolean {
    return node === this.node || (this.#isInMainPartition && node.member);
  }

  /** Returns the view of another node, which must be reachable. */
  fromNode(node: SimNode): ClusterView {
    return new ClusterView(this.cluster, node, this.nowMs);
  }

  /** Returns this view at another time. */
  atTime(nowMs: number): ClusterView {
    return new ClusterView(this.cluster, this.node, nowMs);
  }

  /** Whether this node still has the statistics that `node` last broadcast. */
  hasStatsFor(node: SimNode): boolean {
    if (this.isInContact(node)) return true;
    if (this.hasBootedAlone) return false;
    const contactLostAtMs = Math.min(
      node.lostAtMs ?? Number.POSITIVE_INFINITY,
      this.node.lostAtMs ?? Number.POSITIVE_INFINITY,
    );
    return this.nowMs - contactLostAtMs < this.cluster.timings.statsExpiryMs;
  }

  /** Whether the cluster's lists still have usage data of `node`. It expires if pvestatd stops reporting. */
  hasReportOf(node: SimNode): boolean {
    if (this.hasBootedAlone && (node.report?.atMs ?? 0) <= this.node.bootedAtMs) return false;
    const ageMs = this.nowMs - (node.report?.atMs ?? this.nowMs);
    return this.hasStatsFor(node) && !(node.isPvestatdStopped && ageMs >= this.cluster.timings.statsExpiryMs);
  }

  nodeOf(guest: SimGuest): string {
    return this.store.guestNodes.get(guest.vmid) ?? '';
  }

  /** Returns a guest as its node in this view has it. One that HA has recovered elsewhere no longer runs there. */
  localGuest(guest: SimGuest): SimGuest {
    return this.nodeOf(guest) === this.cluster.store.guestNodes.get(guest.vmid)
      ? guest
      : { ...guest, status: 'stopped', startedAtMs: null, cpu: 0, usedMemoryBytes: 0 };
  }

  /** Returns the last status of a guest that has reached this node. */
  lastBroadcastOf(guest: SimGuest): SimGuest['broadcast'] {
    const host = this.cluster.nodes.get(this.nodeOf(guest)) ?? this.node;
    if (this.isInContact(host)) {
      const local = this.localGuest(guest);
      return local === guest ? guest.broadcast : broadcastOf(local, this.cluster.release, this.nowMs);
    }
    const firstToLeave =
      (host.lostAtMs ?? this.nowMs) < (this.node.lostAtMs ?? this.nowMs) ? host : this.node;
    return firstToLeave.frozenBroadcasts?.get(guest.vmid) ?? guest.broadcast;
  }

  serviceOf(sid: string): ServiceRecord | undefined {
    return this.store.managerStatus?.service_status[sid];
  }

  /** The nodes of the member list, in order of their node id. */
  get nodes(): SimNode[] {
    return this.hasMemberList ? [...this.cluster.nodes.values()] : [this.node];
  }
}
