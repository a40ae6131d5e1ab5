import { vidsToLookFor } from '../../netbox/interfaceVlans.ts';
import { kindFacts, type NetBoxKind } from '../../netbox/kinds.ts';
import {
  addressesToLookFor,
  clusterIds,
  linkedIds,
  namesNewThings,
  namesToLookFor,
  ownersOfUnreadParts,
  recordsToLookFor,
  wantedIds,
} from '../../netbox/lookups.ts';
import { isListNeeded, takeNestedObjects } from '../../netbox/nestedObjects.ts';
import { fieldOf, type PresentObject, PresentObjects, textOf } from '../../netbox/present.ts';
import { customFieldNames, markSlug, memoryField, vmidField } from '../../netbox/sharedObjects.ts';
import type { WantedObject, WantedObjects } from '../../netbox/wanted.ts';
import { type NetBoxClient, NetBoxRefusal } from './netboxClient.ts';
import { queryChunks } from './queryChunks.ts';

type Filter = readonly (readonly [string, string | number])[];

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

  /** Records of the plugin that may be there, by what is known so far. */
  async records(wanted: WantedObjects): Promise<void> {
    await Promise.all(
      recordsToLookFor(wanted, this.#present).map((kind) =>
        kind === 'task' ? this.#tasks(wanted.ofKind('task')) : this.all(kind),
      ),
    );
  }

  /** VLANs that an interface is to be put in, and what tells where those are that have a group and no site. */
  async vlans(wanted: WantedObjects): Promise<void> {
    const present = this.#present;
    await this.any('vlan', 'vid', vidsToLookFor(wanted, present));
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
    read.any('customField', 'name', forSingleGuests ? customFieldNames : []),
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
  if (wanted.ofKind('pluginCluster').length > 0 && namesToLookFor('cluster', wanted, present).length > 0)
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
): Promise<void> {
  const read = new Reading(client, present);
  const clusters = wantedIds('cluster', wanted, present);
  const guests = wanted.ofKind('vm');
  const vmids = guests.map(({ customFields }) => Number(customFields[vmidField]));
  await Promise.all([
    read.any('device', 'cluster_id', clusters),
    read.any('vm', `cf_${vmidField}`, vmids),
    read.any('vm', 'name__isw', [...new Set(guests.map(({ label }) => label.slice(0, 50)))]),
  ]);
  if (namesToLookFor('vm', wanted, present).length > 0) await read.any('vm', 'cluster_id', clusters);
  const machines = wantedIds('vm', wanted, present);
  await Promise.all([
    read.any('vmInterface', 'virtual_machine_id', machines),
    read.any('ipAddress', 'virtual_machine_id', machines),
    read.any('disk', 'virtual_machine_id', machines),
    read.any('guestAddress', 'virtual_machine', hasRecords ? machines : []),
    read.any('deviceInterface', 'device_id', wantedIds('device', wanted, present)),
  ]);
}

/** Reads what else a wanted object may be, or may name: what people entered somewhere else, and what new objects need. */
export async function lookUpOthers(
  client: NetBoxClient,
  wanted: WantedObjects,
  present: PresentObjects,
): Promise<void> {
  const read = new Reading(client, present);
  takeNestedObjects(present);
  await Promise.all([
    ...(['tag', 'role', 'vmType'] as const)
      .filter((kind) => isListNeeded(kind, wanted, present))
      .map((kind) => read.all(kind)),
    read.any('customField', 'name', isListNeeded('customField', wanted, present) ? customFieldNames : []),
    read.any(
      'deviceType',
      'slug',
      isListNeeded('deviceType', wanted, present) ? slugsOf('deviceType', wanted) : [],
    ),
    read.any('device', 'name__ie', namesToLookFor('device', wanted, present)),
    read.any(
      'device',
      'id',
      linkedIds('device', wanted, present).filter((id) => present.get('device', id) === undefined),
    ),
    read.any('vm', 'name__ie', namesToLookFor('vm', wanted, present)),
    read.any('ipAddress', 'address', addressesToLookFor(wanted, present)),
    ...(namesNewThings(wanted, present)
      ? [
          read.any('manufacturer', 'slug', slugsOf('manufacturer', wanted)),
          read.all('site'),
          read.all('platform'),
          read.all('clusterType'),
        ]
      : []),
  ]);
  await Promise.all([
    read.records(wanted),
    read.any('disk', 'virtual_machine_id', ownersOfUnreadParts('disk', wanted, present)),
    read.any('vmInterface', 'virtual_machine_id', ownersOfUnreadParts('vmInterface', wanted, present)),
    read.any('deviceInterface', 'device_id', ownersOfUnreadParts('deviceInterface', wanted, present)),
  ]);
  takeNestedObjects(present);
  await read.vlans(wanted);
}

function slugsOf(kind: NetBoxKind, wanted: WantedObjects): string[] {
  return wanted.ofKind(kind).map((object) => String(object.fields.slug?.value));
}

/** Without these nothing of ours would be known again. */
function isEssential(kind: NetBoxKind): boolean {
  return kind === 'tag' || kind === 'customField' || kind === 'cluster';
}
