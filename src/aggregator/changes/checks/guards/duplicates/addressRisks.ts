import { forEachBounded } from '../../../../../base/forEachBounded.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { Effect } from '../../../../../contract/operate/effects.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../../http/orNull.ts';
import type { GuestAddress } from '../../../../../pve/api/paths.ts';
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
  const index = probe.api.staticAddresses?.();
  if (!starts || index === undefined || kind === null || vmid === null || node === null) return [];
  const read = async (guest: GuestAddress): Promise<NetworkAddress[]> => {
    const config = await orNull(probe.guestConfig(guest.node, guest.kind, guest.vmid));
    if (config === null) return [];
    const values = { ...config.values, digest: config.digest };
    index.record(guest, values);
    return networkAddressesOf(guest.kind, values);
  };
  const isRunning = async (guest: GuestAddress): Promise<boolean> =>
    (await orNull(probe.guestStatus(guest.node, guest.kind, guest.vmid)))?.status === 'running';
  const own = (status ?? 'stopped') === 'stopped' ? await read({ kind, vmid, node }) : [];
  if (own.length === 0 || (status == null && (await isRunning({ kind, vmid, node })))) return [];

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
  await forEachBounded(unread, maxConcurrentReads, async (guest) => void (await read(guest)));
  const risks: ExplainedFinding[] = [];
  for (const { key, address, bridge } of own) {
    const users = index.usersOf(key);
    for (const guest of others.filter((other) => users.includes(other.vmid)))
      if (
        (await isRunning(guest)) &&
        (await read(guest)).some((used) => used.key === key) &&
        (guest.node === node || !(await isLocalBridge(probe.api, node, bridge)))
      )
        risks.push(messages.addressTaken.finding({ guest: guestLabel(guest), address, bridge }));
  }
  return risks;
}
