import { isRecord } from '../../base/parseJson.ts';
import { type ActualObject, type ActualObjects, fieldOf, hasSyncTag, textOf } from '../actual.ts';
import { deferUndecidedSites } from '../desired/clusterSite.ts';
import { type DesiredObject, type DesiredObjects, isRef } from '../desired/desired.ts';
import { isCustomFieldInUse } from '../desired/nestedObjects.ts';
import { sourceInfoField } from '../desired/sharedObjects.ts';
import { type KindDefinition, kindDefinitions, type NetBoxKind } from '../kinds.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import { ownershipOf, ownsField } from '../reconcile/ownership.ts';
import type { Ownership } from '../reconcile/ownershipRecord.ts';
import { userDataOf } from '../reconcile/userData.ts';
import { slugOf } from '../slug.ts';
import { AddressMatching } from './addressMatching.ts';
import { deferred, isWritable, type Match, type MatchOptions, missing, toMatch } from './match.ts';
import type { MatchResults } from './matchResults.ts';
import { ObjectMatches } from './objectMatches.ts';
import { PartMatching } from './partMatching.ts';

export type { AdoptionPredicate } from './match.ts';

/** Matches desired objects with NetBox objects, parents first. */
export class Matching implements MatchResults {
  readonly options: MatchOptions;
  readonly objectMatches: ObjectMatches;
  readonly addresses: AddressMatching;
  readonly #parts: PartMatching;
  readonly #actual: ActualObjects;
  readonly #matches: Map<string, Match>;
  /** Keys of the desired objects, by the kind and ID of their match. */
  readonly #claimedKeys = new Map<string, string>();
  readonly #awaitingAdoption = new Set<ActualObject>();
  readonly #records = new Map<string, ReadonlyMap<string, ActualObject>>();
  /** Objects by kind and field, then by the field's lower-case value. */
  readonly #textIndexes = new Map<string, ReadonlyMap<string, readonly ActualObject[]>>();
  readonly #dnsNames: ReadonlySet<unknown>;

  constructor(desired: DesiredObjects, actual: ActualObjects, options: MatchOptions) {
    this.options = options;
    this.#actual = actual;
    this.#dnsNames = new Set(desired.listByKind('ipAddress').map(({ fields }) => fields.dns_name?.value));
    this.objectMatches = new ObjectMatches(desired, actual, options);
    this.#matches = deferUndecidedSites(desired, this.objectMatches);
    this.#parts = new PartMatching(desired, actual, this);
    this.addresses = new AddressMatching(desired, actual, this);
  }

  /**
   * Searches for an object. Its parent must have been searched for already.
   *
   * @param search the search function for kinds that have their own rules
   */
  find(object: DesiredObject, search = (desired: DesiredObject): Match => this.#search(desired)): Match {
    const cached = this.#matches.get(object.key);
    if (cached !== undefined) return cached;
    const isDeferred = this.#actual.readErrors.has(object.kind) || !isWritable(this.get(object.parent ?? ''));
    const match = isDeferred ? deferred : (this.#blockedBySourceField(object) ?? search(object));
    this.#matches.set(object.key, match);
    if (match.state === 'found') this.#claimedKeys.set(`${object.kind}:${match.object.id}`, object.key);
    if (match.state === 'possibleMatch') this.#awaitingAdoption.add(match.object);
    return match;
  }

  /** Assigns a NetBox object to a desired object that had no match. */
  assign(key: string, object: ActualObject): void {
    this.#matches.set(key, toMatch(object));
    this.#claimedKeys.set(`${object.kind}:${object.id}`, key);
  }

  /** Returns the earlier result for a key. */
  get(key: string): Match {
    return this.#matches.get(key) ?? missing;
  }

  /** Returns the NetBox ID for a key, or `null` if the object does not exist. */
  idOf(key: string): number | null {
    const match = this.get(key);
    return match.state === 'found' ? match.object.id : null;
  }

  /** Returns the key of the desired object that a NetBox object matches. */
  keyOf(kind: NetBoxKind, id: number): string | null {
    return this.#claimedKeys.get(`${kind}:${id}`) ?? null;
  }

  /** Returns the NetBox object that matches a key. */
  objectOf(key: string | null): ActualObject | null {
    const match = this.get(key ?? '');
    return match.state === 'found' ? match.object : null;
  }

  /** Whether an object is matched or awaits an adoption decision. */
  isClaimed(object: ActualObject): boolean {
    return this.keyOf(object.kind, object.id) !== null || this.#awaitingAdoption.has(object);
  }

  ownership(object: ActualObject): Ownership {
    return ownershipOf(object, this.#dnsNames);
  }

  /** See {@link userDataOf}. */
  userData(object: ActualObject): string[] {
    return userDataOf(object, this.ownership(object), this.#actual);
  }

  /**
   * Returns the match for an existing part. No confirmation is needed, because the sync does not modify a user's
   * part unless it is adopted explicitly.
   */
  matchExistingPart({ key }: DesiredObject, part: ActualObject): Match {
    return toMatch(part, this.ownership(part).origin === 'linked' && this.options.shouldAdopt(key, false));
  }

  #search(object: DesiredObject): Match {
    switch (object.kind) {
      case 'cluster':
      case 'device':
      case 'vm':
        return this.objectMatches.get(object.key);
      case 'disk':
      case 'vmInterface':
      case 'deviceInterface':
        return this.#parts.search(object);
      case 'macAddress':
        return this.#matchMacAddress(object);
      case 'ipAddress':
        return this.addresses.search(object);
      case 'customField':
        return this.#matchCustomField(object);
      case 'guestInterface':
        return this.#matchGuestInterface(object);
      case 'replication':
        // proxbox-api can file a replication job under another cluster's endpoint.
        return this.#matchRecordOr(object, ['virtual_machine', 'replication_id']);
      case 'pluginCluster':
        // A node that joins a cluster changes the name.
        return this.#matchRecordOr(object, ['endpoint', 'netbox_cluster']);
      default: {
        const { keyFields }: KindDefinition = kindDefinitions[object.kind];
        return keyFields === undefined ? this.#matchBySlug(object) : this.#matchRecord(object, keyFields);
      }
    }
  }

  /** Blocks an object whose source info cannot be stored, because the next run would create it again. */
  #blockedBySourceField(object: DesiredObject): Match | null {
    const field = object.sourceInfo === null ? null : this.get(`customField:${sourceInfoField}`);
    return field?.state === 'blocked' ? field : null;
  }

  /** Matches by slug, then by name, which are both unique within a kind, and then the object that proxbox-api created. */
  #matchBySlug(desired: DesiredObject): Match {
    const field = desired.kind === 'deviceType' ? 'model' : 'name';
    const slug = String(desired.fields.slug?.value);
    const name = desired.fields[field]?.value;
    const match = toMatch(
      this.#findByText(desired.kind, 'slug', slug).find((object) => textOf(object, 'slug') === slug) ??
        (typeof name === 'string' ? this.#findByText(desired.kind, field, name)[0] : undefined) ??
        (desired.inheritedName === undefined
          ? undefined
          : this.#findByText(desired.kind, 'slug', slugOf(desired.inheritedName)).find(hasSyncTag)),
    );
    // Sites are read only when an object is created in one.
    return match.state === 'missing' && desired.mustExist && this.#actual.wasRequested(desired.kind)
      ? {
          state: 'blocked',
          reason: netboxFindingMessages.configuredObjectMissing.message({ kind: desired.kind, slug }),
        }
      : match;
  }

  /** Returns the objects whose field has this value, ignoring case, ordered by ID. */
  #findByText(kind: NetBoxKind, field: string, text: string): readonly ActualObject[] {
    let cached = this.#textIndexes.get(`${kind} ${field}`);
    if (cached === undefined) {
      const objects = new Map<string, ActualObject[]>();
      for (const object of this.#actual.all(kind)) {
        const key = textOf(object, field).toLowerCase();
        const others = objects.get(key);
        if (others === undefined) objects.set(key, [object]);
        else others.push(object);
      }
      cached = objects;
      this.#textIndexes.set(`${kind} ${field}`, cached);
    }
    return cached.get(text.toLowerCase()) ?? [];
  }

  /** Matches a plugin record by its key fields. */
  #matchRecord(desired: DesiredObject, keyFields: readonly string[]): Match {
    const keyValues = keyFields.map((field) => desired.fields[field]?.value);
    if (keyValues.some((value) => isRef(value) && this.get(value.ref).state === 'deferred'))
      return { state: 'deferred' };
    const values = keyValues.map((value) => (isRef(value) ? this.idOf(value.ref) : value));
    // A record cannot exist before its owner does.
    if (values.includes(null)) return missing;
    return toMatch(this.#recordsOf(desired.kind, keyFields).get(JSON.stringify(values)));
  }

  /**
   * A guest interface whose NIC has changed is recreated. Updating it would violate NetBox's unique constraint
   * when two records swap NICs.
   */
  #matchGuestInterface(desired: DesiredObject): Match {
    const match = this.#matchRecord(desired, kindDefinitions.guestInterface.keyFields);
    const currentNicId = match.state === 'found' ? fieldOf(match.object, 'vm_interface') : null;
    const nic = desired.fields.vm_interface?.value;
    return currentNicId === null || (isRef(nic) && currentNicId === this.idOf(nic.ref)) ? match : missing;
  }

  /** Matches a plugin record by its key fields, or else by these. */
  #matchRecordOr(desired: DesiredObject, otherFields: readonly string[]): Match {
    const { keyFields = [] }: KindDefinition = kindDefinitions[desired.kind];
    const candidates = [keyFields, otherFields].map((fields) => this.#matchRecord(desired, fields));
    return candidates.find((match) => match.state === 'found' && !this.isClaimed(match.object)) ?? missing;
  }

  #recordsOf(kind: NetBoxKind, keyFields: readonly string[]): ReadonlyMap<string, ActualObject> {
    const cached = this.#records.get(`${kind} ${keyFields}`);
    if (cached !== undefined) return cached;
    const records = new Map(
      this.#actual
        .all(kind)
        .map((object) => [JSON.stringify(keyFields.map((field) => fieldOf(object, field))), object] as const),
    );
    this.#records.set(`${kind} ${keyFields}`, records);
    return records;
  }

  #matchCustomField(desired: DesiredObject): Match {
    // No field refers to a custom field by ID, so a placeholder is enough.
    if (!this.#actual.wasRequested('customField') && isCustomFieldInUse(desired, this.#actual))
      return toMatch({ kind: 'customField', id: 0, row: {} });
    const { name, type, object_types: types } = desired.fields;
    const object = this.#actual.all('customField').find((field) => textOf(field, 'name') === name?.value);
    if (object === undefined) return missing;
    if (fieldOf(object, 'type') !== type?.value)
      return {
        state: 'blocked',
        reason: netboxFindingMessages.customFieldWrongType.message({
          name: String(name?.value),
          type: textOf(object, 'type'),
        }),
      };
    const actual = fieldOf(object, 'object_types');
    const missingTypes = (Array.isArray(types?.value) ? types.value : []).filter(
      (objectType) => Array.isArray(actual) && !actual.includes(objectType),
    );
    return missingTypes.length === 0
      ? toMatch(object)
      : {
          state: 'blocked',
          reason: netboxFindingMessages.customFieldNotAssigned.message({
            name: String(name?.value),
            types: missingTypes.map((objectType) => objectTypeLabels[objectType] ?? objectType).join(', '),
          }),
        };
  }

  /** Matches the interface's existing MAC address, or else the primary one that the sync set, which is then updated. */
  #matchMacAddress(desired: DesiredObject): Match {
    const owner = this.get(desired.parent ?? '');
    if (owner.state !== 'found') return missing;
    const { mac_addresses: macAddresses, primary_mac_address: primary } = owner.object.row;
    const addresses = (Array.isArray(macAddresses) ? macAddresses : []).filter(isRecord);
    const isOwned = ownsField(this.ownership(owner.object), owner.object, 'primary_mac_address');
    const row =
      addresses.find(({ mac_address }) => mac_address === desired.fields.mac_address?.value) ??
      (isRecord(primary) && isOwned ? primary : undefined);
    if (row === undefined || typeof row.id !== 'number') return missing;
    const assigned = {
      assigned_object_type: 'virtualization.vminterface',
      assigned_object_id: owner.object.id,
    };
    return toMatch({ kind: 'macAddress', id: row.id, row: { ...row, ...assigned } });
  }
}

/** Display names of the object types that have the sync's custom fields. */
const objectTypeLabels: Readonly<Record<string, string>> = {
  'virtualization.cluster': 'clusters',
  'dcim.device': 'devices',
  'virtualization.virtualmachine': 'virtual machines',
  'virtualization.vminterface': 'VM interfaces',
  'dcim.interface': 'device interfaces',
  'virtualization.virtualdisk': 'virtual disks',
  'ipam.ipaddress': 'IP addresses',
};
