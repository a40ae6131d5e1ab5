import { formatDayAndTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { BackupJob } from '../../contract/model/storage/backupStatus.ts';
import type { TableModel, TableRow } from '../../contract/pages/pageElements.ts';
import { describeRetention, describeSchedule } from '../../domain/backups/describeJob.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { supportsRetention } from '../../domain/model/writePermissions.ts';
import { backupJobState } from '../../domain/states/backupStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { retentionButton } from '../../domain/text/operationButtons.ts';
import { tableNotice } from '../pages/dataNotices.ts';
import { countCell, healthCell } from '../table/tableCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { storageHealthMessages as messages } from './storageHealthMessages.ts';

/** Builds the table of backup jobs, worst first. Its notice states what is unknown, and how many guests are in no job. */
export function backupJobTable(
  model: FleetModel,
  entries: readonly ClusterEntry[],
  isAllClusters: boolean,
): TableModel {
  const notices = entries.flatMap((entry) => {
    const { unknown = [messages.jobsNotReported()], uncoveredCount: count } = entry.record.backups ?? {};
    const notice = joinSentences(tableNotice(unknown), count ? messages.guestsWithoutJob({ count }) : null);
    return notice === ''
      ? []
      : messages.clusterNotice({
          cluster: clusterDisplayName(model, entry),
          notice: plainText(notice, 600),
        });
  });
  return {
    id: 'backupJobs',
    title: messages.backupJobs(),
    columns: [
      { id: 'job', title: messages.job(), priority: 1 },
      ...(isAllClusters ? [{ id: 'cluster', title: commonMessages.cluster(), priority: 1 } as const] : []),
      { id: 'state', title: messages.lastResult(), priority: 1 },
      { id: 'lastRun', title: messages.lastRun(), priority: 1 },
      { id: 'guests', title: messages.jobGuests(), priority: 2, align: 'end' },
      { id: 'storage', title: commonMessages.storage(), priority: 2 },
      { id: 'schedule', title: messages.schedule(), priority: 3 },
      { id: 'retention', title: messages.retention(), priority: 3 },
    ],
    rows: entries.flatMap((entry) =>
      (entry.record.backups?.jobs ?? []).map((job) => jobRow(model, entry, job, isAllClusters)),
    ),
    emptyText: messages.noJobs(),
    notice: tableNotice(notices),
    sortedBy: 'state',
    groupings: [],
  };
}

function jobRow(model: FleetModel, entry: ClusterEntry, job: BackupJob, isAllClusters: boolean): TableRow {
  const cluster = clusterDisplayName(model, entry);
  const state = backupJobState(
    model.staleReason(entry.id) === null
      ? { ...job, reason: job.state === 'unknown' ? job.reason : null }
      : { state: 'unknown', reason: messages.outOfDate() },
  );
  const canEdit = supportsRetention(model.permissions(entry.connection.id)) && !job.isRootOnly;
  const name = nameText(job.comment || job.id);
  const storage = nameText(job.directory ?? job.storage ?? messages.defaultStorage());
  return {
    id: `${entry.id} ${job.id}`,
    tone: state.tone,
    groups: {},
    cells: {
      job: { text: name, hint: nameText(job.id) },
      cluster: { text: cluster },
      state: healthCell(state),
      lastRun:
        job.lastRunMs === null
          ? { text: commonMessages.none(), sort: 0 }
          : {
              text: formatDayAndTime(model.toLocalTime(entry.connection.id, job.lastRunMs)),
              sort: job.lastRunMs,
            },
      guests: countCell(job.guestCount),
      storage: { text: storage },
      schedule: { text: describeSchedule(job.schedule) },
      retention: {
        text: job.retention === undefined ? messages.defaultRetention() : describeRetention(job.retention),
        ...(canEdit && { action: retentionButton(entry.id, job.id).action }),
      },
    },
    recordId: null,
    ...(isAllClusters ? { open: { kind: 'open', id: entry.id, tab: 'backups' } } : {}),
    hasProblem: state.tone === 'warn',
    searchText: [name, storage, cluster].join(' ').toLowerCase(),
  };
}
