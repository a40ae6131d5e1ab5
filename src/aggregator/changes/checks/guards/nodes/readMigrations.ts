import type { ActiveMigration } from '../../../../../ha/prediction/checkOutage.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { readLogLines } from '../../../../../pve/taskLog.ts';
import { parseUpid } from '../../../../../pve/upid.ts';
import { readRunningTasks } from '../../../facts/cluster/nodeActivity.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';

/** Finds the migrations that are in progress in a cluster. */

/** A container logs this only after it has shut down, which can take minutes. */
const targetPattern = /starting migration of (?:VM|CT) \d+ to node '([^']+)'/;
const maxLogLines = 50;

/** Reads the migrations that leave a node. Only the task's log names the target. Rejects with `HttpFailure`. */
export async function readMigrationsFrom(api: ClusterApi, source: string): Promise<ActiveMigration[]> {
  const tasks = (await readRunningTasks(api, source)).filter(
    ({ type }) => type === 'qmigrate' || type === 'vzmigrate',
  );
  const migrations = tasks.map(async ({ upid }) => {
    const log = (await orNull(readLogLines(api, upid, maxLogLines)))?.join('\n') ?? '';
    return { vmid: Number(parseUpid(upid).id), source, target: targetPattern.exec(log)?.[1] ?? null };
  });
  return Promise.all(migrations);
}

/** Reads the migrations that HA has decided on, whose tasks may not have started yet. Returns `null` on failure. */
export async function readHaMigrations(api: ClusterApi): Promise<ActiveMigration[] | null> {
  const status = await orNull(pveApi.managerStatus.read(api));
  if (status === null) return null;
  return Object.entries(status.manager_status.service_status ?? {}).flatMap(([sid, record]) =>
    record?.target == null ? [] : { vmid: Number(sid.split(':')[1]), source: null, target: record.target },
  );
}

/** Combines what several sources know into one migration per guest. Earlier entries take precedence. */
export function mergeMigrations(migrations: readonly ActiveMigration[]): ActiveMigration[] {
  const byVmid = new Map<number, ActiveMigration>();
  for (const { vmid, source, target } of migrations) {
    const known = byVmid.get(vmid);
    byVmid.set(vmid, { vmid, source: known?.source ?? source, target: known?.target ?? target });
  }
  return [...byVmid.values()];
}
