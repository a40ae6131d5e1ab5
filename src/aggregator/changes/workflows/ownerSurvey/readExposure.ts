import { groupBy } from '../../../../base/groupBy.ts';
import { redactText } from '../../../../base/redact.ts';
import { keepAll } from '../../../../contract/operate/retention.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { Exposure, Ownership } from '../../../collect/backups/ownership.ts';
import { canBeConfirmed } from '../../../collect/vmids/userProofs.ts';
import { readRetention } from '../../checks/guards/backups/jobRetention.ts';
import { listEndangered } from '../../checks/guards/backups/listEndangered.ts';
import { listingNodeOf } from '../../checks/guards/backups/previewPruning.ts';
import type { BackupOwners } from '../../facts/backupOwners/backupOwners.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ReusedVmid } from './findOpenQuestions.ts';

/** Returns which other guests' backups the jobs of a guest will prune; `null` if that is unknown. Rejects with `HttpFailure`. */
export async function readExposure(
  probe: ClusterProbe,
  owners: BackupOwners,
  known: Ownership,
  { vmid, jobs: ids, untilSeconds }: ReusedVmid,
): Promise<Exposure[] | null> {
  const [facts, jobs, storages] = await Promise.all([
    probe.facts(),
    probe.backupJobs(),
    probe.storageConfigs(),
  ]);
  const listed = facts.guests.get(vmid);
  if (jobs === null || storages === null || listed?.node == null) return null;
  const guest = { ...listed, node: listed.node };
  const exposed: Exposure[] = [];
  for (const job of jobs.filter(({ id, dumpdir }) => ids.includes(id) && !dumpdir)) {
    const node = listingNodeOf(facts, job, guest);
    const storage = job.storage ?? (await pveApi.backupDefaults.read(probe.api, { node })).storage ?? 'local';
    const retention = await readRetention(probe.api, job, node);
    if (retention === null) return null;
    const isJobPruning = retention !== keepAll;
    // Most backup servers have their own prune job, which also goes by VMID.
    const mayPrune =
      isJobPruning ||
      (storages.some(({ name, type }) => name === storage && type === 'pbs') &&
        (await probe.api.isPrunedByServer?.(storage)) !== false);
    if (!mayPrune || exposed.some((row) => row.storage === storage)) continue;
    const { backups, ownVolids, hasDoubt } = await listEndangered(
      { probe, owners, known, untilSeconds },
      guest,
      {
        node,
        storage,
      },
    );
    if (
      hasDoubt &&
      backups.length === 0 &&
      known.exposed.some((row) => row.vmid === vmid && row.storage === storage)
    )
      return null;
    const tasks = await owners.readTasks();
    const canConfirm = canBeConfirmed(tasks.timelines.of(vmid));
    const [lastDeletionSeconds = 0] = tasks.volumeDeletionsSeconds(vmid, storage);
    for (const own of groupBy(backups, ({ name, isUnproven }) => `${isUnproven} ${name}`).values()) {
      const { name = null, isUnproven } = own[0] ?? {};
      const isLost = own.some((backup) => backup.isLost);
      exposed.push({
        vmid,
        kind: guest.kind,
        name: name && redactText(name),
        job: job.id,
        storage,
        count: own.length,
        isLost,
        isJobPruning,
        seen: { node, volids: own.map(({ volid }) => volid), ownVolids, lastDeletionSeconds },
        ...(isUnproven && { unproven: { canConfirm } }),
      });
    }
  }
  return exposed;
}
