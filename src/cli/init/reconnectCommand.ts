import { storageCommands } from '../../aggregator/changes/recovery/storageCommands.ts';
import { BackupInventory } from '../../aggregator/collect/backups/backupInventory.ts';
import { readClusterAddresses } from '../../aggregator/collect/endpoints/clusterAddresses.ts';
import type { StorageConfig } from '../../aggregator/collect/storage/storageSites.ts';
import type { ResolvedEndpoint } from '../../aggregator/config/config.ts';
import { StoreError } from '../../aggregator/store/storeError.ts';
import { systemClock } from '../../base/clock.ts';
import { shellWord } from '../../base/shellLine.ts';
import { joinSentences } from '../../base/text.ts';
import { reconnectMessages as messages } from '../../contract/config/reconnectMessages.ts';
import { orNull } from '../../http/orNull.ts';
import { pveApi } from '../../pve/api/pveApi.ts';
import { checkPrivileges } from '../check/checkCluster.ts';
import { describeProbeError, probeEndpoint, withEndpoint } from '../check/probeEndpoint.ts';
import { CommandError, UsageError, warn } from '../commandLine.ts';
import { loadStoreConfig } from '../configFile.ts';
import { withStore } from '../withStore.ts';
import { openConfig } from './addCommands.ts';
import { chooseAccess } from './chooseAccess.ts';
import { replaceConnection } from './extendConfig.ts';
import { type InitOptions, initVariables, serviceDirectory } from './initArguments.ts';
import { initMessages } from './initMessages.ts';
import { type Prompter, printInfo } from './prompter.ts';
import { readToken, requestTimeoutMs, toClusterEntry } from './setUpCluster.ts';
import { trustReinstalledHost } from './trustReinstalledHost.ts';

/** Replaces the certificate and the token of a cluster. Its name stays, and with it all that the store has saved. */
export async function reconnect(options: InitOptions, prompter: Prompter | null): Promise<void> {
  const { file, clusters } = openConfig(options);
  const cluster = clusters.find(({ name }) =>
    options.name === undefined ? clusters.length === 1 : name === options.name,
  );
  if (cluster === undefined)
    throw new UsageError(messages.nameRequired({ names: clusters.map(({ name }) => name).join(', ') }));
  const { name } = cluster;
  const host = await trustReinstalledHost(cluster, options, prompter);
  const hasToken = options.tokenFile !== undefined || Boolean(process.env[initVariables.token]);
  const access = await chooseAccess(options, hasToken || options.access !== undefined ? null : prompter);
  // The former token's privileges are not saved, and it may have had this one.
  if (!hasToken && options.access !== undefined && options.logs === undefined)
    printInfo(messages.withoutLogs());
  const storages = await readFormerStorages(file, name);
  const { text, commands } = storageCommands(host.isNew && !hasToken ? storages : []);
  if (text !== '') printInfo(text);
  const { token, endpoint, ca, storageNames } = await readToken(
    options,
    prompter,
    access ?? { level: 'watch', readsLogs: false },
    async (entered) => ({
      token: entered,
      ...(await inspectHost({ ...host.endpoint, credential: { kind: 'token', token: entered } })),
    }),
    commands,
  );
  const same = clusters.find(
    (other) =>
      other !== cluster &&
      (other.ca?.trim() === (ca?.trim() ?? '') || other.endpoints.some(({ url }) => url === endpoint.url)),
  );
  if (same !== undefined) throw new CommandError(messages.otherCluster(same));

  // The other nodes keep their addresses, and are trusted again once they have joined.
  const endpoints = cluster.endpoints.map(({ url, fingerprint, caFile }, index) =>
    index === host.index
      ? {
          url: endpoint.url,
          fingerprint: endpoint.fingerprint ?? undefined,
          caFile: endpoint.caFile ?? undefined,
        }
      : { url, ...(!host.isNew && { fingerprint, caFile }) },
  );
  const trustedCa = endpoint.clusterCa ?? (host.isNew ? null : (cluster.ca ?? null));
  prompter?.signal?.throwIfAborted();
  replaceConnection(
    file,
    clusters.indexOf(cluster),
    toClusterEntry({ name, token, endpoints, ca: trustedCa, backupServers: [] }),
  );
  printInfo(messages.reconnected({ name }));
  const missing = storageCommands(storages.filter((storage) => !storageNames.includes(storage.name)));
  if (missing.text !== '') printInfo([missing.text, '', ...missing.commands, ''].join('\n'));
  if (serviceDirectory() === null) printInfo(initMessages.nextReload());
  printInfo(messages.nextRecover({ command: `proxbox recover --cluster ${shellWord(name)} --former-jobs` }));
}

/** Tests the token, and replaces a pinned certificate with the host's CA, which survives a renewal. */
async function inspectHost(trusted: ResolvedEndpoint) {
  const { error, permissions } = await probeEndpoint(trusted, requestTimeoutMs);
  if (error !== null) throw new CommandError(`${trusted.url}: ${describeProbeError(error)}`);
  const privileges = permissions && checkPrivileges(permissions, false);
  if (privileges?.state === 'failed') warn(privileges.message);
  const [addresses, storages] = await withEndpoint(trusted, requestTimeoutMs, (api) =>
    Promise.all([readClusterAddresses(api, systemClock), orNull(pveApi.storages.readAll(api))]),
  );
  const ca = addresses.ca?.pem ?? null;
  const withCa = { ...trusted, fingerprint: null, caFile: null, clusterCa: ca };
  const canUseCa =
    trusted.fingerprint !== null &&
    ca !== null &&
    (await probeEndpoint(withCa, requestTimeoutMs)).error === null;
  return { endpoint: canUseCa ? withCa : trusted, ca, storageNames: storages?.map(({ name }) => name) ?? [] };
}

/** A failed store must not prevent the connection. */
async function readFormerStorages(file: string, cluster: string): Promise<StorageConfig[]> {
  const config = loadStoreConfig(file);
  if (config.store === null) return [];
  try {
    return await withStore(config, ({ backupInventories }) =>
      new BackupInventory(backupInventories, systemClock).loadStorages(cluster),
    );
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    warn(joinSentences(error.message, messages.storagesUnreadable()));
    return [];
  }
}
