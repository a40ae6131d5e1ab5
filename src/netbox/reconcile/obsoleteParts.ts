import {
  type ActualObject,
  type ActualObjects,
  assigneeOf,
  fieldOf,
  type InterfaceKind,
  interfaceOf,
  macsOf,
  textOf,
} from '../actual.ts';
import type { DesiredObject, DesiredObjects, SyncFinding } from '../desired/desired.ts';
import { linkNames } from '../desired/interfaceLinks.ts';
import type { MatchResults } from '../matching/matchResults.ts';
import { MultiMap } from '../multiMap.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import { ownsField } from './ownership.ts';
import type { Change } from './plan.ts';

/** Finds the disks, interfaces and addresses in NetBox that their guests and nodes no longer have. */

/** The reason for removing each kind of part. */
const removalReasons = {
  ipAddress: netboxChangeMessages.notReported(),
  disk: netboxChangeMessages.notConfigured(),
  vmInterface: netboxChangeMessages.notConfigured(),
  deviceInterface: netboxChangeMessages.notOnNode(),
} as const;
type PartKind = keyof typeof removalReasons;

export interface ObsoleteParts {
  readonly removals: readonly Change[];
  /** Notes about parts that are kept although Proxmox does not have them. */
  readonly notes: readonly SyncFinding[];
}

/**
 * Finds parts of guests and nodes that no longer exist in Proxmox. Only parts that the sync created and that are known to hold
 * no user data are removed.
 */
export function findObsoleteParts(
  desired: DesiredObjects,
  actual: ActualObjects,
  matching: MatchResults,
): ObsoleteParts {
  const removals: Change[] = [];
  const notes: SyncFinding[] = [];
  for (const kind of ['ipAddress', 'disk', 'vmInterface', 'deviceInterface'] as const) {
    const addresses = kind === 'ipAddress' || kind === 'disk' ? null : addressesByInterface(actual, kind);
    for (const object of actual.all(kind)) {
      const owner = matching.isClaimed(object) ? undefined : ownerOf(kind, object, desired, matching);
      if (owner === undefined || !isFullyReported(kind, object, owner, desired)) continue;
      const hasAddresses = addresses !== null && addresses.get(object.id).length > 0;
      if (
        desired.isProtected(kind, owner.key) ||
        (hasAddresses && desired.isProtected('ipAddress', owner.key))
      )
        continue;
      const name = textOf(object, kind === 'ipAddress' ? 'address' : 'name');
      const label = kind === 'ipAddress' ? `${name} on ${owner.label}` : `${owner.label} ${name}`;
      const { cluster } = owner;
      if (matching.ownership(object).origin !== 'created') {
        if (kind === 'disk')
          notes.push({
            cluster,
            label,
            ...netboxFindingMessages.diskNotInProxmox.message(),
          });
        continue;
      }
      const userData =
        addresses === null
          ? matching.userData(object)
          : interfaceUserData(object, addresses, actual, matching);
      const unmatchedAddresses = (addresses?.get(object.id) ?? []).filter(
        (address) => !matching.isClaimed(address),
      );
      const unlistedKinds = actual.unlistedKindsOf([object, ...unmatchedAddresses]);
      if (userData.length > 0)
        notes.push({
          cluster,
          label,
          ...netboxFindingMessages.preservedForUserData.message({ userData: userData.join(', ') }),
        });
      else if (unlistedKinds.length > 0)
        notes.push({
          cluster,
          label,
          ...netboxFindingMessages.preservedUnchecked.message({ kinds: unlistedKinds.join(', ') }),
        });
      else
        removals.push({
          action: 'remove',
          kind,
          key: `${kind}#${object.id}`,
          id: object.id,
          cluster,
          subject: desired.subjectOf(owner.key),
          label,
          reason: [
            owner.kind === 'deviceInterface' ? removalReasons.deviceInterface : removalReasons[kind],
            ...(addresses === null ? [] : describeCascade(object, addresses.get(object.id), matching)),
          ].join('; '),
          fields: [],
        });
    }
  }
  return { removals, notes };
}

/** Groups the addresses of one kind of interface by interface ID. */
export function addressesByInterface(
  actual: ActualObjects,
  kind: InterfaceKind = 'vmInterface',
): MultiMap<unknown, ActualObject> {
  const addresses = new MultiMap<unknown, ActualObject>();
  for (const address of actual.all('ipAddress'))
    if (interfaceOf(address)?.kind === kind) addresses.add(fieldOf(address, 'assigned_object_id'), address);
  return addresses;
}

/** Whether an interface has addresses that were not read. Deleting the interface would delete them without a preview. */
export function hasUnloadedAddresses(nic: ActualObject, loadedAddresses: readonly ActualObject[]): boolean {
  const count = fieldOf(nic, 'count_ipaddresses');
  return typeof count !== 'number' || count > loadedAddresses.length;
}

function ownerOf(kind: PartKind, object: ActualObject, desired: DesiredObjects, matching: MatchResults) {
  const owner = kind === 'ipAddress' ? interfaceOf(object) : assigneeOf(object);
  return owner === null ? undefined : desired.get(matching.keyOf(owner.kind, owner.id) ?? '');
}

/**
 * Whether the owner's list of such parts is complete. A guest that reports no IPv4 or no IPv6 address may be waiting
 * for DHCP or a router advertisement, so that address family is treated as unknown.
 */
function isFullyReported(
  kind: PartKind,
  object: ActualObject,
  owner: DesiredObject,
  desired: DesiredObjects,
): boolean {
  if (kind !== 'ipAddress') return owner.completeKinds.includes(kind);
  const address = textOf(object, 'address');
  const isV6 = address.includes(':');
  return (
    !desired.isExcluded(address) &&
    (owner.completeKinds.includes(kind) ||
      owner.identity?.hosts.some((host) => host.includes(':') === isV6) === true)
  );
}

/** Lists the user data that NetBox would delete or unlink together with an interface. */
function interfaceUserData(
  nic: ActualObject,
  addressesByNic: MultiMap<unknown, ActualObject>,
  actual: ActualObjects,
  matching: MatchResults,
): string[] {
  const addresses = addressesByNic.get(nic.id);
  const hasUserAddress =
    hasUnloadedAddresses(nic, addresses) ||
    addresses.some(
      (address) =>
        matching.keyOf('ipAddress', address.id) === null &&
        (matching.ownership(address).origin !== 'created' || matching.userData(address).length > 0),
    );
  const isKept = (child: ActualObject): boolean =>
    !matching.isClaimed(child) &&
    (matching.ownership(child).origin !== 'created' ||
      interfaceUserData(child, addressesByNic, actual, matching).length > 0);
  // The sync's own links are no obstacle, except that NetBox refuses to delete the parent of a remaining interface.
  const hasChildInterfaces = actual
    .all(nic.kind)
    .some((other) =>
      linkNames.some(
        (link) =>
          fieldOf(other, link) === nic.id &&
          (!ownsField(matching.ownership(other), other, link) || (link === 'parent' && isKept(other))),
      ),
    );
  return [
    ...matching.userData(nic),
    ...(hasUserAddress ? [netboxChangeMessages.ipAddresses()] : []),
    ...(hasChildInterfaces ? [netboxChangeMessages.childInterfaces()] : []),
  ];
}

function describeCascade(
  object: ActualObject,
  addresses: readonly ActualObject[],
  matching: MatchResults,
): string[] {
  const names = [
    ...macsOf(object),
    ...addresses
      .filter(({ id }) => matching.keyOf('ipAddress', id) === null)
      .map((address) => textOf(address, 'address')),
  ];
  return names.length === 0 ? [] : [netboxChangeMessages.alsoDeletes({ objects: names.join(', ') })];
}
