import { storageNameOf, unlistedVmids } from '../../contract/model/unlistedObjects.ts';
import { mayBeTransient } from '../model/guestTransitions.ts';
import { monitoredSections } from '../model/missingSections.ts';
import { isNotReporting } from '../states/nodeStates.ts';
import { alarmKind, isAlarmKind } from './alarmKinds.ts';
import type { AlarmSource } from './alarmSource.ts';
import { vmidOf } from './guestNames.ts';
import { guestInputs } from './kinds/commonProperties.ts';
import type { InputContext } from './kinds/kindDefinition.ts';
import { guestsOnDisabledStorage } from './rules/storageUsers.ts';

/** Checks that an alarm rule had all of its input data, so that missing data is not mistaken for a resolved alarm. */

/** The parts of an earlier alarm that determine which data its rule needs. */
export interface PreviousAlarm {
  readonly kind: string;
  /** The fleet id of the record that the alarm is about, if known. */
  readonly recordId: string | null;
  /** The part of the id that distinguishes the alarms of one record, such as the id of a backup job. */
  readonly topic?: string | undefined;
  readonly vmids: readonly number[];
  readonly sinceMs: number;
}

/**
 * Whether all input data is available for the rule that raised an earlier alarm. If it is, and the rule no longer
 * raises the alarm, the alarm is resolved.
 */
export function hasRuleInputs(
  context: InputContext,
  { kind, recordId, topic, vmids, sinceMs }: PreviousAlarm,
): boolean {
  const { source, clusterId, cluster } = context;
  const inputs = isAlarmKind(kind) ? alarmKind(kind).inputs : guestInputs;
  const sections = monitoredSections(cluster, inputs.sections);
  const { worksWithoutQuorum, coversOfflineNodes, isKnown } = inputs;
  if (source.errors.firstErrorMessage(clusterId) !== null) return false;
  const staleReason = source.staleReason(clusterId);
  if (staleReason !== null && !(staleReason === 'noQuorum' && worksWithoutQuorum === true)) return false;
  if (sections.some((name) => ['failed', 'notLoaded', 'unknown'].includes(cluster.sections[name].state)))
    return false;
  if (sections.includes('haRules') && hasMalformedRule(context)) return false;
  // Another aggregator may have raised the alarm from newer data. The resource list can lag behind the others.
  const readAtMs = sections.includes('resources')
    ? cluster.sections.resources.readAtMs
    : cluster.freshness.lastSuccessMs;
  if ((readAtMs ?? 0) < sinceMs) return false;
  if (coversOfflineNodes !== true && source.isOffline(clusterId, nodeOf(source, recordId))) return false;
  const isBack =
    ['storageUnavailable', 'storageUnused'].includes(kind) && isActiveWithoutSize(context, recordId);
  if (recordId !== null && !isBack && !isReported(context, recordId)) return false;
  const concernsGuests = isAlarmKind(kind) && alarmKind(kind).scope === 'guests';
  if (concernsGuests && !vmids.every((vmid) => isGuestReported(context, vmid))) return false;
  const unlisted = unlistedVmids(cluster);
  if (dependsOnListedGuests(kind) && vmids.some((vmid) => unlisted.has(vmid))) return false;
  if (kind === 'storageDisabled' && isDisabledButInUse(context, topic ?? '')) return false;
  return isKnown?.(context, recordId, topic, vmids) ?? true;
}

function hasMalformedRule({ source, clusterId, cluster }: InputContext): boolean {
  return (
    cluster.sections.haRules.droppedRows > 0 ||
    [...source.index(clusterId).ids.rule].some((id) => source.rule(id)?.resources.length === 0)
  );
}

/** Whether a kind's rule stops reporting a guest as soon as that guest is not listed. */
function dependsOnListedGuests(kind: string): boolean {
  if (!isAlarmKind(kind)) return false;
  const { area, outageRole } = alarmKind(kind);
  return outageRole === 'guestOutage' || ['guests', 'backups', 'replication'].includes(area);
}

/** Returns the name of a node, or of the node that a record is on. */
function nodeOf(source: AlarmSource, recordId: string | null): string | null {
  const record = recordId === null ? undefined : source.record(recordId);
  if (record === undefined) return null;
  if ('online' in record) return record.name;
  return 'node' in record ? record.node : null;
}

/** iSCSI, NVMe and ESXi report no size, and neither does a backup server to a limited token. Only their status shows that they are back. */
function isActiveWithoutSize({ source }: InputContext, recordId: string | null): boolean {
  const record = source.record(recordId ?? '');
  return (
    record !== undefined &&
    'usedRatio' in record &&
    ['pbs', 'iscsi', 'iscsidirect', 'nvmeof', 'esxi'].includes(record.type ?? '') &&
    record.unresponsiveNodes.length === 0
  );
}

function isGuestReported(context: InputContext, vmid: number): boolean {
  const { source, clusterId, cluster, nowMs } = context;
  const id = source.guestId(clusterId, vmid);
  // The rules delay the alarm for an unexplained or possibly transient stop, so its absence proves nothing.
  if (cluster.unexplainedStops.includes(vmid) || mayBeTransient(source.transitionOf(id), nowMs)) return false;
  return isReported(context, id) && !source.isOffline(clusterId, nodeOf(source, id));
}

/**
 * Whether a record has a known state or was deleted. Returns `false` if it may be missing only because of a missing
 * privilege or a parse error.
 */
function isReported(context: InputContext, id: string): boolean {
  const { source, cluster, clusterId } = context;
  const record = source.record(id);
  if (record !== undefined) {
    if ('online' in record) return record.online !== null;
    if ('haManaged' in record)
      return (
        record.status !== null &&
        record.status !== 'unknown' &&
        !isNotReporting(source.node(source.nodeId(clusterId, record.node ?? '')))
      );
    return !('usedRatio' in record) || source.health(id)?.state.tone !== 'unknown';
  }
  const { status, resources } = cluster.sections;
  if (status.droppedRows + resources.droppedRows > 0) return false;
  if (id.startsWith('guest:')) return !cluster.unlisted?.vmids.includes(vmidOf(id));
  const storage = storageNameOf(id);
  if (storage !== undefined)
    return !cluster.unlisted?.storages.includes(storage) && !isDisabledButInUse(context, storage);
  return !cluster.missingReadPrivileges?.some(({ part }) => part === 'ha');
}

/** Whether a storage is disabled while running guests have, or may have, disks on it. */
function isDisabledButInUse({ source, clusterId }: InputContext, storage: string): boolean {
  const entry = source.clusterEntry(clusterId);
  if (entry === undefined) return false;
  const { guests, unknownCount } = guestsOnDisabledStorage({ source, entry }, storage);
  return guests.length + unknownCount > 0;
}
