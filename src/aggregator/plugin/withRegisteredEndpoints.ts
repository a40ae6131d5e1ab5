import type { ResolvedConfig } from '../config/config.ts';
import type { CredentialVault } from '../identity/credentialVault.ts';
import type { PluginRepository } from '../store/records/pluginRecord.ts';
import { decryptSecrets, isActiveAddedCluster, toCluster } from './addedClusters.ts';
import { PluginNetBoxRegistration } from './pluginNetBox.ts';

/**
 * Adds the clusters and the NetBox that the plugin registered to a configuration, for CLI commands. The configuration
 * takes precedence.
 *
 * @throws RegistrationError if neither has a usable NetBox
 */
export async function withRegisteredEndpoints(
  config: ResolvedConfig,
  store: PluginRepository,
  vault: CredentialVault,
): Promise<ResolvedConfig> {
  const names = new Set(config.clusters.map(({ name }) => name));
  const hosts = new Set(
    config.clusters.flatMap(({ endpoints }) => endpoints.map(({ url }) => new URL(url).host)),
  );
  const added = (await store.list('proxmox'))
    .filter(isActiveAddedCluster)
    .map((record) => toCluster(record, decryptSecrets(record, vault)))
    .filter(
      ({ name, endpoints }) => !names.has(name) && !endpoints.some(({ url }) => hosts.has(new URL(url).host)),
    );
  // The token is redacted later, with the configuration's other secrets.
  const registered = new PluginNetBoxRegistration({
    store,
    vault,
    configured: null,
    onSecret: () => undefined,
  });
  return {
    ...config,
    clusters: [...config.clusters, ...added],
    netbox: config.netbox ?? (await registered.resolve()),
  };
}
