import { formatAge } from '../../base/format.ts';
import type { LineFact } from '../../contract/page.ts';
import type { Fact } from '../../contract/pageElements.ts';
import { hasLostQuorum } from '../../domain/effective/quorumLoss.ts';
import { selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { notReportedState, withLabel } from '../../domain/states/states.ts';
import { operationButton } from '../../domain/text/operationButtons.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { backupJobTable } from '../capacity/backupJobTable.ts';
import { readOnlyServerReason } from '../operations/availability.ts';
import { noQuorum } from '../operations/operationChecks.ts';
import { buttons, columns, liveTable, pageButton, section, text } from '../pages/blocks.ts';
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

/** Creates the Backups tab: the backups that need attention, coverage and jobs. */
export function backupsTab({ model, run }: PageServices, clusterId: string): ClusterTabView {
  const jobs = new DiffedTable(() => backupJobTable(model, selectedClusters(model, clusterId), false));
  const problems = new DiffedTable(() => backupProblemTable(model, model.clusterEntry(clusterId)));
  return {
    blocks: (view) => {
      const overview = [
        columns(
          'coverage',
          section(
            'facts',
            messages.coverage(),
            { kind: 'facts', facts: coverageFacts(model, view) },
            buttons(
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
      ];
      const problemTable = liveTable('backupProblems', clusterId, problems);
      if (listBackupProblems(view.entry.record).length > 0) {
        const retry = retryButton(model, view.entry);
        return [problemTable, ...(retry === null ? [] : [{ id: 'retry', ...buttons(retry) }]), ...overview];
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
      ];
    },
    handle: ({ name }) =>
      Object.hasOwn(guestPresets, name) ? run('proxbox.showGuests', { preset: name, clusterId }) : undefined,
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
              ...named.flatMap((vmid) => [guestLink(model, entry.id, vmid), ', ']).slice(0, -1),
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
