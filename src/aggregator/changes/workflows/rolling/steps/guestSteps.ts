import { guestLabel } from '../../../../../contract/guestName.ts';
import { serversFirst, serversOfUser } from '../../../../../contract/model/storage/storageNeeds.ts';
import { summarize } from '../../../../../ha/localResources/checkPlacement.ts';
import type { PlacementFinding } from '../../../../../ha/localResources/placementQuery.ts';
import { readHaOptions } from '../../../facts/cluster/haOptions.ts';
import { assessMigration, blockersOf, findingsOf } from '../../operations/migrationTargets.ts';
import { isRisk } from '../../operations/targetRanking.ts';
import { startOperation } from '../childOperation.ts';
import { busyNodeWaitReason, type GateInput, healthWaitReasons, outageWaitReason } from '../gates.ts';
import { isInMaintenance, type LiveState, readActiveVmids } from '../liveState.ts';
import { maintenanceReason } from '../maintenanceMode.ts';
import { planGuests, restartKey } from '../planGuests.ts';
import { gateMessages, rollingMessages as messages, previewMessages } from '../rollingMessages.ts';
import { type GuestState, guestParams, type NodeState, scheduleSteps } from '../rollingState.ts';
import { readGateInput, type Step, type StepContext, type StepResult } from '../stepContext.ts';
import { explainFullDisk } from '../updateChecks.ts';
import { pauseIfPersistent, type WaitReason, waitFor } from '../waitReason.ts';
import { shutDownUser, startUser } from './userSteps.ts';

/** The steps that move, stop and bring back the guests of a node. They use each guest's current location. */

/** How long an idle HA may take to bring a guest back. After that, a rule or rebalancing is keeping it elsewhere. */
const haReturnTimeoutMs = 2 * 60_000;

/** Checks the preconditions, and drops the previewed guests that are no longer running on the node. */
export const check: Step = async (context) => {
  const waitReason = await outageWaitReason(await readGateInput(context));
  if (waitReason !== null) return waitReason;
  const fullDisk = explainFullDisk(await context.cluster.readUpdates(context.node.name), context.state.mode);
  if (fullDisk !== null) return pauseIfPersistent(fullDisk);
  const active = await readActiveVmids(context.cluster.api, context.node.name);
  context.node.guests = context.node.guests.filter(({ vmid }) => active.has(vmid));
  return { kind: 'done' };
};

/** Migrates the guests one at a time. Each goes to its previewed target, unless that is no longer possible. */
export const drain: Step = async (context) => {
  const { cluster, state, node } = context;
  const input = await readGateInput(context);
  const [waitReason] = await healthWaitReasons(input);
  if (waitReason !== undefined) return waitReason;
  const active = await readActiveVmids(cluster.api, node.name);
  recordDepartures(node, input.liveState, active);
  const unplanned = [...active].filter((vmid) => !node.guests.some((guest) => guest.vmid === vmid));
  if (unplanned.length > 0) return replan(context, unplanned);
  const remainingGuests = node.guests.filter(({ vmid }) => active.has(vmid));
  const unaccepted = remainingGuests.find(
    (guest) => guest.downtime === 'restart' && !state.accepted.includes(restartKey(guest)),
  );
  if (unaccepted !== undefined)
    return pauseIfPersistent(
      messages.restartNotPreviewed.message(guestParams(unaccepted)),
      restartKey(unaccepted),
    );
  const guest = remainingGuests.find(({ action }) => action === 'migrate');
  if (guest?.target == null) return finishDrain(context, input.liveState, remainingGuests);
  const findings = await checkTarget(input, guest, node.name, guest.target);
  if (!Array.isArray(findings)) return findings;
  if (blockersOf(findings).length > 0) return replan(context, [guest.vmid]);
  const risks = findings.filter(isRisk);
  const riskKey = `risk ${guest.vmid} ${guest.target}`;
  if (risks.length > 0 && !state.acceptsRisks && !state.accepted.includes(riskKey))
    return pauseIfPersistent(
      messages.newRisk.message({ ...guestParams(guest), node: guest.target, reason: summarize(risks) }),
      riskKey,
    );
  return migrate(context, guest, guest.target, 'evacuating');
};

/** Shuts down the guests that cannot move. It comes last before the reboot, so that their downtime is short. */
export const stopGuests: Step = async (context) => {
  const { cluster, node } = context;
  const input = await readGateInput(context);
  const active = await readActiveVmids(cluster.api, node.name);
  recordDepartures(node, input.liveState, active);
  return (await shutDownNext(context, input, node.guests, active)) ?? { kind: 'done' };
};

/** Shuts down the first of these guests that is running and may be shut down. Returns `null` if there is none. */
export async function shutDownNext(
  context: StepContext,
  input: GateInput,
  guests: readonly GuestState[],
  active: ReadonlySet<number>,
): Promise<StepResult | null> {
  const { cluster, state, node } = context;
  const isDue = ({ vmid, action }: GuestState): boolean =>
    action === 'shutdown' && active.has(vmid) && state.allowedShutdowns.includes(vmid);
  const next = guests.find(isDue);
  if (next === undefined) return null;
  const served = await input.liveState.probe.servedStorages();
  // The users of its storages go first, even if their turn would come later.
  const guest =
    node.guests.find((other) => isDue(other) && serversOfUser(served, other.vmid).includes(next.vmid)) ??
    next;
  const waitReason = (await busyNodeWaitReason(cluster, node.name)) ?? (await outageWaitReason(input));
  if (waitReason !== null) return waitReason;
  const userShutdown = await shutDownUser(context, input.liveState, guest);
  if (userShutdown !== null) return userShutdown;
  const message = messages.shuttingDown.message(guestParams(guest));
  return startOperation(
    context,
    { operation: 'shutdown', vmid: guest.vmid },
    message,
    trackGuestOperation(guest, 'evacuating'),
  );
}

/** Starts the guests that were shut down and the users of their storages, then migrates the others back. HA brings its own guests back. */
export const returnGuests: Step = async (context) => {
  const { cluster, node } = context;
  const input = await readGateInput(context);
  const [waitReason] = await healthWaitReasons(input);
  if (waitReason !== undefined) return waitReason;
  const active = await readActiveVmids(cluster.api, node.name);
  const locationOf = ({ vmid }: GuestState): string | null =>
    input.liveState.facts.guests.get(vmid)?.node ?? null;
  const isAwaitingReturn = ({ state }: GuestState): boolean =>
    state !== 'returned' && state !== 'not_returned';
  for (const guest of node.guests.filter(isAwaitingReturn))
    guest.state = resolveReturnState(guest, active.has(guest.vmid), locationOf(guest), node.name);
  const rank = ({ action }: GuestState): number => ['shutdown', 'migrate', 'ha'].indexOf(action);
  const served = await input.liveState.probe.servedStorages();
  const awaited = node.guests.filter(isAwaitingReturn).sort((a, b) => rank(a) - rank(b));
  const [guest] = serversFirst(awaited, ({ vmid, action }) =>
    action === 'shutdown' ? serversOfUser(served, vmid) : [],
  );
  const userStart = awaited.some(({ action }) => action === 'shutdown')
    ? null
    : await startUser(context, input.liveState);
  if (userStart !== null) return userStart;
  if (guest === undefined) return { kind: 'done' };
  const params = { ...guestParams(guest), node: node.name };
  const location = locationOf(guest) ?? node.name;
  if (location === node.name)
    return startOperation(
      context,
      { operation: 'start', vmid: guest.vmid },
      messages.starting.message(params),
      trackGuestOperation(guest, 'returning'),
    );
  if (guest.action === 'ha') {
    if (cluster.clock.now() - (context.step.startedMs ?? 0) < haReturnTimeoutMs)
      return waitFor(messages.haReturning.message(params));
    guest.state = 'not_returned';
    return { kind: 'replanned' };
  }
  const findings = await checkTarget(input, guest, location, node.name);
  if (!Array.isArray(findings)) return findings;
  // The storages of a node that has just booted may not be reported yet.
  const blockers = findings.filter(
    (found) => found.level === 'blocker' || (isRisk(found) && found.topic === 'storageState'),
  );
  if (blockers.length > 0)
    return pauseIfPersistent(messages.cannotReturn.message({ ...params, reason: summarize(blockers) }));
  return migrate(context, guest, node.name, 'returning');
};

/**
 * Returns a guest's state in the return step. The run starts only the guests that it has shut down. Any other stopped
 * guest is listed as a leftover.
 */
function resolveReturnState(
  guest: GuestState,
  isActive: boolean,
  location: string | null,
  node: string,
): GuestState['state'] {
  if (isActive) return 'returned';
  if (location === null) return 'not_returned';
  if (location !== node) return 'evacuated';
  return guest.action === 'shutdown' && guest.state !== 'pending' ? 'evacuated' : 'not_returned';
}

/** Records which guests have left the node or have been shut down, and drops those that a user has stopped or deleted. */
export function recordDepartures(node: NodeState, { facts }: LiveState, active: ReadonlySet<number>): void {
  node.guests = node.guests.filter((guest) => {
    if (active.has(guest.vmid)) return true;
    const location = facts.guests.get(guest.vmid)?.node ?? null;
    // Keep HA guests that look stopped. HA migrates them on its own, and a container is stopped during migration.
    if (location === node.name && guest.state === 'pending') return guest.action === 'ha';
    if (location !== node.name) guest.target = location;
    guest.state = 'evacuated';
    return location !== null;
  });
}

/** Replans the guests that are new on the node or whose migration target is no longer valid. */
async function replan({ cluster, state, node }: StepContext, vmids: readonly number[]): Promise<StepResult> {
  const { guests, undetermined } = await planGuests(cluster, node.name, state.acceptsRisks);
  for (const vmid of vmids) {
    const planned = guests.find((guest) => guest.vmid === vmid);
    const previous = node.guests.find((guest) => guest.vmid === vmid);
    if (planned === undefined || (planned.action === 'migrate' && planned.target === previous?.target)) {
      // The cluster's resource list can be ten seconds behind the node.
      const guest = undetermined.find((other) => other.vmid === vmid) ?? previous;
      const params = guest === undefined ? { guest: guestLabel({ vmid }), vmid } : guestParams(guest);
      return pauseIfPersistent(
        previewMessages.guestTargetUnknown.message({
          ...params,
          node: node.name,
          reason: guest?.reason ?? '',
        }),
      );
    }
    if (planned.action === 'shutdown' && !state.allowedShutdowns.includes(vmid))
      return pauseIfPersistent(
        messages.shutdownNotAllowed.message({
          ...guestParams(planned),
          node: node.name,
          reason: planned.reason ?? '',
        }),
      );
    node.guests = [...node.guests.filter((guest) => guest !== previous), planned];
  }
  return { kind: 'replanned' };
}

/** Schedules the steps for the guests that are still running on the node. */
async function finishDrain(
  context: StepContext,
  liveState: LiveState,
  remainingGuests: readonly GuestState[],
): Promise<StepResult> {
  if (remainingGuests.some(({ action }) => action === 'shutdown')) scheduleSteps(context.node, 'stop_guests');
  const awaitsHa =
    context.node.isMaintenanceRequested && remainingGuests.some(({ action }) => action === 'ha');
  if (awaitsHa || (await lacksMaintenanceMode(context, liveState)))
    scheduleSteps(context.node, 'enter_maintenance', 'leave_maintenance');
  return { kind: 'done' };
}

/** Returns whether the node needs maintenance mode and is not in it. */
export async function lacksMaintenanceMode(
  { cluster, state, node }: StepContext,
  liveState: LiveState,
): Promise<boolean> {
  return (
    !isInMaintenance(liveState, node.name) &&
    maintenanceReason(node, state.mode, liveState.facts, await readHaOptions(cluster.api)) !== null
  );
}

/** Runs the placement check for one target. Returns a wait reason if the guest is locked or the target is going down. */
async function checkTarget(
  { cluster, liveState }: GateInput,
  guest: GuestState,
  node: string,
  target: string,
): Promise<PlacementFinding[] | WaitReason> {
  const { vmid, kind } = guest;
  const { lock, targets } = await assessMigration(
    cluster.api,
    { vmid, kind, node, status: 'running' },
    { probe: liveState.probe, target },
  );
  if (lock !== null) return waitFor(messages.guestLocked.message({ ...guestParams(guest), lock }));
  return targets.some(({ query }) => query.target.outage === 'shuttingDown')
    ? waitFor(gateMessages.nodeShuttingDown.message({ node: target }))
    : targets.flatMap((candidate) => findingsOf(candidate));
}

function migrate(
  context: StepContext,
  guest: GuestState,
  target: string,
  state: GuestState['state'],
): Promise<StepResult> {
  const message = messages.migrating.message({ ...guestParams(guest), node: target });
  return startOperation(
    context,
    { operation: 'migrate', vmid: guest.vmid, options: { target } },
    message,
    trackGuestOperation(guest, state),
  );
}

function trackGuestOperation(guest: GuestState, state: GuestState['state']): (runUuid: string) => void {
  return (runUuid) => {
    guest.state = state;
    guest.operation_run_uuid = runUuid;
  };
}
