import { forEachBounded } from '../../../../base/forEachBounded.ts';
import type { Message } from '../../../../base/messageCatalog.ts';
import { compareNatural } from '../../../../base/text.ts';
import type { NodeUpdates } from '../../../../contract/model/updateStatus.ts';
import type { RankedMessage } from '../../../../contract/operate/findingCatalog.ts';
import {
  distinct,
  type ExplainedFinding,
  toRankedMessage,
} from '../../../../contract/operate/findingCatalog.ts';
import { firstVersionWith } from '../../../../contract/proxmoxVersions.ts';
import type { DurationEstimate, PlannedNode } from '../../../../contract/rolling/rollingPreview.ts';
import type { RollingPreviewRequest } from '../../../../contract/rolling/rollingRoutes.ts';
import { hasPrivilege } from '../../../../pve/permissions.ts';
import { preflightMessages } from '../../checks/feasibility/preflightMessages.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { readHaOptions } from '../../facts/cluster/haOptions.ts';
import { canSwitchMaintenance } from '../../facts/cluster/maintenanceApi.ts';
import { operationStepMessages } from '../operations/operationStepMessages.ts';
import {
  isNooutSet,
  needsCephRestart,
  readCephStatus,
  readOutdatedDaemons,
  reviewableChecks,
} from './cephGate.ts';
import { estimateDuration } from './estimateDuration.ts';
import { criticalAlarms, healthWaitReasons, readRunOutageInputs } from './gates.ts';
import { type LiveState, type RollingCluster, readLiveState } from './liveState.ts';
import { type NodePlan, planNode } from './planNode.ts';
import { gateMessages, previewMessages as messages } from './rollingMessages.ts';
import { hasStep, makeNooutManual, markMaintenanceSteps, type RollingPlan } from './rollingState.ts';
import { isUpToDate } from './updateChecks.ts';

/**
 * Plans a rolling update node by node, and collects its blockers and warnings. Every node is planned against the
 * current cluster state, because each node's guests are moved back before the next node is updated.
 */

export interface PlannedRollingUpdate {
  readonly plan: RollingPlan;
  readonly nodes: PlannedNode[];
  readonly upToDateNodes: string[];
  readonly duration: DurationEstimate | null;
  readonly shutdownPolicy: string | null;
  readonly blockers: Message[];
  readonly warnings: RankedMessage[];
}

const maxConcurrentNodes = 8;

const maintenanceWarnings = [
  ['rebalancing', messages.maintenanceForRebalancing],
  ['failover', messages.maintenanceForFailover],
  ['versions', messages.maintenanceForUpdate],
  ['failback', messages.maintenanceNeeded],
] as const;

/** Plans a rolling update. Rejects with `HttpFailure`, and with a {@link ChangeRejectedError} for invalid nodes. */
export async function planRollingUpdate(
  source: RollingCluster,
  request: RollingPreviewRequest,
): Promise<PlannedRollingUpdate> {
  const unchecked: ExplainedFinding[] = [];
  const cluster = { ...source, api: { ...source.api, unchecked } };
  const [liveState, haOptions, alarms] = await Promise.all([
    readLiveState(cluster.api),
    readHaOptions(cluster.api),
    cluster.readAlarms().then(criticalAlarms),
  ]);
  const { mode, accept_risks: acceptsRisks = false } = request;
  const shutdownPolicy = haOptions?.shutdownPolicy ?? null;
  const offNodes = findIntentionallyOffNodes(cluster, liveState);
  const names = await orderNodes(cluster.key, liveState, request, offNodes);
  const status = await readCephStatus(cluster, liveState.facts);
  const usesCeph = 'value' in status || (status.kind !== 'notInstalled' && status.kind !== 'unsupported');
  const alwaysReboot = mode === 'reboot' || request.always_reboot === true;
  const settings = {
    mode,
    alwaysReboot,
    acceptsRisks,
    usesCeph,
    offNodes,
    ...(request.stop_users === true && { stopsUsers: true }),
  };
  if (liveState.facts.nodes.length < 2) {
    const plan = { ...settings, accepted: [], nodes: [] };
    const blockers = [messages.singleNode.message({ cluster: cluster.key })];
    return { plan, nodes: [], upToDateNodes: [], duration: null, shutdownPolicy, blockers, warnings: [] };
  }

  const outageInputs = await readRunOutageInputs(cluster, settings);
  const outdatedDaemons = usesCeph && mode === 'update' ? await readOutdatedDaemons(cluster) : [];
  const inputs = { cluster, liveState, haOptions, outageInputs, outdatedDaemons, settings };
  const canOmitNodes = !alwaysReboot && request.nodes === undefined;
  const nodePlans: NodePlan[] = [];
  const upToDateNodes: string[] = [];
  const updatesByNode = new Map<string, NodeUpdates>();
  // Each node needs seconds to load its package lists.
  await forEachBounded(names, maxConcurrentNodes, async (name) => {
    if (liveState.facts.nodes.some((node) => node.name === name && node.online === true))
      updatesByNode.set(name, await cluster.readUpdates(name));
  });
  for (const name of names) {
    const updates = updatesByNode.get(name) ?? null;
    const isCurrent =
      updates !== null &&
      isUpToDate(updates, cluster.clock.now()) &&
      !needsCephRestart(outdatedDaemons, name);
    if (canOmitNodes && isCurrent) upToDateNodes.push(name);
    else {
      const earlierNodes = nodePlans.map(({ state }) => state.name);
      nodePlans.push(await planNode(name, updates, earlierNodes, inputs));
    }
  }

  const checks = 'value' in status ? reviewableChecks(status.value) : [];
  const acceptedKeys = [...alarms, ...checks.filter(({ needsOwnDecision }) => !needsOwnDecision)].map(
    ({ key }) => key,
  );
  const plan: RollingPlan = {
    ...settings,
    accepted: [...acceptedKeys, ...nodePlans.flatMap(({ accepted }) => accepted)],
    nodes: nodePlans.map(({ state }) => state),
  };
  const needsShell = !(await canSwitchMaintenance(liveState.probe));
  for (const node of plan.nodes) markMaintenanceSteps(node, needsShell);
  const warnings = [
    ...alarms.map(({ subject, summary }) => messages.existingAlarm.ranked({ subject, summary })),
    ...checks.map(({ check, needsOwnDecision }) =>
      (needsOwnDecision ? messages.unknownCephError : messages.existingCephWarning).ranked({ check }),
    ),
    ...offNodes.map((node) => messages.nodeOff.ranked({ node })),
    ...(cluster.records()?.cluster.ceph?.storages ?? [])
      .filter(({ isExternal }) => isExternal === true)
      .map(({ name }) => messages.externalCeph.ranked({ storage: name })),
    ...(await planNoout(plan, liveState, isNooutSet(status) === true)),
    ...nodePlans.flatMap((node) => node.warnings),
    ...distinct(unchecked).map(toRankedMessage),
    ...maintenanceWarnings.flatMap(([reason, format]) => {
      const nodes = nodePlans.flatMap(({ maintenance, state }) => (maintenance === reason ? state.name : []));
      return needsShell && nodes.length > 0 ? format.ranked({ nodes: nodes.join(', ') }) : [];
    }),
  ];
  const blockers = [
    ...(await findStartBlockers(cluster, liveState, plan)),
    ...outageInputs.shuttingDownNodes.map((node) => gateMessages.nodeShuttingDown.message({ node })),
    ...nodePlans.flatMap((node) => node.blockers),
  ];
  const nodes = nodePlans.map(({ preview, state }) => ({
    ...preview,
    steps: state.steps.map(({ kind, isManual }) => ({ kind, is_manual: isManual })),
  }));
  const uniqueBlockers = [...new Map(blockers.map((blocker) => [blocker.text, blocker])).values()];
  const duration = estimateDuration(nodes, alwaysReboot, liveState.facts.guests);
  return { plan, nodes, upToDateNodes, duration, shutdownPolicy, blockers: uniqueBlockers, warnings };
}

/** Makes the `noout` steps manual if the token cannot set the flag, and returns the warning about the flag. */
async function planNoout(
  { nodes }: RollingPlan,
  { probe }: LiveState,
  isSet: boolean,
): Promise<RankedMessage[]> {
  if (!nodes.some((node) => hasStep(node, 'set_noout'))) return [];
  const privileges = await probe.privileges();
  const isManual = privileges !== null && !hasPrivilege(privileges, '/', 'Sys.Modify');
  if (isManual) makeNooutManual({ nodes, noout: null });
  if (isSet) return [messages.nooutSetExternally.ranked()];
  return isManual ? [messages.manualNoout.ranked()] : [];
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
    ...plan.nodes.flatMap(({ name, guests, users = [] }) => [
      ...users.map(({ vmid }) => ({ path: `/vms/${vmid}`, privileges: 'VM.PowerMgmt' })),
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
    // The run's first step waits for a busy HA resource, and pauses until a user has accepted an unknown Ceph error.
    ...waitReasons
      .map(({ message }) => message)
      .filter(
        ({ code }) => code !== gateMessages.haBusy.code && code !== gateMessages.cephErrorToAccept.code,
      ),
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

/**
 * Returns the nodes in update order. By default, the HA master comes last, so that its role moves only once. Before that
 * counts, an update starts with the nodes that would refuse the guests of the others.
 */
async function orderNodes(
  cluster: string,
  { facts, haRows, probe }: LiveState,
  { mode, nodes: requested }: RollingPreviewRequest,
  offNodes: readonly string[],
): Promise<string[]> {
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
  const outdated = new Set<string>();
  for (const { name, online } of mode === 'update' ? facts.nodes : [])
    if (online === true && (await probe.isOlderThan(name, firstVersionWith.guestIdentity)))
      outdated.add(name);
  const rank = (name: string): number => (outdated.has(name) ? 0 : 2) + Number(name === master);
  all.sort((a, b) => rank(a) - rank(b) || compareNatural(a, b));
  return (requested ?? all).filter((name) => !offNodes.includes(name));
}
