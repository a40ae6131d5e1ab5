import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { formatNameList } from '../../../../base/format.ts';
import { plainText } from '../../../../base/text.ts';
import { guestLabel, ownName } from '../../../../contract/guestName.ts';
import {
  serversFirst,
  serversOfUser,
  usersOfServers,
} from '../../../../contract/model/storage/storageNeeds.ts';
import type { Effect } from '../../../../contract/operate/effects.ts';
import { type ExplainedFinding, toGuestSubject } from '../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { GuestFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { readHaOptions } from '../../facts/cluster/haOptions.ts';
import { storageUserMessages as messages } from './storageUserMessages.ts';

/** Names the guests that lose a storage when the guest that serves it goes down. */

/** A guest that serves storages, with the guests that depend on it. */
export interface StorageServer {
  readonly guest: GuestFacts;
  /** The storages through which they do. */
  readonly storages: readonly string[];
  /** In the order in which they can be shut down. */
  readonly users: readonly GuestFacts[];
}

const maxConcurrentReads = 8;
const maxNames = { value: 3, explanation: 20 };

/** Whether a guest may be running. The list has no status for the guests of an offline node. */
function isActive({ status }: GuestFacts): boolean {
  return status !== 'stopped' && status !== 'unknown';
}

/**
 * Returns a guest with its direct and indirect users, or `null` if it has none. Rejects with `HttpFailure`.
 *
 * @param isCounted selects the users. Default: those that are running.
 */
export async function readStorageServer(
  probe: ClusterProbe,
  vmid: number,
  isCounted: (user: GuestFacts) => boolean = isActive,
): Promise<StorageServer | null> {
  const served = await probe.servedStorages();
  const all = usersOfServers(served, [vmid]);
  if (all.length === 0) return null;
  const { guests } = await probe.facts();
  const guest = guests.get(vmid);
  const users = all.flatMap((user) => guests.get(user.vmid) ?? []).filter(isCounted);
  if (guest === undefined || users.length === 0) return null;
  return {
    guest,
    storages: served.flatMap((entry) => (entry.vmid === vmid && entry.users.length > 0 ? entry.storage : [])),
    users: serversFirst(users, (user) => serversOfUser(served, user.vmid)).reverse(),
  };
}

/** Returns the finding about a server's users. Default: that they will freeze. */
export function toUserFinding(
  { guest, storages, users }: StorageServer,
  format = messages.freeze,
): ExplainedFinding {
  const sorted = [...users].sort((a, b) => a.vmid - b.vmid);
  const finding = format.finding({
    guest: guestLabel(guest),
    storages: plainText(storages.join(', '), 120),
    names: formatNameList(
      sorted.map((user) => ownName(user) ?? guestLabel(user)),
      maxNames.value,
    ),
    users: formatNameList(sorted.map(guestLabel), maxNames.explanation),
  });
  return { ...finding, subject: toGuestSubject(guest) };
}

/**
 * Returns the warnings about the users of the guests that a change would stop or interrupt. Rejects with `HttpFailure`.
 *
 * @param stoppedVmids the guests that the same change stops first.
 */
export async function effectUserWarnings(
  probe: ClusterProbe,
  effects: readonly Effect[],
  {
    kind,
    vmid,
    node,
  }: { readonly kind: GuestFacts['kind'] | null; readonly vmid: number | null; readonly node: string | null },
  stoppedVmids: ReadonlySet<number> = new Set(),
): Promise<ExplainedFinding[]> {
  const has = (wanted: Effect['kind']): boolean => effects.some((effect) => effect.kind === wanted);
  if (has('takeNodeAway')) return nodeUserWarnings(probe, node ?? '', !has('bootNode'));
  const isInterrupted =
    has('restartGuest') ||
    effects.some((effect) => effect.kind === 'interruptGuest' && (effect.ifKind ?? kind) === kind);
  if (kind === null || vmid === null || node === null || !(has('stopGuest') || isInterrupted)) return [];
  const server = await readStorageServer(
    probe,
    vmid,
    (user) => isActive(user) && !stoppedVmids.has(user.vmid),
  );
  return confirmUsers(probe, server, has('stopGuest') ? messages.freeze : messages.freezeBriefly);
}

/** Returns the finding about a server's users, without the guests that have stopped since the cluster listed them. */
async function confirmUsers(
  probe: ClusterProbe,
  server: StorageServer | null,
  format = messages.freeze,
): Promise<ExplainedFinding[]> {
  if (server === null) return [];
  const active = new Set<GuestFacts>();
  await forEachBounded([server.guest, ...server.users], maxConcurrentReads, async (guest) => {
    const live =
      guest.node === null ? null : await orNull(probe.guestStatus(guest.node, guest.kind, guest.vmid));
    if (isActive({ ...guest, status: live?.status ?? guest.status })) active.add(guest);
  });
  const users = server.users.filter((user) => active.has(user));
  return active.has(server.guest) && users.length > 0 ? [toUserFinding({ ...server, users }, format)] : [];
}

/** Returns the warning about all users of a guest that will be deleted. Rejects with `HttpFailure`. */
export async function removalWarnings(probe: ClusterProbe, vmid: number): Promise<ExplainedFinding[]> {
  const server = await readStorageServer(probe, vmid, () => true);
  return server === null ? [] : [toUserFinding(server, messages.loseStorage)];
}

/**
 * Returns the warnings about the users of the guests that go down with a node. Rejects with `HttpFailure`.
 *
 * @param countsHaGuests whether the node's own HA guests count, because HA will try to start them elsewhere.
 */
export async function nodeUserWarnings(
  probe: ClusterProbe,
  node: string,
  countsHaGuests: boolean,
): Promise<ExplainedFinding[]> {
  const vmids = new Set((await probe.servedStorages()).map(({ vmid }) => vmid));
  if (vmids.size === 0) return [];
  const { guests, nodes } = await probe.facts();
  const servers = [...vmids]
    .flatMap((vmid) => guests.get(vmid) ?? [])
    .filter((guest) => guest.node === node && isActive(guest));
  if (servers.length === 0 || nodes.length < 2) return [];
  const migratesHaGuests = (await readHaOptions(probe.api))?.shutdownPolicy === 'migrate';
  const outlivesNode = (user: GuestFacts): boolean =>
    isActive(user) && (user.node !== node || (user.haState != null && (countsHaGuests || migratesHaGuests)));
  const warnings: ExplainedFinding[] = [];
  for (const { vmid, kind, haState } of servers) {
    const config =
      migratesHaGuests && haState != null && kind === 'qemu'
        ? await probe.guestConfig(node, kind, vmid)
        : null;
    // HA migrates the VM while it runs, unless a device or a disk of the node ties it down.
    if (config !== null && !isTiedToNode(config.values)) continue;
    warnings.push(...(await confirmUsers(probe, await readStorageServer(probe, vmid, outlivesNode))));
  }
  return warnings;
}

function isTiedToNode(config: Readonly<Record<string, string>>): boolean {
  return Object.entries(config).some(
    ([key, value]) => /^(?:hostpci|usb)\d+$/.test(key) || value.startsWith('/dev/'),
  );
}
