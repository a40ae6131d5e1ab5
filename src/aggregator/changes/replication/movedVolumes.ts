import { pveApi } from '../../../pve/api/pveApi.ts';
import type { ReplicationState } from '../../../pve/clusterRecords.ts';
import { readLogLines } from '../../../pve/taskLog.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import type { Guest } from './guestJobs.ts';

const maxTasks = 50;
const headerLineCount = 10;

/**
 * Returns the former volumes of the disks that a VM has moved since a job's last sync, and still has. The log of a
 * container's move names no mount point. Rejects with `HttpFailure`.
 */
export async function listMovedVolumes(
  probe: ClusterProbe,
  { node, kind, vmid }: Guest,
  { last_sync: lastSync }: ReplicationState,
): Promise<string[]> {
  if (!lastSync) return [];
  const { rows } = await pveApi.nodeTasks.read(probe.api, { node, vmid, source: 'all', limit: maxTasks });
  const { values } = await probe.guestConfig(node, kind, vmid);
  const moved: string[] = [];
  for (const { upid, type, status, starttime } of rows) {
    if (type !== 'qmmove' || status !== 'OK' || (starttime ?? 0) < lastSync) continue;
    const log = (await readLogLines(probe.api, upid, headerLineCount)).join('\n');
    const [, key = '', volume = ''] = /^create full clone of drive (\w+) \((\S+)\)/m.exec(log) ?? [];
    if (key in values) moved.push(volume);
  }
  return moved;
}
