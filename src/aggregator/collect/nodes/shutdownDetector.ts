import type { ClusterTask } from '../../store/records/historyStore.ts';
import type { ClusterParts } from '../model/clusterParts.ts';

/** Detects clean shutdowns and reboots of nodes in clusters that do not use HA. */

/** How long after it has stopped its guests a node may take to leave the cluster. */
const stopAllTimeoutMs = 2 * 60_000;
/** How long after a request a node may take to leave the cluster, unless its `stopall` task is seen. */
const requestTimeoutMs = 5 * 60_000;
/** The maximum age of the reported uptime from which a boot time is computed. */
const maxUptimeAgeMs = 10_000;

/** Evidence that a node is shutting down. Times are epoch milliseconds. */
interface ShutdownEvidence {
  readonly sinceMs: number;
  /** The evidence is discarded if the node is still online at this time. */
  expiresMs: number;
  hasLeft: boolean;
}

/**
 * Detects clean shutdowns and reboots without the HA stack, which reports them only in clusters that use HA. A node
 * runs a `stopall` task as `root@pam` on its way down, even if it has no guests.
 */
export class ShutdownDetector {
  readonly #evidenceByNode = new Map<string, ShutdownEvidence>();
  /** The newest finished `stopall` task of each node. A task counts for one outage only. */
  readonly #finishedTasks = new Map<string, string>();
  /** When each node last booted or returned. Earlier tasks belong to an earlier shutdown. */
  readonly #upSinceMs = new Map<string, number>();
  /** The last reported uptime of each online node. */
  readonly #uptimesMs = new Map<string, number>();

  /** Returns when a node started to shut down, or `null`. */
  sinceMs(node: string): number | null {
    return this.#evidenceByNode.get(node)?.sinceMs ?? null;
  }

  /** Records that the aggregator has requested a node's reboot or shutdown. */
  recordRequest(node: string, nowMs: number): void {
    this.#evidenceByNode.set(node, { sinceMs: nowMs, expiresMs: nowMs + requestTimeoutMs, hasLeft: false });
  }

  /** Processes the cluster's task list. */
  recordTasks(tasks: readonly ClusterTask[], nowMs: number): void {
    const newest = new Map<string, ClusterTask>();
    for (const task of tasks) {
      const { type, user, node, startMs } = task;
      if (
        type === 'stopall' &&
        user === 'root@pam' &&
        node !== null &&
        startMs > (newest.get(node)?.startMs ?? 0)
      )
        newest.set(node, task);
    }
    for (const [node, { upid, startMs, endMs }] of newest) {
      if (this.#finishedTasks.get(node) === upid || startMs < (this.#upSinceMs.get(node) ?? 0)) continue;
      if (endMs !== null) this.#finishedTasks.set(node, upid);
      const expiresMs = Math.min(endMs ?? nowMs, nowMs) + stopAllTimeoutMs;
      if (expiresMs <= nowMs) continue;
      const { sinceMs = Math.min(startMs, nowMs), hasLeft = false } = this.#evidenceByNode.get(node) ?? {};
      this.#evidenceByNode.set(node, { sinceMs, expiresMs, hasLeft });
    }
  }

  /**
   * Processes a current member list. It is not called while the cluster is unreachable, so evidence is kept during that
   * time.
   */
  recordMembers({ status, nodeRows, sections }: ClusterParts, nowMs: number): void {
    const readAtMs = sections.resources.readAtMs ?? nowMs;
    const uptimes = new Map(nodeRows?.map(({ node, uptime }) => [node, uptime]));
    for (const { type, name, online } of status ?? []) {
      if (type !== 'node' || name === null) continue;
      const uptimeSeconds = uptimes.get(name) ?? null;
      const evidence = this.#evidenceByNode.get(name);
      const bootMs =
        online === true && uptimeSeconds !== null ? readAtMs - uptimeSeconds * 1000 - maxUptimeAgeMs : 0;
      const hasRebooted =
        online === true && uptimeSeconds !== null && this.#recordUptime(name, uptimeSeconds * 1000);
      // A node can reboot between two rounds, and is then never seen offline.
      const hasReturned =
        evidence !== undefined &&
        (evidence.hasLeft || (hasRebooted && bootMs + 2 * maxUptimeAgeMs > evidence.sinceMs));
      const upSinceMs = online === true && hasReturned ? nowMs : bootMs;
      this.#upSinceMs.set(name, Math.min(nowMs, Math.max(upSinceMs, this.#upSinceMs.get(name) ?? 0)));
      if (evidence === undefined) continue;
      if (upSinceMs > evidence.sinceMs || (!evidence.hasLeft && nowMs >= evidence.expiresMs))
        this.#evidenceByNode.delete(name);
      else if (online === false) evidence.hasLeft = true;
    }
  }

  /** Records a node's uptime. Returns whether it has dropped by more than a stale report could explain. */
  #recordUptime(node: string, uptimeMs: number): boolean {
    const previousMs = this.#uptimesMs.get(node) ?? 0;
    this.#uptimesMs.set(node, uptimeMs);
    return uptimeMs < previousMs - maxUptimeAgeMs;
  }
}
