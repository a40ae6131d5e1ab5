import { hostOf } from '../../netbox/addressObjects.ts';
import { shortName } from '../../netbox/hostNames.ts';
import { type NotedKind, notedKinds } from '../../netbox/identities.ts';
import { vidsToLookFor } from '../../netbox/interfaceVlans.ts';
import { kindFacts, type NetBoxKind } from '../../netbox/kinds.ts';
import { addressesByInterface } from '../../netbox/leftovers.ts';
import { namesOf } from '../../netbox/likelyMatches.ts';
import {
  addressesToLookFor,
  clusterIds,
  hintedIds,
  linkedIds,
  matchedIds,
  namesNewThings,
  ownersOfUnreadParts,
  recordsToLookFor,
  unidentified,
  unnoted,
} from '../../netbox/lookups.ts';
import { type MatchOptions, newObject } from '../../netbox/match.ts';
import { isListNeeded, takeNestedObjects } from '../../netbox/nestedObjects.ts';
import type { NetBoxPlan } from '../../netbox/plan.ts';
import { fieldOf, memoryOf, type PresentObject, PresentObjects, textOf } from '../../netbox/present.ts';
import { isRenumbering } from '../../netbox/renumbering.ts';
import { markSlug, memoryField, vmidField } from '../../netbox/sharedObjects.ts';
import { SubjectMatching } from '../../netbox/subjectMatching.ts';
import type { WantedObject, WantedObjects } from '../../netbox/wanted.ts';
import { type NetBoxClient, NetBoxRefusal } from './netboxClient.ts';
import { queryChunks } from './queryChunks.ts';
import { readDependents } from './readDependents.ts';

type Filter = readonly (readonly [string, string | number])[];

/** For more new addresses than this, all prefixes are read instead of those of each address. */
const maxSingleLookups = 4;

/** Reads lists of NetBox into what is known of it. */
class Reading {
  readonly #client: NetBoxClient;
  readonly #present: PresentObjects;

  constructor(client: NetBoxClient, present: PresentObjects) {
    this.#client = client;
    this.#present = present;
  }

  async all(kind: NetBoxKind, filter: Filter = []): Promise<void> {
    const { path, reads } = kindFacts[kind];
    try {
      this.#present.add(
        kind,
        await this.#client.list(path, [['fields', ['id', ...reads].join(',')], ...filter]),
      );
    } catch (error) {
      if (!(error instanceof NetBoxRefusal)) throw error;
      const why = `NetBox does not list them: ${error.message}`;
      if (isEssential(kind)) throw new Error(`${kindFacts[kind].noun}: ${why}`);
      this.#present.unread.set(kind, why);
    }
  }

  /** Asks for any of the values, in as many requests as the length of the address line wants. */
  async any(kind: NetBoxKind, filter: string, values: readonly (string | number)[]): Promise<void> {
    await Promise.all(queryChunks(filter, values).map((chunk) => this.all(kind, chunk)));
  }

  /** Objects by ID, unless they were read already. */
  async byId(kind: NetBoxKind, ids: readonly number[]): Promise<void> {
    const unread = ids.filter((id) => this.#present.get(kind, id) === undefined);
    await this.any(kind, 'id', unread);
    this.#present.noteRequested(kind, unread);
  }

  /** Disks and interfaces of these owners that the lists by tag and cluster did not contain. */
  async parts(owners: Parameters<typeof ownersOfUnreadParts>[1]): Promise<void> {
    await Promise.all(
      (['disk', 'vmInterface', 'deviceInterface'] as const).map((kind) =>
        this.any(
          kind,
          kind === 'deviceInterface' ? 'device_id' : 'virtual_machine_id',
          ownersOfUnreadParts(kind, owners, this.#present),
        ),
      ),
    );
  }

  /** What decides the VRF of addresses that are not in place yet, and whether NetBox accepts them. */
  async ipam(wanted: WantedObjects, hosts: readonly string[]): Promise<void> {
    const isVrfConfigured = wanted.ofKind('ipAddress').some(({ vrfName }) => vrfName != null);
    await Promise.all([
      hosts.length > 0 || isVrfConfigured ? this.all('vrf') : null,
      hosts.length > 0 ? this.all('ipRange', [['mark_populated', 'true']]) : null,
    ]);
    if (hosts.length === 0 || (this.#present.all('vrf').length === 0 && !this.#present.unread.has('vrf')))
      return;
    // The filter takes one address.
    if (hosts.length > maxSingleLookups) await this.all('prefix');
    else await Promise.all(hosts.map((host) => this.all('prefix', [['contains', host]])));
  }

  /** Records of the plugin that may be there, by what is known so far. */
  async records(wanted: WantedObjects): Promise<void> {
    await Promise.all(
      recordsToLookFor(wanted, this.#present).map((kind) =>
        kind === 'task' ? this.#tasks(wanted.ofKind('task')) : this.all(kind),
      ),
    );
  }

  /** VLANs that an interface is to be put in, and what tells where those are that have a group and no site. */
  async vlans(wanted: WantedObjects, subjects: SubjectMatching): Promise<void> {
    const present = this.#present;
    await this.any('vlan', 'vid', vidsToLookFor(wanted, present, subjects));
    const groups = present
      .all('vlan')
      .flatMap((vlan) => (fieldOf(vlan, 'site') === null ? [fieldOf(vlan, 'group')] : []))
      .filter((group) => typeof group === 'number');
    await Promise.all([
      this.any('vlanGroup', 'id', [...new Set(groups)]),
      groups.length === 0 || present.wasAsked('site') ? null : this.all('site'),
    ]);
  }

  /**
   * Old tasks are many, so only the wanted ones are asked for: by their start, of which twice as many fit into a request, and the
   * rest by UPID, because another backend may have noted another time.
   */
  async #tasks(tasks: readonly WantedObject[]): Promise<void> {
    for (const field of ['start_time', 'upid']) {
      const found = new Set<unknown>(this.#present.all('task').map((task) => textOf(task, 'upid')));
      const values = tasks
        .filter(({ fields }) => !found.has(fields.upid?.value))
        .map(({ fields }) => fields[field]?.value)
        .filter((value) => typeof value === 'string');
      await this.any('task', field, [...new Set(values)]);
    }
  }
}

/** The clusters or nodes that the plugin knows; NetBox is asked for them once. */
export async function readRecords(
  client: NetBoxClient,
  present: PresentObjects,
  kind: 'pluginCluster' | 'pluginNode',
): Promise<readonly PresentObject[]> {
  if (!present.wasAsked(kind)) await new Reading(client, present).all(kind);
  return present.all(kind);
}

/** Reads NetBox's clusters, which every comparison begins with. */
export async function readClusters(client: NetBoxClient): Promise<PresentObjects> {
  const present = new PresentObjects();
  await new Reading(client, present).all('cluster');
  takeNestedObjects(present);
  return present;
}

/**
 * Reads what tells how our objects can be asked for: NetBox refuses a filter by a tag that it has not, and ignores one by such a
 * custom field.
 *
 * @param forSingleGuests whether guests are to be found by their number
 */
export async function readFilters(
  client: NetBoxClient,
  present: PresentObjects,
  forSingleGuests: boolean,
): Promise<void> {
  const read = new Reading(client, present);
  await Promise.all([
    isMarkKnown(present) ? null : read.all('tag'),
    forSingleGuests ? read.all('customField') : null,
  ]);
}

function isMarkKnown(present: PresentObjects): boolean {
  return present.all('tag').some((tag) => textOf(tag, 'slug') === markSlug);
}

/**
 * Adds the objects of our clusters. NetBox ignores a filter that it does not know and answers the whole list then, so nothing is
 * concluded from having asked with one: a row counts by what stands in it.
 *
 * @param wanted the objects as far as they follow from the fleet's records alone
 */
export async function readMembers(
  client: NetBoxClient,
  wanted: WantedObjects,
  present: PresentObjects,
): Promise<void> {
  const read = new Reading(client, present);
  // The plugin may have linked a cluster of any name.
  if (wanted.ofKind('pluginCluster').length > 0 && unnoted('cluster', wanted, present).length > 0)
    await readRecords(client, present, 'pluginCluster');
  const clusters = clusterIds(wanted, present);
  const marked = isMarkKnown(present) ? [markSlug] : [];
  // What takes NetBox longest comes first, so that nothing long is left for the end.
  await Promise.all([
    read.any('vmInterface', 'cluster_id', clusters),
    read.any('vm', 'cluster_id', clusters),
    read.any('ipAddress', 'tag', marked),
    read.any('disk', 'tag', marked),
    read.any('device', 'cluster_id', clusters),
    read.any('deviceInterface', 'tag', marked),
    read.records(wanted),
  ]);
}

/** Reads the synced VMs that description metadata has placed in clusters that are not synced from Proxmox. */
export async function readRelocatedVms(client: NetBoxClient, present: PresentObjects): Promise<void> {
  if (!isMarkKnown(present)) return;
  const read = new Reading(client, present);
  const ids = present.all('cluster').flatMap((cluster) => (memoryOf(cluster) === null ? cluster.id : []));
  await Promise.all(
    queryChunks('cluster_id', ids).map((chunk) => read.all('vm', [['tag', markSlug], ...chunk])),
  );
}

/** Reads the devices with these IDs, unless they were read already. */
export function readDevices(
  client: NetBoxClient,
  present: PresentObjects,
  ids: readonly number[],
): Promise<void> {
  return new Reading(client, present).byId('device', ids);
}

/** Whether single guests can be found in NetBox: it has the custom fields that say which ones its machines are. */
export function knowsGuests(present: PresentObjects): boolean {
  const names = present.all('customField').map((field) => textOf(field, 'name'));
  return names.includes(memoryField) && names.includes(vmidField);
}

/**
 * As {@link readMembers}, where few guests are wanted: they are found by their number. Machines whose names begin as theirs are
 * read too, for a name is free or not, and all of the cluster before one is taken for new.
 *
 * @param hasRecords whether the plugin keeps records of them, of which those of addresses stand in the way of removing one
 */
export async function readGuests(
  client: NetBoxClient,
  wanted: WantedObjects,
  present: PresentObjects,
  hasRecords: boolean,
  options: MatchOptions,
): Promise<void> {
  const read = new Reading(client, present);
  const matched = (kind: NotedKind): number[] =>
    matchedIds(kind, wanted, tentative(wanted, present, options));
  const clusters = matched('cluster');
  const guests = wanted.ofKind('vm');
  const vmids = guests.map(({ customFields }) => Number(customFields[vmidField]));
  await Promise.all([
    read.any('device', 'cluster_id', clusters),
    read.any('vm', `cf_${vmidField}`, vmids),
    read.any('vm', 'name__isw', [...new Set(guests.map(({ label }) => label.slice(0, 50)))]),
  ]);
  if (unnoted('vm', wanted, present).length > 0) await read.any('vm', 'cluster_id', clusters);
  const machines = matched('vm');
  await Promise.all([
    read.any('vmInterface', 'virtual_machine_id', machines),
    read.any('ipAddress', 'virtual_machine_id', machines),
    read.any('disk', 'virtual_machine_id', machines),
    read.any('guestAddress', 'virtual_machine', hasRecords ? machines : []),
    read.any('deviceInterface', 'device_id', matched('device')),
  ]);
}

/** The matches by what was read so far, with every question answered, so that a preview of adopting can be complete. */
export function tentative(
  wanted: WantedObjects,
  present: PresentObjects,
  options: MatchOptions,
): SubjectMatching {
  return new SubjectMatching(wanted, present, { ...options, adopts: () => true });
}

/** Reads what else a wanted object may be, or may name: what people entered somewhere else, and what new objects need. */
export async function lookUpOthers(
  client: NetBoxClient,
  wanted: WantedObjects,
  present: PresentObjects,
  options: MatchOptions,
): Promise<void> {
  const read = new Reading(client, present);
  const knownClusters = clusterIds(wanted, present);
  takeNestedObjects(present);
  let subjects = tentative(wanted, present, options);
  const unknown = (kind: NotedKind): WantedObject[] => unidentified(kind, wanted, subjects);
  const hasUnknown = notedKinds.some((kind) => unknown(kind).length > 0);
  const hosts = addressesToLookFor(wanted, present, subjects).map(({ fields }) =>
    hostOf(String(fields.address?.value)),
  );
  const nodeHosts = unknown('device').flatMap(({ identity }) => identity?.hosts ?? []);
  await Promise.all([
    ...(['tag', 'role', 'vmType', 'customField'] as const)
      .filter((kind) => isListNeeded(kind, wanted, present))
      .map((kind) => read.all(kind)),
    read.any(
      'deviceType',
      'slug',
      isListNeeded('deviceType', wanted, present) ? slugsOf('deviceType', wanted) : [],
    ),
    ...(['device', 'vm'] as const).flatMap((kind) => {
      const targets = unknown(kind).flatMap(({ memory }) => options.mappings.get(memory?.id ?? '') ?? []);
      const names = [
        ...unknown(kind).flatMap(namesOf),
        ...targets.filter((target) => typeof target === 'string' && target !== newObject),
      ];
      return [
        read.any(kind, 'name__isw', [...new Set(names.map((name) => shortName(String(name)).slice(0, 64)))]),
        read.byId(kind, [
          ...(kind === 'device' ? linkedIds(kind, wanted, present) : []),
          ...targets.filter((target) => typeof target === 'number'),
        ]),
      ];
    }),
    read.any('macAddress', 'mac_address', [
      ...new Set(unknown('vm').flatMap(({ identity }) => identity?.macs ?? [])),
    ]),
    read.any('ipAddress', 'address', [...new Set([...hosts, ...nodeHosts])]),
    read.ipam(wanted, [...new Set(hosts)]),
    ...(namesNewThings(wanted, present, subjects)
      ? [
          read.any('manufacturer', 'slug', slugsOf('manufacturer', wanted)),
          read.all('site'),
          read.all('platform'),
          read.all('clusterType'),
        ]
      : []),
  ]);
  if (hasUnknown) {
    subjects = tentative(wanted, present, options);
    await Promise.all(
      (['device', 'vm'] as const).map((kind) => read.byId(kind, hintedIds(kind, wanted, present, subjects))),
    );
    subjects = tentative(wanted, present, options);
    const clusters = matchedIds('cluster', wanted, subjects).filter((id) => !knownClusters.includes(id));
    await Promise.all(
      (['vmInterface', 'vm', 'device'] as const).map((kind) => read.any(kind, 'cluster_id', clusters)),
    );
    if (clusters.length > 0) subjects = tentative(wanted, present, options);
  }
  await Promise.all([
    read.records(wanted),
    read.parts({ vm: matchedIds('vm', wanted, subjects), device: matchedIds('device', wanted, subjects) }),
  ]);
  takeNestedObjects(present);
  await read.vlans(wanted, subjects);
}

/**
 * Reads everything that NetBox would delete along with the objects that a plan removes or renumbers, and with these VMs.
 *
 * @returns whether anything was read, so that the plan has to be made again
 */
export async function readDoomed(
  client: NetBoxClient,
  present: PresentObjects,
  plan: NetBoxPlan,
  vms: readonly number[],
): Promise<boolean> {
  const read = new Reading(client, present);
  await Promise.all([read.parts({ vm: vms, device: [] }), read.any('ipAddress', 'virtual_machine_id', vms)]);
  const changes = [...plan.changes, ...plan.questions.flatMap((question) => question.changes)];
  const leaving = (kind: NetBoxKind): number[] =>
    changes
      .filter(
        (change) => change.kind === kind && (change.action === 'remove' || change.fields.some(isRenumbering)),
      )
      .flatMap(({ id }) => id ?? []);
  const cards = [
    ...leaving('vmInterface'),
    ...present
      .all('vmInterface')
      .filter((card) => vms.includes(Number(fieldOf(card, 'virtual_machine'))))
      .map(({ id }) => id),
  ];
  const byCard = addressesByInterface(present);
  const addresses = [
    ...leaving('ipAddress'),
    ...cards.flatMap((card) => byCard.get(card)).map(({ id }) => id),
  ];
  await readDependents(client, present, { vm: vms, vmInterface: cards, ipAddress: addresses });
  return vms.length + cards.length + addresses.length > 0;
}

function slugsOf(kind: NetBoxKind, wanted: WantedObjects): string[] {
  return wanted.ofKind(kind).map((object) => String(object.fields.slug?.value));
}

/** Without these nothing of ours would be known again. */
function isEssential(kind: NetBoxKind): boolean {
  return kind === 'tag' || kind === 'customField' || kind === 'cluster';
}
