import { storageOfVolume } from '../../../../../base/volumeId.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { judgeFailedRestore } from '../../../../../pve/commandFailure.ts';
import { storageAliases } from '../../../../../pve/restoreLog.ts';
import { readLogTail } from '../../../../../pve/taskLog.ts';
import { parseBackupName } from '../../../../collect/backups/backupListing.ts';
import { backupNameOf } from '../../../../collect/backups/testedBackups.ts';
import type { TestedBackup } from '../../../../store/repositories/restoreTestRepository.ts';
import type { ChangeResult } from '../../../execution/changeResult.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import type { FollowUpContext } from '../operation.ts';

/** Stores what a finished restore task has shown about its backup. Returns false if the store failed. */
export async function recordBackup(
  { status }: ChangeResult,
  volume: string,
  context: FollowUpContext,
): Promise<boolean> {
  const { cluster, store, item, clock } = context;
  const vmid = parseBackupName(volume)?.vmid;
  const result = await judgeTask(cluster.api, status, item.upid);
  if (vmid === undefined || result === null) return true;
  const source = storageOfVolume(volume);
  const facts = await orNull(new ClusterProbe(cluster.api).facts());
  const local = facts?.storages.find(
    (row) => row.storage === source && row.node === item.node && !row.shared,
  );
  const backup = { vmid, node: local?.node ?? '', name: backupNameOf(volume), result, atMs: clock.now() };
  const storages = storageAliases(source, (await orNull(pveApi.storages.read(cluster.api)))?.rows ?? []);
  try {
    for (const storage of storages) await store.restoreTests.saveBackup(cluster.key, { ...backup, storage });
    return true;
  } catch {
    return false;
  }
}

async function judgeTask(
  api: ClusterApi,
  status: ChangeResult['status'],
  upid: string | null,
): Promise<TestedBackup['result'] | null> {
  if (status === 'succeeded') return 'intact';
  if (status !== 'failed' || upid === null) return null;
  const log = await readLogTail(api, upid);
  return log.length === 0 ? 'doubtful' : judgeFailedRestore(log);
}
