import { storageOfVolume } from '../../../base/volumeId.ts';
import type { ClusterEntry } from '../../model/fleetRecordLookup.ts';
import { isIsolated } from '../../states/nodeStates.ts';
import { nameText } from '../../text/labels.ts';
import type { Alarm } from '../alarm.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { shellNodeOf } from '../diagnosis.ts';
import { type EvidenceScope, evidenceScopeOf } from '../kinds/evidenceScopes.ts';

/** Resolves the scope that an alarm's kind declares to the guests, nodes and storages to examine. */

/** One subject of an alarm. Its evidence is read again whenever a field changes. */
export interface EvidenceTarget {
  readonly label: string;
  readonly node: string;
  /** Whether the node can respond. */
  readonly isNodeUp: boolean;
  readonly guest?: { readonly vmid: number; readonly kind: 'qemu' | 'lxc' };
  readonly storage?: string;
  readonly period: EvidenceScope['period'];
  readonly minutes: number;
  /** When the failure was detected or the node booted, if the records say so. Otherwise the alarm's start applies. */
  readonly atMs?: number;
  /** The services, pools, storages and bridges that lines about the subject name. */
  readonly names: readonly string[];
  readonly programs: readonly string[];
  /** The failed task, as far as the alarm identifies it. */
  readonly task?: { readonly upid?: string; readonly type?: string; readonly error?: string };
}

/** Returns the subjects of an alarm, the most recent failure first. */
export function evidenceTargets(source: AlarmSource, entry: ClusterEntry, alarm: Alarm): EvidenceTarget[] {
  const scope = evidenceScopeOf(alarm.kind);
  if (scope === null) return [];
  const { period, minutes = 3, programs = [] } = scope;
  const { checks, unexpectedStops, failedStarts } = entry.record;
  const topic = alarm.id.split(' ')[2] ?? '';
  const ownNames = scope.isNamedInId && topic !== '' ? topic.split('/', 1) : [];
  const onNode = (node: string, fields: Partial<EvidenceTarget> = {}): EvidenceTarget => {
    const record = source.node(source.nodeId(entry.id, node));
    const isNodeUp = record?.online !== false || isIsolated(record);
    return { label: nameText(node), node, isNodeUp, period, minutes, names: ownNames, programs, ...fields };
  };
  const upid = alarm.actions.flatMap(({ action }) => (action.kind === 'taskLog' ? action.upid : []))[0];
  const taskOf = (vmid: number | null): Pick<EvidenceTarget, 'task'> => {
    if (period !== 'task') return {};
    if (upid !== undefined) return { task: { upid } };
    const { type, error } =
      checks?.failingTasks?.find(
        (task) =>
          task.vmid === vmid && (topic === '' ? !task.isRepeated : topic === encodeURIComponent(task.type)),
      ) ?? {};
    return type === undefined || error === undefined ? {} : { task: { type, error } };
  };

  if (scope.subject === 'storage') {
    const { name = '', nodes = [], unresponsiveNodes = [] } = source.storage(alarm.recordId) ?? {};
    return (unresponsiveNodes.length > 0 ? unresponsiveNodes : nodes)
      .map((node) => onNode(node, { storage: name, names: [name] }))
      .filter(({ isNodeUp }) => isNodeUp);
  }
  if (scope.subject === 'node' || alarm.guests.length === 0) {
    const name =
      source.node(alarm.recordId)?.name ??
      entry.record.quorum.views.find(({ quorate }) => quorate === false)?.node ??
      source.node(shellNodeOf({ source, entry }, { ...alarm, guests: [] }) ?? '')?.name;
    if (name === undefined) return [];
    const restarts = [...(checks?.restarts ?? []), ...(checks?.restartsAfterOutage ?? [])];
    const boots =
      period === 'restart' ? restarts.flatMap(({ node, bootMs }) => (node === name ? bootMs : [])) : [];
    return [onNode(name, { ...taskOf(null), ...(boots.length > 0 && { atMs: Math.max(...boots) }) })];
  }
  const stops = new Map(unexpectedStops.map((stop) => [stop.vmid, stop]));
  const startErrors = new Map(failedStarts?.map(({ vmid, error }) => [vmid, error]));
  const crashes = new Map(checks?.crashes?.map(({ vmid, detectedMs }) => [vmid, detectedMs]));
  const obstacles = (checks?.startObstacles ?? []).map(({ name, guests }) => ({
    names: [name, ...(name.includes(':') ? [storageOfVolume(name)] : [])],
    vmids: new Set(guests.map(({ vmid }) => vmid)),
  }));
  const restarted = new Map<string, EvidenceTarget>();
  const guests = alarm.guests.flatMap(({ id, label }): EvidenceTarget[] => {
    const { vmid = 0, kind = 'unknown', node = null } = source.guest(id) ?? {};
    if (kind === 'unknown' || node === null) return [];
    const stop = period === 'stop' ? stops.get(vmid) : undefined;
    const error = period === 'stop' ? startErrors.get(vmid) : undefined;
    const bootMs = source.node(source.nodeId(entry.id, node))?.bootedAtMs;
    // The node's restart has stopped it, so its own lines would show nothing.
    if (stop?.isAfterRestart && error === undefined && bootMs !== undefined) {
      restarted.set(node, onNode(node, { period: 'restart', atMs: bootMs }));
      return [];
    }
    const atMs = period === 'crash' ? crashes.get(vmid) : stop?.sinceMs;
    const names = obstacles.flatMap((obstacle) => (obstacle.vmids.has(vmid) ? obstacle.names : []));
    return [
      onNode(upid?.split(':')[1] ?? node, {
        label,
        guest: { vmid, kind },
        names,
        ...taskOf(vmid),
        ...(atMs !== undefined && { atMs }),
        ...(error !== undefined && { task: { error } }),
      }),
    ];
  });
  return [...guests, ...restarted.values()].sort((a, b) => (b.atMs ?? 0) - (a.atMs ?? 0));
}
