/** Sends GET requests to one cluster, outside the polling rounds. */
export interface ClusterApiClient {
  readonly key: string;
  /** Returns the `data` of the response. @param timeoutMs overrides the timeout for slow requests. */
  readonly get: (path: string, timeoutMs?: number) => Promise<unknown>;
}
