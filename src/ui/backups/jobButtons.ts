import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { backupJobButtons } from '../../domain/alarms/rules/backupJobButtons.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { supportsRemedies, supportsRetention } from '../../domain/model/writePermissions.ts';
import { nameText } from '../../domain/text/labels.ts';
import { presetButton, retentionButton } from '../../domain/text/operationButtons.ts';
import { backupPageMessages as messages } from './backupPageMessages.ts';
import { planJobRun } from './planJobRun.ts';

/**
 * Returns the buttons for a cluster's backup jobs: one that runs or enables each job, and those for the guests in no
 * job.
 */
export function jobButtons(
  model: FleetModel,
  { id: clusterId, record: { backups }, connection }: ClusterEntry,
  guests: readonly Pick<GuestCoverage, 'vmid' | 'jobs'>[],
): ActionButton[] {
  if (!supportsRemedies(model.permissions(connection.id))) return [];
  const jobs = backups?.jobs ?? [];
  const perJob = jobs.flatMap((record): ActionButton[] => {
    const { vmids, options, obstacle } = planJobRun(record, guests);
    const ids = vmids.map((vmid) => model.guestId(clusterId, vmid));
    const job = nameText(record.comment || record.id);
    if (obstacle === 'disabled')
      return [
        {
          ...presetButton('enable_backup_job', ids.slice(0, 1), { job: record.id }),
          label: messages.enableJob({ job }),
        },
      ];
    return obstacle === null
      ? [{ ...presetButton('backup', ids, options), label: messages.runJob({ job }) }]
      : [];
  });
  const remedies = backupJobButtons(model, clusterId, jobs, backups?.uncoveredVmids ?? []).filter(
    ({ action }) => action.kind === 'operate' && action.operation !== 'enable_backup_job',
  );
  const editable = supportsRetention(model.permissions(connection.id))
    ? jobs.filter(({ isRootOnly }) => !isRootOnly)
    : [];
  const retentions = editable.map(({ id, comment }) =>
    retentionButton(clusterId, id, nameText(comment || id)),
  );
  return [...remedies, ...perJob, ...retentions];
}
