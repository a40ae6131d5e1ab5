import { planEvent } from '../../../src/aggregator/changes/execution/runs/runView.ts';
import { queuedOperation } from '../../../src/aggregator/changes/workflows/operations/queueOperations.ts';
import { dayMs } from '../../../src/base/units.ts';
import type { ApprovalRequest } from '../../../src/contract/intent/approvalRequest.ts';
import type { JobChange, RetentionPreview } from '../../../src/contract/intent/jobChange.ts';
import { storeBackup } from '../../../src/simulator/world/backups.ts';
import { clusterKey } from '../alarmSimulation/simulatedCluster.ts';
import { requestsPath } from './freeSpace.ts';
import type { Step } from './scenario.ts';
import type { Site } from './site.ts';
import { nodeOf } from './steps.ts';

/** Changes retentions through the routes of a site's aggregator. */

export const previewPath = '/intent/retention/preview';

export function previewRetention(
  site: Site,
  change: JobChange,
  cluster = clusterKey,
): Promise<RetentionPreview> {
  return site.request('POST', previewPath, { cluster, change });
}

/** Requests and approves a change. */
export async function approveJobChange(site: Site, change: JobChange): Promise<ApprovalRequest> {
  await site.request('PATCH', '/intent/settings', { intent_apply_authorization_self_approve_allowed: true });
  const { id, action, name } = await site.request<ApprovalRequest>('POST', `${requestsPath}/retention`, {
    cluster: clusterKey,
    change,
  });
  return site.request('POST', `${requestsPath}/${id}/approve`, { action, job: name });
}

/** Gives a guest a backup from each of the last days. */
export const addDailyBackups =
  (vmid: number, days: number, { storage = 'nas', node = '', sizeBytes = 1024 ** 2 } = {}): Step =>
  (site) => {
    for (let day = 1; day <= days; day += 1)
      storeBackup(site.actualState, {
        guest: site.guest(vmid),
        node: node || nodeOf(site, vmid),
        storage,
        sizeBytes,
        startedMs: site.clock.now() - day * dayMs,
        notes: null,
        isProtected: false,
      });
  };

/** Sets `remove: 0` in the `vzdump.conf` of these nodes, by default of all. */
export const turnOffPruning =
  (...nodes: string[]): Step =>
  ({ actualState }) => {
    for (const node of actualState.nodes.values())
      if (nodes.length === 0 || nodes.includes(node.name)) node.backupRemove = 0;
  };

/** Returns the backups on the storage `nas`, oldest first. */
export function backupsOn({ actualState }: Site) {
  return actualState.volumes
    .listByStorage('sim-n01', 'nas')
    .filter(({ backup }) => backup)
    .sort((a, b) => a.ctime - b.ctime);
}

/** Makes the newest backups on `nas` unreadable. */
export const damageNewest =
  (count: number): Step =>
  (site) => {
    for (const { backup } of backupsOn(site).slice(-count)) Object.assign(backup ?? {}, { damage: 'header' });
  };

/** Requests an overwrite of VM 100 from a backup on `nas`, by default the oldest. */
export const requestOverwrite =
  (index = 0): Step =>
  (site) =>
    site.request('POST', requestsPath, {
      action: 'restore',
      cluster: clusterKey,
      vmid: 100,
      node: nodeOf(site, 100),
      kind: 'qemu',
      backup: backupsOn(site)[index]?.volid,
    });

/** Stores a paused run that has yet to restore the oldest backup on `nas`. Another cluster has its own name for that storage. */
export const queueRestore =
  (operation: 'restore' | 'test_restore', cluster = clusterKey): Step =>
  (site) => {
    const volume = backupsOn(site)[0]?.volid;
    const backup = cluster === clusterKey ? volume : `old-${volume}`;
    const items = [
      queuedOperation('queued', 0, { operation, vmid: 900, node: 'sim-n01', options: { backup } }),
    ];
    const run = {
      run_uuid: 'queued',
      cluster,
      actor: 'admin',
      plan_hash: null,
      request_hash: '',
      state: 'running',
      overall: null,
      cancel_requested: 0,
      is_paused: 1,
      version: 0,
      created_at_ms: site.clock.now(),
      ended_at_ms: null,
      audit_entry_id: null,
      key_id: null,
      at_once: 1,
      active_at_ms: null,
      pause_reason: null,
      drain_node: null,
      remaining_json: null,
      lease_owner: 'another aggregator',
      lease_expires_at_ms: site.clock.now() + dayMs,
    } as const;
    return site.store.runs.create(run, items, planEvent({ run, items }));
  };
