import { readFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { delay, systemClock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import { ClientError, fleetError } from '../../client/clientError.ts';
import type { FleetConnection } from '../../client/connection.ts';
import { connectionUrl } from '../../client/connectionUrl.ts';
import { type ConsoleClient, createConsoleClient } from '../../client/consoleClient.ts';
import { createFleetConnection } from '../../client/fleetConnection.ts';
import type { HttpClient } from '../../client/httpClient.ts';
import { createHttpTransport } from '../../client/httpTransport.ts';
import { createIntentClient, type IntentClient } from '../../client/intentClient.ts';
import { createNetBoxClient, type NetBoxClient } from '../../client/netboxClient.ts';
import { localAddress } from '../../client/sharing/localSocket.ts';
import type { ChannelTestResult } from '../../contract/alarms/notificationRoutes.ts';
import type { AggregatorConfigInput } from '../../contract/config/aggregatorConfig.ts';
import type { BackupServerConfig } from '../../contract/config/backupServerConfig.ts';
import { type NewChannel, withInlineSecrets } from '../../contract/config/channelSetup.ts';
import type { DeclaredLocation } from '../../contract/config/locationConfig.ts';
import type { ThresholdsConfig } from '../../contract/config/thresholdsConfig.ts';
import { routes } from '../../contract/fleet/routes.ts';
import { toActorName } from '../../contract/intent/actorName.ts';
import type { BackupServer } from '../../contract/model/storage/backupServer.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import type { EmbeddedAggregator, EmbeddedIdentity } from '../aggregatorHost.ts';
import { connectEmbedded, startEmbeddedAggregator } from '../aggregatorHost.ts';
import { joinDemo, stopDemo } from '../demo/sharedDemo.ts';
import type { AggregatorSetting, ConnectionSetting, ProxmoxSetting } from '../settings/connectionSettings.ts';
import type { ProxySetting } from '../settings/proxySetting.ts';
import { SharedAggregator } from '../sharing/sharedAggregator.ts';
import type { BoundSecretResult } from '../storage/boundSecrets.ts';
import type { ConnectionSecret, UnboundSecrets } from '../storage/connectionSecrets.ts';
import { backupServersSecretId, channelsSecretId } from '../storage/connectionSecrets.ts';
import { connectionStoreFile } from '../storage/connectionStores.ts';
import type { LostStores } from '../storage/lostStores.ts';
import { destinationMessages } from './destinationMessages.ts';
import { EmbeddedClient } from './embeddedClient.ts';
import type { RemoteWindow } from './networkHints.ts';

/** Creates the clients for a connection setting, for a remote aggregator, an embedded one or the demo. */

const backupServerTestMs = 30_000;

export interface OpenedConnection extends Disposable {
  readonly connection: FleetConnection;
  /** Client for changes: plans, operations and approvals. */
  readonly intent: IntentClient;
  /** Client for the aggregator's NetBox integration. */
  readonly netbox: NetBoxClient;
  /** Client for the terminals and screens of guests and nodes. */
  readonly consoles: ConsoleClient;
  /** Reconnects with the current secret and keeps the cached data. */
  readonly reloadCredentials: () => void;
  /** Stops the processes that would outlive the window. Call it when the connection is removed or disabled. */
  readonly stopDetachedProcesses: () => void;
  readonly simulatorAdmin: () => Promise<{ readonly url: string; readonly token: string } | null>;
  /** The users of an embedded aggregator. `null` for a remote one, and before it starts. */
  readonly identities: () => Promise<Identities | null>;
}

/** The users that have keys for an embedded aggregator, and the current one. */
export interface Identities {
  readonly actors: readonly string[];
  readonly current: string;
  use(actor: string): void;
}

/** A source of tokens and keys: the stored ones, or a draft that is being tested. */
export interface SecretReader {
  read(setting: ConnectionSetting): Promise<BoundSecretResult>;
}

export interface OpenConnectionOptions {
  readonly secrets: SecretReader;
  /** The stored channels and backup servers. */
  readonly selfContainedSecrets: Pick<UnboundSecrets, 'read'>;
  readonly logger: Logger;
  /** Folder with the bundled programs for embedded connections. */
  readonly programFolder: string;
  /** Folder for the databases of embedded aggregators. With `null`, nothing is stored. */
  readonly storeFolder: string | null;
  /** Without it, a missing database is created again. */
  readonly lostStores?: LostStores;
  /** A folder that all of the user's windows share. It identifies their common demo and aggregators. */
  readonly userFolder: string;
  /** Called when another window removes or disables the demo. */
  readonly onRemovedElsewhere?: () => void;
  readonly pollIntervalMs: () => number;
  readonly proxy: () => ProxySetting;
  /** Absent in a local window. */
  readonly remote?: RemoteWindow | undefined;
  /** Number of days that embedded aggregators retain the timeline. */
  readonly timelineRetentionDays: () => number;
  /** Whether another window has stored secrets that this one does not know. */
  readonly hasOutdatedSecrets?: () => boolean;
  /** The alarm thresholds of embedded aggregators. */
  readonly thresholds?: () => ThresholdsConfig;
  /** The declared locations of storages, for embedded aggregators. */
  readonly locations?: () => DeclaredLocation[];
  /** Returns the NetBox configuration for an embedded aggregator, or `null` if there is none. */
  readonly netboxConfigFor: (setting: ProxmoxSetting) => Promise<NetBoxInput | null>;
}

/** Creates the connection for a setting. Nothing is started or sent until the connection is watched. */
export function openConnection(setting: ConnectionSetting, options: OpenConnectionOptions): OpenedConnection {
  const client = createClient(setting, options, () => reloadCredentials());
  const connection = createFleetConnection({
    client: () => client.get(),
    clock: systemClock,
    logger: options.logger,
    random: Math.random,
    pollIntervalMs: options.pollIntervalMs,
  });
  // The built-in aggregator runs only while it is watched, and its channels must work without a visible view.
  const channelWatch = new ToggledSubscription(() => connection.watch());
  let isDisposed = false;
  const watchForChannels = async (): Promise<void> => {
    const hasChannels =
      setting.kind === 'proxmox' &&
      (await savedChannels(setting, options).then(
        ({ length }) => length > 0,
        () => false,
      ));
    if (!isDisposed) channelWatch.set(hasChannels);
  };
  const reloadCredentials = (): void => {
    client.reloadCredentials();
    connection.reconnect();
    void watchForChannels();
  };
  void watchForChannels();
  return {
    connection,
    intent: createIntentClient(() => client.get()),
    netbox: createNetBoxClient(() => client.get()),
    consoles: createConsoleClient(() => client.get()),
    simulatorAdmin: async () => (await client.embedded?.server())?.simulatorAdmin ?? null,
    identities: () => client.identities(),
    reloadCredentials,
    stopDetachedProcesses() {
      if (setting.kind !== 'demo') return;
      stopDemo(demoAddressFor(setting, options)).catch((error: unknown) =>
        options.logger.warn('Failed to stop the demo', { error }),
      );
    },
    dispose() {
      isDisposed = true;
      channelWatch.dispose();
      connection.dispose();
      client.dispose();
    },
  };
}

interface LazyClient extends Disposable {
  get(): Promise<HttpClient>;
  /** Discards any client that was created with the old secret. */
  reloadCredentials(): void;
  readonly embedded: EmbeddedClient | null;
  identities(): Promise<Identities | null>;
}

/** @param onSuperseded is called when a shared aggregator makes way for a later version. */
function createClient(
  setting: ConnectionSetting,
  options: OpenConnectionOptions,
  onSuperseded: () => void,
): LazyClient {
  if (setting.kind === 'aggregator') {
    let cached: Promise<HttpClient> | null = null;
    const release = (): void => {
      const old = cached;
      cached = null;
      void old?.then(
        (client) => client.dispose(),
        () => undefined,
      );
    };
    return {
      embedded: null,
      identities: () => Promise.resolve(null),
      get: () => {
        if (cached !== null) return cached;
        const pending = connectAggregator(setting, options).catch((error: unknown) => {
          if (cached === pending) cached = null;
          throw error;
        });
        cached = pending;
        return pending;
      },
      reloadCredentials: release,
      dispose: release,
    };
  }
  const { programFolder, userFolder, logger } = options;
  const shared = new SharedAggregator({ programFolder, userFolder, logger, onSuperseded });
  const start = async (): Promise<EmbeddedAggregator> => {
    const host = { programFolder, logger, proxy: options.proxy() };
    if (setting.kind === 'demo')
      return joinDemo(demoAddressFor(setting, options), {
        ...host,
        onRemoved: () => options.onRemovedElsewhere?.(),
      });
    const config = await directConfig(setting, options);
    const actor = toActorName(systemUserName());
    // A connection that is only being tested must not join the saved one.
    if (options.storeFolder === null) return startEmbeddedAggregator(config, [actor], host);
    const attachment = await shared.attach({
      connectionId: setting.id,
      actor,
      config,
      proxy: host.proxy,
      hasOutdatedSecrets: options.hasOutdatedSecrets?.(),
      isRemote: options.remote !== undefined,
    });
    void options.lostStores?.record(setting.id);
    return attachment;
  };
  let selectedActor: string | null = null;
  const identityOf = ({ identities, lastActor }: EmbeddedAggregator): EmbeddedIdentity =>
    identities.find(({ actor }) => actor === (selectedActor ?? lastActor)) ?? identities[0];
  const embedded = new EmbeddedClient(start, (server) =>
    connectEmbedded(server, () => identityOf(server).apiKey, options.logger),
  );
  return {
    embedded,
    async identities() {
      const server = await embedded.server();
      if (server === null) return null;
      return {
        actors: server.identities.map(({ actor }) => actor),
        current: identityOf(server).actor,
        use(actor) {
          selectedActor = actor;
          server.saveActor?.(actor);
        },
      };
    },
    get: async () => embedded,
    reloadCredentials: () => embedded.restart(),
    dispose: () => embedded.dispose(),
  };
}

/** Builds the whole configuration of a direct connection's aggregator. */
async function directConfig(
  setting: ProxmoxSetting,
  options: OpenConnectionOptions,
): Promise<AggregatorConfigInput> {
  return {
    ...(await proxmoxConfig(setting, options.secrets)),
    ...storeConfigSection(setting, options),
    ...(await netboxConfigSection(setting, options)),
    backupServers: await savedBackupServers(setting, options),
    notifications: {
      channels: (await savedChannels(setting, options)).map((channel) => ({
        ...withInlineSecrets(channel),
        notifyWhenUnreachable: setting.notifyWhenUnreachable,
      })),
    },
    history: { retentionDays: options.timelineRetentionDays() },
    locations: options.locations?.() ?? [],
    thresholds: options.thresholds?.() ?? {},
  };
}

/** All of a user's windows share one demo. Each version of the extension has its own, because its programs differ. */
function demoAddressFor(
  { id }: ConnectionSetting,
  { userFolder, programFolder }: OpenConnectionOptions,
): string {
  // `npm start` names the demo that it has started for the browser console.
  const started = process.env.PROXBOX_DEMO_ID;
  return localAddress('demo', started === undefined ? [userFolder, programFolder, id] : [started, id]);
}

/** The NetBox section of an aggregator's configuration. */
export type NetBoxInput = NonNullable<AggregatorConfigInput['netbox']>;

async function netboxConfigSection(
  setting: ProxmoxSetting,
  { storeFolder, netboxConfigFor }: OpenConnectionOptions,
) {
  const netbox = storeFolder === null ? null : await netboxConfigFor(setting);
  return netbox === null ? {} : { netbox };
}

/** Returns the notification channels of a direct connection. One that is only being tested has none. */
export async function savedChannels(
  { id }: ProxmoxSetting,
  { storeFolder, selfContainedSecrets }: OpenConnectionOptions,
): Promise<NewChannel[]> {
  const result = storeFolder === null ? null : await selfContainedSecrets.read(channelsSecretId(id));
  if (result?.state === 'unreadable') throw secretError(result.reason);
  return result?.state === 'found' && result.secret.kind === 'channels' ? result.secret.channels : [];
}

/** Returns the backup servers of a direct connection with their tokens. One that is only being tested has none. */
export async function savedBackupServers(
  { id }: ProxmoxSetting,
  { storeFolder, selfContainedSecrets }: OpenConnectionOptions,
): Promise<BackupServerConfig[]> {
  const result = storeFolder === null ? null : await selfContainedSecrets.read(backupServersSecretId(id));
  if (result?.state === 'unreadable') throw secretError(result.reason);
  return result?.state === 'found' && result.secret.kind === 'backupServers' ? result.secret.servers : [];
}

/** Sends a test message through a temporary aggregator, which has no clusters and therefore no alarms to send. */
export function testChannel(
  channel: NewChannel,
  options: OpenConnectionOptions,
): Promise<ChannelTestResult[]> {
  const config = { clusters: [], notifications: { channels: [withInlineSecrets(channel)] } };
  return withTemporaryAggregator(config, options, (client) => client.testChannels());
}

/** Reads a backup server through a temporary aggregator. */
export function testBackupServer(
  server: BackupServerConfig,
  options: OpenConnectionOptions,
): Promise<BackupServer | undefined> {
  const config = { clusters: [], backupServers: [server] };
  return withTemporaryAggregator(config, options, async ({ call }) => {
    const deadlineMs = systemClock.monotonicMs() + backupServerTestMs;
    for (;;) {
      // The route waits only two seconds for the first read.
      const [result] = (await call(routes.backupServers)).servers;
      const isLoading = result?.state === 'pending' && result.error === null;
      if (!isLoading || systemClock.monotonicMs() > deadlineMs) return result;
      await delay(systemClock, 200);
    }
  });
}

function withTemporaryAggregator<T>(
  config: AggregatorConfigInput,
  { programFolder, logger, proxy }: OpenConnectionOptions,
  use: (client: IntentClient) => Promise<T>,
): Promise<T> {
  const client = new EmbeddedClient(
    () => startEmbeddedAggregator(config, ['test'], { programFolder, logger, proxy: proxy() }),
    (server) => connectEmbedded(server, () => server.identities[0].apiKey, logger),
  );
  return use(createIntentClient(async () => client)).finally(() => client.dispose());
}

/** A connection that is only being tested has no store. */
function storeConfigSection(setting: ProxmoxSetting, { storeFolder, lostStores }: OpenConnectionOptions) {
  if (storeFolder === null) return {};
  // Windows meet by their configuration, so it differs from the ordinary one only after a loss.
  const lost = lostStores?.checkLost(setting) === true && { mustExist: true };
  return { store: { sqlite: connectionStoreFile(storeFolder, setting.id), ...lost } };
}

/** Creates the HTTP client for a remote aggregator. */
export async function connectAggregator(
  setting: AggregatorSetting,
  options: OpenConnectionOptions,
): Promise<HttpClient> {
  return createHttpTransport({
    baseUrl: connectionUrl(setting),
    apiKey: () => aggregatorKey(setting, options.secrets),
    tls: {
      verify: setting.verifySsl,
      fingerprint: setting.fingerprint ?? null,
      caFile: setting.caFile === undefined ? null : await readCaFile(setting.caFile),
    },
    proxy: options.proxy(),
    clock: systemClock,
    logger: options.logger,
  });
}

async function aggregatorKey(setting: AggregatorSetting, secrets: SecretReader): Promise<string> {
  const secret = await readSecret(setting, secrets);
  if (secret?.kind === 'aggregator') return secret.apiKey;
  throw secretError(hostMessages.keyNotStored());
}

/** Returns `null` if none is stored. Rejects if the secret is unreadable or withheld. */
async function readSecret(
  setting: ConnectionSetting,
  secrets: SecretReader,
): Promise<ConnectionSecret | null> {
  const result = await secrets.read(setting);
  if (result.state === 'unreadable') throw secretError(result.reason);
  if (result.state === 'withheld')
    throw new ClientError(fleetError('secretWithheld', destinationMessages.withheldNextStep()));
  return result.state === 'found' ? result.secret : null;
}

/**
 * Builds the configuration of an embedded aggregator, including the stored tokens. A cluster without a token reports
 * its own error and does not affect the others.
 */
export async function proxmoxConfig(
  setting: ProxmoxSetting,
  secrets: SecretReader,
): Promise<AggregatorConfigInput> {
  const secret = await readSecret(setting, secrets);
  const tokens = secret?.kind === 'proxmox' ? secret.tokens : {};
  const withoutToken = setting.clusters.filter(({ name }) => !Object.hasOwn(tokens, name));
  if (withoutToken.length === setting.clusters.length)
    throw secretError(
      hostMessages.tokenNotStored({ clusters: withoutToken.map(({ name }) => name).join(', ') }),
    );
  const { callDeadlineSeconds } = setting;
  return {
    ...(callDeadlineSeconds === undefined ? {} : { callDeadlineMs: Math.round(callDeadlineSeconds * 1000) }),
    clusters: setting.clusters.map((cluster) => {
      const token = Object.hasOwn(tokens, cluster.name) ? tokens[cluster.name] : undefined;
      return {
        name: cluster.name,
        ...(cluster.onlyMyGuests && { onlyMyGuests: true }),
        ...(cluster.ca === undefined ? {} : { ca: cluster.ca }),
        endpoints: cluster.endpoints.map((endpoint) => ({
          url: connectionUrl({ host: endpoint.host, port: endpoint.port, useHttps: true }),
          ...(token === undefined ? { noCredential: true as const } : { token }),
          verifyTls: endpoint.verifySsl,
          ...(endpoint.fingerprint === undefined ? {} : { fingerprint: endpoint.fingerprint }),
          ...(endpoint.caFile === undefined ? {} : { caFile: endpoint.caFile }),
        })),
      };
    }),
  };
}

async function readCaFile(name: string): Promise<{ readonly name: string; readonly bytes: Uint8Array }> {
  try {
    return { name, bytes: await readFile(name) };
  } catch {
    throw new ClientError(fleetError('tlsUntrusted', hostMessages.caFileUnreadable({ file: name })));
  }
}

function secretError(message: string): ClientError {
  return new ClientError(fleetError('secretUnavailable', message));
}

/** Returns an empty name in a container whose user has none. */
function systemUserName(): string {
  try {
    return userInfo().username;
  } catch {
    return '';
  }
}
