import path from 'node:path';
import { Option } from 'commander';
import { type ResolvedConfig, secretsOf } from '../../aggregator/config/config.ts';
import { parseConfig } from '../../aggregator/config/parseConfig.ts';
import { recordCluster } from '../../aggregator/recording/recordCluster.ts';
import {
  maxRecordingBytes,
  maxRecordingMs,
  type RecordedReply,
  type Recording,
} from '../../aggregator/recording/recording.ts';
import {
  formatRecording,
  RecordingFileError,
  readRecordingFile,
  shortenToFit,
} from '../../aggregator/recording/recordingFile.ts';
import { systemClock } from '../../base/clock.ts';
import { formatBytes, formatDuration, formatNameList } from '../../base/format.ts';
import { cliHelpMessages } from '../cliHelpMessages.ts';
import { cliMessages } from '../cliMessages.ts';
import {
  CommandError,
  createCommand,
  parseDuration,
  parseOptions,
  printJson,
  printLines,
  printNotes,
  UsageError,
} from '../commandLine.ts';
import { loadConfig, readConfigFile } from '../configFile.ts';
import { readEmbeddedInput } from '../embeddedInput.ts';
import { prepareOutputFile } from './outputFile.ts';
import { recordMessages } from './recordMessages.ts';

interface RecordArguments {
  readonly config?: string;
  readonly cluster?: string;
  readonly output?: string;
  readonly duration: string;
  readonly force?: boolean;
  readonly show?: string;
  readonly embedded?: boolean;
}

const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs `aggregator record …`. */
export async function runRecordCommand(args: readonly string[]): Promise<number> {
  const command = createCommand('proxbox-aggregator record', recordMessages.description())
    .usage('--config FILE --output FILE [options]')
    .option('--config <FILE>', cliHelpMessages.config())
    .option('--cluster <NAME>', recordMessages.clusterOption())
    .option('--output <FILE>', recordMessages.outputOption())
    .option('--duration <TIME>', recordMessages.durationOption(), '5m')
    .option('--force', recordMessages.forceOption())
    .addOption(new Option('--show <FILE>', recordMessages.showOption()).conflicts('output'))
    .addOption(new Option('--embedded').hideHelp())
    .addHelpText('after', `\n${recordMessages.exitCodes()}`);
  const options = parseOptions<RecordArguments>(command, args);
  if (options === null) return 0;
  if (options.show !== undefined) printLines(describeFile(options.show));
  else if (options.embedded) printJson(await withStopSignals((stop) => recordForEditor(options, stop)));
  else printLines(await withStopSignals((stop) => record(loadClusterConfig(options), options, stop)));
  return 0;
}

/** Lets Ctrl+C, a service manager or a closed terminal end the recording instead of the process. */
async function withStopSignals<T>(run: (stop: AbortController) => Promise<T>): Promise<T> {
  const stop = new AbortController();
  const abort = (): void => stop.abort();
  for (const signal of stopSignals) process.on(signal, abort);
  try {
    return await run(stop);
  } finally {
    for (const signal of stopSignals) process.off(signal, abort);
  }
}

/** The extension sends the configuration on standard input, and closes that to stop early. */
async function recordForEditor(
  options: RecordArguments,
  stop: AbortController,
): Promise<{ lines: string[] } | { error: string }> {
  process.stdin.once('end', () => stop.abort());
  try {
    return { lines: await record((await readEmbeddedInput()).config, options, stop) };
  } catch (error) {
    if (error instanceof CommandError) return { error: error.message };
    throw error;
  }
}

/** Loads only the selected cluster, so that the other secrets need not be available. */
function loadClusterConfig({ config: file, cluster }: RecordArguments): ResolvedConfig {
  if (file === undefined) throw new UsageError(cliMessages.configRequired());
  const { clusters, secretsFile, thresholds, pollIntervalMs, callDeadlineMs } = readConfigFile(file);
  return loadConfig(file, {
    ...parseConfig({ clusters: [], secretsFile, thresholds, pollIntervalMs, callDeadlineMs }),
    clusters: [selectCluster(clusters, cluster)],
  });
}

function selectCluster<Cluster extends { readonly name: string }>(
  clusters: readonly Cluster[],
  name: string | undefined,
): Cluster {
  if (clusters.length === 0) throw new CommandError(recordMessages.noClusters());
  const [cluster, other] = clusters.filter((candidate) => name === undefined || candidate.name === name);
  if (cluster !== undefined && other === undefined) return cluster;
  const names = clusters.map((candidate) => candidate.name);
  throw new UsageError(recordMessages.selectCluster({ clusters: formatNameList(names, 20) }));
}

/** Records and saves a cluster, and returns the lines that describe the file. */
async function record(
  config: ResolvedConfig,
  options: RecordArguments,
  stop: AbortController,
): Promise<string[]> {
  const cluster = selectCluster(config.clusters, options.cluster);
  const durationMs = parseDuration(options.duration);
  if (durationMs > maxRecordingMs) throw new UsageError(recordMessages.tooLong());
  if (!options.output) throw new UsageError(recordMessages.outputRequired());
  const file = path.resolve(options.output);
  const save = prepareOutputFile(file, options.force === true);
  printNotes(recordMessages.started({ cluster: cluster.name, duration: formatDuration(durationMs) }));
  const original = await recordCluster({
    config,
    cluster,
    durationMs,
    signal: stop.signal,
    clock: systemClock,
  });
  const { redactRecording } = await import('../../aggregator/recording/redaction/redactRecording.ts');
  const recording = shortenToFit(redactRecording(original, secretsOf(config)));
  if (recording.replies.length === 0) throw new CommandError(recordMessages.empty());
  const text = formatRecording(recording);
  save(text);
  const isFull = recording.durationMs < (stop.signal.aborted ? original.durationMs : durationMs);
  return [
    recordMessages.saved({ file, size: formatBytes(Buffer.byteLength(text)) }),
    ...(isFull ? [recordMessages.full({ limit: formatBytes(maxRecordingBytes) })] : []),
    ...describeRecording(recording),
    recordMessages.removed(),
    recordMessages.kept(),
    recordMessages.notSent(),
  ];
}

function describeFile(file: string): string[] {
  try {
    return describeRecording(readRecordingFile(file));
  } catch (error) {
    throw error instanceof RecordingFileError ? new CommandError(error.message) : error;
  }
}

function describeRecording({
  replies,
  endpoints,
  durationMs,
  productVersion,
  proxmoxVersions,
  alarms,
}: Recording): string[] {
  const count = (list: readonly RecordedReply[]): number =>
    list.reduce((sum, { sentAtMs }) => sum + sentAtMs.length, 0);
  const failed = replies.filter(({ error }) => error !== undefined);
  const codes = [...new Set(failed.map(({ error }) => error?.code))].join(', ');
  return [
    recordMessages.contents({
      replies: count(replies) - count(failed),
      errors: count(failed),
      addresses: endpoints.length,
      duration: formatDuration(durationMs),
    }),
    ...(failed.length > 0 && failed.length === replies.length ? [recordMessages.onlyErrors({ codes })] : []),
    recordMessages.versions({
      product: productVersion,
      proxmox: proxmoxVersions.join(', ') || recordMessages.unknownVersion(),
    }),
    alarms.length === 0 ? recordMessages.noAlarms() : recordMessages.alarms({ kinds: alarms.join(', ') }),
  ];
}
