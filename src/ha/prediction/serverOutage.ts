import { guestLabel, sidLabel } from '../../contract/guestName.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { FrozenGuest } from '../../contract/model/storage/ceph.ts';
import { usersOfServers } from '../../contract/model/storage/storageNeeds.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import { formatNames, sanitizeName } from '../checks/formatNames.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { sidOf } from './guestIds.ts';
import { storageOutageMessages as messages } from './predictionMessages.ts';

/** Predicts what happens to the users of a storage when the guest that serves it goes down with its node. */

type Snapshot = Pick<ClusterSnapshot, 'cluster' | 'guests'>;

/** A guest that cannot reach a storage, because its server is down or has lost a storage itself. */
interface CutOffGuest {
  readonly guest: Guest;
  readonly storage: string;
  readonly server: Guest;
}

/** Returns the running guests that serve a storage, and are on one of these nodes. */
export function serversOn({ cluster, guests }: Snapshot, nodes: ReadonlySet<string>): Guest[] {
  const served = cluster.checks?.servedStorages ?? [];
  if (served.length === 0) return [];
  const vmids = new Set(served.map(({ vmid }) => vmid));
  return guests.filter(
    ({ vmid, node, status }) => vmids.has(vmid) && nodes.has(node ?? '') && status !== 'stopped',
  );
}

/** Returns the guests that freeze while these servers are down. `keepsRunning` selects those that are up. */
export function frozenUsers(
  snapshot: Snapshot,
  servers: readonly Guest[],
  keepsRunning: (guest: Guest) => boolean,
): FrozenGuest[] {
  return findUsers(snapshot, servers)
    .filter(({ guest }) => keepsRunning(guest))
    .map(({ guest, storage, server }) => ({
      sid: sidOf(guest),
      name: guest.name,
      node: guest.node,
      storage,
      servedBy: guestLabel(server),
    }));
}

/** The users of the servers on failed nodes. */
export interface ServerFailure {
  readonly outcomes: ResourceOutcome[];
  /** Those on the remaining nodes whose server stays down. */
  readonly frozen: FrozenGuest[];
  /** Sentences about those whose server HA restarts. */
  readonly events: string[];
}

/** Corrects the outcomes of a node failure. HA does not know that one guest needs another. */
export function applyServerFailure(
  snapshot: Snapshot,
  downNodes: ReadonlySet<string>,
  outcomes: ResourceOutcome[],
): ServerFailure {
  const servers = serversOn(snapshot, downNodes);
  if (servers.length === 0) return { outcomes, frozen: [], events: [] };
  const recovering = new Set(outcomes.flatMap(({ sid, outcome }) => (outcome === 'recovers' ? sid : [])));
  const down = servers.filter((server) => !recovering.has(sidOf(server)));
  const bySid = (users: readonly CutOffGuest[]) => new Map(users.map((user) => [sidOf(user.guest), user]));
  const lost = bySid(findUsers(snapshot, down));
  const delayed = bySid(findUsers(snapshot, servers));
  const keepsRunning = ({ status, node }: Guest): boolean =>
    status === 'running' && !downNodes.has(node ?? '');
  const waiting = [...delayed].filter(([sid, { guest }]) => !lost.has(sid) && keepsRunning(guest));
  const lostStorages = new Map(
    (snapshot.cluster.checks?.servedStorages ?? []).flatMap(({ storage, vmid }) =>
      down.flatMap((server) => (server.vmid === vmid ? [[storage, server] as const] : [])),
    ),
  );
  const guests = new Map(snapshot.guests.map((guest) => [sidOf(guest), guest]));
  // An ISO image or a snippet is needed only for a start.
  const lostFile = (sid: string): Omit<CutOffGuest, 'guest'> | undefined =>
    guests.get(sid)?.localResources?.storages.flatMap(({ name }) => {
      const server = lostStorages.get(name);
      return server === undefined || sidOf(server) === sid ? [] : { storage: name, server };
    })[0];
  const paramsOf = ({ storage, server }: Omit<CutOffGuest, 'guest'>) => ({
    storage: sanitizeName(storage),
    server: guestLabel(server),
  });
  return {
    outcomes: outcomes.map((outcome): ResourceOutcome => {
      if (outcome.outcome !== 'recovers' && (outcome.outcome !== 'unknown' || outcome.to === null))
        return outcome;
      const cause = lost.get(outcome.sid) ?? lostFile(outcome.sid);
      if (cause !== undefined)
        return { ...outcome, outcome: 'fails', reason: messages.serverDown(paramsOf(cause)) };
      const wait = delayed.get(outcome.sid);
      return wait === undefined || outcome.outcome === 'unknown'
        ? outcome
        : { ...outcome, outcome: 'unknown', reason: messages.serverRestarts(paramsOf(wait)) };
    }),
    frozen: frozenUsers(snapshot, down, keepsRunning),
    events:
      waiting.length === 0
        ? []
        : [
            messages.guestsFreezeUntilRestart({
              count: waiting.length,
              guests: formatNames(waiting.map(([sid, { guest }]) => sidLabel(sid, guest.name))),
            }),
          ],
  };
}

function findUsers({ cluster, guests }: Snapshot, servers: readonly Guest[]): CutOffGuest[] {
  if (servers.length === 0) return [];
  const served = cluster.checks?.servedStorages ?? [];
  const byVmid = new Map(guests.map((guest) => [guest.vmid, guest]));
  // Each server is followed alone, because it can be the user of another one.
  const users = servers.flatMap(({ vmid }) => usersOfServers(served, [vmid]));
  return [...new Map(users.map((user) => [user.vmid, user])).values()].flatMap(
    ({ vmid, storage, server: serverVmid }) => {
      const guest = byVmid.get(vmid);
      const server = byVmid.get(serverVmid);
      return guest && server ? { guest, storage, server } : [];
    },
  );
}
