import { formatAge } from '../../base/format.ts';
import type { LineFact } from '../../contract/pages/page.ts';
import type { Fact } from '../../contract/pages/pageElements.ts';
import { hasLostQuorum } from '../../domain/effective/quorumLoss.ts';
import { selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { notReportedState, withLabel } from '../../domain/states/states.ts';
import { operationButton } from '../../domain/text/operationButtons.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { BackupData } from '../backups/backupData.ts';
import { backupPageMessages } from '../backups/backupPageMessages.ts';
import { backupSummary } from '../backups/backupsPage.ts';
import { guestBackupBlocks, moreInput, pageSize } from '../backups/guestBackupList.ts';
import { jobButtons } from '../backups/jobButtons.ts';
import { backupJobTable } from '../capacity/backupJobTable.ts';
import { readOnlyServerReason } from '../operations/availability.ts';
import { noQuorum } from '../operations/operationChecks.ts';
import { buttons, columns, liveTable, pageButton, section, text } from '../pages/blocks.ts';
import { tableNotice, warningNotice } from '../pages/dataNotices.ts';
import type { PageServices } from '../pages/pageController.ts';
import { DiffedTable } from '../table/diffedTable.ts';
import { commonMessages } from '../text/commonMessages.ts';
import {
  areBackupsKnown,
  backupProblemTable,
  listBackupProblems,
  retryButton,
} from './backupProblemTable.ts';
import { clusterPageMessages as messages } from './clusterPageMessages.ts';
import type { ClusterTabView, ClusterView } from './clusterTabView.ts';
import { guestLink } from './recordLinks.ts';

/** The Backups tab of the cluster page. */

/** The maximum number of guests without a backup job to list by name. A link leads to the rest. */
const maxNamedGuests = 5;

/** Presets of the Guests page. A page input with the same name opens that page with the preset. */
const guestPresets = { noBackup: 'noBackup', noBackupJob: 'noBackupJob' };

const unknown = withLabel(notReportedState(messages.backupProblemsUnknown()), commonMessages.unknown());

/** Creates the Backups tab: the backups that need attention, coverage, jobs and each guest's backups. */
export function backupsTab(services: PageServices, clusterId: string, onChange: () => void): ClusterTabView {
  const { model, run } = services;
  const data = new BackupData(services, onChange);
  let limit = pageSize;
  let isVisible = false;
  const poll = (): void => data.setClusters(isVisible ? selectedClusters(model, clusterId) : []);
  const jobs = new DiffedTable(() => backupJobTable(model, selectedClusters(model, clusterId), false));
  const problems = new DiffedTable(() => backupProblemTable(model, model.clusterEntry(clusterId)));
  return {
    blocks: (view) => {
      const guests = data.view([view.entry]);
      const notice = tableNotice(guests.notices);
      const jobActions = jobButtons(
        model,
        view.entry,
        guests.rows.map(({ guest }) => guest),
      );
      const overview = [
        columns(
          'coverage',
          section(
            'facts',
            messages.coverage(),
            {
              kind: 'facts',
              facts: [
                { label: commonMessages.guests(), value: backupSummary(guests) },
                ...coverageFacts(model, view),
              ],
            },
            buttons(
              pageButton('backupsPage', backupPageMessages.showAll()),
              pageButton(guestPresets.noBackup, messages.showWithoutBackup()),
              operationButton(
                'restore',
                [clusterId],
                readOnlyServerReason(model, clusterId) ??
                  (hasLostQuorum(model, clusterId) ? noQuorum.text : null),
              ),
            ),
          ),
        ),
        liveTable('backupJobs', clusterId, jobs),
        ...(jobActions.length === 0 ? [] : [{ id: 'jobActions', ...buttons(...jobActions) }]),
      ];
      const guestSection = section(
        'guestBackups',
        commonMessages.guests(),
        notice === null ? null : warningNotice(notice),
        ...(guests.rows.length === 0
          ? []
          : guestBackupBlocks(model, guests.rows, { limit, showsCluster: false })),
      );
      const guestSections = guestSection.blocks.length === 0 ? [] : [guestSection];
      const problemTable = liveTable('backupProblems', clusterId, problems);
      if (listBackupProblems(view.entry.record).length > 0) {
        const retry = retryButton(model, view.entry);
        return [
          problemTable,
          ...(retry === null ? [] : [{ id: 'retry', ...buttons(retry) }]),
          ...overview,
          ...guestSections,
        ];
      }
      return [
        ...overview,
        // While the status is unknown, an empty table would wrongly report 0 problems.
        areBackupsKnown(model, view.entry)
          ? problemTable
          : section(
              'backupProblemsUnknown',
              messages.backupProblems(),
              text([{ state: unknown }, { note: unknown.explanation }]),
            ),
        ...guestSections,
      ];
    },
    handle({ name }) {
      if (name === 'backupsPage') return run('proxbox.showBackups', clusterId);
      if (Object.hasOwn(guestPresets, name)) return run('proxbox.showGuests', { preset: name, clusterId });
      if (name === moreInput) limit += pageSize;
      return onChange();
    },
    invalidate: poll,
    setVisible(value) {
      isVisible = value;
      poll();
    },
    dispose: () => data.dispose(),
  };
}

function coverageFacts(model: FleetModel, { entry, context, nowMs }: ClusterView): (Fact | LineFact)[] {
  const { backups } = entry.record;
  const { ids, guestCounts } = model.index(entry.id);
  const total = ids.guest.size - guestCounts.templates;
  const isKnown =
    context.staleReason === null &&
    entry.record.sections.resources.state === 'read' &&
    explainHiddenData(entry.record, 'guests') === null;
  const uncovered = isKnown ? (backups?.uncoveredCount ?? null) : null;
  if (backups === null || uncovered === null)
    return [messages.inJob(), messages.withoutJob(), messages.oldestBackup()].map((label) => ({
      label,
      value: commonMessages.unknown(),
    }));
  const named = backups.uncoveredVmids.slice(0, maxNamedGuests);
  const { oldestSuccessMs } = backups;
  const age =
    oldestSuccessMs === null
      ? null
      : formatAge(nowMs - model.toLocalTime(entry.connection.id, oldestSuccessMs));
  return [
    {
      label: messages.inJob(),
      value: commonMessages.usedOfTotal({ used: Math.max(0, total - uncovered), total }),
    },
    {
      label: messages.withoutJob(),
      line:
        uncovered === 0
          ? commonMessages.none()
          : [
              ...named.flatMap((vmid) => [...guestLink(model, entry.id, vmid), ', ']).slice(0, -1),
              ...(uncovered > named.length
                ? [
                    ' ',
                    {
                      link: commonMessages.andMore({ count: uncovered - named.length }),
                      action: { kind: 'input', name: guestPresets.noBackupJob, value: '' },
                    } as const,
                  ]
                : []),
            ],
    },
    areBackupsKnown(model, entry)
      ? {
          label: messages.oldestBackup(),
          value: age === null ? commonMessages.none() : commonMessages.ago({ age }),
        }
      : {
          label: messages.oldestBackup(),
          line: [
            { state: unknown },
            ...(age === null ? [] : [{ note: messages.oldestKnownBackup({ age }) }]),
          ],
        },
  ];
}
