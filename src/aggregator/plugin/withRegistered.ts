import type { ResolvedConfig } from '../config.ts';
import type { PluginRepository } from '../store/pluginRecord.ts';
import { isRead, secretsOf, toCluster } from './addedClusters.ts';
import type { CredentialVault } from './credentialVault.ts';
import { PluginNetBoxPlace } from './pluginNetBox.ts';

/**
 * A configuration with the clusters and the NetBox that the plugin has registered, for a command that runs beside the server. What
 * the configuration has itself comes first.
 *
 * @throws RegistrationRefusal when neither has a NetBox that can be reached
 */
export async function withRegistered(
  config: ResolvedConfig,
  store: PluginRepository,
  vault: CredentialVault,
): Promise<ResolvedConfig> {
  const names = new Set(config.clusters.map(({ name }) => name));
  const hosts = new Set(
    config.clusters.flatMap(({ endpoints }) => endpoints.map(({ url }) => new URL(url).host)),
  );
  const added = (await store.list('proxmox'))
    .filter(isRead)
    .map((record) => toCluster(record, secretsOf(record, vault)))
    .filter(
      ({ name, endpoints }) => !names.has(name) && !endpoints.some(({ url }) => hosts.has(new URL(url).host)),
    );
  // The token becomes one of the secrets of the configuration.
  const registered = new PluginNetBoxPlace({ store, vault, configured: null, onSecret: () => undefined });
  return {
    ...config,
    clusters: [...config.clusters, ...added],
    netbox: config.netbox ?? (await registered.resolve()),
  };
}
