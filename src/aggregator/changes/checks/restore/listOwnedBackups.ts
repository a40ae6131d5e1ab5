import { redactText } from '../../../../base/redact.ts';
import type { BackupList, BackupQuery, ListedBackup } from '../../../../contract/operate/restore.ts';
import type { StraySeries } from '../../../collect/backups/ownership.ts';
import { findSeries } from '../../../collect/backups/seriesIndex.ts';
import { BackupOwners } from '../../facts/backupOwners/backupOwners.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { listBackups } from './backupList.ts';

/** Lists backups with their owners, and adds those of a guest's former VMIDs. Rejects with `HttpFailure`. */
export async function listOwnedBackups(api: ClusterApi, query: BackupQuery): Promise<BackupList> {
  const list = await listBackups(api, query);
  const owners = new BackupOwners(new ClusterProbe(api), '');
  const backups: ListedBackup[] = [];
  for (const backup of list.backups) {
    const { volume: volid, kind, vmid, taken_at: ctime } = backup;
    const series =
      vmid === null || ctime === null ? undefined : await owners.findStray({ volid, kind, vmid, ctime });
    backups.push(series === undefined ? backup : withOwner(backup, series));
  }

  const former: ListedBackup[] = [];
  const problems = new Map(list.problems.map((problem) => [problem.message, problem]));
  const moved = query.vmid === undefined ? [] : (await owners.surveyed()).formerOf(query.vmid);
  for (const vmid of new Set(moved.map((series) => series.vmid))) {
    const other = await listBackups(api, { ...query, vmid });
    for (const problem of other.problems) problems.set(problem.message, problem);
    for (const backup of other.backups) {
      const series = findSeries(moved, { volid: backup.volume, ctime: backup.taken_at });
      if (series !== undefined) former.push(withOwner(backup, series));
    }
  }
  return {
    ...list,
    backups,
    problems: [...problems.values()],
    ...(former.length > 0 && { former_backups: former }),
  };
}

function withOwner(backup: ListedBackup, { owner, identity: { name } }: StraySeries): ListedBackup {
  return { ...backup, owner: { vmid: owner?.vmid ?? null, name: name && redactText(name) } };
}
