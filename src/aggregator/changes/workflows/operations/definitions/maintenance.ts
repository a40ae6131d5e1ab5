import { formatNameList } from '../../../../../base/format.ts';
import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import {
  type MaintenanceAction,
  maintenanceCommand,
} from '../../../../../contract/operate/maintenanceMode.ts';
import type { OperationOptions } from '../../../../../contract/operate/operations.ts';
import { blockerMessage } from '../../../../../contract/operate/preconditions.ts';
import { firstVersionWith } from '../../../../../contract/proxmoxVersions.ts';
import { nodePath } from '../../../../../pve/api/paths.ts';
import { formatGuests } from '../../../checks/guards/nodes/stoppedGuests.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { lacksMaintenanceApi } from '../../../facts/cluster/maintenanceApi.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { awaitHaDepartures } from '../awaitHaDepartures.ts';
import { disarmStateOf, readHaStatusSnapshot } from '../haStatusSnapshot.ts';
import { type NodeSubject, nodes } from '../nodeSubject.ts';
import type { Operation, StepBlocker } from '../operation.ts';
import { maintenanceMessages as messages } from './maintenanceMessages.ts';
import { offlineBlocker } from './nodePower.ts';

/** The operations that switch a node's HA maintenance mode. Their call only queues a command for the HA manager. */

type MaintenanceOperation = Operation<NodeSubject, OperationOptions<'enter_maintenance'>>;

function switchMode(action: MaintenanceAction): Omit<MaintenanceOperation, 'successMessage'> {
  return {
    subjectKind: nodes,
    taskTypes: [],
    pollFactor: 2,
    // An idle cluster first has to choose a manager.
    timeoutMs: 3 * 60_000,
    isInDesiredState: ({ isInMaintenance }) => isInMaintenance === (action === 'enable'),
    blocker: async (subject, _options, api) =>
      offlineBlocker(subject) ??
      (await apiBlocker(action, subject.node, api)) ??
      (action === 'enable' ? haBlocker(subject, api) : null),
    rootCommands: async (_own, { node }) => [maintenanceCommand(action, node)],
    call: ({ node }) => ({
      method: 'PUT',
      path: `${nodePath(node)}/maintenance`,
      params: { 'maintenance-mode': action },
    }),
  };
}

/** It ends once HA has finished moving its guests, so that a drain can report the remaining ones. */
export const enterMaintenance: MaintenanceOperation = {
  ...switchMode('enable'),
  successMessage: () => messages.entered(),
  noOpMessage: () => messages.alreadyEntered(),
  async findings({ node }, _api, _options, probe) {
    const moving = [...(await probe.facts()).guests.values()].filter(
      (guest) => guest.node === node && guest.haState === 'started',
    );
    const containers = moving.filter(({ kind }) => kind === 'lxc');
    const params = { count: containers.length, guests: formatGuests(containers) };
    return [
      ...(containers.length === 0 ? [] : [messages.containersRestart.finding(params)]),
      ...(moving.length === 0 ? [] : await olderTargetFindings(node, probe)),
    ];
  },
  followUp: (result, _options, context) => awaitHaDepartures(result, context),
};

export const leaveMaintenance: MaintenanceOperation = {
  ...switchMode('disable'),
  successMessage: () => messages.left(),
  noOpMessage: () => messages.alreadyLeft(),
};

/** HA ignores the versions of the nodes, and can choose the same older one again after each refused migration. */
async function olderTargetFindings(node: string, probe: ClusterProbe): Promise<ExplainedFinding[]> {
  const older: string[] = [];
  for (const { name, online } of (await probe.facts()).nodes)
    if (online === true && (await probe.dropsIdentity(node, name))) older.push(name);
  const params = { node, nodes: formatNameList(older, 5), version: firstVersionWith.guestIdentity };
  return older.length === 0 ? [] : [messages.olderTargets.finding(params)];
}

async function apiBlocker(
  action: MaintenanceAction,
  node: string,
  api: ClusterApi,
): Promise<StepBlocker | null> {
  if (api.forRoot || (await lacksMaintenanceApi(new ClusterProbe(api))) !== true) return null;
  const params = { version: firstVersionWith.maintenanceApi, command: maintenanceCommand(action, node) };
  return { code: reasonCodes.unsupported, message: messages.noApi(params) };
}

async function haBlocker(subject: NodeSubject, api: ClusterApi): Promise<StepBlocker | null> {
  const status = await readHaStatusSnapshot(api);
  const disarmed = disarmStateOf(status);
  if (disarmed !== null)
    return { code: 'ha_disarmed', message: blockerMessage({ code: 'ha_disarmed', ...disarmed }, subject) };
  return status.lrmTimes.has(subject.node)
    ? null
    : { code: 'ha_inactive', message: messages.notTracked({ node: subject.node }) };
}
