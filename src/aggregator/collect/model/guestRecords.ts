import { deepEqual } from '../../../base/deepEqual.ts';
import { internJson } from '../../../base/interner.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { HaResource } from '../../../contract/model/placement.ts';
import { reportedFailback } from '../../../ha/prediction/reportedFailback.ts';
import type { PveGuestRow } from '../../../pve/clusterResources.ts';
import type { PveHaGroup } from '../../../pve/haConfig.ts';
import type { PveHaStatusRow } from '../../../pve/haStatus.ts';
import type { ClusterParts } from './clusterParts.ts';
import { haveSameNames, reuseIfEqual } from './diff.ts';
import {
  changedLocalResources,
  guestLocalResources,
  type LocalResourceSources,
  localResourceSources,
  sharedStorages,
} from './localResourceRecords.ts';
import type { RecordInputs } from './recordInputs.ts';

/** Builds the records of guests and HA resources, and reuses the objects that did not change. */

/** The inputs of the HA resource records. */
type ResourceSources = Pick<ClusterParts, 'guests' | 'haResources' | 'managerServices'> & {
  /** Omits the group's nodes, because their order varies between responses and would invalidate the cache. */
  readonly groups: readonly { readonly name: string; readonly nofailback: PveHaGroup['nofailback'] }[];
  readonly services: readonly PveHaStatusRow[];
  readonly isListComplete: boolean;
  readonly areGroupsComplete: boolean;
};

/** The inputs that each list of HA resources was built from. */
const resourceSourcesCache = new WeakMap<readonly HaResource[], ResourceSources>();

/** Builds the HA resources of a cluster. Returns the previous array if no input has changed. */
export function buildResources(
  parts: ClusterParts,
  context: RecordInputs,
  previous: FleetRecords,
): HaResource[] {
  const { guests, haResources, haGroups, managerServices, sections } = parts;
  const sources: ResourceSources = {
    guests,
    haResources,
    managerServices,
    groups: (haGroups ?? []).map(({ group, nofailback }) => ({ name: group, nofailback })),
    services: (parts.haStatus ?? []).filter(({ type }) => type === 'service'),
    isListComplete: sections.haResources.state === 'read' && sections.haResources.droppedRows === 0,
    areGroupsComplete: haGroups !== null && sections.haGroups.droppedRows === 0,
  };
  const before = resourceSourcesCache.get(previous.resources);
  const resources =
    before !== undefined && isSameSource(before, sources)
      ? previous.resources
      : createResources(parts, sources, context, previous);
  resourceSourcesCache.set(resources, sources);
  return resources;
}

function isSameSource(before: ResourceSources, current: ResourceSources): boolean {
  return (
    before.haResources === current.haResources &&
    deepEqual(before.groups, current.groups) &&
    deepEqual(before.managerServices, current.managerServices) &&
    before.isListComplete === current.isListComplete &&
    before.areGroupsComplete === current.areGroupsComplete &&
    before.services.length === current.services.length &&
    before.services.every((row, index) => row === current.services[index]) &&
    haveSameNames(before.guests ?? [], current.guests ?? [])
  );
}

function createResources(
  parts: ClusterParts,
  sources: ResourceSources,
  context: RecordInputs,
  previous: FleetRecords,
): HaResource[] {
  const before = new Map(previous.resources.map((resource) => [resource.sid, resource]));
  const names = new Map(parts.guests?.map((guest) => [guest.vmid, guest.name]));
  const configs = new Map(parts.haResources?.map((config) => [config.sid, config]));
  const rows = new Map<string, PveHaStatusRow>();
  for (const row of sources.services) if (row.sid !== null) rows.set(row.sid, row);
  const failback = createFailbackResolver(sources);
  const { isListComplete } = sources;
  const sids = new Set([...rows.keys(), ...configs.keys()]);
  return [...sids].map((sid) => {
    const row = rows.get(sid);
    const config = configs.get(sid);
    const known = before.get(sid);
    const [prefix = '', number = ''] = sid.split(':');
    const vmid = /^\d+$/.test(number) ? Number(number) : null;
    const state = row?.state ?? null;
    const group = row?.group ?? config?.group ?? null;
    const setting = <T>(
      statusValue: T | null | undefined,
      configValue: T | null | undefined,
      defaultValue: T,
    ): T | null => resolveSetting([statusValue, configValue], config === undefined ? null : defaultValue);
    return reuseIfEqual<HaResource>(known, {
      id: `ha:${context.key}/${sid}`,
      cluster: context.key,
      sid,
      kind: prefix === 'vm' || prefix === 'ct' ? prefix : 'unknown',
      vmid,
      name: vmid === null ? null : (names.get(vmid) ?? known?.name ?? null),
      requestState: setting(row?.request_state, config?.state, 'started'),
      crmState: row?.crm_state ?? null,
      state,
      rawStatus: row?.status ?? null,
      node: row?.node === '---' ? null : (row?.node ?? null),
      group,
      maxRestart: setting(row?.max_restart, config?.max_restart, 1),
      maxRelocate: setting(row?.max_relocate, config?.max_relocate, 1),
      failback: failback(group, setting(row?.failback, config?.failback, true)),
      comment: row?.comment ?? config?.comment ?? null,
      target: parts.managerServices?.[sid]?.target ?? null,
      maintenanceNode: parts.managerServices?.[sid]?.maintenance_node ?? null,
      // Only a complete list or the manager itself proves that a resource was removed.
      configured: config !== undefined ? true : isListComplete || state === 'deleting' ? false : null,
      stateSinceMs: known !== undefined && known.state === state ? known.stateSinceMs : context.nowMs,
    });
  });
}

/**
 * Resolves a resource setting from its status row and its configuration. It is unknown if either value is malformed.
 * If it is unset, Proxmox's default applies (see the resource options of `ha-manager`).
 *
 * @param defaultValue the default, or `null` if the configuration was not read.
 */
function resolveSetting<T>(reported: readonly (T | null | undefined)[], defaultValue: T | null): T | null {
  if (reported.includes(null)) return null;
  return reported.find((value) => value !== undefined) ?? defaultValue;
}

/**
 * Returns a function that resolves failback from a resource's group and own setting. It is unknown if the group was
 * not read.
 */
function createFailbackResolver({
  groups,
  areGroupsComplete,
}: ResourceSources): (group: string | null, resourceFailback: boolean | null) => boolean | null {
  return (group, resourceFailback) =>
    group === null || areGroupsComplete || groups.some(({ name }) => name === group)
      ? reportedFailback({ group, failback: resourceFailback }, groups)
      : null;
}

/** The inputs of the guest records, in addition to their rows. */
interface GuestSources extends LocalResourceSources {
  readonly managed: ReadonlySet<number | null>;
  readonly isHaConfigComplete: boolean;
  readonly backups: RecordInputs['guestBackups'];
  readonly replacedGuests: RecordInputs['replacedGuests'];
  readonly intendedAdvisories: RecordInputs['intendedAdvisories'];
  readonly copiesInUse: RecordInputs['copiesInUse'];
}

/** The inputs that each list of guests was built from. The rows are in the same order as the guests. */
const guestSourcesCache = new WeakMap<
  readonly Guest[],
  GuestSources & { readonly rows: readonly PveGuestRow[] }
>();

/**
 * Builds the guests of a cluster, one per VMID. Unchanged guests keep their objects, and the array is reused if none
 * changed.
 */
export function buildGuests(
  parts: ClusterParts,
  context: RecordInputs,
  resources: readonly HaResource[],
  previous: FleetRecords,
): Guest[] {
  const guestLookup = createGuestLookup(previous.guests);
  const shared = sharedStorages(parts.storages);
  const managed = managedGuests(resources);
  // A dropped row could be the HA resource of any guest.
  const { haResources } = parts.sections;
  // A limited token has only the HA state in a guest's own row.
  const isHaConfigComplete =
    context.onlyMyGuests === true || (haResources.state === 'read' && haResources.droppedRows === 0);
  const guests: Guest[] = [];
  const rows = parts.guests ?? [];
  const sources = {
    rows,
    managed,
    isHaConfigComplete,
    backups: context.guestBackups,
    replacedGuests: context.replacedGuests,
    intendedAdvisories: context.intendedAdvisories,
    copiesInUse: context.copiesInUse,
    ...localResourceSources(context.localResources, shared),
  };
  const before = guestSourcesCache.get(previous.guests);
  const rowsBefore = before?.rows ?? [];
  const changedVmids =
    before?.managed === managed &&
    before.backups === sources.backups &&
    before.replacedGuests === sources.replacedGuests &&
    before.intendedAdvisories === sources.intendedAdvisories &&
    before.copiesInUse === sources.copiesInUse &&
    before.isHaConfigComplete === isHaConfigComplete
      ? changedLocalResources(before, sources)
      : null;
  let isSameList = rows.length === previous.guests.length;
  for (let index = 0; index < rows.length; index += 1) {
    const row = rows[index] as PveGuestRow;
    // The fast path: in a large fleet, comparing row identity is much cheaper than comparing fields.
    if (
      changedVmids !== null &&
      rowsBefore[index] === row &&
      guestLookup.isOrderUnchanged &&
      !changedVmids.has(row.vmid)
    ) {
      guests.push(previous.guests[index] as Guest);
      continue;
    }
    const known = guestLookup.find(row.vmid, index);
    const haManaged =
      managed.has(row.vmid) || row.hastate !== undefined
        ? 'managed'
        : isHaConfigComplete
          ? 'notManaged'
          : 'unknown';
    const localResources =
      known !== undefined && changedVmids?.has(row.vmid) === false
        ? known.localResources
        : reuseIfEqual(known?.localResources, guestLocalResources(row.vmid, context.localResources, shared));
    const backup = context.guestBackups?.get(row.vmid);
    const isReplaced = context.replacedGuests?.has(row.vmid) === true;
    const isCopyInUse = context.copiesInUse?.has(row.vmid) === true;
    const intended = context.intendedAdvisories?.get(row.vmid);
    const isSame =
      known !== undefined &&
      known.intended === intended &&
      (known.isReplaced === true) === isReplaced &&
      (known.isCopyInUse === true) === isCopyInUse &&
      known.backup === backup &&
      known.haManaged === haManaged &&
      ((rowsBefore[index] === row && previous.guests[index] === known) || matchesRow(known, row)) &&
      known.localResources === localResources;
    isSameList &&= isSame && previous.guests[index] === known;
    guests.push(
      isSame
        ? known
        : {
            id: known?.id ?? `guest:${context.key}/${row.vmid}`,
            cluster: context.key,
            vmid: row.vmid,
            kind: row.type,
            name: resolveGuestName(row, known),
            node: row.node,
            status: row.status,
            haManaged,
            haState: row.hastate ?? null,
            template: row.template ?? false,
            lock: row.lock,
            tags:
              known !== undefined && tagsMatch(known.tags, row.tags)
                ? known.tags
                : internJson(splitTags(row.tags)),
            pool: row.pool,
            cpuRatio: row.cpu,
            maxCpu: row.maxcpu,
            memoryBytes: row.mem,
            maxMemoryBytes: row.maxmem,
            maxDiskBytes: row.maxdisk,
            localResources,
            ...(backup && { backup }),
            ...(isReplaced && { isReplaced }),
            ...(intended && { intended }),
            ...(isCopyInUse && { isCopyInUse }),
          },
    );
  }
  if (isSameList) {
    guestSourcesCache.set(previous.guests, sources);
    return previous.guests;
  }
  // Others keep the earlier list for minutes, and it must not keep its rows in memory.
  guestSourcesCache.delete(previous.guests);
  // If every VMID kept its position, the list is still free of duplicates.
  if (!guestLookup.isOrderUnchanged) return uniqueByVmid(guests);
  guestSourcesCache.set(guests, sources);
  return guests;
}

/** Whether a record already has all the values of its row. */
function matchesRow(known: Guest, row: PveGuestRow): boolean {
  return (
    known.kind === row.type &&
    known.node === row.node &&
    known.status === row.status &&
    known.name === resolveGuestName(row, known) &&
    known.haState === (row.hastate ?? null) &&
    known.template === (row.template ?? false) &&
    known.lock === row.lock &&
    known.pool === row.pool &&
    known.cpuRatio === row.cpu &&
    known.memoryBytes === row.mem &&
    known.maxCpu === row.maxcpu &&
    known.maxMemoryBytes === row.maxmem &&
    known.maxDiskBytes === row.maxdisk &&
    tagsMatch(known.tags, row.tags)
  );
}

/** Keeps the last known name of a guest on an unresponsive node, for which Proxmox omits it. */
function resolveGuestName(row: PveGuestRow, known: Guest | undefined): string | null {
  return row.name ?? (row.status === 'unknown' ? (known?.name ?? null) : null);
}

/** Looks up guests by VMID. It checks the expected index first and builds a map only after a miss. */
function createGuestLookup(guests: readonly Guest[]): {
  find(vmid: number, index: number): Guest | undefined;
  /** Whether every guest so far was at its expected index. */
  readonly isOrderUnchanged: boolean;
} {
  let byVmid: Map<number, Guest> | null = null;
  return {
    find(vmid, index) {
      const guest = guests[index];
      if (byVmid === null && guest?.vmid === vmid) return guest;
      byVmid ??= new Map(guests.map((entry) => [entry.vmid, entry]));
      return byVmid.get(vmid);
    },
    get isOrderUnchanged() {
      return byVmid === null;
    },
  };
}

function uniqueByVmid(guests: readonly Guest[]): Guest[] {
  const seen = new Set<number>();
  return guests.filter(({ vmid }) => !seen.has(vmid) && seen.add(vmid));
}

const managedVmidsCache = new WeakMap<readonly HaResource[], ReadonlySet<number | null>>();

function managedGuests(resources: readonly HaResource[]): ReadonlySet<number | null> {
  const known = managedVmidsCache.get(resources);
  if (known !== undefined) return known;
  const managed = new Set(resources.map(({ vmid }) => vmid));
  managedVmidsCache.set(resources, managed);
  return managed;
}

function splitTags(tags: string | null): string[] {
  return (tags ?? '').split(/[;,\s]+/).filter((tag) => tag !== '');
}

function tagsMatch(known: readonly string[], tags: string | null): boolean {
  if (known.length < 2 && (known[0] ?? '') === (tags ?? '')) return true;
  return known.join(';') === tags || deepEqual(known, splitTags(tags));
}
