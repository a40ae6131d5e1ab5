import { isNicKey } from '../../../../../base/deviceKeys.ts';
import { forEachBounded } from '../../../../../base/forEachBounded.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { Effect } from '../../../../../contract/operate/effects.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../../http/orNull.ts';
import type { GuestAddress } from '../../../../../pve/api/paths.ts';
import type { RawRow } from '../../../../../pve/values.ts';
import {
  isLocalBridge,
  type NetworkAddress,
  networkAddressesOf,
} from '../../../../collect/guestConfigs/staticAddressIndex.ts';
import type { GuestFacts } from '../../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { EffectSubject } from '../guardEffects.ts';
import { guardMessages as messages } from '../guardMessages.ts';

/** How many guests a check reads itself. In a larger cluster, it relies on the background reads. */
const maxLiveReads = 64;
const maxAgeMs = 60_000;
const maxConcurrentReads = 8;

/**
 * Returns a risk for each static address with which a stopped guest would join a running one on the same bridge and
 * VLAN. A guest that cannot be read is no risk, so that a start remains possible in an outage. Rejects with `HttpFailure`.
 */
export async function readAddressRisks(
  probe: ClusterProbe,
  effects: readonly Effect[],
  { kind, vmid, node, status }: EffectSubject & { readonly status?: string | null | undefined },
): Promise<ExplainedFinding[]> {
  const starts = effects.some((effect) => effect.kind === 'runGuest' && effect.connects !== true);
  if (!starts || kind === null || vmid === null || node === null) return [];
  if ((status ?? 'stopped') !== 'stopped' || probe.api.staticAddresses?.() === undefined) return [];
  const guest = { kind, vmid, node };
  const own = await readAddresses(probe, guest);
  if (own.length === 0 || (status == null && (await isRunning(probe, guest)))) return [];
  return findConflicts(probe, guest, own);
}

/** Like {@link readAddressRisks}, for the addresses that new settings give to a running guest at once. */
export async function readSettingAddressRisks(
  probe: ClusterProbe,
  guest: GuestAddress,
  before: RawRow,
  after: RawRow,
): Promise<ExplainedFinding[]> {
  const added = addressesTakenAtOnce(guest.kind, before, after);
  return added.length > 0 && (await isRunning(probe, guest)) ? findConflicts(probe, guest, added) : [];
}

/** Returns the addresses that a running guest gains. A VM takes a new one only when it boots, so only its reconnected devices count. */
export function addressesTakenAtOnce(
  kind: GuestAddress['kind'],
  before: RawRow,
  after: RawRow,
): NetworkAddress[] {
  const used = addressesIn(kind, before).map(({ key }) => key);
  const devices = Object.fromEntries(Object.entries(after).filter(([key]) => isNicKey(key)));
  return addressesIn(kind, { ...before, ...devices }).filter(({ key }) => !used.includes(key));
}

/** Whether a copy with the settings `after` still has a static address of its source. */
export function keepsAddress(kind: GuestAddress['kind'], source: RawRow, after: RawRow): boolean {
  const used = addressesIn(kind, source).map(({ key }) => key);
  return addressesIn(kind, after).some(({ key }) => used.includes(key));
}

/** Returns the static addresses in settings, which may lack the digest that marks a complete configuration. */
export function addressesIn(kind: GuestAddress['kind'], settings: RawRow): NetworkAddress[] {
  return networkAddressesOf(kind, { digest: '', ...settings });
}

async function readAddresses(probe: ClusterProbe, guest: GuestAddress): Promise<NetworkAddress[]> {
  const config = await orNull(probe.guestConfig(guest.node, guest.kind, guest.vmid));
  if (config === null) return [];
  const values = { ...config.values, digest: config.digest };
  probe.api.staticAddresses?.()?.record(guest, values);
  return networkAddressesOf(guest.kind, values);
}

async function isRunning(probe: ClusterProbe, { node, kind, vmid }: GuestAddress): Promise<boolean> {
  return (await orNull(probe.guestStatus(node, kind, vmid)))?.status === 'running';
}

async function findConflicts(
  probe: ClusterProbe,
  { vmid, node }: GuestAddress,
  own: readonly NetworkAddress[],
): Promise<ExplainedFinding[]> {
  const index = probe.api.staticAddresses?.();
  if (index === undefined) return [];
  const { guests, nodes } = await probe.facts();
  const online = new Set(nodes.flatMap(({ name, online }) => (online === false ? [] : name)));
  const others = [...guests.values()].flatMap((guest) =>
    guest.vmid !== vmid && !guest.template && guest.node !== null && online.has(guest.node)
      ? { ...guest, node: guest.node }
      : [],
  );
  const isOutdated = (guest: GuestFacts): boolean =>
    index.ageMs(guest.vmid) === Number.POSITIVE_INFINITY ||
    (others.length <= maxLiveReads && guest.status !== 'stopped' && index.ageMs(guest.vmid) > maxAgeMs);
  // The newest guests are the likeliest copies, and the last to be indexed.
  const unread = others.filter(isOutdated).slice(-maxLiveReads);
  await forEachBounded(unread, maxConcurrentReads, async (guest) => void (await readAddresses(probe, guest)));
  const risks: ExplainedFinding[] = [];
  for (const { key, address, bridge } of own) {
    const users = index.usersOf(key);
    for (const guest of others.filter((other) => users.includes(other.vmid)))
      if (
        (await isRunning(probe, guest)) &&
        (await readAddresses(probe, guest)).some((used) => used.key === key) &&
        (guest.node === node || !(await isLocalBridge(probe.api, node, bridge)))
      )
        risks.push(messages.addressTaken.finding({ guest: guestLabel(guest), address, bridge }));
  }
  return risks;
}
