import { formatDayAndTime } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import { maxSteps } from '../../contract/operate/operationRoutes.ts';
import type { ActionButton, PageAction, TableModel, TableRow } from '../../contract/pages/pageElements.ts';
import { alarmMessages } from '../../domain/alarms/alarmMessages.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { backupStateMessages } from '../../domain/states/backupStateMessages.ts';
import { nameText } from '../../domain/text/labels.ts';
import { operationButton } from '../../domain/text/operationButtons.ts';
import { alarmViewMessages } from '../alarms/alarmViewMessages.ts';
import { formatGuestTitle } from '../changes/planText.ts';
import { checkAvailability } from '../operations/availability.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { guestNameCell } from '../table/guestNameCells.ts';
import { type BackupRemedy, backupRemedies, failedBackupRemedy } from '../text/backupRemedies.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { clusterPageMessages as messages } from './clusterPageMessages.ts';

/** Lists a cluster's backup problems for the Backups tab. */

/** A backup problem of one guest, or of a task whose guests are unknown. */
interface BackupProblem extends BackupRemedy {
  /** Distinguishes the problems of one guest. */
  readonly key: string;
  readonly label: string;
  readonly vmid: number | null;
  readonly node?: string;
  readonly upid?: string;
  /** On the server's clock. */
  readonly atMs?: number | null;
  readonly details?: string;
}

/** Whether the result of every backup job is known and current. */
export function areBackupsKnown(model: FleetModel, entry: ClusterEntry | undefined): boolean {
  return (
    entry?.record.backups?.isComplete === true &&
    entry.record.backups.jobs?.every(({ state }) => state !== 'unknown') === true &&
    entry.record.failedBackups !== null &&
    model.staleReason(entry.id) === null
  );
}

/** Builds the table of failed, stalled, missed, missing and outdated backups. A row with a task opens its log. */
export function backupProblemTable(model: FleetModel, entry: ClusterEntry | undefined): TableModel {
  return {
    id: 'backupProblems',
    title: messages.backupProblems(),
    columns: [
      { id: 'guest', title: messages.subject(), priority: 1 },
      { id: 'problem', title: messages.problem(), priority: 1 },
      { id: 'node', title: commonMessages.node(), priority: 3 },
      { id: 'time', title: messages.time(), priority: 2 },
      { id: 'details', title: messages.details(), priority: 2 },
      { id: 'nextStep', title: alarmViewMessages.nextStep(), priority: 3 },
      { id: 'log', title: messages.log(), priority: 2 },
    ],
    rows:
      entry === undefined
        ? []
        : listBackupProblems(entry.record).map((problem) => problemRow(model, entry, problem)),
    emptyText: messages.noBackupProblems(),
    notice: areBackupsKnown(model, entry) ? null : messages.backupProblemsIncomplete(),
    groupings: [{ key: 'problem', label: messages.problem() }],
  };
}

/** Returns the known backup problems of a cluster. */
export function listBackupProblems({ failedBackups, backups }: Cluster): BackupProblem[] {
  return [
    ...(failedBackups ?? []).flatMap(({ upid, node, vmid, endMs, status, hasFailed, warnings, guests }) => {
      const label = hasFailed ? messages.backupFailed() : messages.backupWarnings();
      const task = { key: upid, label, node, upid, atMs: endMs };
      const remedy = (error: string | null): BackupRemedy =>
        hasFailed ? failedBackupRemedy(error) : backupRemedies.warnings;
      return guests === null || guests.length === 0
        ? [{ ...task, ...remedy(status), vmid, details: warnings?.[0] ?? status ?? '' }]
        : guests.map((guest) => ({
            ...task,
            ...remedy(guest.reason),
            vmid: guest.vmid,
            details: guest.reason,
          }));
    }),
    ...(backups?.stalled ?? []).map(({ upid, node, startMs }) => ({
      key: upid,
      label: messages.backupStalled(),
      vmid: null,
      node,
      upid,
      atMs: startMs,
      ...backupRemedies.stalled,
    })),
    ...(backups?.jobs ?? []).flatMap(({ id, comment, missedVmids, missedAtMs, isOverrunning }) =>
      missedVmids.map((vmid) => ({
        key: `missed ${id}`,
        label: messages.backupMissed(),
        vmid,
        atMs: missedAtMs,
        details: messages.job({ job: nameText(comment || id) }),
        ...backupRemedies[isOverrunning ? 'overrun' : 'missed'],
      })),
    ),
    ...(backups?.jobs ?? []).flatMap(({ id, comment, missingVmids }) =>
      missingVmids.map((vmid) => ({
        key: `missing ${id}`,
        label: messages.backupMissing(),
        vmid,
        details: messages.job({ job: nameText(comment || id) }),
        ...backupRemedies.missing,
      })),
    ),
    ...(backups?.corruptVmids ?? []).map((vmid) => ({
      key: 'corrupt',
      label: backupStateMessages.corrupt(),
      vmid,
      ...backupRemedies.corrupt,
    })),
    ...(backups?.tooOldVmids ?? []).map((vmid) => ({
      key: 'tooOld',
      label: messages.backupTooOld(),
      vmid,
      ...backupRemedies.tooOld,
    })),
  ];
}

/** Returns the button that backs up the guests with a backup problem; `null` if there are none. */
export function retryButton(model: FleetModel, { id, record }: ClusterEntry): ActionButton | null {
  const guests = listBackupProblems(record).flatMap(({ vmid, needsBackup }) =>
    vmid === null || !needsBackup ? [] : model.guestId(id, vmid),
  );
  const ids = [...new Set(guests)].filter((guest) => model.guest(guest) !== undefined).slice(0, maxSteps);
  if (ids.length === 0) return null;
  return {
    ...operationButton('backup', ids, checkAvailability(model, 'backup', ids)?.text ?? null),
    label: messages.backUpGuests({ count: ids.length }),
  };
}

function problemRow(model: FleetModel, entry: ClusterEntry, problem: BackupProblem): TableRow {
  const { key, label, vmid, node = '', upid, atMs = null } = problem;
  const guestId = vmid === null ? '' : model.guestId(entry.id, vmid);
  const guest = model.guest(guestId);
  const subject =
    guest === undefined
      ? String(vmid ?? messages.jobOnNode({ node: nameText(node) }))
      : formatGuestTitle(guest);
  const details = plainText(problem.details ?? '', 300);
  const guestPage: PageAction | undefined = guest === undefined ? undefined : { kind: 'open', id: guestId };
  const open: PageAction | undefined =
    upid === undefined ? guestPage : { kind: 'taskLog', id: entry.id, upid };
  return {
    id: `backup:${vmid} ${key}`,
    recordId: guest === undefined ? null : guestId,
    ...(guest === undefined ? {} : { menuTags: menuTags(model, guestId) }),
    tone: 'warn',
    groups: { problem: label },
    cells: {
      guest: guest === undefined ? { text: subject } : guestNameCell(guest),
      problem: { text: label, tone: 'warn', icon: 'warning' },
      node: { text: nameText(problem.node ?? guest?.node ?? '') },
      time:
        atMs === null
          ? { text: '', sort: 0 }
          : { text: formatDayAndTime(model.toLocalTime(entry.connection.id, atMs)), sort: atMs },
      details: { text: details },
      nextStep: { text: problem.nextStep },
      log: open?.kind === 'taskLog' ? { text: alarmMessages.openTaskLog(), action: open } : { text: '' },
    },
    ...(open === undefined ? {} : { open }),
    hasProblem: true,
    searchText: [subject, label, details].join('\n').toLowerCase(),
  };
}
