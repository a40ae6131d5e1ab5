import type { Clock } from '../../base/clock.ts';
import { defaultPbsPort } from '../../contract/config/backupServerConfig.ts';
import { parsePveToken } from '../../contract/config/pveToken.ts';
import type { ClusterEndpoint } from '../../contract/model/cluster.ts';
import { InvalidCaError, parseCaCertificates } from '../../http/caCertificates.ts';
import { loadCaFile } from '../../http/caFile.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { httpMessages } from '../../http/httpMessages.ts';
import { normalizeFingerprint, type TlsTrust } from '../../http/tlsConnect.ts';
import { PbsClient } from '../../pbs/pbsClient.ts';
import {
  PveClient,
  type PveEndpoint,
  type PveParams,
  type ResponseScanner,
  sendDestroy,
} from '../../pve/pveClient.ts';
import type { ConsoleOptions, PveConsole } from '../../pve/pveConsole.ts';
import type { PveUpload, UploadTarget } from '../../pve/pveUpload.ts';
import type { BackupServerAccess } from '../collect/backupServers/serverState.ts';
import { collectMessages } from '../collect/collectMessages.ts';
import { PveClusterReader } from '../collect/endpoints/clusterReader.ts';
import { EndpointSet } from '../collect/endpoints/endpointSet.ts';
import type { ResolvedBackupServer, ResolvedConfig, ResolvedEndpoint } from './config.ts';

/** Creates the Proxmox API clients for the configured clusters. */

/** Creates the clients that open connections. A simulation replaces them, so that its clock controls all timing. */
export interface ClientFactory {
  pve(options: ConstructorParameters<typeof PveClient>[0]): PveEndpoint;
  pbs(options: ConstructorParameters<typeof PbsClient>[0]): ReturnType<BackupServerAccess['connect']>;
}

/** The clients that use the network. */
export const networkClients: ClientFactory = {
  pve: (options) => new PveClient(options),
  pbs: (options) => new PbsClient(options),
};

/** Creates one reader per cluster. By default, endpoints are numbered from 1 in configuration order. */
export function createReaders(
  config: Pick<ResolvedConfig, 'clusters' | 'callDeadlineMs'>,
  readCaFile: (path: string) => Uint8Array,
  clock: Clock,
  endpointIdAt = (index: number): number => index + 1,
  clients = networkClients,
): PveClusterReader[] {
  let count = 0;
  return config.clusters.map((cluster) => {
    const addressConfigs = cluster.endpoints.map((endpoint) => ({
      ...createEndpoint(endpoint, { timeoutMs: config.callDeadlineMs, readCaFile, clock }, clients),
      endpointId: endpointIdAt(count++),
      onlyMyGuests: cluster.onlyMyGuests === true,
    }));
    return new PveClusterReader({
      key: cluster.name,
      onlyMyGuests: cluster.onlyMyGuests === true,
      addresses: addressConfigs.map(({ endpointId: id, host, port }) => ({ endpointId: id, host, port })),
      users: cluster.endpoints.flatMap(credentialUserIds),
      endpoints: new EndpointSet(addressConfigs, clock),
      clock,
      requestTimeoutMs: config.callDeadlineMs,
    });
  });
}

interface EndpointOptions {
  readonly timeoutMs: number;
  readonly readCaFile: (path: string) => Uint8Array;
  readonly clock: Clock;
}

/** Resolves the address of one endpoint, and creates its client. */
export function createEndpoint(
  endpoint: ResolvedEndpoint,
  { timeoutMs, readCaFile, clock }: EndpointOptions,
  clients: ClientFactory,
) {
  const { credential } = endpoint;
  const url = new URL(endpoint.url);
  const port = resolvePort(endpoint.url, 8006);
  const address = `${url.hostname}:${port}`;
  const { tls, trust } = resolveTlsTrust(endpoint, url, address);
  const origin = `${url.protocol}//${address}`;
  const reader: PveEndpoint = new LazyEndpoint(address, () => {
    if (credential.kind === 'missing')
      throw new HttpFailure('secretUnavailable', address, collectMessages.noToken());
    return clients.pve({ origin, trust: trust(readCaFile), credential, clock, timeoutMs });
  });
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port,
    url: origin,
    tls,
    canLockAccount: credential.kind === 'password',
    reader,
  };
}

/** Returns the ID of an endpoint's user or token, if it has a credential. */
export function credentialUserIds({ credential }: ResolvedEndpoint): string[] {
  if (credential.kind === 'password') return [credential.username];
  const token = credential.kind === 'token' ? parsePveToken(credential.token) : null;
  return token === null ? [] : [token.id];
}

/**
 * Creates its client on the first request. A missing CA file or credential then fails only this endpoint, and is
 * retried on the next request.
 */
class LazyEndpoint implements PveEndpoint {
  readonly endpoint: string;
  readonly #open: () => PveEndpoint;
  #client: PveEndpoint | null = null;
  #disposed = false;

  constructor(endpoint: string, open: () => PveEndpoint) {
    this.endpoint = endpoint;
    this.#open = open;
  }

  get(path: string, timeoutMs?: number, scan?: ResponseScanner): Promise<unknown> {
    return this.#use((client) => client.get(path, timeoutMs, scan));
  }

  write(method: 'POST' | 'PUT', path: string, params: PveParams): Promise<unknown> {
    return this.#use((client) => client.write(method, path, params));
  }

  [sendDestroy](path: string): Promise<unknown> {
    return this.#use((client) => client[sendDestroy](path));
  }

  openConsole(request: ConsoleOptions): Promise<PveConsole> {
    return this.#use((client) => client.openConsole(request));
  }

  openUpload(target: UploadTarget): Promise<PveUpload> {
    return this.#use((client) => client.openUpload(target));
  }

  #use<T>(call: (client: PveEndpoint) => Promise<T>): Promise<T> {
    if (this.#disposed)
      return Promise.reject(new HttpFailure('cancelled', this.endpoint, collectMessages.connectionClosed()));
    try {
      this.#client ??= this.#open();
    } catch (error) {
      return Promise.reject(error);
    }
    return call(this.#client);
  }

  dispose(): void {
    this.#disposed = true;
    this.#client?.dispose();
  }
}

/** Returns the TLS trust mode of an endpoint. A pinned fingerprint takes precedence because it is the strictest. */
function resolveTlsTrust(
  endpoint: Omit<ResolvedEndpoint, 'url' | 'credential'>,
  url: URL,
  /** `host:port`. */
  address: string,
): {
  readonly tls: ClusterEndpoint['tls'];
  readonly trust: (readCaFile: (path: string) => Uint8Array) => TlsTrust;
} {
  const { fingerprint, verifyTls, caFile, clusterCa } = endpoint;
  if (url.protocol === 'http:') return { tls: 'plain', trust: () => ({ mode: 'verified' }) };
  if (fingerprint !== null) {
    const pin = normalizeFingerprint(fingerprint);
    return { tls: 'pinned', trust: () => ({ mode: 'pinned', fingerprint: pin }) };
  }
  if (!verifyTls) return { tls: 'notVerified', trust: () => ({ mode: 'notVerified' }) };
  if (caFile !== null)
    return {
      tls: 'customCa',
      trust: (read) => ({ mode: 'customCa', caPem: loadCaFile(caFile, read, address) }),
    };
  if (clusterCa !== null) {
    return {
      tls: 'customCa',
      trust: () => ({ mode: 'clusterCa', caPem: parseClusterCa(clusterCa, address) }),
    };
  }
  return { tls: 'verified', trust: () => ({ mode: 'verified' }) };
}

function parseClusterCa(pem: string, address: string): string {
  try {
    return parseCaCertificates(Buffer.from(pem));
  } catch (error) {
    const reason = error instanceof InvalidCaError ? error.message : httpMessages.caUnreadable();
    throw new HttpFailure('tlsUntrusted', address, httpMessages.invalidClusterCa({ reason }));
  }
}

/** Returns the port. It is read from the original text because `URL` drops 443 and 80. */
function resolvePort(configuredUrl: string, defaultPort: number): number {
  const explicit = /^[a-z]+:\/\/(?:\[[^\]]*\]|[^/:]*):(\d+)/i.exec(configuredUrl)?.[1];
  return Number(explicit ?? (new URL(configuredUrl).port || defaultPort));
}

/** Resolves the address of a backup server, and returns it with the function that creates its client. */
export function toBackupServerAccess(
  { token, verifyTls = true, caFile, ...server }: ResolvedBackupServer,
  readCaFile: (path: string) => Uint8Array,
  clock: Clock,
  clients = networkClients,
): BackupServerAccess {
  const url = new URL(server.url);
  const port = resolvePort(server.url, defaultPbsPort);
  const origin = `${url.protocol}//${url.hostname}:${port}`;
  const fingerprint = server.fingerprint ?? null;
  const tlsSettings = { verifyTls, fingerprint, caFile: caFile ?? null, clusterCa: null };
  const { trust } = resolveTlsTrust(tlsSettings, url, `${url.hostname}:${port}`);
  return {
    ...server,
    url: origin,
    host: url.hostname,
    port,
    fingerprint,
    tokenId: token.slice(0, token.lastIndexOf(':')),
    connect: () => clients.pbs({ origin, trust: trust(readCaFile), token, clock }),
  };
}
