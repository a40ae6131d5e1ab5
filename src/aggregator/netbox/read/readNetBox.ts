import { type ActualObject, ActualObjects, fieldOf, sourceInfoOf, textOf } from '../../../netbox/actual.ts';
import { hostOf } from '../../../netbox/desired/addressObjects.ts';
import type { DesiredObject, DesiredObjects } from '../../../netbox/desired/desired.ts';
import { shortName } from '../../../netbox/desired/hostNames.ts';
import { vidsToQuery } from '../../../netbox/desired/interfaceVlans.ts';
import { collectNestedObjects, isListNeeded } from '../../../netbox/desired/nestedObjects.ts';
import { sourceInfoField, syncTagSlug, vmidField } from '../../../netbox/desired/sharedObjects.ts';
import { kindDefinitions, type NetBoxKind } from '../../../netbox/kinds.ts';
import {
  addressesToQuery,
  clusterIds,
  findUnidentified,
  findUntracked,
  inferredOwnerIds,
  linkedIds,
  matchedIds,
  needsReferenceLists,
  ownersOfUnloadedParts,
  recordKindsToQuery,
} from '../../../netbox/lookups.ts';
import { type TrackedKind, trackedKinds } from '../../../netbox/matching/identityIndex.ts';
import { namesOf } from '../../../netbox/matching/likelyMatches.ts';
import { type MatchOptions, newObjectKeyword } from '../../../netbox/matching/match.ts';
import { ObjectMatches } from '../../../netbox/matching/objectMatches.ts';
import { isRenumbering } from '../../../netbox/matching/renumbering.ts';
import { addressesByInterface } from '../../../netbox/reconcile/obsoleteParts.ts';
import type { NetBoxPlan } from '../../../netbox/reconcile/plan.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';
import { netboxSyncMessages } from '../netboxSyncMessages.ts';
import { queryChunks } from './queryChunks.ts';
import { readDependents } from './readDependents.ts';

/** Reads the NetBox objects that a comparison needs, with as few requests as possible. */

type Filter = readonly (readonly [string, string | number])[];

/** With more new addresses than this, all prefixes are read at once instead of per address. */
const maxSingleLookups = 4;

/** Reads NetBox lists into a collection of objects. */
class ObjectReader {
  readonly #client: NetBoxClient;
  readonly #actual: ActualObjects;

  constructor(client: NetBoxClient, actual: ActualObjects) {
    this.#client = client;
    this.#actual = actual;
  }

  async readAll(kind: NetBoxKind, filter: Filter = []): Promise<void> {
    const { path, readFields } = kindDefinitions[kind];
    try {
      this.#actual.add(
        kind,
        await this.#client.list(path, [['fields', ['id', ...readFields].join(',')], ...filter]),
      );
    } catch (error) {
      if (!(error instanceof NetBoxRejectionError)) throw error;
      const reason = netboxSyncMessages.listFailed({ reason: error.message });
      if (isEssential(kind))
        throw new Error(
          netboxSyncMessages.requiredListFailed({
            kind: kindDefinitions[kind].displayName,
            reason: error.message,
          }),
        );
      this.#actual.readErrors.set(kind, reason);
    }
  }

  /** Reads the objects that match any of the values, splitting long queries. */
  async readByValues(kind: NetBoxKind, filter: string, values: readonly (string | number)[]): Promise<void> {
    await Promise.all(queryChunks(filter, values).map((chunk) => this.readAll(kind, chunk)));
  }

  /** Reads objects by ID, unless they were read already. */
  async readByIds(kind: NetBoxKind, ids: readonly number[]): Promise<void> {
    const missingIds = ids.filter((id) => this.#actual.get(kind, id) === undefined);
    await this.readByValues(kind, 'id', missingIds);
    this.#actual.recordRequested(kind, missingIds);
  }

  /** Reads any disks and interfaces of these VMs and devices that the earlier queries by tag and cluster missed. */
  async readDisksAndInterfaces(owners: Parameters<typeof ownersOfUnloadedParts>[1]): Promise<void> {
    await Promise.all(
      (['disk', 'vmInterface', 'deviceInterface'] as const).map((kind) =>
        this.readByValues(
          kind,
          kind === 'deviceInterface' ? 'device_id' : 'virtual_machine_id',
          ownersOfUnloadedParts(kind, owners, this.#actual),
        ),
      ),
    );
  }

  /** Reads the VRFs, prefixes and ranges that determine where new addresses go. */
  async readIpam(desired: DesiredObjects, hosts: readonly string[]): Promise<void> {
    const isVrfConfigured = desired.listByKind('ipAddress').some(({ vrfName }) => vrfName != null);
    await Promise.all([
      hosts.length > 0 || isVrfConfigured ? this.readAll('vrf') : null,
      hosts.length > 0 ? this.readAll('ipRange', [['mark_populated', 'true']]) : null,
    ]);
    if (hosts.length === 0 || (this.#actual.all('vrf').length === 0 && !this.#actual.readErrors.has('vrf')))
      return;
    // The `contains` filter accepts only one address per request.
    if (hosts.length > maxSingleLookups) await this.readAll('prefix');
    else await Promise.all(hosts.map((host) => this.readAll('prefix', [['contains', host]])));
  }

  /** Reads the plugin's records, skipping kinds that cannot exist given the objects read so far. */
  async readPluginRecords(desired: DesiredObjects): Promise<void> {
    await Promise.all(
      recordKindsToQuery(desired, this.#actual).map((kind) =>
        kind === 'task' ? this.#readTasks(desired.listByKind('task')) : this.readAll(kind),
      ),
    );
  }

  /** Reads the desired VLANs, and the groups and sites that determine their scope. */
  async readVlans(desired: DesiredObjects, objectMatches: ObjectMatches): Promise<void> {
    const actual = this.#actual;
    await this.readByValues('vlan', 'vid', vidsToQuery(desired, actual, objectMatches));
    const groups = actual
      .all('vlan')
      .flatMap((vlan) => (fieldOf(vlan, 'site') === null ? [fieldOf(vlan, 'group')] : []))
      .filter((group) => typeof group === 'number');
    await Promise.all([
      this.readByValues('vlanGroup', 'id', [...new Set(groups)]),
      groups.length === 0 || actual.wasRequested('site') ? null : this.readAll('site'),
    ]);
  }

  /**
   * Reads only the desired tasks, because the history is long. They are queried by start time first, which is half as
   * long as a UPID in the URL. Any that were not found are then queried by UPID, because another backend may have
   * stored a different time.
   */
  async #readTasks(tasks: readonly DesiredObject[]): Promise<void> {
    for (const field of ['start_time', 'upid']) {
      const found = new Set<unknown>(this.#actual.all('task').map((task) => textOf(task, 'upid')));
      const values = tasks
        .filter(({ fields }) => !found.has(fields.upid?.value))
        .map(({ fields }) => fields[field]?.value)
        .filter((value) => typeof value === 'string');
      await this.readByValues('task', field, [...new Set(values)]);
    }
  }
}

/** Returns the plugin's cluster or node records, reading them at most once. */
export async function readPluginRecordsOnce(
  client: NetBoxClient,
  actual: ActualObjects,
  kind: 'pluginCluster' | 'pluginNode',
): Promise<readonly ActualObject[]> {
  if (!actual.wasRequested(kind)) await new ObjectReader(client, actual).readAll(kind);
  return actual.all(kind);
}

/** Reads NetBox's clusters, which every comparison begins with. */
export async function readClusters(client: NetBoxClient): Promise<ActualObjects> {
  const actual = new ActualObjects();
  await new ObjectReader(client, actual).readAll('cluster');
  collectNestedObjects(actual);
  return actual;
}

/**
 * Reads the tags and custom fields that later queries filter by. NetBox rejects a filter by an unknown tag, and
 * ignores one by an unknown custom field.
 *
 * @param isIncremental whether guests will be queried by VMID
 */
export async function readTagsAndCustomFields(
  client: NetBoxClient,
  actual: ActualObjects,
  isIncremental: boolean,
): Promise<void> {
  const reader = new ObjectReader(client, actual);
  await Promise.all([
    isSyncTagKnown(actual) ? null : reader.readAll('tag'),
    isIncremental ? reader.readAll('customField') : null,
  ]);
}

function isSyncTagKnown(actual: ActualObjects): boolean {
  return actual.all('tag').some((tag) => textOf(tag, 'slug') === syncTagSlug);
}

/**
 * Reads the objects of the synced clusters. NetBox ignores unknown filters and returns the whole list, so each row is
 * evaluated by its own fields.
 *
 * @param desired the desired objects, built from the fleet records without guest details
 */
export async function readClusterMembers(
  client: NetBoxClient,
  desired: DesiredObjects,
  actual: ActualObjects,
): Promise<void> {
  const reader = new ObjectReader(client, actual);
  // The plugin's records may link a Proxmox cluster to a NetBox cluster with a different name.
  if (desired.listByKind('pluginCluster').length > 0 && findUntracked('cluster', desired, actual).length > 0)
    await readPluginRecordsOnce(client, actual, 'pluginCluster');
  const clusters = clusterIds(desired, actual);
  const syncTags = isSyncTagKnown(actual) ? [syncTagSlug] : [];
  // The slowest requests start first, which minimizes the total time.
  await Promise.all([
    reader.readByValues('vmInterface', 'cluster_id', clusters),
    reader.readByValues('vm', 'cluster_id', clusters),
    reader.readByValues('ipAddress', 'tag', syncTags),
    reader.readByValues('disk', 'tag', syncTags),
    reader.readByValues('device', 'cluster_id', clusters),
    reader.readByValues('deviceInterface', 'tag', syncTags),
    reader.readPluginRecords(desired),
  ]);
}

/** Reads the synced VMs that description metadata has placed in clusters that are not synced from Proxmox. */
export async function readRelocatedVms(client: NetBoxClient, actual: ActualObjects): Promise<void> {
  if (!isSyncTagKnown(actual)) return;
  const reader = new ObjectReader(client, actual);
  const ids = actual.all('cluster').flatMap((cluster) => (sourceInfoOf(cluster) === null ? cluster.id : []));
  await Promise.all(
    queryChunks('cluster_id', ids).map((chunk) => reader.readAll('vm', [['tag', syncTagSlug], ...chunk])),
  );
}

/** Reads the devices with these IDs, unless they were read already. */
export function readDevices(
  client: NetBoxClient,
  actual: ActualObjects,
  ids: readonly number[],
): Promise<void> {
  return new ObjectReader(client, actual).readByIds('device', ids);
}

/** Whether NetBox has the custom fields that are needed to query single guests. */
export function canFilterByGuest(actual: ActualObjects): boolean {
  const names = actual.all('customField').map((field) => textOf(field, 'name'));
  return names.includes(sourceInfoField) && names.includes(vmidField);
}

/**
 * Like {@link readClusterMembers}, but for a few guests, which are queried by VMID. VMs with similar names are read too, to
 * detect name conflicts. The whole cluster is read before a guest is treated as new.
 *
 * @param hasRecords whether the plugin has records of these guests, which can block the removal of an address
 */
export async function readGuests(
  client: NetBoxClient,
  desired: DesiredObjects,
  actual: ActualObjects,
  hasRecords: boolean,
  options: MatchOptions,
): Promise<void> {
  const reader = new ObjectReader(client, actual);
  const matchedIdsForKind = (kind: TrackedKind): number[] =>
    matchedIds(kind, desired, tentativeMatches(desired, actual, options));
  const clusters = matchedIdsForKind('cluster');
  const guests = desired.listByKind('vm');
  const vmids = guests.map(({ customFields }) => Number(customFields[vmidField]));
  await Promise.all([
    reader.readByValues('device', 'cluster_id', clusters),
    reader.readByValues('vm', `cf_${vmidField}`, vmids),
    reader.readByValues('vm', 'name__isw', [...new Set(guests.map(({ label }) => label.slice(0, 50)))]),
  ]);
  if (findUntracked('vm', desired, actual).length > 0)
    await reader.readByValues('vm', 'cluster_id', clusters);
  const vmIds = matchedIdsForKind('vm');
  await Promise.all([
    reader.readByValues('vmInterface', 'virtual_machine_id', vmIds),
    reader.readByValues('ipAddress', 'virtual_machine_id', vmIds),
    reader.readByValues('disk', 'virtual_machine_id', vmIds),
    reader.readByValues('guestAddress', 'virtual_machine', hasRecords ? vmIds : []),
    reader.readByValues('deviceInterface', 'device_id', matchedIdsForKind('device')),
  ]);
}

/**
 * Matches the objects read so far as if the user had confirmed every adoption, so that adoption previews are
 * complete.
 */
export function tentativeMatches(
  desired: DesiredObjects,
  actual: ActualObjects,
  options: MatchOptions,
): ObjectMatches {
  return new ObjectMatches(desired, actual, { ...options, shouldAdopt: () => true });
}

/**
 * Reads further candidates for matches, such as manually entered objects elsewhere, and the objects that new ones
 * refer to.
 */
export async function readMatchCandidates(
  client: NetBoxClient,
  desired: DesiredObjects,
  actual: ActualObjects,
  options: MatchOptions,
): Promise<void> {
  const reader = new ObjectReader(client, actual);
  const knownClusters = clusterIds(desired, actual);
  collectNestedObjects(actual);
  let objectMatches = tentativeMatches(desired, actual, options);
  const unidentified = (kind: TrackedKind): DesiredObject[] => findUnidentified(kind, desired, objectMatches);
  const hasUnidentified = trackedKinds.some((kind) => unidentified(kind).length > 0);
  const hosts = addressesToQuery(desired, actual, objectMatches).map(({ fields }) =>
    hostOf(String(fields.address?.value)),
  );
  const nodeHosts = unidentified('device').flatMap(({ identity }) => identity?.hosts ?? []);
  await Promise.all([
    ...(['tag', 'role', 'vmType', 'customField'] as const)
      .filter((kind) => isListNeeded(kind, desired, actual))
      .map((kind) => reader.readAll(kind)),
    reader.readByValues(
      'deviceType',
      'slug',
      isListNeeded('deviceType', desired, actual) ? desiredSlugs('deviceType', desired) : [],
    ),
    ...(['device', 'vm'] as const).flatMap((kind) => {
      const targets = unidentified(kind).flatMap(
        ({ sourceInfo }) => options.mappings.get(sourceInfo?.id ?? '') ?? [],
      );
      const names = [
        ...unidentified(kind).flatMap(namesOf),
        ...targets.filter((target) => typeof target === 'string' && target !== newObjectKeyword),
      ];
      return [
        reader.readByValues(kind, 'name__isw', [
          ...new Set(names.map((name) => shortName(String(name)).slice(0, 64))),
        ]),
        reader.readByIds(kind, [
          ...(kind === 'device' ? linkedIds(kind, desired, actual) : []),
          ...targets.filter((target) => typeof target === 'number'),
        ]),
      ];
    }),
    reader.readByValues('macAddress', 'mac_address', [
      ...new Set(unidentified('vm').flatMap(({ identity }) => identity?.macs ?? [])),
    ]),
    reader.readByValues('ipAddress', 'address', [...new Set([...hosts, ...nodeHosts])]),
    reader.readIpam(desired, [...new Set(hosts)]),
    ...(needsReferenceLists(desired, actual, objectMatches)
      ? [
          reader.readByValues('manufacturer', 'slug', desiredSlugs('manufacturer', desired)),
          reader.readAll('site'),
          reader.readAll('platform'),
          reader.readAll('clusterType'),
        ]
      : []),
  ]);
  if (hasUnidentified) {
    objectMatches = tentativeMatches(desired, actual, options);
    await Promise.all(
      (['device', 'vm'] as const).map((kind) =>
        reader.readByIds(kind, inferredOwnerIds(kind, desired, actual, objectMatches)),
      ),
    );
    objectMatches = tentativeMatches(desired, actual, options);
    const clusters = matchedIds('cluster', desired, objectMatches).filter(
      (id) => !knownClusters.includes(id),
    );
    await Promise.all(
      (['vmInterface', 'vm', 'device'] as const).map((kind) =>
        reader.readByValues(kind, 'cluster_id', clusters),
      ),
    );
    if (clusters.length > 0) objectMatches = tentativeMatches(desired, actual, options);
  }
  await Promise.all([
    reader.readPluginRecords(desired),
    reader.readDisksAndInterfaces({
      vm: matchedIds('vm', desired, objectMatches),
      device: matchedIds('device', desired, objectMatches),
    }),
  ]);
  collectNestedObjects(actual);
  await reader.readVlans(desired, objectMatches);
}

/**
 * Reads everything that NetBox would delete along with these VMs and the objects that a plan removes or renumbers.
 *
 * @returns whether anything was read, in which case the plan must be computed again
 */
export async function readDeletionCascade(
  client: NetBoxClient,
  actual: ActualObjects,
  plan: NetBoxPlan,
  vms: readonly number[],
): Promise<boolean> {
  const reader = new ObjectReader(client, actual);
  await Promise.all([
    reader.readDisksAndInterfaces({ vm: vms, device: [] }),
    reader.readByValues('ipAddress', 'virtual_machine_id', vms),
  ]);
  const changes = [
    ...plan.changes,
    ...plan.possibleMatches.flatMap((possibleMatch) => possibleMatch.changes),
  ];
  const removedIds = (kind: NetBoxKind): number[] =>
    changes
      .filter(
        (change) => change.kind === kind && (change.action === 'remove' || change.fields.some(isRenumbering)),
      )
      .flatMap(({ id }) => id ?? []);
  const partIds = (kind: 'disk' | 'vmInterface'): number[] => [
    ...removedIds(kind),
    ...actual
      .all(kind)
      .filter((part) => vms.includes(Number(fieldOf(part, 'virtual_machine'))))
      .map(({ id }) => id),
  ];
  const nics = partIds('vmInterface');
  const nodeNics = removedIds('deviceInterface');
  const addressesByNodeNic = addressesByInterface(actual, 'deviceInterface');
  const addressesByNic = addressesByInterface(actual);
  const addresses = [
    ...removedIds('ipAddress'),
    ...nodeNics.flatMap((nic) => addressesByNodeNic.get(nic)).map(({ id }) => id),
    ...nics.flatMap((nic) => addressesByNic.get(nic)).map(({ id }) => id),
  ];
  const candidates = {
    vm: vms,
    disk: partIds('disk'),
    vmInterface: nics,
    deviceInterface: nodeNics,
    ipAddress: addresses,
  };
  await readDependents(client, actual, candidates);
  return Object.values(candidates).some(({ length }) => length > 0);
}

function desiredSlugs(kind: NetBoxKind, desired: DesiredObjects): string[] {
  return desired.listByKind(kind).map((object) => String(object.fields.slug?.value));
}

/** Whether a sync must fail if this kind cannot be read. Without these kinds, no synced object could be recognized. */
function isEssential(kind: NetBoxKind): boolean {
  return kind === 'tag' || kind === 'customField' || kind === 'cluster';
}
