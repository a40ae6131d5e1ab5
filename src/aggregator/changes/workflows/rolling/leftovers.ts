import type { Message } from '../../../../base/messageCatalog.ts';
import { maintenanceCommand } from '../../../../contract/operate/maintenanceMode.ts';
import type { Leftover } from '../../../../contract/rolling/rollingUpdate.ts';
import { formatNames } from '../../../../ha/checks/formatNames.ts';
import { orNull } from '../../../../http/orNull.ts';
import { isNooutSet, readCephStatus, readOutdatedDaemons } from './cephGate.ts';
import { findGuestChanges, uncheckedLeftover } from './guestChanges.ts';
import {
  hasRebooted,
  isInMaintenance,
  type LiveState,
  type RollingCluster,
  readActiveVmids,
  readLiveState,
} from './liveState.ts';
import { rollingMessages as messages } from './rollingMessages.ts';
import {
  currentStep,
  type GuestState,
  guestParams,
  type NodeState,
  type RollingRunState,
} from './rollingState.ts';
import { nooutCommand } from './shellCommands.ts';

/** Finds changes that a rolling update has not reverted, such as maintenance mode or a Ceph flag. */

/**
 * Lists the changes of a run that have not been reverted. It compares the run's record with the live cluster. Anything
 * that cannot be read is listed as a possible leftover. For a run that has ended, it adds all other differences from
 * its start.
 *
 * @param cluster `null` if it is no longer configured.
 */
export async function findLeftovers(
  state: RollingRunState,
  cluster: RollingCluster | null,
): Promise<Leftover[]> {
  const liveState = cluster === null ? null : await orNull(readLiveState(cluster.api));
  // A node without quorum reports an outdated state.
  const live = liveState?.facts.quorate === true ? liveState : null;
  const leftovers: Leftover[] = [];
  if (state.noout !== null) {
    const isSet =
      cluster === null || live === null ? null : isNooutSet(await readCephStatus(cluster, live.facts));
    const message = (isSet === true ? messages.nooutStillSet : messages.nooutMayBeSet).message();
    // An unconfirmed request may still take effect.
    if (isSet !== false || (state.noout === 'requested' && currentStep(state)?.step.isManual === false))
      leftovers.push({ kind: 'ceph_flag', node: null, vmid: null, message, command: nooutCommand('unset') });
  }
  for (const node of state.nodes)
    if (node.steps.some(({ kind, startedMs }) => kind === 'drain' && startedMs !== null))
      leftovers.push(
        ...(await nodeLeftovers(node, cluster, live)),
        ...(await guestLeftovers(node, cluster, live)),
        ...userLeftovers(node, live),
      );
  if (state.result === null) return leftovers;
  if (cluster === null || live === null)
    return [...leftovers, uncheckedLeftover(null, messages.guestsUnchecked.message())];
  const changes = await findGuestChanges(state.initialGuests ?? [], cluster.api, live);
  const isListed = (change: Leftover): boolean =>
    leftovers.some(({ kind, vmid }) => kind === change.kind && vmid === change.vmid);
  return [
    ...leftovers,
    ...changes.filter((change) => !isListed(change)),
    ...(await cephLeftovers(state, cluster)),
  ];
}

async function cephLeftovers(
  { mode, usesCeph, nodes }: RollingRunState,
  cluster: RollingCluster,
): Promise<Leftover[]> {
  const daemons = mode === 'update' && usesCeph ? await readOutdatedDaemons(cluster) : [];
  return nodes.flatMap(({ name: node, reboot, steps }): Leftover | [] => {
    const wasUpdated = steps.some(({ kind, startedMs }) => kind === 'update' && startedMs !== null);
    if (!wasUpdated || reboot?.status === 'done') return [];
    if (daemons === null) return uncheckedLeftover(node, messages.cephVersionsUnchecked.message({ node }));
    const outdated = daemons.filter((daemon) => daemon.node === node);
    const [first] = outdated;
    if (first === undefined) return [];
    const message = messages.cephDaemonsOutdated.message({
      ...first,
      daemons: formatNames(outdated.map(({ name }) => name)),
    });
    return { kind: 'ceph_daemons', node, vmid: null, message, command: null };
  });
}

async function nodeLeftovers(
  node: NodeState,
  cluster: RollingCluster | null,
  live: LiveState | null,
): Promise<Leftover[]> {
  const params = { node: node.name };
  const leftovers: Leftover[] = [];
  const isRequested = node.reboot?.status === 'requested' || node.reboot?.status === 'overdue';
  if (isRequested && (cluster === null || (await hasRebooted(cluster, node)) !== true))
    leftovers.push({
      kind: 'node_down',
      ...params,
      vmid: null,
      message: messages.nodeDown.message(params),
      command: null,
    });
  const isConfirmed = live !== null && isInMaintenance(live, node.name);
  // HA takes up to two rounds to show a command that a user has just entered.
  const mayBePending = node.steps.some(
    ({ kind, state }) => kind === 'enter_maintenance' && state === 'active',
  );
  if (node.isMaintenanceRequested && (isConfirmed || live === null || mayBePending)) {
    const message = (isConfirmed ? messages.stillInMaintenance : messages.mayBeInMaintenance).message(params);
    leftovers.push({
      kind: 'maintenance',
      ...params,
      vmid: null,
      message,
      command: maintenanceCommand('disable', node.name),
    });
  }
  return leftovers;
}

function userLeftovers({ users = [] }: NodeState, live: LiveState | null): Leftover[] {
  return users.flatMap((user): Leftover | [] => {
    const found = live?.facts.guests.get(user.vmid);
    if (!user.isStopped || (live !== null && found?.status !== 'stopped')) return [];
    const node = found?.node ?? null;
    const format = node === null ? messages.userMayBeStopped : messages.guestStopped;
    const message = format.message({ ...guestParams(user), node: node ?? '' });
    return { kind: 'guest_stopped', node, vmid: user.vmid, message, command: null };
  });
}

async function guestLeftovers(
  node: NodeState,
  cluster: RollingCluster | null,
  live: LiveState | null,
): Promise<Leftover[]> {
  const guests = node.guests.filter(({ state }) => state !== 'returned');
  if (guests.length === 0) return [];
  const active =
    cluster === null || live === null ? null : await orNull(readActiveVmids(cluster.api, node.name));
  const toLeftover = ({ vmid }: GuestState, kind: Leftover['kind'], message: Message): Leftover => ({
    kind,
    node: node.name,
    vmid,
    message,
    command: null,
  });
  return guests.flatMap((guest) => {
    const params = { ...guestParams(guest), node: node.name };
    const wasAffected =
      guest.state !== 'pending' ||
      (guest.action === 'ha' && (node.isMaintenanceRequested || node.reboot !== null));
    const found = live?.facts.guests.get(guest.vmid);
    if (live !== null && found === undefined) return [];
    if (found?.node != null && found.node !== node.name)
      return toLeftover(
        guest,
        'guest_moved',
        messages.guestMoved.message({ ...params, current: found.node }),
      );
    if (!wasAffected || active?.has(guest.vmid) === true) return [];
    if (live === null && guest.action !== 'shutdown')
      return toLeftover(guest, 'guest_moved', messages.guestMayHaveMoved.message(params));
    const message = active === null ? messages.guestMayBeStopped : messages.guestStopped;
    return toLeftover(guest, 'guest_stopped', message.message(params));
  });
}
