import { groupBy } from '../../../base/groupBy.ts';
import { parsePropertyString } from '../../../base/propertyString.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import type { Consequence } from '../../../contract/operate/consequences.ts';
import { parseNics } from '../../../pve/guestConfig.ts';
import { note, warning } from '../preflight/findings.ts';
import type { GuestFacts } from '../probe/clusterFacts.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import { consequenceMessages as messages } from './consequenceMessages.ts';
import type { GuestTransition } from './guestTransitions.ts';
import { type GuestValues, type PreviewSources, toConsequence } from './proposal.ts';
import { addressField, staticAddresses } from './staticAddresses.ts';

/** Finds the MAC and static IP addresses that two guests will share. */

interface Address {
  /** In the notation of the address index. */
  readonly value: string;
  readonly isMac: boolean;
}

/** Compares each new address with those of existing guests, of earlier changes, and of a clone's source. */
export async function compareAddresses(
  transitions: readonly GuestTransition[],
  probe: ClusterProbe,
  sources: PreviewSources,
): Promise<Consequence[]> {
  const inherited = transitions.flatMap(inheritedAddresses);
  const claims = transitions.flatMap(claimsOf);
  if (claims.length === 0) return inherited;
  const { guests } = await probe.facts();
  const seesAllGuests = await probe.holdsPrivilege('/vms', 'VM.Audit');
  const known = new Map((await sources.readAddresses()).map(({ vmid, addresses }) => [vmid, addresses]));
  for (const { vmid, before, after } of transitions) {
    const released = difference(before?.config, after.config).map(({ value }) => value);
    const kept = known.get(vmid)?.filter((value) => !released.includes(value));
    if (kept !== undefined) known.set(vmid, kept);
  }
  const existing = [...guests.values()].filter(({ template }) => !template);
  const count = existing.filter(({ vmid }) => !known.has(vmid)).length;
  const owners = groupBy(
    existing.flatMap((guest) => (known.get(guest.vmid) ?? []).map((value) => ({ value, guest }))),
    ({ value }) => value,
  );
  const claimsByValue = groupBy(claims, ({ value }) => value);
  const powerChanges = new Map(transitions.map(({ vmid, powerChange }) => [vmid, powerChange]));
  const keepsRunning = ({ vmid, status }: GuestFacts): boolean =>
    status !== 'stopped' && powerChanges.get(vmid) !== 'stop';
  const conflicts = claims.flatMap((claim) => {
    const { value, isMac, isNew, guest } = claim;
    const address = isMac ? value.toUpperCase() : value;
    const code = isMac ? 'mac_in_use' : 'address_in_use';
    const field = isMac ? 'nics' : addressField(guest);
    const report = (finding: PlanFinding) => toConsequence('address', guest.vmid, finding);
    const owner = owners
      .get(value)
      ?.find((other) => other.guest.vmid !== guest.vmid && (isNew || keepsRunning(other.guest)));
    if (owner !== undefined)
      return report(warning(code, messages.addressInUse({ guest: guestLabel(owner.guest), address }), field));
    const first = claimsByValue.get(value)?.[0] ?? claim;
    if (first !== claim)
      return report(
        warning(code, messages.addressRepeated({ guest: guestLabel(first.guest), address }), field),
      );
    if (!isNew) return [];
    if (!seesAllGuests)
      return report(note('addresses_unchecked', messages.addressesHidden({ address }), field));
    return count === 0
      ? []
      : report(note('addresses_unchecked', messages.addressesUnchecked({ address, count }), field));
  });
  return [...inherited, ...conflicts];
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
function inheritedAddresses({ vmid, sourceConfig, after }: GuestTransition): Consequence[] {
  if (sourceConfig === undefined) return [];
  const hosts = ipAddresses(sourceConfig).map(({ host }) => host);
  return ipAddresses(after.config ?? {})
    .filter(({ host }) => hosts.includes(host))
    .map(({ cidr }) =>
      toConsequence(
        'address',
        vmid,
        warning('address_inherited', messages.addressInherited({ address: cidr }), 'template_vmid'),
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
  const config = Object.fromEntries(
    Object.entries(values).filter(([key]) => /^(?:net|ipconfig)\d+$/.test(key) && isConnected(key)),
  );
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
