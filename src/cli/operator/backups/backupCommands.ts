import { systemClock } from '../../../base/clock.ts';
import { formatAge, formatCoarseDuration } from '../../../base/format.ts';
import { utcOffsetMinutes } from '../../../base/formatTime.ts';
import { joinSentences } from '../../../base/text.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import {
  backupHealthState,
  backupTotals,
  describeUninspected,
  isTemplateWithoutJob,
  summarizeBackups,
} from '../../../domain/backups/backupHealth.ts';
import {
  backupServerState,
  datastoreState,
  serverJobLabel,
  serverJobState,
} from '../../../domain/backups/backupServerStates.ts';
import { lossState, lossVerdict, sourceLabel } from '../../../domain/backups/lossStates.ts';
import { summaryMessages } from '../../../domain/summary/summaryMessages.ts';
import { describeCopies, toBackupCsv, toBackupReport } from '../../../ui/backups/backupExport.ts';
import { usageText } from '../../../ui/backups/backupServerBlocks.ts';
import { toRecoveryCsv, toRecoveryReport } from '../../../ui/dataLoss/recoveryExport.ts';
import { printNotes, UsageError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult, reportUnmonitored } from '../common/output.ts';
import { guestTableLines, tableLines } from '../common/table.ts';
import { resolveGuest } from '../common/targets.ts';

/** The commands that report on backups and predict the loss of data. */

export const backupsCommand = defineCommand<{ readonly csv?: true; readonly html?: true }>(
  (command) =>
    withCluster(command)
      .argument('[GUEST]', messages.guestArgument())
      .option('--csv', messages.csvOption())
      .option('--html', messages.htmlOption()),
  async (server, [given], options) => {
    if ([options.csv, options.html, options.json].filter(Boolean).length > 1)
      throw new UsageError(messages.oneFormat());
    const selected = given === undefined ? undefined : await resolveGuest(server, given, options.cluster);
    const query = {
      cluster: selected?.cluster ?? options.cluster,
      vmid: selected?.vmid,
      order: 'problems',
    } as const;
    const result = await server.call(routes.fleetBackups, {
      query: { ...query, utcOffsetMinutes: utcOffsetMinutes(systemClock.now()) },
      timeoutMs: longTimeoutMs,
    });
    const omitted = result.clusters.filter(({ onlyMyGuests }) => onlyMyGuests).map(({ cluster }) => cluster);
    const guests = result.guests
      .filter(({ cluster }) => !omitted.includes(cluster))
      .filter((guest) => selected !== undefined || !isTemplateWithoutJob(guest) || guest.usableMs != null);
    const rows = guests.map((guest) => ({ clusterName: guest.cluster, guest }));
    const gaps = result.clusters.flatMap(({ cluster, unknown }) =>
      omitted.includes(cluster) ? [] : unknown.map((reason) => `${cluster}: ${reason}`),
    );
    const uninspectedNotes = describeUninspected(
      result.clusters.reduce((sum, { uninspectedCount = 0 }) => sum + uninspectedCount, 0),
    );
    const notes = [
      ...gaps,
      ...omitted.map((cluster) => summaryMessages.onlyGuestsMonitored({ cluster })),
      ...uninspectedNotes,
    ];
    const isUnmonitored = reportUnmonitored(result.clusters);
    const totals = backupTotals(guests);
    if (options.csv) process.stdout.write(toBackupCsv(rows));
    else if (options.html) process.stdout.write(toBackupReport(rows, notes, result.serverTimeMs));
    else
      printResult(options, result, () => [
        ...(isUnmonitored ? [] : [summarizeBackups(totals)]),
        ...guestTableLines(
          messages.backupColumns(),
          ['COPIES', 'EXCLUDED', 'PROBLEMS'],
          guests.map((guest) => [
            guest.cluster,
            guest.vmid,
            guest.name,
            backupHealthState(guest).label,
            guest.usableMs == null ? null : formatAge(result.serverTimeMs - guest.usableMs),
            describeCopies(guest).join(', '),
            guest.excludedDisks?.map(({ key }) => key).join(' ') ?? '?',
            joinSentences(...(guest.problems ?? [])),
          ]),
        ),
      ]);
    printNotes(...gaps, ...uninspectedNotes);
    if (totals.missing + totals.atRisk > 0) return exitCodes.blocked;
    return isUnmonitored || totals.unknown + gaps.length > 0 ? exitCodes.unknown : exitCodes.ok;
  },
);

export const backupServersCommand = defineCommand(
  (command) => command,
  async ({ call }, _args, options) => {
    const result = await call(routes.backupServers, { timeoutMs: longTimeoutMs });
    const rows = result.servers.flatMap((server) =>
      [
        { datastore: null, job: null, usage: null, state: backupServerState(server) },
        ...server.datastores.flatMap((datastore) => [
          {
            datastore: datastore.name,
            job: null,
            usage: usageText(datastore),
            state: datastoreState(server, datastore),
          },
          ...server.jobs
            .filter((job) => job.datastore === datastore.name)
            .map((job) => ({
              datastore: datastore.name,
              job: serverJobLabel(job),
              usage: null,
              state: serverJobState(server, job),
            })),
        ]),
      ].map(({ datastore, job, usage, state }) => [
        server.name,
        datastore,
        job,
        usage,
        state.label,
        state.explanation,
      ]),
    );
    printResult(options, result, () => tableLines(messages.backupServerColumns(), rows));
    if (rows.length === 0) printNotes(messages.noMatches());
    const tones = result.servers.map((server) => backupServerState(server).tone);
    if (tones.includes('warn')) return exitCodes.blocked;
    return tones.includes('unknown') ? exitCodes.unknown : exitCodes.ok;
  },
);

export const whatIfLostCommand = defineCommand<{
  readonly storage?: string;
  readonly node?: string;
  readonly backupServer?: string;
  readonly csv?: true;
  readonly html?: true;
}>(
  (command) =>
    withCluster(command)
      .option('--storage <NAME>', messages.lostStorageOption())
      .option('--node <NODE>', messages.lostNodeOption())
      .option('--backup-server <NAME>', messages.lostServerOption())
      .option('--csv', messages.recoveryCsvOption())
      .option('--html', messages.recoveryHtmlOption()),
  async ({ call }, _args, options) => {
    const { cluster, storage, node, backupServer: server } = options;
    if (server === undefined ? cluster === undefined : (cluster ?? storage ?? node) !== undefined)
      throw new UsageError(messages.oneLossTarget());
    if ([options.csv, options.html, options.json].filter(Boolean).length > 1)
      throw new UsageError(messages.oneFormat());
    const result = await (server === undefined
      ? call(routes.dataLoss, {
          params: { cluster: cluster ?? '' },
          query: { storage, node },
          timeoutMs: longTimeoutMs,
        })
      : call(routes.backupServerLoss, { params: { server }, timeoutMs: longTimeoutMs }));
    const { tone, sentences } = lossVerdict(result);
    if (options.csv) {
      process.stdout.write(toRecoveryCsv(result));
      printNotes(...sentences);
    } else if (options.html)
      process.stdout.write(toRecoveryReport(result, storage ?? node ?? server ?? cluster ?? ''));
    else
      printResult(options, result, () => [
        ...sentences,
        ...result.warnings,
        ...guestTableLines(
          messages.lossColumns(),
          ['NOTES', 'FROM'],
          result.guests.map((guest) => [
            guest.cluster,
            guest.vmid,
            guest.name,
            lossState(guest).label,
            sourceLabel(guest),
            guest.lostMs === null ? null : formatCoarseDuration(guest.lostMs),
            guest.notes.join(' '),
          ]),
        ),
        ...result.unknown,
      ]);
    if (tone === 'unknown') return exitCodes.unknown;
    return tone === 'ok' ? exitCodes.ok : exitCodes.blocked;
  },
);
