import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { rateMatch } from '../../aggregator/collect/backupServers/matchServer.ts';
import type { ResolvedBackupServer, ResolvedConfig } from '../../aggregator/config/config.ts';
import { plainText } from '../../base/text.ts';
import type { BackupServerConfig } from '../../contract/config/backupServerConfig.ts';
import {
  isSuggestedCertificate,
  type SuggestedServer,
  suggestServerName,
  toBackupServerUrl,
} from '../../contract/config/backupServerSetup.ts';
import { createPbsTokenCommands, parsePastedPbsToken, pbsTokenId } from '../../contract/config/pbsToken.ts';
import { probeBackupServer } from '../check/checkBackupServer.ts';
import { checkMessages } from '../check/checkMessages.ts';
import { CommandError, UsageError, warn } from '../commandLine.ts';
import { readSecretFile } from '../readSecretFile.ts';
import { findBackupServers } from './findBackupServers.ts';
import { type InitOptions, initVariables } from './initArguments.ts';
import { initMessages } from './initMessages.ts';
import { askUntilValid, FinalError, type Prompter, printInfo } from './prompter.ts';
import type { NewCluster } from './setUpCluster.ts';
import { nextCommand } from './setupCommand.ts';

/** Connects to a new backup server, and establishes trust in its certificate. */

type EnteredServer = Omit<ResolvedBackupServer, 'token' | 'fingerprint'> & { fingerprint?: string };

/** Prints the command that adds each backup server that a new cluster uses, but the configuration lacks. */
export function printBackupServerHints(
  options: InitOptions,
  cluster: NewCluster,
  configured: readonly BackupServerConfig[],
): void {
  for (const { url } of cluster.backupServers.filter((server) => !isConfigured(server, configured))) {
    const command = nextCommand(options, 'add-backup-server', '--url', url);
    printInfo(initMessages.nextBackupServer({ command }));
  }
}

/** Tests a backup server, and returns its entry and its secrets by variable name. @throws CommandError */
export async function setUpBackupServer(
  options: InitOptions,
  config: ResolvedConfig,
  prompter: Prompter | null,
) {
  const suggestions = (await findBackupServers(config.clusters)).filter(
    (server) => !isConfigured(server, config.backupServers),
  );
  const url = await chooseUrl(options, suggestions, prompter);
  const same = config.backupServers.find((server) => toBackupServerUrl(server.url) === url);
  if (same !== undefined) throw new CommandError(initMessages.backupServerConfigured({ name: same.name }));
  const { name = suggestServerName(url, config.backupServers), fingerprint, caFile, mayBeOff } = options;
  const suggestion = suggestions.find((candidate) => candidate.url === url);
  // It keeps an accepted fingerprint, so that the user compares it once, however many tokens are tried.
  const entered: EnteredServer = {
    name,
    url,
    ...(fingerprint === undefined ? {} : { fingerprint }),
    ...(caFile === undefined ? {} : { caFile: path.resolve(caFile) }),
    ...(mayBeOff && { mayBeOff }),
  };
  const token = await readToken(options, prompter, (each) => connect(entered, each, suggestion, prompter));
  const tokenEnv = `PBS_TOKEN_${name.toUpperCase().replace(/\W/g, '_')}`;
  return { config: { ...entered, tokenEnv } satisfies BackupServerConfig, secrets: { [tokenEnv]: token } };
}

function isConfigured(suggestion: SuggestedServer, servers: readonly BackupServerConfig[]): boolean {
  const addressOf = ({ url, fingerprint = null }: SuggestedServer | BackupServerConfig) => {
    const { hostname, port } = new URL(url);
    return { host: hostname, port: Number(port) || null, fingerprint, instanceId: null };
  };
  return servers.some((server) => rateMatch(addressOf(server), addressOf(suggestion)) > 0);
}

async function chooseUrl(
  { url: [entered, other] = [] }: InitOptions,
  suggestions: readonly SuggestedServer[],
  prompter: Prompter | null,
): Promise<string> {
  const parse = (text: string): string => {
    const url = toBackupServerUrl(text);
    if (url === null) throw new CommandError(initMessages.invalidBackupServerUrl());
    return url;
  };
  if (other !== undefined) throw new UsageError(initMessages.oneBackupServer());
  if (entered !== undefined) return parse(entered);
  for (const { url, clusters } of suggestions)
    printInfo(initMessages.backupServerInUse({ url, clusters: clusters.join(', ') }));
  if (prompter === null) throw new UsageError(initMessages.urlRequired());
  const url = suggestions[0]?.url;
  const question =
    url === undefined ? initMessages.askBackupServer() : initMessages.askSuggestedBackupServer({ url });
  return askUntilValid(async () => (await prompter.ask(question)) || (url ?? ''), parse);
}

/** @param check throws a CommandError for a token that does not work, which is then asked for again. */
async function readToken(
  { tokenFile }: InitOptions,
  prompter: Prompter | null,
  check: (token: string) => Promise<void>,
): Promise<string> {
  const parse = async (text: string, defaultId?: string): Promise<string> => {
    const token = parsePastedPbsToken(text, defaultId);
    if (token === null) throw new CommandError(initMessages.invalidPbsToken());
    await check(token);
    return token;
  };
  const variable = initVariables.backupServerToken;
  const entered = tokenFile === undefined ? process.env[variable] || null : readSecretFile(tokenFile);
  if (entered !== null) return parse(entered);
  const tokenName = `aggregator-${randomBytes(2).toString('hex')}`;
  printInfo(initMessages.createPbsToken({ commands: createPbsTokenCommands(tokenName) }));
  if (prompter === null) throw new UsageError(initMessages.tokenRequired({ variable }));
  return askUntilValid(
    () => prompter.askSecret(initMessages.askPbsToken()),
    (answer) => parse(answer, pbsTokenId(tokenName)),
  );
}

/** The token is sent only after the certificate is verified, or a cluster or the user has accepted it. */
async function connect(
  server: EnteredServer,
  token: string,
  suggestion: SuggestedServer | undefined,
  prompter: Prompter | null,
): Promise<void> {
  const { error, certificate, version, notChecked, outage } = await probeBackupServer({ ...server, token });
  if (error === null) {
    printInfo(checkMessages.backupServerConnected({ version: plainText(version ?? '?') }));
    for (const message of notChecked) warn(plainText(message));
    return;
  }
  if (certificate === undefined || server.fingerprint !== undefined || server.caFile !== undefined) {
    const message = checkMessages.backupServerFailed({ reason: error.replace(/\.$/, '') });
    throw outage?.cause === 'tokenRejected' ? new CommandError(message) : new FinalError(message);
  }
  const { fingerprint256: fingerprint } = certificate;
  if (!isSuggestedCertificate(suggestion, fingerprint)) {
    const details = initMessages.backupServerCertificate({ url: server.url, fingerprint });
    if (prompter === null) throw new CommandError(`${details} ${initMessages.passFingerprint()}`);
    printInfo(details);
    if (!/^y(es)?$/i.test(await prompter.ask(initMessages.askTrust())))
      throw new FinalError(initMessages.notTrusted());
  }
  server.fingerprint = fingerprint;
  return connect(server, token, suggestion, null);
}
