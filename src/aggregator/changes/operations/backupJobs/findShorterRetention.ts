import { groupBy } from '../../../../base/groupBy.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../../pve/clusterRecords.ts';
import { backupReadTimeoutMs } from '../../../collect/backups/backupListing.ts';
import { mayBeSameStorage } from '../../../collect/backups/scheduledJob.ts';
import type { ClusterProbe } from '../../probe/clusterProbe.ts';
import type { StepBlocker } from '../operation.ts';
import { backupJobStepMessages as messages } from './backupJobStepMessages.ts';
import { includesGuest, type JobGuest, keepAll, type PruningJob, readRetention } from './jobRetention.ts';

/**
 * Refuses to give guests a job that would keep their existing backups for a shorter time: its retention would remove some
 * of them now, or a disabled job to the same storage has a longer rule.
 */
export async function findShorterRetention(
  probe: ClusterProbe,
  job: PruningJob,
  jobs: readonly BackupJobRecord[],
  guests: readonly JobGuest[],
): Promise<StepBlocker | null> {
  const { storages, nodes } = await probe.facts();
  const isOnline = (node: string): boolean =>
    nodes.some(({ name, online }) => name === node && online !== false);
  const substitute = storages.find(
    (row) => row.storage === job.storage && row.shared && row.available && isOnline(row.node),
  )?.node;
  const disabled = jobs.filter(
    (other) =>
      other.id !== job.id &&
      other.enabled === false &&
      !other.dumpdir &&
      mayBeSameStorage(job.storage, other.storage),
  );
  for (const [node, members] of groupBy(guests, ({ node }) =>
    isOnline(node) ? node : (substitute ?? node),
  )) {
    const blocker = await checkNode(probe, node, job, disabled, members);
    if (blocker !== null) return blocker;
  }
  return null;
}

async function checkNode(
  { api }: ClusterProbe,
  node: string,
  job: PruningJob,
  disabled: readonly BackupJobRecord[],
  guests: readonly JobGuest[],
): Promise<StepBlocker | null> {
  const retention = await readRetention(api, job, node);
  if (retention === keepAll) return null;
  const unchecked = { code: 'retention_unknown', message: messages.pruningNotChecked({ job: job.id, node }) };
  const storage = job.storage ?? (await orNull(pveApi.backupDefaults.read(api, { node })))?.storage;
  if (retention === null || storage == null) return unchecked;
  const query = {
    node,
    storage,
    'prune-backups': retention,
    vmid: guests.length === 1 ? guests[0]?.vmid : undefined,
  };
  const marks = await orNull(pveApi.prunePreview.readAll(api, query, backupReadTimeoutMs));
  if (marks === null) return unchecked;

  const kept = parsePropertyString(retention).pairs;
  const longer: BackupJobRecord[] = [];
  for (const other of disabled) {
    const { pairs } = parsePropertyString((await readRetention(api, other, node)) ?? keepAll);
    if ([...pairs].some(([rule, value]) => Number(value) > Number(kept.get(rule) ?? 0))) longer.push(other);
  }
  const byGuest = groupBy(marks, ({ type, vmid }) => `${type}/${vmid}`);
  for (const guest of guests) {
    const own = byGuest.get(`${guest.kind}/${guest.vmid}`) ?? [];
    const count = own.filter(({ mark }) => mark === 'remove').length;
    const params = { guest: guestLabel(guest), job: job.id, storage, retention };
    if (count > 0) return { code: 'shorter_retention', message: messages.wouldPrune({ ...params, count }) };
    const other = longer.find((each) => includesGuest(each, guest));
    if (other !== undefined && own.some(({ mark }) => mark === 'keep'))
      return { code: 'shorter_retention', message: messages.wouldShorten({ ...params, other: other.id }) };
  }
  return null;
}
