/** Sends GET requests to one cluster, outside the polling rounds. */
export interface ClusterApiClient {
  readonly key: string;
  /** Returns the `data` of the response. @param deadlineMs overrides the timeout for slow requests. */
  readonly get: (path: string, deadlineMs?: number) => Promise<unknown>;
}
