import { readFileSync } from 'node:fs';
import { detectService } from '../../aggregator/alarms/notifications/channels/detectService.ts';
import { coversCluster } from '../../aggregator/alarms/notifications/resolveNotifications.ts';
import { type ResolvedConfig, secretsOf } from '../../aggregator/config/config.ts';
import { serverCertificateAlarms } from '../../aggregator/config/expiryAlarms.ts';
import { openNetBox, readRelease } from '../../aggregator/netbox/openNetBox.ts';
import type { ResolvedNetBox } from '../../aggregator/netbox/resolveNetBox.ts';
import { keyStateOf } from '../../aggregator/store/accounts/keyRepository.ts';
import { scrubText } from '../../aggregator/store/audit/scrub.ts';
import { systemClock } from '../../base/clock.ts';
import { forEachBounded } from '../../base/forEachBounded.ts';
import { joinSentences, plainText, toSentence } from '../../base/text.ts';
import { requireCaFiles } from '../caFiles.ts';
import { cliHelpMessages } from '../cliHelpMessages.ts';
import { cliMessages } from '../cliMessages.ts';
import { createCommand, parseOptions, print, UsageError } from '../commandLine.ts';
import { loadConfig, readConfigFile, readSecretsText } from '../configFile.ts';
import { describeError } from '../describeError.ts';
import { findTrailingComments } from '../secretsFile.ts';
import { checkApproverKeys } from './checkApproverKeys.ts';
import { checkBackupServer } from './checkBackupServer.ts';
import { checkCluster } from './checkCluster.ts';
import { checkMessages } from './checkMessages.ts';
import type { CheckResult } from './checkResult.ts';
import { checkStore } from './checkStore.ts';

/**
 * The `check` command, which validates a configuration and tests its connections to the store, the clusters and NetBox.
 */

interface CheckOptions {
  readonly config?: string;
  readonly offline?: true;
  readonly json?: true;
}

const exitCodes = { passed: 0, failed: 1, invalid: 2 } as const;
const maxConcurrentClusters = 16;

/** Runs `aggregator check …`. It changes nothing and sends no notification. */
export async function runCheckCommand(args: readonly string[]): Promise<number> {
  const command = createCommand('proxbox-aggregator check', checkMessages.description())
    .usage('--config FILE [options]')
    .option('--config <FILE>', cliHelpMessages.config())
    .option('--offline', checkMessages.offlineOption())
    .option('--json', cliHelpMessages.json())
    .addHelpText('after', `\n${checkMessages.exitCodes()}`);
  const options = parseOptions<CheckOptions>(command, args);
  if (options === null) return exitCodes.passed;
  if (options.config === undefined) throw new UsageError(cliMessages.configRequired());
  let config: ResolvedConfig;
  let secretWarnings: CheckResult[] = [];
  try {
    const parsed = readConfigFile(options.config);
    secretWarnings = findTrailingComments(readSecretsText(options.config, parsed)).map((name) => ({
      state: 'warning',
      subject: 'secrets',
      message: checkMessages.trailingComment({ name }),
    }));
    config = loadConfig(options.config, parsed);
    requireCaFiles(config);
  } catch (error) {
    const problems = describeError(error).lines.map((line) => line.replace(/^config: /, ''));
    report(
      [
        ...problems.map((message): CheckResult => ({ state: 'failed', subject: 'configuration', message })),
        ...secretWarnings,
      ],
      options,
    );
    return exitCodes.invalid;
  }
  const secrets = secretsOf(config);
  const results: CheckResult[] = [
    { state: 'ok', subject: 'configuration', message: checkMessages.valid({ file: options.config }) },
    ...secretWarnings,
    ...(options.offline ? [] : await checkConnections(config)),
    ...checkChannels(config),
    ...checkCertificate(config),
  ];
  report(
    results.map((result) => ({ ...result, message: scrubText(result.message, secrets) })),
    options,
  );
  return results.some(({ state }) => state === 'failed') ? exitCodes.failed : exitCodes.passed;
}

async function checkConnections(config: ResolvedConfig): Promise<CheckResult[]> {
  const { result, hasKey, writableClusters, accounts } = await checkStore(config);
  const byCluster = new Map<string, CheckResult[]>();
  await forEachBounded(config.clusters, maxConcurrentClusters, async (cluster) => {
    const isWritable = writableClusters.includes(cluster.name);
    byCluster.set(cluster.name, await checkCluster(cluster, config.callDeadlineMs, isWritable));
  });
  const results = [result, ...config.clusters.flatMap(({ name }) => byCluster.get(name) ?? [])];
  results.push(...(await Promise.all(config.backupServers.map(checkBackupServer))).flat());
  if (config.netbox !== null) results.push(await checkNetBox(config.netbox));
  if (config.oidc !== null) {
    const { checkProvider } = await import('./checkProvider.ts');
    results.push(...(await checkProvider(config.oidc, config.publicUrl)));
  }
  if (hasKey === false && config.apiKeys.length === 0)
    results.push({ state: 'warning', subject: 'keys', message: checkMessages.noKey() });
  const suspended = (accounts?.keys ?? []).filter(
    (key) => keyStateOf(key, systemClock.now()) === 'suspended',
  );
  if (suspended.length > 0)
    results.push({
      state: 'warning',
      subject: 'keys',
      message: checkMessages.suspendedKeys({ count: suspended.length }),
    });
  results.push(...checkApproverKeys(config, accounts));
  const count = config.notifications.channels.length;
  results.push(
    count === 0
      ? { state: 'warning', subject: 'notifications', message: checkMessages.noChannel() }
      : { state: 'ok', subject: 'notifications', message: checkMessages.channels({ count }) },
  );
  return results;
}

/** An expired certificate is only a warning, because the aggregator still starts and sends notifications. */
export function checkCertificate({ tls }: Pick<ResolvedConfig, 'tls'>): CheckResult[] {
  return serverCertificateAlarms(tls, systemClock.now()).map(({ subject, summary, nextStep }) => ({
    state: 'warning',
    subject,
    message: joinSentences(toSentence(summary), nextStep),
  }));
}

async function checkNetBox(netbox: ResolvedNetBox): Promise<CheckResult> {
  try {
    const client = openNetBox(netbox, readFileSync);
    const { version } = await readRelease(client).finally(() => client.dispose());
    return { state: 'ok', subject: 'NetBox', message: checkMessages.netboxConnected({ version }) };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return { state: 'failed', subject: 'NetBox', message: checkMessages.netboxFailed({ reason }) };
  }
}

function report(results: readonly CheckResult[], { json }: CheckOptions): void {
  const count = results.filter(({ state }) => state === 'failed').length;
  if (json) {
    print(JSON.stringify({ passed: count === 0, checks: results }));
    return;
  }
  for (const { state, subject, message } of results)
    print(`${state.toUpperCase().padEnd(7)}  ${plainText(`${subject}: ${message}`, 1_000)}`);
  print(count === 0 ? checkMessages.passed() : checkMessages.failed({ count }));
}

/** Returns warnings about channel settings that are valid but would lose messages. It sends nothing. */
export function checkChannels({ clusters, notifications: { channels } }: ResolvedConfig): CheckResult[] {
  const names = clusters.map(({ name }) => name);
  const warnings: string[] = [];
  for (const channel of channels) {
    const { name } = channel;
    const type = channel.type === 'webhook' ? detectService(channel.target.url) : null;
    if (type !== null) warnings.push(checkMessages.channelType({ name, type }));
    for (const cluster of channel.clusters ?? [])
      if (!names.includes(cluster)) warnings.push(checkMessages.channelClusterUnknown({ name, cluster }));
  }
  for (const cluster of channels.length === 0 ? [] : [...names, null])
    if (!channels.some((channel) => coversCluster(channel, cluster)))
      warnings.push(
        cluster === null
          ? checkMessages.noChannelForAggregator()
          : checkMessages.noChannelForCluster({ cluster }),
      );
  return warnings.map((message) => ({ state: 'warning', subject: 'notifications', message }));
}
