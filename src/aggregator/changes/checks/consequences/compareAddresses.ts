import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import type { GuestFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { type CheckResult, note, warning } from '../findings/checkResult.ts';
import { findCollision } from './addressCollisions.ts';
import { consequenceMessages as messages } from './consequenceMessages.ts';
import { type GuestTransition, readUnchanged } from './guestTransitions.ts';
import { type ClusterEffect, type GuestValues, type PreviewSources, toConsequence } from './proposal.ts';
import { addressField, staticAddresses } from './staticAddresses.ts';

/** Finds the MAC and static IP addresses that two guests will share. */

/** How many guests a preview reads itself, because the index does not have them yet. */
const maxLiveReads = 50;
const maxConcurrentReads = 8;

interface Address {
  /** In the notation of the address index. */
  readonly value: string;
  readonly isMac: boolean;
}

/** Compares each new address with those of existing guests, of earlier changes, and of a clone's source. */
export async function compareAddresses(
  transitions: readonly GuestTransition[],
  steps: readonly OperationStep[],
  probe: ClusterProbe,
  sources: PreviewSources,
): Promise<ClusterEffect[]> {
  const inherited = transitions.flatMap(inheritedAddresses);
  const claims = transitions.flatMap(claimsOf);
  if (claims.length === 0) return inherited;
  const { guests } = await probe.facts();
  const seesAllGuests = await probe.holdsPrivilege('/vms', 'VM.Audit');
  const hasNewAddress = claims.some(({ isNew }) => isNew);
  const existing = [...guests.values()].filter(
    ({ template, status }) => !template && (hasNewAddress || status !== 'stopped'),
  );
  const known = await readKnownAddresses(existing, new Set(claims.map(({ value }) => value)), probe, sources);
  for (const { vmid, before, after } of transitions) {
    const released = difference(before?.config, after.config).map(({ value }) => value);
    const kept = known.get(vmid)?.filter((value) => !released.includes(value));
    if (kept !== undefined) known.set(vmid, kept);
  }
  const count = existing.filter(({ vmid }) => !known.has(vmid)).length;
  const owners = groupBy(
    existing.flatMap((guest) => (known.get(guest.vmid) ?? []).map((value) => ({ value, guest }))),
    ({ value }) => value,
  );
  const claimsByValue = groupBy(claims, ({ value }) => value);
  const powerChanges = new Map(transitions.map(({ vmid, powerChange }) => [vmid, powerChange]));
  const keepsRunning = ({ vmid, status }: GuestFacts): boolean =>
    status !== 'stopped' && powerChanges.get(vmid) !== 'stop';
  const byVmid = new Map(transitions.map((guest) => [guest.vmid, guest]));
  const compare = async (claim: (typeof claims)[number]): Promise<ClusterEffect | []> => {
    const { value, isMac, isNew, guest } = claim;
    const address = isMac ? value.toUpperCase() : value;
    const code = isMac ? 'mac_in_use' : 'address_in_use';
    const field = isMac ? 'nics' : addressField(guest);
    const report = (finding: CheckResult) => toConsequence('address', guest.vmid, finding);
    const others = (owners.get(value) ?? []).flatMap((other) =>
      other.guest.vmid !== guest.vmid && (isNew || keepsRunning(other.guest)) ? other.guest : [],
    );
    const owner = others.find(keepsRunning) ?? others[0];
    const first = claimsByValue.get(value)?.[0] ?? claim;
    const earlier = first === claim ? undefined : first.guest;
    const rival = owner ?? earlier;
    if (rival !== undefined) {
      // The check of a start reports its own risk.
      const other = isNew && !isMac && (byVmid.get(rival.vmid) ?? (await readUnchanged(owner, probe, true)));
      const risk = other && (await findCollision(value, [guest, other], steps, probe));
      const format = owner === undefined ? messages.addressRepeated : messages.addressInUse;
      return report(warning(code, risk || format.finding({ guest: guestLabel(rival), address }), field));
    }
    if (isNew && !seesAllGuests)
      return report(note('addresses_unchecked', messages.addressesHidden.finding({ address }), field));
    return count === 0
      ? []
      : report(note('addresses_unchecked', messages.addressesUnchecked.finding({ address, count }), field));
  };
  const conflicts: ClusterEffect[] = [];
  for (const claim of claims) conflicts.push(...[await compare(claim)].flat());
  return [...inherited, ...conflicts];
}

/** Returns the addresses by VMID. The newest guests are the likeliest duplicates, and the last to be indexed. */
async function readKnownAddresses(
  guests: readonly GuestFacts[],
  claimed: ReadonlySet<string>,
  probe: ClusterProbe,
  sources: PreviewSources,
): Promise<Map<number, readonly string[]>> {
  const known = new Map((await sources.readAddresses()).map(({ vmid, addresses }) => [vmid, addresses]));
  // The index also has the addresses of disconnected devices.
  const due = guests.filter(({ vmid }) => known.get(vmid)?.some((value) => claimed.has(value)) ?? true);
  await forEachBounded(due.slice(-maxLiveReads), maxConcurrentReads, async (guest) => {
    const config = (await readUnchanged(guest, probe, true))?.after.config;
    if (config == null) return;
    const configured = new Set(allAddressesOf(config).map(({ value }) => value));
    const reported = known.get(guest.vmid)?.filter((value) => !configured.has(value)) ?? [];
    known.set(guest.vmid, [...addressesOf(config).map(({ value }) => value), ...reported]);
  });
  return known;
}

/** Returns the addresses that a guest gets, and those that it begins to use because it starts. */
function claimsOf(guest: GuestTransition) {
  const { before, after, sourceConfig, powerChange } = guest;
  const added = new Set(difference(after.config, before?.config ?? sourceConfig).map(({ value }) => value));
  return addressesOf(after.config ?? {})
    .map((address) => ({ ...address, guest, isNew: added.has(address.value) }))
    .filter(({ isNew }) => isNew || powerChange === 'start');
}

/** Proxmox gives a clone new MAC addresses, but keeps its IP addresses. */
function inheritedAddresses({ vmid, sourceConfig, after }: GuestTransition): ClusterEffect[] {
  if (sourceConfig === undefined) return [];
  const hosts = ipAddresses(sourceConfig).map(({ host }) => host);
  return ipAddresses(after.config ?? {})
    .filter(({ host }) => hosts.includes(host))
    .map(({ cidr }) =>
      toConsequence(
        'address',
        vmid,
        warning('address_inherited', messages.addressInherited.finding({ address: cidr }), 'template_vmid'),
      ),
    );
}

function ipAddresses(config: GuestValues) {
  return staticAddresses(Object.entries(config).map(([key, after]) => ({ key, before: null, after })));
}

/** Returns the addresses of the connected network devices. */
function addressesOf(values: GuestValues): Address[] {
  const isConnected = (key: string): boolean =>
    parsePropertyString(values[key.replace('ipconfig', 'net')] ?? '').pairs.get('link_down') !== '1';
  return allAddressesOf(
    Object.fromEntries(
      Object.entries(values).filter(([key]) => /^(?:net|ipconfig)\d+$/.test(key) && isConnected(key)),
    ),
  );
}

function allAddressesOf(config: GuestValues): Address[] {
  return [
    ...ipAddresses(config).map(({ host }) => ({ value: host, isMac: false })),
    ...parseNics(config).flatMap(({ mac }) =>
      mac === null ? [] : { value: mac.toLowerCase(), isMac: true },
    ),
  ];
}

/** Returns the addresses that only the first configuration has. */
function difference(
  config: GuestValues | null | undefined,
  other: GuestValues | null | undefined,
): Address[] {
  const others = new Set(addressesOf(other ?? {}).map(({ value }) => value));
  return addressesOf(config ?? {}).filter(({ value }) => !others.has(value));
}
