import { createHash } from 'node:crypto';
import { type Command, Option } from 'commander';
import { systemClock } from '../../../base/clock.ts';
import { formatDuration } from '../../../base/format.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import { isUnsupportedRoute, readServerFeature, ServerRejectionError } from '../../../client/apiCaller.ts';
import { limitedKeyReason } from '../../../contract/access/clusterLimit.ts';
import { acknowledgementRoutes } from '../../../contract/alarms/acknowledgementRoutes.ts';
import { attentionRoutes } from '../../../contract/alarms/attentionRoutes.ts';
import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import {
  sharedAcknowledgementSchema,
  silenceSchema,
} from '../../../contract/model/alarms/acknowledgement.ts';
import {
  type AlarmSeverity,
  alarmSeverities,
  isAtLeast,
} from '../../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { mountMarkName } from '../../../contract/model/alarms/suppressionScope.ts';
import { dataStatusSchema } from '../../../contract/model/fleetQueries.ts';
import { toWire } from '../../../contract/wireNames.ts';
import { advisoryIdOf } from '../../../domain/alarms/alarmIds.ts';
import { procedures } from '../../../domain/alarms/procedures.ts';
import { CommandError, parseDuration, printNotes, UsageError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { manualPath } from '../../manualPath.ts';
import { readAlarmList, readAlarms } from '../../readAlarms.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { isDataPendingAlarm } from '../../status/fleetStatus.ts';
import { writeStyled } from '../../terminalPreview.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult, printsForPerson, reportGaps } from '../common/output.ts';
import { printRemedies, showsRemedies } from '../common/remedyNotes.ts';
import { tableLines } from '../common/table.ts';
import { clusterOfNodes, resolveGuest } from '../common/targets.ts';
import { logsMessages } from './logsMessages.ts';
import { alarmListLines, type ListedAlarm } from './terminalAlarms.ts';

/** The commands that list, acknowledge and silence alarms. */

const timeoutMs = 30_000;

interface SuppressionOptions {
  readonly comment?: string;
  readonly for?: number;
}

const withComment = (command: Command): Command =>
  withCluster(command).option('--comment <TEXT>', messages.commentOption());

function commentAndExpiry({ comment, for: durationMs }: SuppressionOptions) {
  return { comment, expiresAtMs: durationMs === undefined ? null : systemClock.now() + durationMs };
}

/** Returns a short name for an alarm's ID, which is too long for a terminal and contains spaces. */
export function shortAlarmId(id: string): string {
  return createHash('sha256').update(id).digest('hex').slice(0, 8);
}

/** Reads the alarms of one cluster or of all, and waits for their first evaluation. */
export function readCurrentAlarms(server: ServerConnection, cluster: string | undefined) {
  return readAlarms(server, timeoutMs, cluster);
}

/** Returns the table of alarms for a pipe. */
export function alarmLines(alarms: readonly FleetAlarm[]): string[] {
  return tableLines(
    messages.alarmColumns(),
    alarms.map((alarm) => [
      alarm.severity,
      alarm.cluster,
      formatDuration(Math.max(0, systemClock.now() - alarm.sinceMs)),
      alarm.summary,
      alarm.acknowledgement?.by ?? null,
      alarm.id,
    ]),
  );
}

/** Returns the alarms that a terminal lists. As on the pages, they include the advisories that are not implied. */
export async function readForPerson(
  server: ServerConnection,
  cluster: string | undefined,
  current: readonly FleetAlarm[],
): Promise<ListedAlarm[]> {
  const all = await readWithAdvisories(server, cluster);
  // An advisory says the same as this released kind.
  const isRepeated = ({ kind, cluster: own }: FleetAlarm): boolean =>
    kind === 'noFailureTolerance' &&
    all.some((other) => other.kind === 'failureTolerance' && other.cluster === own);
  return (all.length === 0 ? current : all)
    .filter((alarm) => alarm.advisory?.isImplied !== true && !isRepeated(alarm))
    .map((alarm) => ({ ...alarm, shortId: shortAlarmId(alarm.id) }));
}

/** Returns why a list of alarms may be incomplete. */
export function alarmGaps(alarms: readonly FleetAlarm[]): (string | false)[] {
  return alarms.map(
    (alarm) => (isDataPendingAlarm(alarm) || alarm.kind === 'evaluationFailed') && alarm.summary,
  );
}

export const alarmsCommand = defineCommand<{
  readonly minSeverity?: AlarmSeverity;
  readonly advisories?: boolean;
}>(
  (command) =>
    withCluster(command)
      .addOption(new Option('--min-severity <LEVEL>', messages.severityOption()).choices(alarmSeverities))
      .option('--advisories', messages.advisoriesOption()),
  async (server, _args, options) => {
    const { cluster, minSeverity = 'info' } = options;
    const advisories = options.advisories ? 'true' : undefined;
    if (advisories && !(await readServerFeature(server.call, 'advisoryAlarms')))
      throw new CommandError(messages.advisoriesUnsupported({ origin: server.origin }));
    const { alarms: all, notChecked } = await readAlarmList(server, timeoutMs, { cluster, advisories });
    const alarms = all.filter(({ severity }) => isAtLeast(severity, minSeverity));
    const summary = await server.call(queryRoutes.summary, { query: { cluster } });
    const clusters = summary.clusters.map((row) => dataStatusSchema.parse(row));
    const shown = printsForPerson(options)
      ? (await readForPerson(server, cluster, all)).filter(({ severity }) => isAtLeast(severity, minSeverity))
      : null;
    if (shown !== null)
      writeStyled(process.stdout, (style) => alarmListLines(shown, systemClock.now(), style));
    else {
      printResult(options, { alarms, clusters, notChecked }, () => alarmLines(alarms));
      printRemedies(
        options,
        alarms.map(({ summary: text, remedies, severity, nextStep }) => ({
          text,
          remedies,
          nextStep: severity === 'critical' ? nextStep : null,
        })),
      );
    }
    const explained = alarms.find(({ evidence }) => evidence !== undefined);
    if (showsRemedies(options) && explained !== undefined)
      printNotes(logsMessages.explainHint({ id: shortAlarmId(explained.id) }));
    const pages = new Set(alarms.flatMap(({ kind }) => procedures.get(kind) ?? []).map(manualPath));
    if (showsRemedies(options)) printNotes(...[...pages].map((file) => messages.procedure({ file })));
    const gaps = notChecked?.map((gap) => `${gap.cluster}: ${gap.reason}`) ?? [];
    const code = reportGaps(clusters, ...alarmGaps(all), ...gaps);
    if (code === exitCodes.ok && (shown ?? alarms).length === 0) printNotes(messages.noMatches());
    return code;
  },
);

export const acknowledgeCommand = defineCommand<SuppressionOptions>(
  (command) =>
    withComment(command)
      .argument('<ALARM...>', messages.alarmArgument())
      .option('--for <DURATION>', messages.forOption(), parseDuration),
  async (server, words, options) => {
    // An ID contains spaces, and is often pasted without quotes.
    const id = words.join(' ');
    const find = (alarms: readonly FleetAlarm[]) =>
      alarms.find((candidate) => candidate.id === id || shortAlarmId(candidate.id) === id);
    const { cluster } = options;
    const alarm =
      find(await readCurrentAlarms(server, cluster)) ?? find(await readWithAdvisories(server, cluster));
    if (alarm === undefined) throw new CommandError(messages.alarmNotFound({ id }));
    if (alarm.advisory !== undefined && alarm.cluster !== null) {
      const { expiresAtMs: untilMs } = commentAndExpiry(options);
      const body = { id: advisoryIdOf(alarm.id), ...(untilMs !== null && { untilMs }) };
      const dismissal = await server.call(attentionRoutes.dismissAttention, {
        params: { cluster: alarm.cluster },
        body,
      });
      printResult(options, dismissal, () => [
        messages.dismissed({ summary: alarm.summary, time: formatDayAndTime(dismissal.untilMs) }),
      ]);
      return exitCodes.ok;
    }
    const result = await server.acknowledge(alarm.cluster, { alarm: alarm.id, ...commentAndExpiry(options) });
    printResult(options, toWire(sharedAcknowledgementSchema, result), () => [
      messages.acknowledged({ summary: alarm.summary }),
    ]);
    return exitCodes.ok;
  },
);

/** Returns no alarms for a server that has no advisories. */
export async function readWithAdvisories(
  server: ServerConnection,
  cluster: string | undefined,
): Promise<FleetAlarm[]> {
  if (!(await readServerFeature(server.call, 'advisoryAlarms'))) return [];
  return (await readAlarmList(server, timeoutMs, { cluster, advisories: 'true' })).alarms;
}

type SilenceOptions = SuppressionOptions &
  Partial<Record<'node' | 'guest' | 'storage' | 'backupServer' | 'kind', string>>;

export const silenceCommand = defineCommand<SilenceOptions>(
  (command) =>
    withComment(command)
      .requiredOption('--for <DURATION>', messages.forOption(), parseDuration)
      .option('--node <NAME>', messages.silenceNodeOption())
      .option('--guest <GUEST>', messages.silenceGuestOption())
      .option('--storage <NAME>', messages.silenceStorageOption())
      .addOption(
        new Option('--backup-server <NAME>', messages.silenceBackupServerOption()).conflicts([
          'node',
          'guest',
          'storage',
        ]),
      )
      .option('--kind <KIND>', messages.silenceKindOption()),
  async (server, _args, options) => {
    const { backupServer, kind } = options;
    const silence = await (backupServer === undefined
      ? silenceInCluster(server, options)
      : server.silenceBackupServer({ backupServer, kind, ...commentAndExpiry(options) }));
    printResult(options, toWire(silenceSchema, silence), () => [silence.id]);
    return exitCodes.ok;
  },
);

async function silenceInCluster(
  server: ServerConnection,
  options: SilenceOptions & { readonly cluster?: string | undefined },
) {
  const { node, storage, kind } = options;
  const guest =
    options.guest === undefined ? undefined : await resolveGuest(server, options.guest, options.cluster);
  const cluster =
    guest?.cluster ??
    (node === undefined ? options.cluster : await clusterOfNodes(server, [node], options.cluster));
  if (cluster === undefined) throw new UsageError(messages.silenceScopeRequired());
  return server.silence(cluster, { node, vmid: guest?.vmid, storage, kind, ...commentAndExpiry(options) });
}

export const silencesCommand = defineCommand(withCluster, async (server, _args, options) => {
  const silences = await readSilences(server, options.cluster);
  const alarms = await readSilencedAlarms(server, options.cluster);
  const marks = await readMarks(server, options.cluster);
  printResult(options, { silences, alarms, marks }, () =>
    tableLines(messages.silenceColumns(), [
      ...silences.map((silence) => [
        silence.id,
        silence.cluster,
        silence.node ?? silence.vmid ?? silence.storage ?? silence.backupServer ?? null,
        silence.kind,
        silence.expiresAtMs && formatDayAndTime(silence.expiresAtMs),
        silence.by,
        silence.comment,
      ]),
      ...alarms.map(({ id, cluster, subject, kind, expiresAtMs, by, comment }) => [
        shortAlarmId(id),
        cluster,
        subject,
        kind,
        expiresAtMs && formatDayAndTime(expiresAtMs),
        by,
        comment,
      ]),
      ...marks.map(({ cluster, name, type, expiresAtMs, by, comment }) => [
        null,
        cluster,
        name,
        type,
        expiresAtMs && formatDayAndTime(expiresAtMs),
        by,
        comment,
      ]),
    ]),
  );
  return exitCodes.ok;
});

export const unsilenceCommand = defineCommand(
  (command) => withCluster(command).argument('<ID>'),
  async (server, [id = ''], options) => {
    const silence = (await readSilences(server, options.cluster)).find((candidate) => candidate.id === id);
    if (silence !== undefined) await server.removeSilence(silence.cluster, id);
    printResult(options, silence ?? (await unsilenceAlarm(server, id, options.cluster)), () => [
      messages.unsilenced(),
    ]);
    return exitCodes.ok;
  },
);

/** Returns the alarms that an acknowledgment or a dismissal silences, which covers only that alarm. */
async function readSilencedAlarms(server: ServerConnection, cluster: string | undefined) {
  return (await readWithAdvisories(server, cluster)).flatMap(({ acknowledgement, ...alarm }) =>
    acknowledgement == null || acknowledgement.silenceId !== undefined
      ? []
      : {
          id: alarm.id,
          cluster: alarm.cluster,
          subject: alarm.subject,
          kind: alarm.kind,
          isAdvisory: alarm.advisory !== undefined,
          ...acknowledgement,
        },
  );
}

async function unsilenceAlarm(server: ServerConnection, id: string, within: string | undefined) {
  const alarms = await readSilencedAlarms(server, within);
  const alarm = alarms.find((candidate) => candidate.id === id || shortAlarmId(candidate.id) === id);
  if (alarm === undefined) throw new CommandError(messages.silenceNotFound({ id }));
  const { cluster, atMs } = alarm;
  if (alarm.isAdvisory && cluster !== null)
    await server.call(attentionRoutes.restoreAttention, {
      params: { cluster },
      body: { id: advisoryIdOf(alarm.id) },
    });
  else await server.removeAcknowledgement(cluster, { alarm: alarm.id, atMs });
  return alarm;
}

export const ignoreMountCommand = defineCommand<{ readonly undo?: boolean }>(
  (command) =>
    withCluster(command)
      .argument('<GUEST>', messages.guestArgument())
      .argument('<PATH>')
      .option('--undo', messages.undoIgnoreOption()),
  async (server, [guest = '', mountPoint = ''], options) => {
    const { cluster, vmid } = await resolveGuest(server, guest, options.cluster);
    const mark = { type: 'mount', name: mountMarkName(vmid, mountPoint) } as const;
    const isIgnored = options.undo !== true;
    await (isIgnored
      ? server.markIntentionallyOff(cluster, mark)
      : server.unmarkIntentionallyOff(cluster, mark));
    printResult(options, { cluster, vmid, mountPoint, isIgnored }, () => [
      (isIgnored ? messages.mountIgnored : messages.mountWatched)({ mountPoint }),
    ]);
    return exitCodes.ok;
  },
);

export const ignoreWarningCommand = defineCommand<{ readonly undo?: boolean }>(
  (command) =>
    command
      .requiredOption('--cluster <KEY>', messages.clusterOption())
      .argument('<TEXT...>')
      .option('--undo', messages.undoIgnoreOption()),
  async (server, texts, options) => {
    const { cluster = '' } = options;
    const isIgnored = options.undo !== true;
    for (const name of texts)
      await server[isIgnored ? 'markIntentionallyOff' : 'unmarkIntentionallyOff'](cluster, {
        type: 'warning',
        name,
      });
    printResult(options, { cluster, texts, isIgnored }, () =>
      texts.map((text) => (isIgnored ? messages.warningIgnored : messages.warningWatched)({ text })),
    );
    return exitCodes.ok;
  },
);

async function readSilences({ call }: ServerConnection, key: string | undefined) {
  const { clusters } = await call(queryRoutes.summary, { query: { cluster: key } });
  const lists = clusters.map(async ({ cluster }) => {
    const { silences } = await call(acknowledgementRoutes.listSilences, { params: { cluster } });
    return silences.map((silence) => ({ cluster, ...silence }));
  });
  const [ofClusters, ofServers] = await Promise.all([
    Promise.all(lists),
    key === undefined ? readBackupServerSilences(call) : [],
  ]);
  return [...ofClusters.flat(), ...ofServers];
}

async function readMarks({ call }: ServerConnection, key: string | undefined) {
  const { clusters } = await call(queryRoutes.summary, { query: { cluster: key } });
  const lists = clusters.map(async ({ cluster }) => {
    const marks = await call(acknowledgementRoutes.listIntentionallyOff, { params: { cluster } });
    return marks.intentionallyOff.map((mark) => ({ cluster, ...mark }));
  });
  return (await Promise.all(lists)).flat();
}

/** An older aggregator has no such silences, and a key that is limited to clusters sees none. */
async function readBackupServerSilences(call: ServerConnection['call']) {
  try {
    const { silences } = await call(acknowledgementRoutes.listBackupServerSilences);
    return silences.map((silence) => ({ cluster: null, ...silence }));
  } catch (error) {
    const isLimited = error instanceof ServerRejectionError && error.reason === limitedKeyReason;
    if (isLimited || isUnsupportedRoute(error)) return [];
    throw error;
  }
}
