import type { Message } from '../../../../../base/messageCatalog.ts';
import type { NodeUpdates } from '../../../../../contract/model/updateStatus.ts';
import {
  type MaintenanceAction,
  maintenanceCommand,
  maintenanceOperations,
} from '../../../../../contract/operate/maintenanceMode.ts';
import { formatGuests, readBootGuests } from '../../../checks/guards/nodes/stoppedGuests.ts';
import { guardMove, guardReturns } from '../../../checks/guards/replicas/haMoves.ts';
import type { Refusal } from '../../../checks/guards/rules.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { canSwitchMaintenance } from '../../../facts/cluster/maintenanceApi.ts';
import { isBootStartPending, readRunningTasks, readUptime } from '../../../facts/cluster/nodeActivity.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { isNooutSet, needsCephRestart, readCephStatus, readOutdatedDaemons } from '../cephGate.ts';
import { releaseOperation, startOperation } from '../childOperation.ts';
import {
  busyNodeWaitReason,
  hasCriticalOrUnknownHealth,
  healthWaitReasons,
  outageWaitReason,
} from '../gates.ts';
import {
  hasRebooted,
  isInMaintenance,
  type LiveState,
  readActiveVmids,
  readLiveState,
} from '../liveState.ts';
import { guestsToStopFirst } from '../maintenanceMode.ts';
import { bootKey } from '../planGuests.ts';
import { gateMessages, rollingMessages as messages } from '../rollingMessages.ts';
import {
  guestParams,
  makeNooutManual,
  markMaintenanceSteps,
  nooutStepFor,
  scheduleSteps,
} from '../rollingState.ts';
import { rebootCommand, upgradeCommand } from '../shellCommands.ts';
import { readGateInput, type Step, type StepContext, type StepResult } from '../stepContext.ts';
import { explainStaleLists, runsIntendedKernel } from '../updateChecks.ts';
import { pauseIfPersistent, type WaitReason, waitFor } from '../waitReason.ts';
import { lacksMaintenanceMode, recordDepartures, shutDownNext } from './guestSteps.ts';

/** The steps that update and reboot a node, and switch its maintenance mode. */

/** A reboot that has not completed after this time pauses the run. */
const rebootOverdueMs = 15 * 60_000;

const maintenanceTexts = {
  enable: { instruction: messages.enableMaintenance, progress: messages.enablingMaintenance },
  disable: { instruction: messages.disableMaintenance, progress: messages.disablingMaintenance },
};

/** Enables maintenance mode, and waits until HA has moved its guests. */
export const enterMaintenance: Step = async (context) => {
  const { cluster, node } = context;
  const input = await readGateInput(context);
  const active = await readActiveVmids(cluster.api, node.name);
  recordDepartures(node, input.liveState, active);
  const shutdown = await shutDownNext(context, input, guestsToStopFirst(node, input.liveState.facts), active);
  if (shutdown !== null) return shutdown;
  if (isInMaintenance(input.liveState, node.name)) {
    node.isMaintenanceRequested = true;
    const guest = node.guests.find(({ vmid, action }) => action === 'ha' && active.has(vmid));
    if (guest !== undefined)
      return waitFor(messages.haMoving.message({ ...guestParams(guest), node: node.name }));
    return (await healthWaitReasons(input))[0] ?? { kind: 'done' };
  }
  const [waitReason] = await healthWaitReasons(input);
  if (waitReason !== undefined) return waitReason;
  for (const { vmid, action, target } of node.guests) {
    const refusal =
      action === 'ha' &&
      target !== null &&
      active.has(vmid) &&
      (await guardMove(input.liveState.probe, vmid, target));
    if (refusal) return waitForSafeMoves(node.name, refusal);
  }
  return switchMaintenance(context, input.liveState, 'enable');
};

/** Uses the API, or else asks a user. An update can bring the API, so the preview's choice is made again. */
async function switchMaintenance(
  context: StepContext,
  { probe }: LiveState,
  action: MaintenanceAction,
): Promise<StepResult> {
  const { node } = context;
  const params = { node: node.name };
  const texts = maintenanceTexts[action];
  const recordRequest = (): void => {
    node.isMaintenanceRequested = true;
  };
  const isManual = !(await canSwitchMaintenance(probe));
  markMaintenanceSteps(node, isManual);
  if (!isManual) {
    const operation = { operation: maintenanceOperations[action], ...params, options: {} };
    return startOperation(context, operation, texts.progress.message(params), recordRequest);
  }
  recordRequest();
  const command = maintenanceCommand(action, node.name);
  return { kind: 'manual', manual: { command, instruction: texts.instruction.message(params) } };
}

function waitForSafeMoves(node: string, { message: reason }: Refusal): WaitReason {
  return pauseIfPersistent(messages.maintenanceRefused.message({ node, reason }));
}

/** Disables maintenance mode. */
export const leaveMaintenance: Step = async (context) => {
  const { cluster, node, step } = context;
  const liveState = await readLiveState(cluster.api);
  if (isInMaintenance(liveState, node.name)) {
    const refusal = await guardReturns(liveState.probe, node.name);
    if (refusal !== null) return waitForSafeMoves(node.name, refusal);
    // If only the LRM still reports the mode, the operation has nothing to do.
    const hasLeft = liveState.facts.nodes.some(
      ({ name, maintenance }) => name === node.name && maintenance === false,
    );
    return hasLeft && !step.isManual
      ? waitFor(messages.disablingMaintenance.message({ node: node.name }))
      : switchMaintenance(context, liveState, 'disable');
  }
  node.isMaintenanceRequested = false;
  return { kind: 'done' };
};

/**
 * Waits until a user has installed the updates. The API cannot show that dpkg has finished, for example with the
 * initramfs, so the run verifies the result only after a confirmation.
 */
export const update: Step = async (context) => {
  const { cluster, state, node } = context;
  const manual = {
    command: upgradeCommand,
    instruction: messages.installUpdates.message({ node: node.name }),
  };
  if (state.request === null) {
    const wasCommandShown = state.wait?.manual != null;
    // This can take hours, so Proxmox is read again only if the alarms indicate a problem.
    const needsCheck =
      !wasCommandShown || hasCriticalOrUnknownHealth(await cluster.readAlarms(), state.accepted);
    const waitReason = needsCheck ? await outageWaitReason(await readGateInput(context)) : null;
    // An update restarts the daemons of HA and Ceph, so their health checks fail briefly. Ignore that.
    if (waitReason !== null && (waitReason.kind === 'pauseIfPersistent' || !wasCommandShown))
      return waitReason;
    return { kind: 'manual', manual, message: wasCommandShown ? (state.wait?.reason ?? null) : null };
  }
  const updates = await cluster.readUpdates(node.name);
  const isSkipped = state.request.action === 'skip';
  const problem = isSkipped ? null : explainUnfinishedUpdate(updates);
  if (problem !== null) return { kind: 'manual', manual, message: problem };
  const needsReboot =
    state.alwaysReboot ||
    !runsIntendedKernel(updates) ||
    (state.usesCeph && needsCephRestart(await readOutdatedDaemons(cluster), node.name));
  if (!needsReboot) {
    if (updates.reboot === 'pinned') warnAboutKernel(context, updates);
    const message = messages.rebootNotNeeded.message({ node: node.name });
    for (const step of node.steps)
      if (step.kind === 'stop_guests' || step.kind === 'reboot')
        Object.assign(step, { state: 'skipped', message });
  }
  if (!isSkipped) {
    const staleLists = explainStaleLists(updates, cluster.clock.now());
    if (staleLists !== null) state.warnings.push(staleLists);
    const message = updates.pendingScope === 'all' ? messages.updated : messages.updatedProxmoxOnly;
    return { kind: 'done', message: staleLists ?? message.message({ node: node.name }) };
  }
  state.warnings.push(messages.updateSkipped.message({ node: node.name }));
  return { kind: 'skipped', message: messages.skippedByUser.message({ actor: state.request.actor }) };
};

/** Reboots the node at most once. A request that Proxmox may have received is never repeated. */
export const reboot: Step = async (context) => {
  const { cluster, state, node } = context;
  const params = { node: node.name, minutes: rebootOverdueMs / 60_000 };
  const isRebooted = await hasRebooted(cluster, node);
  if (node.reboot !== null && isRebooted === true) {
    node.reboot.status = 'done';
    releaseOperation(state);
    return { kind: 'done', message: messages.rebooted.message(params) };
  }
  if (node.reboot?.status === 'requested') {
    if (cluster.clock.now() - node.reboot.requestedMs < rebootOverdueMs)
      return { kind: 'working', message: messages.rebooting.message(params) };
    node.reboot.status = 'overdue';
    releaseOperation(state);
    const message = isRebooted === null ? messages.nodeDidNotReturn : messages.rebootUnconfirmed;
    return { kind: 'pause', message: message.message(params) };
  }
  if (isRebooted === null) return waitFor(gateMessages.nodeOffline.message(params));
  const uptimeSeconds = await readUptime(cluster.api, node.name);
  const blocker = await findRebootBlocker(context);
  if (blocker !== null) return blocker;
  if (node.reboot?.status === 'overdue')
    return {
      kind: 'manual',
      manual: { command: rebootCommand, instruction: messages.rebootManually.message(params) },
    };
  // The gates have paused for each unknown Ceph check until a user accepted it.
  const options = {
    accept_risks: state.accepted.some((key) => key.startsWith('ceph ')) ? ['ceph_health'] : [],
  };
  return startOperation(
    context,
    { operation: 'reboot_node', node: node.name, options },
    messages.rebooting.message(params),
    () => {
      node.reboot = { requestedMs: cluster.clock.now(), uptimeSeconds, status: 'requested' };
    },
  );
};

/** Waits until the node has joined and started its guests, and HA and Ceph have recovered. */
export const recover: Step = async (context) => {
  const { cluster, node } = context;
  const [waitReason] = await healthWaitReasons(await readGateInput(context));
  if (waitReason !== undefined) return waitReason;
  if (node.reboot === null) return { kind: 'done' };
  if (await isStartingGuests(cluster.api, node.name))
    return waitFor(gateMessages.taskRunning.message({ node: node.name, type: 'startall' }));
  const updates = await cluster.readUpdates(node.name);
  if (updates.reboot === 'needed' || updates.reboot === 'pinned') warnAboutKernel(context, updates);
  return { kind: 'done' };
};

/** A node joins the cluster some time before its task that starts the guests appears. */
async function isStartingGuests(api: ClusterApi, node: string): Promise<boolean> {
  if ((await readRunningTasks(api, node)).some(({ type }) => type === 'startall')) return true;
  if (!(await isBootStartPending(api, node))) return false;
  const active = await readActiveVmids(api, node);
  return (await readBootGuests(new ClusterProbe(api), node, ({ vmid }) => !active.has(vmid))).length > 0;
}

/** Rechecks the conditions of all earlier steps, because an update can take hours. */
async function findRebootBlocker(context: StepContext): Promise<StepResult | null> {
  const { cluster, state, node } = context;
  const input = await readGateInput(context);
  const waitReason = (await healthWaitReasons(input))[0] ?? (await busyNodeWaitReason(cluster, node.name));
  if (waitReason !== null) return waitReason;
  const nooutStep = nooutStepFor(state, node);
  if (nooutStep !== undefined && isNooutSet(await readCephStatus(cluster, input.liveState.facts)) === false) {
    state.noout = null;
    scheduleSteps(node, 'set_noout');
    if (nooutStep.isManual) makeNooutManual(state);
    return { kind: 'pause', message: messages.nooutCleared.message() };
  }
  // The reads above can take many seconds, so the cluster is read again. The guests are listed afterward, so that a
  // migration is seen either in progress or by its result.
  const latest = await readGateInput(context);
  const outageReason = await outageWaitReason(latest);
  if (outageReason !== null) return outageReason;
  const active = await readActiveVmids(cluster.api, node.name);
  // Without maintenance mode, HA moves these guests because of the shutdown policy.
  const canRemainOnNode = (vmid: number): boolean =>
    !node.isMaintenanceRequested && node.guests.some((guest) => guest.vmid === vmid && guest.action === 'ha');
  if (![...active].every(canRemainOnNode) || (await lacksMaintenanceMode(context, latest.liveState))) {
    scheduleSteps(node, 'drain');
    return { kind: 'replanned' };
  }
  return unexpectedBootGuests(context, latest.liveState, active);
}

/** Returns a reason to pause if the boot would start guests that a user has stopped since the preview. */
async function unexpectedBootGuests(
  { state, node }: StepContext,
  { probe }: LiveState,
  active: ReadonlySet<number>,
): Promise<WaitReason | null> {
  // The previews of release 0.3.0 named no such guests.
  if (state.initialGuests === undefined) return null;
  const guests = await readBootGuests(
    probe,
    node.name,
    ({ vmid }) =>
      !active.has(vmid) &&
      !state.accepted.includes(bootKey({ vmid })) &&
      !node.guests.some((guest) => guest.vmid === vmid),
  );
  if (guests.length === 0) return null;
  const params = { node: node.name, count: guests.length, guests: formatGuests(guests) };
  return pauseIfPersistent(messages.bootStartNotPreviewed.message(params), ...guests.map(bootKey));
}

function explainUnfinishedUpdate({
  node,
  pendingScope,
  pending,
  incompletePackages,
  error,
}: NodeUpdates): Message | null {
  const list = (names: readonly string[]): string => names.slice(0, 5).join(', ');
  if (pendingScope === 'unknown' || error !== null)
    return messages.updateUnverified.message({ node, error: error?.message ?? '' });
  if (incompletePackages.length > 0)
    return gateMessages.packagesIncomplete.message({ node, packages: list(incompletePackages) });
  return pending.length === 0
    ? null
    : messages.stillPending.message({
        node,
        count: pending.length,
        packages: list(pending.map(({ name }) => name)),
      });
}

function warnAboutKernel({ state }: StepContext, { node, runningKernel, newestKernel }: NodeUpdates): void {
  state.warnings.push(
    messages.oldKernel.message({ node, running: runningKernel ?? '', newest: newestKernel ?? '' }),
  );
}
