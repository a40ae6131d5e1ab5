import { isRecord } from '../../base/parseJson.ts';
import { type ActualObject, type ActualObjects, assigneeOf, fieldOf, textOf } from '../actual.ts';
import { hostOf } from '../desired/addressObjects.ts';
import { type DesiredObject, type DesiredObjects, ownedUntilEditedField } from '../desired/desired.ts';
import { type VrfId, VrfSelector, vrfOf } from '../desired/vrfSelector.ts';
import { isBetween, parseNetwork } from '../ipNetworks.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import { recordedOwnership } from '../reconcile/ownership.ts';
import { type Match, missing, toMatch } from './match.ts';
import type { MatchResults } from './matchResults.ts';

/** Matches the IP addresses of nodes and guests with those in NetBox. */

/** Roles of addresses that several hosts use. */
const sharedRoles: readonly unknown[] = ['anycast', 'vip', 'vrrp', 'hsrp', 'glbp', 'carp'];

/** Matches the addresses that nodes and guests report with NetBox's IPAM. Interfaces must be matched first. */
export class AddressMatching {
  readonly #desired: DesiredObjects;
  readonly #actual: ActualObjects;
  readonly #matching: MatchResults;
  readonly #vrfs: VrfSelector;
  /** The VRF of each desired address that is created or moved to a VRF. */
  readonly #selectedVrfs = new Map<string, VrfId>();
  /** Labels of the interfaces that get an address in this plan, by VRF and host. */
  readonly #assignees = new Map<string, string>();

  constructor(desired: DesiredObjects, actual: ActualObjects, matching: MatchResults) {
    this.#desired = desired;
    this.#actual = actual;
    this.#matching = matching;
    this.#vrfs = new VrfSelector(actual);
  }

  search(address: DesiredObject): Match {
    const host = hostOf(String(address.fields.address?.value));
    const nic = this.#matching.objectOf(address.parent);
    const existing = this.#matching.objectMatches.matchIndex.addresses(host);
    const assigned = existing.find(
      (object) =>
        nic !== null &&
        fieldOf(object, 'assigned_object_id') === nic.id &&
        fieldOf(object, 'assigned_object_type') === address.fields.assigned_object_type?.value,
    );
    if (assigned !== undefined) return this.#matchAssigned(address, assigned, existing);
    const vrf = this.#vrfs.choose(address, nic, existing);
    if (vrf !== null && typeof vrf === 'object') return vrf;
    this.#selectedVrfs.set(address.key, vrf);
    const duplicates = existing.filter((object) => vrfOf(object) === vrf);
    const assignedTo = this.#assignees.get(`${vrf} ${host}`);
    const match = this.#matchExisting(address, duplicates, assignedTo) ?? this.#matchNew(address, vrf);
    if (assignedTo === undefined && match.state !== 'skipped')
      this.#assignees.set(`${vrf} ${host}`, this.#desired.get(address.parent ?? '')?.label ?? address.label);
    return match;
  }

  /** Returns the VRF selected for an address, or `undefined` if its VRF does not change. */
  vrfOf(key: string): VrfId | undefined {
    return this.#selectedVrfs.get(key);
  }

  /** Returns the address with its VRF. A short host name is omitted if NetBox has the fully qualified one. */
  resolveAddress(address: DesiredObject, object: ActualObject | null): DesiredObject {
    const vrf = this.#selectedVrfs.get(address.key);
    const { dns_name: dnsName, ...fields } = address.fields;
    const isQualified = object !== null && textOf(object, 'dns_name').startsWith(`${dnsName?.value}.`);
    return {
      ...address,
      fields: {
        ...fields,
        ...(dnsName === undefined || isQualified ? {} : { dns_name: dnsName }),
        ...(vrf == null ? {} : { vrf: ownedUntilEditedField(vrf) }),
      },
    };
  }

  /**
   * Matches an address that is already on its interface. It moves from the global table to a VRF that was configured
   * later, unless that VRF already contains it.
   */
  #matchAssigned(address: DesiredObject, object: ActualObject, existing: readonly ActualObject[]): Match {
    const vrf = vrfOf(object) === null ? this.#vrfs.findConfigured(address) : undefined;
    if (typeof vrf === 'number' && !existing.some((other) => vrfOf(other) === vrf))
      this.#selectedVrfs.set(address.key, vrf);
    return this.#matching.matchExistingPart(address, object);
  }

  /**
   * Matches an address that NetBox or this plan already has elsewhere in the same VRF. Returns `null` for a new
   * address.
   */
  #matchExisting(
    address: DesiredObject,
    duplicates: readonly ActualObject[],
    assignedTo: string | undefined,
  ): Match | null {
    const shared = duplicates.find(
      (object) =>
        sharedRoles.includes(fieldOf(object, 'role')) ||
        fieldOf(object, 'assigned_object_type') === 'ipam.fhrpgroup',
    );
    if (shared !== undefined)
      return { state: 'skipped', reason: netboxFindingMessages.sharedAddress.message() };
    const available =
      assignedTo === undefined && !this.#desired.isProtected('ipAddress', address.key)
        ? duplicates.find((object) => this.#isAvailable(object))
        : undefined;
    if (available !== undefined) return this.#claim(address, available);
    const [duplicate] = duplicates;
    if (duplicate === undefined && assignedTo === undefined) return null;
    const assignee = duplicate === undefined ? null : assigneeOf(duplicate);
    const assignedNic = duplicate?.row.assigned_object;
    const owner =
      assignedTo ??
      (assignee && isRecord(assignedNic) ? `${assignee.name} ${assignedNic.name ?? ''}`.trim() : undefined);
    const reason =
      owner === undefined
        ? netboxFindingMessages.addressAssignedElsewhere.message()
        : netboxFindingMessages.addressAssigned.message({
            owner,
            nic: this.#desired.get(address.parent ?? '')?.label ?? address.label,
          });
    const nic = this.#matching.objectOf(address.parent);
    const isOnSameOwner =
      assignee !== null &&
      this.#matching.keyOf(assignee.kind, assignee.id) === this.#desired.subjectOf(address.key);
    const host = hostOf(String(address.fields.address?.value));
    const wasAttempted = nic !== null && recordedOwnership(nic)?.attempted?.includes(host) === true;
    // NetBox's API does not reveal whether it enforces unique addresses, so the write is attempted once.
    return isOnSameOwner || (wasAttempted && !this.#matching.options.shouldAdopt(address.key, false))
      ? { state: 'skipped', reason }
      : { state: 'missing', rejectionNote: reason.text };
  }

  /** Whether an address is unassigned, or was assigned by the sync to an interface that no longer has it. */
  #isAvailable(object: ActualObject): boolean {
    const nicId = fieldOf(object, 'assigned_object_id');
    if (nicId === null) return true;
    const assignee = assigneeOf(object);
    if (assignee === null || this.#matching.ownership(object).origin === 'linked') return false;
    const owner = this.#actual.get(assignee.kind, assignee.id);
    if (owner !== undefined && this.#matching.objectMatches.orphanInfo(owner) !== null) return true;
    const nicKind = assignee.kind === 'vm' ? 'vmInterface' : 'deviceInterface';
    const nicKey = this.#matching.keyOf(nicKind, Number(nicId));
    if (nicKey !== null)
      return !this.#desired.has(`ipAddress:${hostOf(textOf(object, 'address'))}@${nicKey}`);
    const ownerKey = this.#matching.keyOf(assignee.kind, assignee.id);
    return this.#desired.get(ownerKey ?? '')?.completeKinds.includes(nicKind) === true;
  }

  /**
   * Claims an available address that has no user data or was adopted earlier. Any other address needs an adoption
   * decision.
   */
  #claim(address: DesiredObject, object: ActualObject): Match {
    const { origin } = this.#matching.ownership(object);
    const isAssigned = fieldOf(object, 'assigned_object_id') !== null;
    if (
      (origin === 'created' && this.#matching.userData(object).length === 0) ||
      (origin === 'adopted' && isAssigned)
    )
      return toMatch(object);
    const details = [textOf(object, 'status'), textOf(object, 'dns_name'), textOf(object, 'description')];
    const format =
      origin === 'created'
        ? netboxChangeMessages.originEditedAddress
        : netboxChangeMessages.originManualAddress;
    const reason = format({
      address: textOf(object, 'address'),
      details: details.filter((text) => text !== '').join(', '),
    });
    return this.#matching.options.shouldAdopt(address.key, true)
      ? { state: 'found', object, isAdopted: true, adoptionOrigin: reason }
      : { state: 'possibleMatch', object, reason };
  }

  /** Skips a new address in a range that is marked as populated, such as a DHCP pool. NetBox would reject it. */
  #matchNew(address: DesiredObject, vrf: VrfId): Match {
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
          reason: netboxFindingMessages.addressInPopulatedRange.message({
            start: textOf(range, 'start_address'),
          }),
        };
  }
}
