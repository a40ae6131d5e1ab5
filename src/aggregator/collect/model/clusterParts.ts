import type { Section, SectionName } from '../../../contract/model/cluster.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { ParsedLists } from '../../../pve/clusterLists.ts';
import type { PveGuestRow, PveNodeRow, PveStorageRow } from '../../../pve/clusterResources.ts';
import type { PveClusterStatusRow, PveConfigNode, PveQdevice } from '../../../pve/clusterStatus.ts';
import type { PveHaGroup, PveHaResource, PveHaRule } from '../../../pve/haConfig.ts';
import type { PveHaStatusRow } from '../../../pve/haStatus.ts';
import type { PveManagerStatus } from '../../../pve/managerStatus.ts';
import type { PveRows } from '../../../pve/values.ts';
import type { ListResult } from '../collector.ts';
import { clusterRecordMessages } from './clusterRecordMessages.ts';
import { deviceStateOf } from './quorum.ts';

/** Merges the results of a polling round into the last known Proxmox lists of a cluster. */

/** The last successfully parsed value of each list of a cluster. */
export interface ClusterParts {
  readonly status: readonly PveClusterStatusRow[] | null;
  readonly guests: readonly PveGuestRow[] | null;
  /** The longest uptime of a guest in seconds, by node. */
  readonly guestUptimes: ReadonlyMap<string, number>;
  readonly nodeRows: readonly PveNodeRow[] | null;
  /** One row per node and storage. Also empty if the credential cannot see any storage. */
  readonly storages: readonly PveStorageRow[] | null;
  readonly haStatus: readonly PveHaStatusRow[] | null;
  readonly haResources: readonly PveHaResource[] | null;
  readonly haGroups: readonly PveHaGroup[] | null;
  readonly haRules: readonly PveHaRule[] | null;
  readonly configNodes: readonly PveConfigNode[] | null;
  /** The corosync configuration version at which the votes were read. */
  readonly configNodesVersion: number | null;
  readonly qdevice: PveQdevice | null;
  /** The corosync configuration version at which the quorum device was last reported. */
  readonly qdeviceVersion: number | null;
  /** The HA manager's node states, by node name. */
  readonly managerNodes: Readonly<Record<string, string>> | null;
  /** The HA manager's service records. `null` while the manager status is not being read. */
  readonly managerServices: PveManagerStatus['manager_status']['service_status'];
  readonly sections: Readonly<Record<SectionName, Section>>;
}

const olderNodeError = fleetError('httpError', clusterRecordMessages.olderNode(), { httpStatus: 501 });

export const notLoadedSection: Section = { state: 'notLoaded', readAtMs: null, error: null, droppedRows: 0 };

export const emptyParts: ClusterParts = {
  status: null,
  guests: null,
  guestUptimes: new Map(),
  nodeRows: null,
  storages: null,
  haStatus: null,
  haResources: null,
  haGroups: null,
  haRules: null,
  configNodes: null,
  configNodesVersion: null,
  qdevice: null,
  qdeviceVersion: null,
  managerNodes: null,
  managerServices: null,
  sections: {
    status: notLoadedSection,
    resources: notLoadedSection,
    haStatus: notLoadedSection,
    haResources: notLoadedSection,
    haGroups: notLoadedSection,
    haRules: notLoadedSection,
    configNodes: notLoadedSection,
    qdevice: notLoadedSection,
    managerStatus: notLoadedSection,
  },
};

/** The result for one list. The raw rows are dropped early because they take up most of the memory. */
export type SectionResult<Name extends SectionName = SectionName> =
  | { readonly state: 'read'; readonly parsed: ParsedLists[Name] }
  | Exclude<ListResult<Name>, { readonly state: 'read' }>;

/** The results of one round. Lists that were not requested are absent. */
export type RoundResults = { readonly [Name in SectionName]?: SectionResult<Name> | undefined };

/** The sections whose rows are all of one kind. */
type UniformSection = Exclude<SectionName, 'resources'>;

/** The row type of a section. */
type RowOf<Name extends UniformSection> = ParsedLists[Name]['rows'][number];

/**
 * Merges the results of a round into the known lists. A failed list keeps its last good rows and records the error. A
 * response with only malformed rows counts as failed, because it would otherwise look empty. A list that this Proxmox
 * version lacks is empty, not failed.
 */
export function applyRound(known: ClusterParts, results: RoundResults, nowMs: number): ClusterParts {
  const parts = { ...known, sections: { ...known.sections } };
  const merge = <Name extends UniformSection>(
    name: Name,
    isUsable: (rows: readonly RowOf<Name>[]) => boolean = () => true,
  ): readonly RowOf<Name>[] | undefined => {
    const result: SectionResult<Name> | undefined = results[name];
    if (result === undefined) return undefined;
    if (result.state === 'failed') {
      parts.sections[name] = failedSection(known.sections[name], result.error, nowMs);
      return undefined;
    }
    if (name === 'haRules' && result.state === 'unsupported' && (known.haRules?.length ?? 0) > 0) {
      // During an upgrade, the responding node may not support rules yet. The rules still exist.
      parts.sections[name] = failedSection(known.sections[name], olderNodeError, nowMs);
      return undefined;
    }
    if (result.state !== 'read') {
      parts.sections[name] = { state: result.state, readAtMs: nowMs, error: null, droppedRows: 0 };
      return [];
    }
    const { rows, dropped }: PveRows<RowOf<Name>> = result.parsed;
    const usableCount = isUsable(rows) ? rows.length : 0;
    const reason = unusableReason(
      usableCount,
      dropped + rows.length - usableCount,
      !neverEmptySections.includes(name),
    );
    if (reason !== null) {
      parts.sections[name] = failedSection(
        known.sections[name],
        fleetError('unexpectedShape', reason),
        nowMs,
      );
      return undefined;
    }
    parts.sections[name] = { state: 'read', readAtMs: nowMs, error: null, droppedRows: dropped };
    return rows;
  };
  // A valid status always includes the responding node.
  parts.status = merge('status', (rows) => rows.some(({ type }) => type === 'node')) ?? known.status;
  parts.haStatus = merge('haStatus') ?? known.haStatus;
  parts.haResources = merge('haResources') ?? known.haResources;
  parts.haGroups = merge('haGroups') ?? known.haGroups;
  parts.haRules = merge('haRules') ?? known.haRules;
  const configNodes = merge('configNodes');
  if (configNodes !== undefined) {
    parts.configNodes = configNodes;
    parts.configNodesVersion = configVersion(parts.status);
  }
  const device = merge('qdevice')?.[0];
  if (device !== undefined)
    Object.assign(parts, mergeQuorumDevice(known, device, configVersion(parts.status)));
  const manager = merge('managerStatus')?.[0]?.manager_status;
  parts.managerNodes = manager?.node_status ?? known.managerNodes;
  parts.managerServices = manager?.service_status ?? known.managerServices;
  mergeResources(parts, known, results.resources, nowMs);
  return parts;
}

/** Clears the manager status. It is read only while needed, so its old rows and errors must not linger. */
export function clearManagerStatus(parts: ClusterParts): ClusterParts {
  const sections = { ...parts.sections, managerStatus: notLoadedSection };
  return { ...parts, managerNodes: null, managerServices: null, sections };
}

/** Lists that always include the responding node, so an empty response is invalid. */
const neverEmptySections: readonly SectionName[] = ['status', 'haStatus'];

/** Returns why a response is unusable, or `null` if it is usable. A legitimately empty list is usable. */
function unusableReason(usableCount: number, dropped: number, mayBeEmpty: boolean): string | null {
  if (usableCount > 0) return null;
  if (dropped > 0) return clusterRecordMessages.noValidRows({ count: dropped });
  return mayBeEmpty ? null : clusterRecordMessages.emptyResponse();
}

/**
 * Guests, nodes and storages arrive in one list. If all guests or all nodes are malformed, the list counts as failed
 * and that kind keeps its last rows. The other kind is still updated, so that fencing is reported even if the guests
 * are unreadable.
 */
function mergeResources(
  parts: { -readonly [Part in keyof ClusterParts]: ClusterParts[Part] } & {
    sections: Record<SectionName, Section>;
  },
  known: ClusterParts,
  result: SectionResult<'resources'> | undefined,
  nowMs: number,
): void {
  if (result === undefined) return;
  const before = known.sections.resources;
  if (result.state !== 'read') {
    parts.sections.resources =
      result.state === 'failed'
        ? failedSection(before, result.error, nowMs)
        : { state: result.state, readAtMs: nowMs, error: null, droppedRows: 0 };
    return;
  }
  const { guests, nodes, storages, otherCount, untypedCount } = result.parsed;
  const droppedRows = guests.dropped + nodes.dropped + storages.dropped + untypedCount;
  const usableCount = guests.rows.length + nodes.rows.length + storages.rows.length + otherCount;
  // A row without a type could be of either kind.
  const unusableReasonFor = ({ rows, dropped }: PveRows<unknown>): string | null =>
    unusableReason(rows.length, dropped + untypedCount, true);
  const reason =
    unusableReason(usableCount, droppedRows, false) ?? unusableReasonFor(guests) ?? unusableReasonFor(nodes);
  const hasUsableRows = (rows: PveRows<unknown>): boolean =>
    usableCount > 0 && unusableReasonFor(rows) === null;
  if (hasUsableRows(guests)) {
    parts.guests = guests.rows;
    parts.guestUptimes = result.parsed.guestUptimes;
  }
  if (hasUsableRows(nodes)) parts.nodeRows = nodes.rows;
  // Malformed storages do not fail the list or affect the other kinds.
  if (hasUsableRows(storages)) parts.storages = storages.rows;
  parts.sections.resources =
    reason === null
      ? { state: 'read', readAtMs: nowMs, error: null, droppedRows }
      : failedSection(before, fleetError('unexpectedShape', reason), nowMs);
}

/**
 * Proxmox returns `{}` both when no quorum device is configured and when its daemon is not running on the responding
 * node. Removing a device changes the corosync configuration version, so a device that disappears without such a
 * change still exists, in an unknown state.
 */
function mergeQuorumDevice(
  known: ClusterParts,
  reported: PveQdevice,
  version: number | null,
): Pick<ClusterParts, 'qdevice' | 'qdeviceVersion'> {
  // Only a reported state ends a disconnection.
  const lastFailure =
    deviceStateOf(known.qdevice?.state ?? null) === 'notConnected' ? (known.qdevice?.state ?? null) : null;
  if (reported.present || known.qdevice?.present !== true)
    return { qdevice: { ...reported, state: reported.state ?? lastFailure }, qdeviceVersion: version };
  if (version === null ? known.status !== null : version !== known.qdeviceVersion)
    return { qdevice: reported, qdeviceVersion: version };
  return { qdevice: { ...known.qdevice, state: lastFailure }, qdeviceVersion: known.qdeviceVersion };
}

/** Returns the corosync configuration version from the cluster status. */
export function configVersion(status: ClusterParts['status']): number | null {
  return status?.find((row) => row.type === 'cluster')?.version ?? null;
}

function failedSection(before: Section, error: FleetError, nowMs: number): Section {
  // The failure continues even if its cause changes, as with a list that alternately times out and returns an error.
  const sinceMs = before.error?.sinceMs ?? nowMs;
  return { ...before, state: 'failed', error: { ...error, sinceMs } };
}
