import type { ClusterTask } from '../../store/records/historyStore.ts';

/** How long after it has stopped its guests a node may take to leave the cluster. */
const stopAllTimeoutMs = 2 * 60_000;
/** How long after a request a node may take to leave the cluster, unless its `stopall` task is seen. */
const requestTimeoutMs = 5 * 60_000;

/**
 * The evidence that a node is shutting down cleanly, which the HA stack reports only in clusters that use HA. A node runs
 * a `stopall` task as `root@pam` on its way down, even if it has no guests. Times are epoch milliseconds.
 */
export class NodeShutdown {
  /** When the shutdown began, or `null`. */
  sinceMs: number | null = null;
  #expiresMs = 0;
  /** The newest finished `stopall` task. A task counts for one outage only. */
  #finishedTask: string | null = null;
  /** Earlier tasks belong to an earlier shutdown. */
  #endedMs = 0;

  /** Records that the aggregator has requested a reboot or shutdown. */
  recordRequest(nowMs: number): void {
    this.sinceMs = nowMs;
    this.#expiresMs = nowMs + requestTimeoutMs;
  }

  /** Processes the node's newest `stopall` task. */
  recordTask({ upid, startMs, endMs }: ClusterTask, nowMs: number): void {
    if (this.#finishedTask === upid || startMs < this.#endedMs) return;
    if (endMs !== null) this.#finishedTask = upid;
    const expiresMs = Math.min(endMs ?? nowMs, nowMs) + stopAllTimeoutMs;
    if (expiresMs <= nowMs) return;
    this.sinceMs ??= Math.min(startMs, nowMs);
    this.#expiresMs = expiresMs;
  }

  /** Records that the node is still a member, and discards the evidence from before it last booted or returned. */
  recordUp(upSinceMs: number, nowMs: number): void {
    this.#endedMs = Math.min(nowMs, Math.max(upSinceMs, this.#endedMs));
    if (upSinceMs > (this.sinceMs ?? 0) || nowMs >= this.#expiresMs) this.sinceMs = null;
  }
}
