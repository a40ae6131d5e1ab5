import type { Message } from '../../base/messageCatalog.ts';
import { compareNatural } from '../../base/text.ts';
import type { Ceph } from '../../contract/model/ceph.ts';
import type { NodeUpdates } from '../../contract/model/updateStatus.ts';
import type { PlannedNode } from '../../contract/rolling/rollingPreview.ts';
import type { RollingPreviewRequest } from '../../contract/rolling/rollingRoutes.ts';
import { hasPrivilege } from '../../pve/permissions.ts';
import { ChangeRejectedError } from '../changes/changeRejectedError.ts';
import { operationStepMessages } from '../changes/operations/operationStepMessages.ts';
import { preflightMessages } from '../changes/preflight/preflightMessages.ts';
import {
  cephOutageWaitReason,
  cephWarnings,
  isNooutSet,
  readCephLayout,
  readCephStatus,
} from './cephGate.ts';
import { criticalAlarms, healthWaitReasons, quorumWaitReason } from './gates.ts';
import {
  type LiveState,
  type RollingCluster,
  readLiveState,
  readShutdownPolicy,
  readVotes,
} from './liveState.ts';
import { type GuestPlan, planGuests, restartKey } from './planGuests.ts';
import { gateMessages, previewMessages as messages } from './rollingMessages.ts';
import { guestParams, type NodeState, type RollingPlan, scheduleSteps } from './rollingState.ts';

/**
 * Plans a rolling update node by node, and collects its blockers and warnings. Every node is planned against the
 * current cluster state, because each node's guests are moved back before the next node is updated.
 */

export interface PlannedRollingUpdate {
  readonly plan: RollingPlan;
  readonly nodes: PlannedNode[];
  readonly shutdownPolicy: string | null;
  readonly blockers: Message[];
  readonly warnings: Message[];
}

/** Plans a rolling update. Rejects with `HttpFailure`, and with a {@link ChangeRejectedError} for invalid nodes. */
export async function planRollingUpdate(
  cluster: RollingCluster,
  request: RollingPreviewRequest,
): Promise<PlannedRollingUpdate> {
  const [liveState, shutdownPolicy, alarms] = await Promise.all([
    readLiveState(cluster.api),
    readShutdownPolicy(cluster.api),
    cluster.readAlarms().then(criticalAlarms),
  ]);
  const { mode, accept_risks: acceptsRisks = false } = request;
  const offNodes = findIntentionallyOffNodes(cluster, liveState);
  const names = orderNodes(cluster.key, liveState, request.nodes, offNodes);
  const status = await readCephStatus(cluster, liveState.facts);
  const usesCeph = 'value' in status || (status.kind !== 'notInstalled' && status.kind !== 'unsupported');
  const knownChecks = 'value' in status ? cephWarnings(status.value) : [];
  const accepted = [...alarms, ...knownChecks].map(({ key }) => key);
  const states: NodeState[] = [];
  const alwaysReboot = mode === 'reboot' || request.always_reboot === true;
  const plan = { mode, alwaysReboot, acceptsRisks, usesCeph, offNodes, accepted, nodes: states };
  if (liveState.facts.nodes.length < 2) {
    const blockers = [messages.singleNode.message({ cluster: cluster.key })];
    return { plan, nodes: [], shutdownPolicy, blockers, warnings: [] };
  }

  const ceph = 'value' in status ? await readCephLayout(cluster) : null;
  const countVotesWithout = await readVotes(cluster.api, liveState.facts);
  const privileges = await liveState.probe.privileges();
  const canSetFlags = privileges === null || hasPrivilege(privileges, '/', 'Sys.Modify');
  const nodes: PlannedNode[] = [];
  const blockers: Message[] = [];
  const warnings = [
    ...alarms.map(({ subject, summary }) => messages.existingAlarm.message({ subject, summary })),
    ...knownChecks.map(({ check }) => messages.existingCephWarning.message({ check })),
    ...offNodes.map((node) => messages.nodeOff.message({ node })),
    ...(cluster.records()?.cluster.ceph?.storages ?? [])
      .filter(({ isExternal }) => isExternal === true)
      .map(({ name }) => messages.externalCeph.message({ storage: name })),
  ];
  if (isNooutSet(status) === true) warnings.push(messages.nooutSetExternally.message());
  else if (usesCeph && !canSetFlags) warnings.push(messages.manualNoout.message());

  for (const name of names) {
    const isOnline = liveState.facts.nodes.some((node) => node.name === name && node.online === true);
    const [guests, updates] = await Promise.all([
      isOnline
        ? planGuests(cluster, name, acceptsRisks)
        : { guests: [], undetermined: [], stoppedCount: null },
      isOnline ? cluster.readUpdates(name) : null,
    ]);
    const state = planSteps(name, guests, { mode, shutdownPolicy, ceph, canSetFlags });
    const votes = countVotesWithout(name);
    const quorum = quorumWaitReason(votes, name);
    const outage = usesCeph ? cephOutageWaitReason(ceph, name, offNodes) : null;
    const keepsQuorum = votes.votes === null || votes.neededVotes === null ? null : quorum === null;
    if (keepsQuorum === false && liveState.facts.nodes.length === 2)
      blockers.push(messages.twoNodes.message({ cluster: cluster.key }));
    else if (quorum !== null) blockers.push(quorum.message);
    if (outage !== null) blockers.push(outage.message);
    for (const guest of guests.undetermined)
      blockers.push(
        messages.guestTargetUnknown.message({
          ...guestParams(guest),
          node: name,
          reason: guest.reason ?? '',
        }),
      );
    if (updates !== null) warnings.push(...updateWarnings(updates, mode));
    accepted.push(...state.guests.filter(({ downtime }) => downtime === 'restart').map(restartKey));
    states.push(state);
    nodes.push({
      node: name,
      steps: state.steps.map(({ kind, isManual }) => ({ kind, is_manual: isManual })),
      guests: state.guests.map(({ state: _state, operation_run_uuid: _run, ...guest }) => guest),
      stopped_guests: guests.stoppedCount,
      quorum: { remains_quorate: keepsQuorum, votes_after: votes.votes, needed_votes: votes.neededVotes },
      ceph: !usesCeph
        ? 'not_used'
        : outage === null
          ? 'available'
          : outage.isUnknown === true
            ? 'unknown'
            : 'blocked',
      pending_updates: mode === 'reboot' || updates === null ? null : countPending(updates),
      needs_reboot: updates === null || updates.reboot === 'unknown' ? null : updates.reboot === 'needed',
    });
  }
  const nodesNeedingMaintenance = states.filter(({ steps }) =>
    steps.some(({ kind }) => kind === 'enter_maintenance'),
  );
  if (nodesNeedingMaintenance.length > 0)
    warnings.push(
      messages.maintenanceNeeded.message({
        nodes: nodesNeedingMaintenance.map(({ name }) => name).join(', '),
      }),
    );
  blockers.unshift(...(await findStartBlockers(cluster, liveState, plan)));
  const uniqueBlockers = [...new Map(blockers.map((blocker) => [blocker.text, blocker])).values()];
  return { plan, nodes, shutdownPolicy, blockers: uniqueBlockers, warnings };
}

/** Returns the failed health checks and missing privileges that prevent a plan from starting now. */
export async function findStartBlockers(
  cluster: RollingCluster,
  liveState: LiveState,
  plan: RollingPlan,
): Promise<Message[]> {
  const node = { name: '', guests: [], isMaintenanceRequested: false };
  const waitReasons = await healthWaitReasons({ cluster, liveState, plan, node });
  const granted = await liveState.probe.privileges();
  const required = [
    // A guest that the token cannot see would go down with its node.
    { path: '/vms', privileges: 'VM.Audit' },
    ...plan.nodes.flatMap(({ name, guests }) => [
      { path: `/nodes/${name}`, privileges: 'Sys.PowerMgmt' },
      ...guests
        .filter(({ action }) => action !== 'ha')
        .map(({ vmid, action }) => ({
          path: `/vms/${vmid}`,
          privileges: action === 'shutdown' ? 'VM.PowerMgmt' : 'VM.Migrate',
        })),
    ]),
  ];
  const missing = required.filter(
    ({ path, privileges }) => granted !== null && !hasPrivilege(granted, path, privileges),
  );
  return [
    // A busy HA resource does not block the start. It settles within seconds, and the run waits for it.
    ...waitReasons.map(({ message }) => message).filter(({ code }) => code !== gateMessages.haBusy.code),
    ...missing
      .filter((row) => row === missing.find(({ privileges }) => privileges === row.privileges))
      .map((row) =>
        preflightMessages.privilegeMissing.message({ ...row, purposes: messages.forRollingUpdate() }),
      ),
  ];
}

function findIntentionallyOffNodes(cluster: RollingCluster, { facts }: LiveState): string[] {
  const marks = cluster.records()?.cluster.intentionallyOff ?? [];
  return facts.nodes
    .filter(
      ({ name, online }) =>
        online === false && marks.some((mark) => mark.type === 'node' && mark.name === name),
    )
    .map(({ name }) => name);
}

/** Returns the nodes in update order. By default, the HA master comes last, so that its role moves only once. */
function orderNodes(
  cluster: string,
  { facts, haRows }: LiveState,
  requested: readonly string[] | undefined,
  offNodes: readonly string[],
): string[] {
  const all = facts.nodes.map(({ name }) => name);
  for (const [index, node] of (requested ?? []).entries()) {
    if (!all.includes(node))
      throw new ChangeRejectedError(
        404,
        'node_unknown',
        operationStepMessages.nodeUnknown({ cluster, node }),
      );
    if (requested?.indexOf(node) !== index)
      throw new ChangeRejectedError(422, 'duplicate_node', messages.nodeRepeated({ node }));
  }
  const master = haRows.find(({ type }) => type === 'master')?.node;
  all.sort((a, b) => Number(a === master) - Number(b === master) || compareNatural(a, b));
  return (requested ?? all).filter((name) => !offNodes.includes(name));
}

interface StepInputs {
  readonly mode: RollingPlan['mode'];
  readonly shutdownPolicy: string | null;
  readonly ceph: Ceph | null;
  readonly canSetFlags: boolean;
}

function planSteps(name: string, { guests }: GuestPlan, inputs: StepInputs): NodeState {
  const node: NodeState = { name, steps: [], guests, isMaintenanceRequested: false, reboot: null };
  scheduleSteps(node, 'check', 'drain', 'reboot', 'recover', 'return_guests');
  if (inputs.mode === 'update') scheduleSteps(node, 'update');
  if (guests.some(({ action }) => action === 'shutdown')) scheduleSteps(node, 'stop_guests');
  if (guests.some(({ action }) => action === 'ha') && inputs.shutdownPolicy !== 'migrate')
    scheduleSteps(node, 'enter_maintenance', 'leave_maintenance');
  if (inputs.ceph?.osds?.some((group) => (group.node ?? name) === name) === true)
    scheduleSteps(node, 'set_noout', 'clear_noout');
  for (const step of node.steps) if (step.kind.endsWith('_noout')) step.isManual = !inputs.canSetFlags;
  return node;
}

/** Counts the pending updates. Returns `null` if none were found but only the Proxmox packages could be checked. */
function countPending({ pending, pendingScope }: NodeUpdates): number | null {
  return pendingScope === 'all' || pending.length > 0 ? pending.length : null;
}

function updateWarnings(
  { node, reboot, pendingScope, pending }: NodeUpdates,
  mode: RollingPlan['mode'],
): Message[] {
  const isCurrent = mode === 'update' && pendingScope === 'all' && pending.length === 0;
  return [
    ...(reboot === 'pinned' ? [messages.kernelPinned.message({ node })] : []),
    ...(isCurrent ? [messages.nothingPending.message({ node })] : []),
  ];
}
