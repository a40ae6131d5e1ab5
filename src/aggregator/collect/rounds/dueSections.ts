import type { SectionName } from '../../../contract/model/cluster.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import { type ClusterParts, configVersion } from '../model/clusterParts.ts';

/** Decides which Proxmox lists the next polling round reads. */

/** The state of a cluster before a polling round. */
export interface RoundContext {
  readonly parts: ClusterParts;
  readonly records: FleetRecords;
  /** Lists from earlier rounds that are still in flight. */
  readonly lateSections: ReadonlySet<SectionName>;
  readonly onlyMyGuests?: boolean;
  readonly pveVersion: string | null;
  /** Whether this round also reads the lists that rarely change. */
  readonly isFullRound: boolean;
  /** Whether another endpoint has taken over since the version was read. */
  readonly hasEndpointChanged: boolean;
  /** Whether HA may have changed unseen, as after a write, a refresh or a gap in polling. */
  readonly isHaOutdated: boolean;
}

/** Returns the Proxmox lists to read in a polling round, in request order. */
export function dueSections(context: RoundContext): SectionName[] {
  if (context.onlyMyGuests === true || maySkipHa(context)) return ['status', 'resources'];
  const { parts, records, isFullRound } = context;
  const { sections } = parts;
  // The quorum lists come first, followed by the slowest list.
  const due: SectionName[] = ['status', 'haStatus', 'resources', 'haResources'];
  // The HA model in use is read every round. The other one is read occasionally, in case a migration starts.
  const isMigrated = sections.haGroups.state === 'movedToRules';
  const areGroupsDue = isFullRound && (!isMigrated || mayHaveGroups(context));
  if (areGroupsDue || sections.haGroups.state === 'read' || sections.haGroups.state === 'failed')
    due.push('haGroups');
  if (isFullRound || isMigrated || sections.haRules.state === 'read' || sections.haRules.state === 'failed')
    due.push('haRules');
  const isStandalone = records.clusters[0]?.quorum.state === 'standalone';
  // A standalone node has no votes or quorum device, but an earlier failure must still be cleared.
  const isDue = (name: SectionName, mayHaveChanged: boolean): boolean =>
    sections[name].state === 'failed' ||
    (!isStandalone && (isFullRound || mayHaveChanged || sections[name].state === 'notLoaded'));
  const votesChanged = configVersion(parts.status) !== parts.configNodesVersion;
  if (isDue('configNodes', votesChanged)) due.push('configNodes');
  // An existing quorum device is read every round, because its connection affects the quorum margin. Adding or removing
  // a device changes the same configuration as the node votes.
  if (isDue('qdevice', votesChanged || parts.qdevice?.present === true)) due.push('qdevice');
  if (needsManagerStatus(context)) due.push('managerStatus');
  // Request the first guest list last, because processing it is slow and would delay the short lists.
  return sections.resources.state === 'notLoaded'
    ? [...due.filter((name) => name !== 'resources'), 'resources']
    : due;
}

/**
 * Whether this is a single host that has never used HA, so that its HA lists can wait for a full round. The guest list
 * shows the first HA resource, because Proxmox fills `hastate` from the configuration until HA has a status.
 */
function maySkipHa({ parts, records, lateSections, isFullRound, isHaOutdated }: RoundContext): boolean {
  const cluster = records.clusters[0];
  return (
    !isFullRound &&
    !isHaOutdated &&
    lateSections.size === 0 &&
    cluster?.quorum.state === 'standalone' &&
    cluster.master.state === 'neverUsed' &&
    parts.sections.haStatus.state === 'read' &&
    Object.values(parts.sections).every(({ state }) => state !== 'failed') &&
    parts.haResources?.length === 0 &&
    records.groups.length + records.rules.length === 0 &&
    parts.guests?.every(({ hastate }) => hastate === undefined) === true
  );
}

/**
 * Whether HA groups may exist although they were migrated to rules. Only a node that still runs Proxmox VE 8 reports
 * them, and they matter only if a resource refers to one.
 */
function mayHaveGroups({ parts, hasEndpointChanged }: RoundContext): boolean {
  return hasEndpointChanged || parts.haResources?.some(({ group }) => group !== null) === true;
}

/**
 * `/cluster/resources` has included HA node states since 8.3. On older versions, and while that list is late or failing, only the
 * manager status has them. It is also the only source of the node that a resource returns to after maintenance.
 */
function needsManagerStatus({ parts, records, lateSections, pveVersion }: RoundContext): boolean {
  if (lateSections.has('resources') || parts.sections.resources.state === 'failed') return true;
  const { nodes, resources } = records;
  if (nodes.some(({ haState, lrm }) => haState === 'maintenance' || lrm?.state === 'maintenance'))
    return true;
  if (resources.some(({ maintenanceNode }) => maintenanceNode !== null)) return true;
  const [major = 0, minor = 0] = (pveVersion ?? '').split('.').map(Number);
  return pveVersion !== null && (major < 8 || (major === 8 && minor < 3));
}
