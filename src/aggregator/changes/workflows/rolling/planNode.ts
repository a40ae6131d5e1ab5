import type { Message } from '../../../../base/messageCatalog.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { OutageCheck } from '../../../../contract/model/nodeOutage.ts';
import type { NodeUpdates } from '../../../../contract/model/updateStatus.ts';
import type { RankedMessage } from '../../../../contract/operate/findingCatalog.ts';
import type { PlannedNode } from '../../../../contract/rolling/rollingPreview.ts';
import { checkOutage, type OutageInputs } from '../../../../ha/prediction/checkOutage.ts';
import type { OutdatedCephDaemon } from '../../../../pve/ceph/cephVersions.ts';
import type { HaOptions } from '../../../../pve/datacenterOptions.ts';
import { preflightMessages } from '../../checks/feasibility/preflightMessages.ts';
import { stopWarnings } from '../../checks/feasibility/stopWarnings.ts';
import { toReleased } from '../../checks/findings/checkResult.ts';
import { guardBoot } from '../../checks/guards/duplicates/guardBoot.ts';
import { asStayingDown } from '../../checks/guards/effectOutages.ts';
import { guardEffects } from '../../checks/guards/guardEffects.ts';
import { bootWarnings, formatGuests, readBootGuests } from '../../checks/guards/nodes/stoppedGuests.ts';
import { guardMove } from '../../checks/guards/replicas/haMoves.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { needsCephRestart } from './cephGate.ts';
import { riskMessage } from './gates.ts';
import type { LiveState, RollingCluster } from './liveState.ts';
import { guestsToStopFirst, type MaintenanceReason, maintenanceReason } from './maintenanceMode.ts';
import { bootKey, planGuests, restartKey } from './planGuests.ts';
import { planUsers } from './planUsers.ts';
import { previewMessages as messages } from './rollingMessages.ts';
import {
  type GuestState,
  guestParams,
  type NodeState,
  type RollingPlan,
  scheduleSteps,
} from './rollingState.ts';
import { explainFullDisk, explainStaleLists } from './updateChecks.ts';

/** Plans the steps of a rolling update for one node. */

/** What is read once for all nodes. */
export interface PlanInputs {
  readonly cluster: RollingCluster;
  readonly liveState: LiveState;
  readonly haOptions: HaOptions | null;
  readonly outageInputs: OutageInputs;
  readonly outdatedDaemons: readonly OutdatedCephDaemon[] | null;
  readonly settings: Pick<RollingPlan, 'mode' | 'acceptsRisks' | 'stopsUsers' | 'usesCeph'>;
}

export interface NodePlan {
  readonly state: NodeState;
  readonly preview: Omit<PlannedNode, 'steps'>;
  readonly maintenance: MaintenanceReason | null;
  /** The keys of the side effects that the preview shows. */
  readonly accepted: readonly string[];
  readonly blockers: readonly Message[];
  readonly warnings: readonly RankedMessage[];
}

/**
 * Plans one node. Rejects with `HttpFailure`.
 *
 * @param updates `null` if the node is offline.
 * @param earlierNodes the nodes that the run handles before this one.
 */
export async function planNode(
  node: string,
  updates: NodeUpdates | null,
  earlierNodes: readonly string[],
  inputs: PlanInputs,
): Promise<NodePlan> {
  const { cluster, liveState, settings } = inputs;
  const { mode } = settings;
  const { guests, undetermined, stoppedCount, noReturn } =
    updates === null
      ? { guests: [], undetermined: [], stoppedCount: null, noReturn: [] }
      : await planGuests(cluster, node, settings.acceptsRisks, mode === 'update' ? earlierNodes : []);
  const bootGuests = updates === null ? [] : await readBootGuests(liveState.probe, node);
  const maintenance = maintenanceReason({ name: node, guests }, mode, liveState.facts, inputs.haOptions);
  const state = planSteps(node, guests, maintenance !== null, inputs);
  const served = await planUsers(liveState.probe, guests, settings.stopsUsers === true);
  if (served.users.length > 0) state.users = served.users;
  const stoppedEarly =
    maintenance !== null && mode === 'update' ? guestsToStopFirst(state, liveState.facts) : [];
  const check = checkOutage(inputs.outageInputs, node);
  const { remainsQuorate, votesAfter, neededVotes } = check.quorum;
  const stopped = guests.filter(({ action }) => action === 'shutdown').map((guest) => ({ ...guest, node }));
  const unstartable = (await stopWarnings(liveState.probe, stopped)).map(asStayingDown);
  const unstartableMessages = (losesData: boolean): RankedMessage[] =>
    unstartable
      .filter(({ rank }) => (rank === 'loses_data') === losesData)
      .map((finding) => ({
        ...messages.guestCannotRestart.message({ node, reason: finding.explanation }),
        finding,
      }));
  const fullDisk = updates && explainFullDisk(updates, mode);
  return {
    state,
    maintenance,
    accepted: [
      ...guests.filter(({ downtime }) => downtime === 'restart').map(restartKey),
      ...bootGuests.map(bootKey),
    ],
    blockers: [
      ...outageBlockers(check, inputs),
      ...unstartableMessages(true).map(toReleased),
      ...(await guestBlockers(liveState.probe, node, guests)),
      ...served.blockers,
      ...(fullDisk === null ? [] : [fullDisk]),
      ...undetermined.map((guest) =>
        messages.guestTargetUnknown.message({ ...guestParams(guest), node, reason: guest.reason ?? '' }),
      ),
    ],
    warnings: [
      ...unstartableMessages(false),
      ...served.warnings,
      ...(mode === 'reboot' ? noReturn : []).map((finding) => ({
        ...messages.guestsStayAway.message({ reason: finding.explanation }),
        finding,
      })),
      ...(updates === null ? [] : updateWarnings(updates, inputs)),
      ...bootWarnings(bootGuests, node),
      ...(stoppedEarly.length === 0
        ? []
        : [
            messages.stoppedBeforeUpdate.ranked({
              node,
              count: stoppedEarly.length,
              guests: formatGuests(stoppedEarly),
            }),
          ]),
    ],
    preview: {
      node,
      guests: guests.map(({ state: _state, operation_run_uuid: _run, ...guest }) => guest),
      ...(served.vmids.length > 0 && { storage_users: served.vmids }),
      stopped_guests: stoppedCount,
      quorum: { remains_quorate: remainsQuorate, votes_after: votesAfter, needed_votes: neededVotes },
      ceph: settings.usesCeph ? cephVerdict(check) : 'not_used',
      pending_updates: mode === 'reboot' || updates === null ? null : countPending(updates),
      needs_reboot: updates && needsReboot(updates, inputs),
    },
  };
}

/** Applies the guards to what the drain's plan does not cover: the later starts, and the moves that HA makes. */
async function guestBlockers(
  probe: ClusterProbe,
  node: string,
  guests: readonly GuestState[],
): Promise<Message[]> {
  for (const { action, target, ...guest } of guests) {
    const params = { guest: guestLabel(guest) };
    const refusal =
      action === 'shutdown'
        ? await guardEffects([{ kind: 'stopGuest' }, { kind: 'runGuest' }], { ...guest, node }, probe)
        : target !== null && (await guardMove(probe, guest.vmid, target));
    if (!refusal) continue;
    return [
      refusal.code === 'own_guest'
        ? preflightMessages.ownGuest.message(params)
        : messages.guestRefused.message({ ...params, reason: refusal.message }),
    ];
  }
  const boot = await guardBoot(probe, node);
  return boot === null ? [] : [messages.bootRefused.message({ node, reason: boot.message })];
}

function planSteps(
  name: string,
  guests: GuestState[],
  needsMaintenance: boolean,
  { settings, outageInputs: { ceph } }: PlanInputs,
): NodeState {
  const node: NodeState = { name, steps: [], guests, isMaintenanceRequested: false, reboot: null };
  scheduleSteps(node, 'check', 'drain', 'reboot', 'recover', 'return_guests');
  if (settings.mode === 'update') scheduleSteps(node, 'update');
  if (guests.some(({ action }) => action === 'shutdown')) scheduleSteps(node, 'stop_guests');
  if (needsMaintenance) scheduleSteps(node, 'enter_maintenance', 'leave_maintenance');
  if (ceph !== 'unknown' && ceph?.osds?.some((group) => (group.node ?? name) === name) === true)
    scheduleSteps(node, 'set_noout', 'clear_noout');
  return node;
}

/** The run waits for migrations, and the user can accept unknown Ceph checks, so neither blocks the start. */
function outageBlockers(check: OutageCheck, { cluster, outageInputs }: PlanInputs): Message[] {
  const { state: device } = outageInputs.cluster.quorum.device;
  return check.risks.flatMap((risk) => {
    if (risk.kind !== 'quorum') return risk.kind === 'ceph_io' ? riskMessage(risk, check) : [];
    if (risk.certain && device === 'notConnected')
      return messages.quorumDeviceDisconnected.message({ cluster: cluster.key });
    return risk.certain && device === 'none' && outageInputs.nodes.length === 2
      ? messages.twoNodes.message({ cluster: cluster.key })
      : riskMessage(risk, check);
  });
}

function cephVerdict({ risks }: OutageCheck): PlannedNode['ceph'] {
  const risk = risks.find(({ kind }) => kind === 'ceph_io' || kind === 'ceph_health');
  if (risk === undefined) return 'available';
  return risk.certain ? 'blocked' : 'unknown';
}

function needsReboot({ node, reboot }: NodeUpdates, { outdatedDaemons }: PlanInputs): boolean | null {
  if (reboot === 'needed' || needsCephRestart(outdatedDaemons ?? [], node)) return true;
  return reboot === 'unknown' || outdatedDaemons === null ? null : false;
}

/** Counts the pending updates. Returns `null` if none were found but only the Proxmox packages could be checked. */
function countPending({ pending, pendingScope }: NodeUpdates): number | null {
  return pendingScope === 'all' || pending.length > 0 ? pending.length : null;
}

function updateWarnings(updates: NodeUpdates, { cluster, settings }: PlanInputs): RankedMessage[] {
  const { node, reboot, pendingScope, pending, systemDiskFreeBytes } = updates;
  const warnings = reboot === 'pinned' ? [messages.kernelPinned.ranked({ node })] : [];
  if (settings.mode === 'reboot') return warnings;
  const staleLists = explainStaleLists(updates, cluster.clock.now());
  if (staleLists !== null) warnings.push(staleLists);
  else if (pending.length === 0 && pendingScope !== 'unknown')
    warnings.push(
      (pendingScope === 'all' ? messages.nothingPending : messages.noProxmoxUpdates).ranked({ node }),
    );
  if (systemDiskFreeBytes === null) warnings.push(messages.systemDiskUnknown.ranked({ node }));
  return warnings;
}
