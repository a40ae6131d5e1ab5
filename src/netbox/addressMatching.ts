import { hostOf } from './addressObjects.ts';
import { isBetween, parseNetwork } from './ipNetworks.ts';
import { found, type Match, missing } from './match.ts';
import type { MatchResults } from './matchResults.ts';
import { netboxChangeMessages } from './netboxChangeMessages.ts';
import { netboxFindingMessages } from './netboxFindingMessages.ts';
import { recordedOwnership } from './ownership.ts';
import { assigneeOf, fieldOf, type ActualObject, type ActualObjects, textOf } from './present.ts';
import { VrfChoice, type VrfId, vrfOf } from './vrfChoice.ts';
import { owned, type DesiredObject, type DesiredObjects } from './wanted.ts';

/** Roles of addresses that several hosts use. */
const sharedRoles: readonly unknown[] = ['anycast', 'vip', 'vrrp', 'hsrp', 'glbp', 'carp'];

/** Matches the addresses that nodes and guests report with NetBox's IPAM. Interfaces must be matched first. */
export class AddressMatching {
  readonly #desired: DesiredObjects;
  readonly #actual: ActualObjects;
  readonly #matching: MatchResults;
  readonly #vrfs: VrfChoice;
  /** VRF of each wanted address that is created or moved to a VRF. */
  readonly #chosen = new Map<string, VrfId>();
  /** Labels of the interfaces that get an address in this plan, by VRF and host. */
  readonly #holders = new Map<string, string>();

  constructor(desired: DesiredObjects, actual: ActualObjects, matching: MatchResults) {
    this.#desired = desired;
    this.#actual = actual;
    this.#matching = matching;
    this.#vrfs = new VrfChoice(actual);
  }

  search(address: DesiredObject): Match {
    const host = hostOf(String(address.fields.address?.value));
    const card = this.#matching.objectOf(address.parent);
    const existing = this.#matching.subjects.evidence.addresses(host);
    const inPlace = existing.find(
      (object) =>
        card !== null &&
        fieldOf(object, 'assigned_object_id') === card.id &&
        fieldOf(object, 'assigned_object_type') === address.fields.assigned_object_type?.value,
    );
    if (inPlace !== undefined) return this.#inPlace(address, inPlace, existing);
    const vrf = this.#vrfs.choose(address, card, existing);
    if (vrf !== null && typeof vrf === 'object') return vrf;
    this.#chosen.set(address.key, vrf);
    const twins = existing.filter((object) => vrfOf(object) === vrf);
    const holder = this.#holders.get(`${vrf} ${host}`);
    const match = this.#elsewhere(address, twins, holder) ?? this.#unlisted(address, vrf);
    if (holder === undefined && match.state !== 'skipped')
      this.#holders.set(`${vrf} ${host}`, this.#desired.get(address.parent ?? '')?.label ?? address.label);
    return match;
  }

  /** Returns the VRF selected for an address, or `undefined` if its VRF does not change. */
  vrfOf(key: string): VrfId | undefined {
    return this.#chosen.get(key);
  }

  /** Returns the address with its VRF. A short host name is omitted if NetBox has the fully qualified one. */
  resolved(address: DesiredObject, object: ActualObject | null): DesiredObject {
    const vrf = this.#chosen.get(address.key);
    const { dns_name: dnsName, ...fields } = address.fields;
    const isQualified = object !== null && textOf(object, 'dns_name').startsWith(`${dnsName?.value}.`);
    return {
      ...address,
      fields: {
        ...fields,
        ...(dnsName === undefined || isQualified ? {} : { dns_name: dnsName }),
        ...(vrf == null ? {} : { vrf: owned(vrf) }),
      },
    };
  }

  /**
   * Matches an address that is already on its interface. It moves from the global table to a VRF that was configured
   * later, unless that VRF already contains it.
   */
  #inPlace(address: DesiredObject, object: ActualObject, existing: readonly ActualObject[]): Match {
    const vrf = vrfOf(object) === null ? this.#vrfs.configured(address) : undefined;
    if (typeof vrf === 'number' && !existing.some((other) => vrfOf(other) === vrf))
      this.#chosen.set(address.key, vrf);
    return this.#matching.linked(address, object);
  }

  /**
   * Matches an address that NetBox or this plan already has elsewhere in the same VRF. Returns `null` for a new
   * address.
   */
  #elsewhere(
    address: DesiredObject,
    twins: readonly ActualObject[],
    holder: string | undefined,
  ): Match | null {
    const shared = twins.find(
      (object) =>
        sharedRoles.includes(fieldOf(object, 'role')) ||
        fieldOf(object, 'assigned_object_type') === 'ipam.fhrpgroup',
    );
    if (shared !== undefined) return { state: 'skipped', why: netboxFindingMessages.sharedAddress.message() };
    const free = holder === undefined ? twins.find((object) => this.#isFree(object)) : undefined;
    if (free !== undefined) return this.#take(address, free);
    const [twin] = twins;
    if (twin === undefined && holder === undefined) return null;
    const assignee = twin === undefined ? null : assigneeOf(twin);
    const ownerName = holder ?? assignee?.name;
    const why =
      ownerName === undefined
        ? netboxFindingMessages.addressAssignedElsewhere.message()
        : netboxFindingMessages.addressAssigned.message({ owner: ownerName });
    const card = this.#matching.objectOf(address.parent);
    const isOnSameOwner =
      assignee !== null &&
      this.#matching.keyOf(assignee.kind, assignee.id) === this.#desired.subjectOf(address.key);
    const host = hostOf(String(address.fields.address?.value));
    const wasAttempted = card !== null && recordedOwnership(card)?.attempted?.includes(host) === true;
    // NetBox's API does not reveal whether it enforces unique addresses, so the write is attempted once.
    return isOnSameOwner || (wasAttempted && !this.#matching.options.adopts(address.key, false))
      ? { state: 'skipped', why }
      : { state: 'missing', rejectionRemark: why.text };
  }

  /** Whether an address is unassigned, or was assigned by the sync to an interface that no longer has it. */
  #isFree(object: ActualObject): boolean {
    const cardId = fieldOf(object, 'assigned_object_id');
    if (cardId === null) return true;
    const assignee = assigneeOf(object);
    if (assignee === null || this.#matching.ownership(object).origin === 'linked') return false;
    const owner = this.#actual.get(assignee.kind, assignee.id);
    if (owner !== undefined && this.#matching.subjects.orphanInfo(owner) !== null) return true;
    const cardKey = this.#matching.keyOf(
      assignee.kind === 'vm' ? 'vmInterface' : 'deviceInterface',
      Number(cardId),
    );
    if (cardKey !== null)
      return !this.#desired.has(`ipAddress:${hostOf(textOf(object, 'address'))}@${cardKey}`);
    const ownerKey = this.#matching.keyOf(assignee.kind, assignee.id);
    return this.#desired.get(ownerKey ?? '')?.whole.includes('vmInterface') === true;
  }

  /**
   * Claims an available address that has no user data or was adopted earlier. Any other address needs an adoption
   * decision.
   */
  #take(address: DesiredObject, object: ActualObject): Match {
    const { origin } = this.#matching.ownership(object);
    const isAssigned = fieldOf(object, 'assigned_object_id') !== null;
    if (
      (origin === 'created' && this.#matching.userData(object).length === 0) ||
      (origin === 'adopted' && isAssigned)
    )
      return found(object);
    const details = [textOf(object, 'status'), textOf(object, 'dns_name'), textOf(object, 'description')];
    const format =
      origin === 'created'
        ? netboxChangeMessages.originAddressEdited
        : netboxChangeMessages.originAddressEntered;
    const why = format({
      address: textOf(object, 'address'),
      details: details.filter((text) => text !== '').join(', '),
    });
    return this.#matching.options.adopts(address.key, true)
      ? { state: 'found', object, isAdopted: true, answered: why }
      : { state: 'question', object, why };
  }

  /** NetBox accepts no single address within a range that is marked as populated, such as a DHCP pool. */
  #unlisted(address: DesiredObject, vrf: VrfId): Match {
    const host = parseNetwork(String(address.fields.address?.value));
    const range = this.#actual
      .all('ipRange')
      .find(
        (object) =>
          fieldOf(object, 'mark_populated') === true &&
          vrfOf(object) === vrf &&
          isBetween(
            parseNetwork(textOf(object, 'start_address')),
            parseNetwork(textOf(object, 'end_address')),
            host,
          ),
      );
    return range === undefined
      ? missing
      : {
          state: 'skipped',
          why: netboxFindingMessages.addressInPopulatedRange.message({
            start: textOf(range, 'start_address'),
          }),
        };
  }
}
