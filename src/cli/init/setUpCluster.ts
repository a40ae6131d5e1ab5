import { randomUUID } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { isIPv6 } from 'node:net';
import path from 'node:path';
import { findUnmetPrivileges } from '../../aggregator/changes/facts/access/tokenPrivileges.ts';
import { readClusterAddresses } from '../../aggregator/collect/endpoints/clusterAddresses.ts';
import type { ResolvedEndpoint } from '../../aggregator/config/config.ts';
import { systemClock } from '../../base/clock.ts';
import { plainText } from '../../base/text.ts';
import { clusterNameSchema } from '../../contract/access/accessSchemas.ts';
import {
  type AccessChoice,
  chosenFeatures,
  privilegeNames,
  rightsOfFeatures,
} from '../../contract/config/accessLevels.ts';
import type { SuggestedServer } from '../../contract/config/backupServerSetup.ts';
import { type EndpointConfig, endpointConfigSchema } from '../../contract/config/clusterConfig.ts';
import { findPveToken, formatPveToken, parsePastedToken } from '../../contract/config/pveToken.ts';
import { dedicatedTokenId, setupBlock } from '../../contract/config/pveumCommands.ts';
import type { ClusterAddresses } from '../../contract/model/clusterAddresses.ts';
import type { Certificate } from '../../contract/model/fleetError.ts';
import { checkPrivileges } from '../check/checkCluster.ts';
import {
  describeProbeError,
  type EndpointProbe,
  probeEndpoint,
  withEndpoint,
} from '../check/probeEndpoint.ts';
import { CommandError, UsageError, warn } from '../commandLine.ts';
import { readSecretFile } from '../readSecretFile.ts';
import { findBackupServers } from './findBackupServers.ts';
import { type InitOptions, initVariables } from './initArguments.ts';
import { initMessages } from './initMessages.ts';
import { askUntilValid, FinalError, type Prompter, printInfo } from './prompter.ts';

/** Connects to a new cluster, establishes trust in its certificates and finds its other nodes. */

/** A cluster whose endpoints have all been tested. */
export interface NewCluster {
  readonly name: string;
  readonly token: string;
  readonly endpoints: readonly Pick<EndpointConfig, 'url' | 'fingerprint' | 'caFile'>[];
  /** The cluster's CA, if an endpoint relies on it. */
  readonly ca: string | null;
  readonly backupServers: readonly SuggestedServer[];
}

interface Connection {
  readonly endpoint: ResolvedEndpoint;
  readonly probe: EndpointProbe;
}

export const requestTimeoutMs = 10_000;

/** Sets up the cluster from the options, and prompts for missing values. @throws CommandError */
export async function setUpCluster(
  options: InitOptions,
  prompter: Prompter | null,
  access: AccessChoice | null = null,
): Promise<NewCluster> {
  const [url = await askForUrl(prompter), ...otherUrls] = new Set(options.url?.map(toOrigin));
  // The user compares the fingerprint once, however many tokens are tried.
  let acceptedFingerprint = options.fingerprint ?? null;
  const { token, enteredEndpoint, connection } = await readToken(
    options,
    prompter,
    access ?? { level: 'watch', readsLogs: false },
    async (entered) => {
      const endpoint: ResolvedEndpoint = {
        url,
        credential: { kind: 'token', token: entered },
        verifyTls: true,
        fingerprint: acceptedFingerprint,
        caFile: options.caFile === undefined ? null : path.resolve(options.caFile),
        clusterCa: null,
      };
      const attempt = await tryConnect(endpoint, prompter);
      acceptedFingerprint = attempt.endpoint.fingerprint;
      return { token: entered, enteredEndpoint: endpoint, connection: requireConnected(attempt) };
    },
  );
  const { endpoint: trustedEndpoint, probe } = connection;
  printInfo(
    initMessages.connected({
      cluster: plainText(probe.clusterName ?? url),
      version: plainText(probe.version ?? '?'),
    }),
  );
  const privileges = probe.permissions === null ? null : checkPrivileges(probe.permissions, false);
  if (privileges?.state === 'failed') warn(privileges.message);
  else if (access !== null && probe.permissions !== null) {
    const token = {
      granted: probe.permissions,
      majorVersion: Number.parseInt(probe.version ?? '', 10) || null,
    };
    const missing = privilegeNames(
      findUnmetPrivileges(rightsOfFeatures(chosenFeatures(access)).privileges, token),
    );
    if (missing.length > 0) warn(initMessages.tokenIncomplete({ privileges: missing.join(', ') }));
  }

  const addresses = await withEndpoint(trustedEndpoint, requestTimeoutMs, (api) =>
    readClusterAddresses(api, systemClock),
  );
  const endpointWithClusterCa = {
    ...enteredEndpoint,
    fingerprint: null,
    caFile: null,
    clusterCa: addresses.ca?.pem ?? null,
  };
  const isSameCluster = async (endpoint: ResolvedEndpoint): Promise<boolean> => {
    const { error, clusterName } = await probeEndpoint(endpoint, requestTimeoutMs);
    return error === null && clusterName === probe.clusterName;
  };
  // Prefer the cluster's CA, because a pinned fingerprint stops working when Proxmox renews the node's certificate.
  const canUseCa =
    trustedEndpoint.fingerprint !== null &&
    endpointWithClusterCa.clusterCa !== null &&
    (await isSameCluster(endpointWithClusterCa));
  const endpoints = [canUseCa ? endpointWithClusterCa : trustedEndpoint];
  for (const otherUrl of otherUrls) {
    const other = await tryConnect(
      { ...(enteredEndpoint.caFile === null ? endpointWithClusterCa : enteredEndpoint), url: otherUrl },
      prompter,
    ).then(requireConnected);
    if (other.probe.clusterName !== probe.clusterName)
      throw new CommandError(initMessages.otherCluster({ url: otherUrl }));
    endpoints.push(other.endpoint);
  }
  if (options.discover && otherUrls.length === 0 && endpointWithClusterCa.clusterCa !== null) {
    const candidates = (await otherNodeUrls(url, addresses)).map((nodeUrl) => ({
      ...endpointWithClusterCa,
      url: nodeUrl,
    }));
    const isInCluster = await Promise.all(candidates.map(isSameCluster));
    endpoints.push(...candidates.filter((_candidate, index) => isInCluster[index]));
  }
  if (endpoints.length > 1)
    printInfo(initMessages.endpoints({ urls: endpoints.map((endpoint) => endpoint.url).join(', ') }));
  else if (addresses.nodes.length > 1) warn(initMessages.oneEndpoint());
  const name = options.name ?? clusterNameSchema.safeParse(probe.clusterName).data ?? 'proxmox';
  return {
    name,
    token,
    endpoints: endpoints.map(({ url: address, fingerprint, caFile }) => ({
      url: address,
      ...(fingerprint === null ? {} : { fingerprint }),
      ...(caFile === null ? {} : { caFile }),
    })),
    ca: endpoints.find(({ clusterCa }) => clusterCa !== null)?.clusterCa ?? null,
    backupServers: await findBackupServers([{ name, endpoints: [trustedEndpoint] }]),
  };
}

/** Returns a cluster's entry in the configuration, and its secrets by variable name. */
export function toClusterEntry({ name, token, endpoints, ca }: NewCluster) {
  const tokenEnv = `PVE_TOKEN_${name.toUpperCase().replace(/\W/g, '_')}`;
  return {
    config: {
      name,
      endpoints: endpoints.map((endpoint) => ({ ...endpoint, tokenEnv })),
      ...(ca === null ? {} : { ca }),
    },
    secrets: { [tokenEnv]: token },
  };
}

/** Tests an endpoint. The token is sent only after the certificate is verified, or the user has accepted it. */
async function tryConnect(endpoint: ResolvedEndpoint, prompter: Prompter | null): Promise<Connection> {
  const probe = await probeEndpoint(endpoint, requestTimeoutMs);
  const { error } = probe;
  if (error?.code !== 'tlsUntrusted' || error.certificate === null || endpoint.caFile !== null)
    return { endpoint, probe };
  const { url } = endpoint;
  const fingerprint = error.certificate.fingerprint256;
  if (error.certificate.validNames !== undefined) warn(describeProbeError(error));
  if (prompter === null) throw new FinalError(initMessages.fingerprintRequired({ url, fingerprint }));
  if (!(await confirmCertificate(error.certificate, prompter)))
    throw new FinalError(initMessages.notTrusted());
  return tryConnect({ ...endpoint, fingerprint, clusterCa: null }, null);
}

/** @throws CommandError, which is final unless another token could help. */
function requireConnected(connection: Connection): Connection {
  const { error } = connection.probe;
  if (error === null) return connection;
  const message = `${connection.endpoint.url}: ${describeProbeError(error)}`;
  throw error.code === 'unauthorized' || error.code === 'forbidden'
    ? new CommandError(message)
    : new FinalError(message);
}

/** Shows a certificate, and asks whether its fingerprint is the node's. */
export async function confirmCertificate(certificate: Certificate, prompter: Prompter): Promise<boolean> {
  const { subject, issuer, fingerprint256: fingerprint } = certificate;
  printInfo(
    initMessages.certificate({ subject: plainText(subject), issuer: plainText(issuer), fingerprint }),
  );
  return /^y(es)?$/i.test(await prompter.ask(initMessages.askTrust()));
}

/**
 * Returns the addresses of the other nodes, but only if the first node was reached at its own address. Behind a
 * gateway or tunnel, the cluster's addresses would lead to unrelated hosts.
 */
async function otherNodeUrls(url: string, { nodes }: ClusterAddresses): Promise<string[]> {
  const { hostname } = new URL(url);
  const resolved = await lookup(hostname.replace(/^\[|\]$/g, ''), { all: true }).catch(() => []);
  if (
    !nodes.some(
      ({ isLocal, address }) =>
        isLocal && resolved.some((resolvedAddress) => resolvedAddress.address === address),
    )
  )
    return [];
  const port = /:\d+$/.exec(url)?.[0] ?? '';
  return nodes.flatMap(({ isLocal, address, names: [host = address] }) =>
    isLocal || host === null ? [] : [`https://${isIPv6(host) ? `[${host}]` : host}${port}`],
  );
}

function askForUrl(prompter: Prompter | null): Promise<string> {
  if (prompter === null) throw new UsageError(initMessages.urlRequired());
  return askUntilValid(() => prompter.ask(initMessages.askUrl()), toOrigin);
}

/** Accepts a host name, or an address that was copied from the browser with its path and fragment. */
export function toOrigin(text: string): string {
  const hostText = isIPv6(text) ? `[${text}]` : text.trim();
  const [, scheme = 'https://', hostAndPort = ''] = /^([a-z]+:\/\/)?([^/?#]*)/i.exec(hostText) ?? [];
  const url = `${scheme.toLowerCase()}${hostAndPort}${/:\d+$/.test(hostAndPort) ? '' : ':8006'}`;
  if (!endpointConfigSchema.safeParse({ url, noCredential: true }).success)
    throw new CommandError(initMessages.invalidUrl());
  return url;
}

/**
 * Reads the token from the options, or prints the commands that create one, with `moreCommands`, and asks for it.
 *
 * @param check throws a CommandError for a token that does not work, which is then asked for again.
 */
export async function readToken<Checked>(
  { tokenFile }: InitOptions,
  prompter: Prompter | null,
  access: AccessChoice,
  check: (token: string) => Checked | Promise<Checked>,
  moreCommands: readonly string[] = [],
): Promise<Checked> {
  const enteredToken =
    tokenFile === undefined ? process.env[initVariables.token] || null : readSecretFile(tokenFile);
  if (enteredToken !== null) return check(toToken(enteredToken));
  const commands = setupBlock({ ...access, tokenId: dedicatedTokenId('aggregator', randomUUID()) });
  printInfo(
    initMessages.createToken({ commands: commands + moreCommands.map((line) => `${line}\n`).join('') }),
  );
  if (prompter === null) throw new UsageError(initMessages.tokenRequired({ variable: initVariables.token }));
  return askUntilValid(
    async () => {
      const answer = await prompter.ask(initMessages.askTokenId());
      const { id } = findPveToken(answer);
      if (id === undefined || parsePastedToken(answer) !== null) return answer;
      return `${id}=${await prompter.askSecret(initMessages.askTokenSecret())}`;
    },
    (answer) => check(toToken(answer)),
  );
}

function toToken(text: string): string {
  const token = parsePastedToken(text);
  if (token === null) throw new CommandError(initMessages.invalidToken());
  return formatPveToken(token);
}
