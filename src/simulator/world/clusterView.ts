import type { ServiceRecord } from '../../ha/haRecords.ts';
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

  /** Whether this node sees the other as a member. */
  isOnline(node: SimNode): boolean {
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
    if (this.isOnline(node)) return true;
    const contactLostAtMs = Math.min(
      node.lostAtMs ?? Number.POSITIVE_INFINITY,
      this.node.lostAtMs ?? Number.POSITIVE_INFINITY,
    );
    return this.nowMs - contactLostAtMs < this.cluster.timings.statsExpiryMs;
  }

  /** Whether the cluster's lists still have usage data of `node`. It expires if pvestatd stops reporting. */
  hasReportOf(node: SimNode): boolean {
    const ageMs = this.nowMs - (node.report?.atMs ?? this.nowMs);
    return this.hasStatsFor(node) && !(node.isPvestatdStopped && ageMs >= this.cluster.timings.statsExpiryMs);
  }

  nodeOf(guest: SimGuest): string {
    return this.store.guestNodes.get(guest.vmid) ?? '';
  }

  serviceOf(sid: string): ServiceRecord | undefined {
    return this.store.managerStatus?.service_status[sid];
  }

  /** All nodes in order of their node id. */
  get nodes(): SimNode[] {
    return [...this.cluster.nodes.values()];
  }
}
