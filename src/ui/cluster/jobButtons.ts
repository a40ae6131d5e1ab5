import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import { maxSteps } from '../../contract/operate/operationRoutes.ts';
import type { ActionButton } from '../../contract/pageElements.ts';
import { backupJobButtons } from '../../domain/alarms/rules/backupJobButtons.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { presetButton } from '../../domain/text/operationButtons.ts';
import { readOnlyServerReason } from '../operations/availability.ts';
import { clusterPageMessages as messages } from './clusterPageMessages.ts';

/**
 * Returns the buttons below a cluster's backup jobs: one that runs or enables each job, and those for the guests in no
 * job. Proxmox has no call that runs a job, so its guests are backed up to its storage, which never prunes.
 */
export function jobButtons(
  model: FleetModel,
  { id: clusterId, record: { backups } }: ClusterEntry,
  guests: readonly Pick<GuestCoverage, 'vmid' | 'jobs'>[],
): ActionButton[] {
  const jobs = backups?.jobs ?? [];
  const perJob = jobs.flatMap(
    ({ id, comment, storage, mode, uncoveredVmids, isRootOnly, guestCount }): ActionButton[] => {
      const ids = guests
        .filter((guest) => guest.jobs.some((job) => job.id === id))
        .map(({ vmid }) => model.guestId(clusterId, vmid));
      const job = nameText(comment || id);
      if (ids.length === 0 || isRootOnly) return [];
      // Only a job that is turned off has this list.
      if (uncoveredVmids !== undefined)
        return [
          {
            ...presetButton('enable_backup_job', ids.slice(0, 1), { job: id }),
            label: messages.enableJob({ job }),
          },
        ];
      if (ids.length !== guestCount || guestCount > maxSteps) return [];
      const options = { ...(storage !== null && { storage }), ...(mode !== undefined && { mode }) };
      return [{ ...presetButton('backup', ids, options), label: messages.runJob({ job }) }];
    },
  );
  const remedies = backupJobButtons(model, clusterId, jobs, backups?.uncoveredVmids ?? []).filter(
    ({ action }) => action.kind === 'operate' && action.operation !== 'enable_backup_job',
  );
  const disabledReason = readOnlyServerReason(model, clusterId);
  return [...remedies, ...perJob].map((button) => ({ ...button, disabledReason }));
}
