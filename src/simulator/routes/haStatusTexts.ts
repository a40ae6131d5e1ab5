import type { ServiceRecord } from '../../ha/haRecords.ts';
import type { ClusterView } from '../world/clusterView.ts';
import type { HaResource, LrmStatus, ManagerStatus } from '../world/model.ts';

/** The status texts of `/cluster/ha/status/current`, in the format that Proxmox uses. */

const futureToleranceSeconds = 2;

/** Local time as Perl prints it: `Mon May  4 08:00:20 2026`. */
export function localTimeText(seconds: number, utcOffsetMinutes: number): string {
  const date = new Date((seconds + utcOffsetMinutes * 60) * 1000);
  const [weekday = '', day = '', month = '', year = '', time = ''] = date
    .toUTCString()
    .replace(',', '')
    .split(' ');
  return `${weekday} ${month} ${String(Number(day)).padStart(2, ' ')} ${time} ${year}`;
}

/** Classifies a status file by its age: dead after 30s, or clock drift if it is in the future. */
function ageStatus(
  view: ClusterView,
  seconds: number,
): 'active' | 'old timestamp - dead?' | 'detected time drift!' {
  const ageSeconds = Math.floor(view.nowMs / 1000) - seconds;
  if (ageSeconds * 1000 > view.cluster.timings.staleMs) return 'old timestamp - dead?';
  if (ageSeconds < -futureToleranceSeconds) return 'detected time drift!';
  return 'active';
}

export function isMasterActive(view: ClusterView, manager: ManagerStatus | null): boolean {
  return manager !== null && ageStatus(view, manager.timestamp) === 'active';
}

/** Text of the master row. */
export function masterText(view: ClusterView, manager: ManagerStatus): string {
  let status: string = ageStatus(view, manager.timestamp);
  if (status !== 'active' && view.quorate && view.store.resources.size === 0) status = 'idle';
  let text = `${manager.master_node} (${status}, ${localTimeText(manager.timestamp, view.cluster.utcOffsetMinutes)})`;
  if (manager.disarm !== undefined)
    text += ` - ${manager.disarm.state}, resource mode: ${manager.disarm.mode}`;
  if (view.cluster.scheduler !== 'basic') text += ` - ${view.cluster.scheduler} load CRS`;
  return text;
}

/** Text of a local resource manager's row. */
export function lrmText(view: ClusterView, node: string, lrm: LrmStatus): string {
  const age = ageStatus(view, lrm.timestamp);
  const parts = [lrmState(view, node, lrm, age)];
  if (view.cluster.release.hasFencingStatus) parts.push(watchdogState(lrm, age));
  parts.push(localTimeText(lrm.timestamp, view.cluster.utcOffsetMinutes));
  return `${node} (${parts.join(', ')})`;
}

function lrmState(view: ClusterView, node: string, lrm: LrmStatus, age: string): string {
  if (age !== 'active') {
    return lrm.mode === 'maintenance' || lrm.mode === 'disarm' ? `${lrm.mode} mode` : age;
  }
  if (lrm.mode !== 'active') return `${lrm.mode} mode`;
  if (lrm.state === 'wait_for_agent_lock' && !hasActiveService(view, node)) return 'idle';
  return lrm.state;
}

function hasActiveService(view: ClusterView, node: string): boolean {
  for (const record of Object.values(view.store.managerStatus?.service_status ?? {})) {
    if (record.node !== node && record.target !== node) continue;
    if (!['stopped', 'freeze', 'error', 'request_start'].includes(record.state)) return true;
  }
  return false;
}

function watchdogState(lrm: LrmStatus, age: string): string {
  if (lrm.mode === 'disarm') return 'watchdog released';
  if (age === 'active' && (lrm.state === 'active' || lrm.state === 'maintenance')) return 'watchdog active';
  return 'watchdog standby';
}

/** Returns a service's displayed state; the first match wins. `exists` is whether the guest exists. */
export function verboseState(
  manager: ManagerStatus | null,
  record: ServiceRecord | undefined,
  resource: HaResource | undefined,
  exists: boolean,
): string {
  const requested = resource === undefined ? null : requestStateOf(resource);
  if (manager?.disarm?.state === 'disarmed' && manager.disarm.mode === 'ignore') return 'ignore';
  if (requested === null) return 'deleting';
  if (requested === 'ignored') return 'ignored';
  if (!exists) return 'not found';
  if (record === undefined) return 'queued';
  if (record.state === 'stopped') {
    if (requested === 'started') return 'starting';
    return requested === 'disabled' ? 'disabled' : 'stopped';
  }
  if (record.state === 'started') {
    if (record.running !== 1) return 'starting';
    return requested === 'stopped' || requested === 'disabled' ? 'stopping' : 'started';
  }
  if (record.state === 'error') return requested === 'disabled' ? 'clearing error flag' : 'error';
  return record.state;
}

/** Returns the requested state, applying its default and resolving the legacy alias. */
export function requestStateOf(resource: HaResource): string {
  const state = resource.state ?? 'started';
  return state === 'enabled' ? 'started' : state;
}
