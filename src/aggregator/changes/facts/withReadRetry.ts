import { HttpFailure } from '../../../http/httpFailure.ts';
import type { IntentCluster } from './clusterAccess.ts';

const slowReadTimeoutMs = 30_000;

/** Repeats a read that times out. Concurrent restores can slow a node down, and one late reply must not fail a guest. */
export function withReadRetry(cluster: IntentCluster): IntentCluster {
  const { api } = cluster;
  const get: typeof api.get = (path, timeoutMs) =>
    api.get(path, timeoutMs).catch((error: unknown) => {
      if (error instanceof HttpFailure && error.code === 'timeout') return api.get(path, slowReadTimeoutMs);
      throw error;
    });
  return { ...cluster, api: { ...api, get } };
}
