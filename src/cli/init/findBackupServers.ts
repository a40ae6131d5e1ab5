import { readStorageConfigs } from '../../aggregator/collect/storage/storageSites.ts';
import type { ResolvedCluster } from '../../aggregator/config/config.ts';
import { type SuggestedServer, suggestBackupServers } from '../../contract/config/backupServerSetup.ts';
import { withEndpoint } from '../check/probeEndpoint.ts';

const requestTimeoutMs = 5_000;

/** Returns the backup servers that the clusters' storages use. A cluster that cannot be read is skipped. */
export async function findBackupServers(
  clusters: readonly Pick<ResolvedCluster, 'name' | 'endpoints'>[],
): Promise<SuggestedServer[]> {
  const storages = await Promise.all(
    clusters.map(async ({ name: cluster, endpoints }) => {
      const reads = endpoints.map((endpoint) =>
        withEndpoint(endpoint, requestTimeoutMs, (connection) =>
          readStorageConfigs((apiPath) => connection.getWithoutFailover(apiPath), null, []),
        ),
      );
      return (await Promise.any(reads).catch(() => [])).map((storage) => ({ ...storage, cluster }));
    }),
  );
  return suggestBackupServers(storages.flat());
}
