import { storageCommands } from '../../aggregator/changes/workflows/recovery/storageCommands.ts';
import { readClusterAddresses } from '../../aggregator/collect/endpoints/clusterAddresses.ts';
import type { ResolvedEndpoint } from '../../aggregator/config/config.ts';
import { systemClock } from '../../base/clock.ts';
import { type AccessChoice, coversChoice } from '../../contract/config/accessLevels.ts';
import { reconnectMessages as messages } from '../../contract/config/reconnectMessages.ts';
import { recoverCommandLine } from '../../contract/config/recoveryCommandLines.ts';
import { orNull } from '../../http/orNull.ts';
import { pveApi } from '../../pve/api/pveApi.ts';
import { rootPrivileges } from '../../pve/permissions.ts';
import { checkPrivileges } from '../check/checkCluster.ts';
import { describeProbeError, probeEndpoint, withEndpoint } from '../check/probeEndpoint.ts';
import { CommandError, UsageError, warn } from '../commandLine.ts';
import { openConfig } from './addCommands.ts';
import { chooseAccess } from './chooseAccess.ts';
import { replaceConnection } from './extendConfig.ts';
import { type FormerSetup, readFormerCredential, readFormerSetup } from './formerSetup.ts';
import { type InitOptions, initVariables, serviceDirectory } from './initArguments.ts';
import { initMessages } from './initMessages.ts';
import { type Prompter, printInfo } from './prompter.ts';
import { readToken, requestTimeoutMs, toClusterEntry } from './setUpCluster.ts';
import { type TrustedHost, trustReinstalledHost } from './trustReinstalledHost.ts';

/** A host that has accepted a credential. */
interface InspectedHost {
  readonly endpoint: ResolvedEndpoint;
  readonly ca: string | null;
  readonly storageNames: readonly string[];
  /** The new token. Absent if the former credential is kept. */
  readonly token?: string;
}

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
  const former = await readFormerSetup(file, name);
  const { token, endpoint, ca, storageNames } =
    (await tryFormerCredential(file, name, host, options)) ??
    (await takeNewToken(host, former, options, prompter));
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
  const credentials = cluster.endpoints.map(
    ({ url, fingerprint, caFile, verifyTls, ...credential }) => credential,
  );
  const entry =
    token === undefined
      ? {
          config: {
            endpoints: endpoints.map((each, index) => ({ ...each, ...credentials[index] })),
            ...(trustedCa !== null && { ca: trustedCa }),
          },
          secrets: {},
        }
      : toClusterEntry({ name, token, endpoints, ca: trustedCa, backupServers: [] });
  replaceConnection(file, clusters.indexOf(cluster), entry);
  printInfo((token === undefined ? messages.tokenKept : messages.reconnected)({ name }));
  const missing = storageCommands(former.storages.filter((storage) => !storageNames.includes(storage.name)));
  if (missing.text !== '') printInfo([missing.text, '', ...missing.commands, ''].join('\n'));
  if (serviceDirectory() === null) printInfo(initMessages.nextReload());
  if (token !== undefined) printInfo(messages.nextRecover({ command: recoverCommandLine(name) }));
}

function isTokenGiven({ tokenFile }: InitOptions): boolean {
  return tokenFile !== undefined || Boolean(process.env[initVariables.token]);
}

/**
 * Sends the former credential to a changed certificate, which the user has accepted by now. Resolves to `null` if a
 * new token is needed. With an unchanged certificate, replacing the token is the command's only purpose.
 */
async function tryFormerCredential(
  file: string,
  cluster: string,
  host: TrustedHost,
  options: InitOptions,
): Promise<InspectedHost | null> {
  if (!host.isNew || isTokenGiven(options)) return null;
  const credential = readFormerCredential(file, cluster, host.index);
  if (credential === undefined) return null;
  const endpoint = { ...host.endpoint, credential };
  const { error, permissions } = await probeEndpoint(endpoint, requestTimeoutMs);
  if (error !== null || permissions === null) return null;
  const { access, logs } = options;
  const wanted = { level: access ?? 'watch', readsLogs: logs === true };
  const wantsMore =
    (access !== undefined || logs === true) && !coversChoice(rootPrivileges(permissions), wanted);
  return wantsMore ? null : inspectHost(endpoint);
}

async function takeNewToken(
  host: TrustedHost,
  former: FormerSetup,
  options: InitOptions,
  prompter: Prompter | null,
): Promise<InspectedHost> {
  const hasToken = isTokenGiven(options);
  const access = await (hasToken
    ? chooseAccess(options, null)
    : chooseNewAccess(former.access, options, prompter));
  const { text, commands } = storageCommands(host.isNew && !hasToken ? former.storages : []);
  if (text !== '') printInfo(text);
  return readToken(
    options,
    prompter,
    access ?? { level: 'watch', readsLogs: false },
    async (token) => ({
      token,
      ...(await inspectHost({ ...host.endpoint, credential: { kind: 'token', token } })),
    }),
    commands,
  );
}

/** Keeps the former choices. A level below `full` is only proposed, because the recovery may need more. */
function chooseNewAccess(
  former: AccessChoice | null,
  options: InitOptions,
  prompter: Prompter | null,
): Promise<AccessChoice | null> {
  const { access, logs } = options;
  if (former === null) {
    if (access !== undefined && logs === undefined) printInfo(messages.withoutLogs());
    return chooseAccess({ ...options, uniqueVmids: false }, access === undefined ? prompter : null);
  }
  const { level, readsLogs } = former;
  if (access === undefined)
    printInfo(level === 'full' ? messages.sameAccess() : messages.formerAccess({ level }));
  if (logs === undefined && readsLogs) printInfo(messages.sameLogs());
  const isKept = access === undefined && (level === 'full' || prompter === null);
  return chooseAccess(
    { ...options, ...(isKept && { access: level }), logs: logs ?? readsLogs, uniqueVmids: false },
    prompter,
    level,
  );
}

/** Tests the token, and replaces a pinned certificate with the host's CA, which survives a renewal. */
async function inspectHost(trusted: ResolvedEndpoint): Promise<InspectedHost> {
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
