import { type ActualObject, type ActualObjects, fieldOf, macsOf, textOf } from '../actual.ts';
import type { DesiredObject, DesiredObjects, SyncFinding } from '../desired/desired.ts';
import type { MatchResults } from '../matching/matchResults.ts';
import { MultiMap } from '../multiMap.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import type { Change } from './plan.ts';

/** Finds the disks, interfaces and addresses in NetBox that their guests no longer have. */

/** The parts that can become obsolete, children first, with their owner field. */
const partDefinitions = {
  ipAddress: { owner: 'assigned_object_id', reason: netboxChangeMessages.notReported() },
  disk: { owner: 'virtual_machine', reason: netboxChangeMessages.notConfigured() },
  vmInterface: { owner: 'virtual_machine', reason: netboxChangeMessages.notConfigured() },
} as const;
type PartKind = keyof typeof partDefinitions;

export interface ObsoleteParts {
  readonly removals: readonly Change[];
  /** Notes about parts that are kept although Proxmox does not have them. */
  readonly notes: readonly SyncFinding[];
}

/**
 * Finds parts of guests that no longer exist in Proxmox. Only parts that the sync created and that hold no user data
 * are removed.
 */
export function findObsoleteParts(
  desired: DesiredObjects,
  actual: ActualObjects,
  matching: MatchResults,
): ObsoleteParts {
  const removals: Change[] = [];
  const notes: SyncFinding[] = [];
  const addresses = addressesByInterface(actual);
  for (const kind of ['ipAddress', 'disk', 'vmInterface'] as const)
    for (const object of actual.all(kind)) {
      const owner = matching.isClaimed(object) ? undefined : ownerOf(kind, object, desired, matching);
      if (owner === undefined || !isFullyReported(kind, object, owner, desired)) continue;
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
      const userData = [
        ...matching.userData(object),
        ...(kind === 'vmInterface' ? attachedData(object, addresses.get(object.id), actual, matching) : []),
      ];
      if (userData.length > 0)
        notes.push({
          cluster,
          label,
          ...netboxFindingMessages.preservedForUserData.message({ userData: userData.join(', ') }),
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
            partDefinitions[kind].reason,
            ...describeCascade(object, addresses.get(object.id), matching),
          ].join('; '),
          fields: [],
        });
    }
  return { removals, notes };
}

/** Groups the addresses of VM interfaces by interface ID. */
export function addressesByInterface(actual: ActualObjects): MultiMap<unknown, ActualObject> {
  const addresses = new MultiMap<unknown, ActualObject>();
  for (const address of actual.all('ipAddress'))
    if (fieldOf(address, 'assigned_object_type') === 'virtualization.vminterface')
      addresses.add(fieldOf(address, 'assigned_object_id'), address);
  return addresses;
}

/** Whether an interface has addresses that were not read. Deleting the interface would delete them without a preview. */
export function hasUnloadedAddresses(nic: ActualObject, loadedAddresses: readonly ActualObject[]): boolean {
  const count = fieldOf(nic, 'count_ipaddresses');
  return typeof count !== 'number' || count > loadedAddresses.length;
}

function ownerOf(kind: PartKind, object: ActualObject, desired: DesiredObjects, matching: MatchResults) {
  if (kind === 'ipAddress' && fieldOf(object, 'assigned_object_type') !== 'virtualization.vminterface')
    return undefined;
  const id = Number(fieldOf(object, partDefinitions[kind].owner));
  return desired.get(matching.keyOf(kind === 'ipAddress' ? 'vmInterface' : 'vm', id) ?? '');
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
    !desired.isExcluded(address) && owner.identity?.hosts.some((host) => host.includes(':') === isV6) === true
  );
}

/** Lists the user data that NetBox would delete or unlink together with an interface. */
function attachedData(
  nic: ActualObject,
  addresses: readonly ActualObject[],
  actual: ActualObjects,
  matching: MatchResults,
): string[] {
  const hasUserAddress =
    hasUnloadedAddresses(nic, addresses) ||
    addresses.some(
      (address) =>
        matching.keyOf('ipAddress', address.id) === null &&
        (matching.ownership(address).origin !== 'created' || matching.userData(address).length > 0),
    );
  const hasChildInterfaces = actual
    .all('vmInterface')
    .some((other) => fieldOf(other, 'parent') === nic.id || fieldOf(other, 'bridge') === nic.id);
  return [
    ...(hasUserAddress ? [netboxChangeMessages.ipAddresses()] : []),
    ...(hasChildInterfaces ? [netboxChangeMessages.childInterfaces()] : []),
  ];
}

function describeCascade(
  object: ActualObject,
  addresses: readonly ActualObject[],
  matching: MatchResults,
): string[] {
  if (object.kind !== 'vmInterface') return [];
  const names = [
    ...macsOf(object),
    ...addresses
      .filter(({ id }) => matching.keyOf('ipAddress', id) === null)
      .map((address) => textOf(address, 'address')),
  ];
  return names.length === 0 ? [] : [netboxChangeMessages.alsoDeletes({ objects: names.join(', ') })];
}
