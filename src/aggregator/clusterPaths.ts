/** Reads paths of one cluster beside its rounds. */
export interface ClusterPaths {
  readonly key: string;
  /** `data` of a GET. @param deadlineMs for what may take longer than a call usually does. */
  readonly get: (path: string, deadlineMs?: number) => Promise<unknown>;
}
