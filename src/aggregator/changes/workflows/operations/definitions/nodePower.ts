import { forEachBounded } from '../../../../../base/forEachBounded.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import type { OperationOptions } from '../../../../../contract/operate/operations.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { type GuestAddress, nodePath } from '../../../../../pve/api/paths.ts';
import type { PveParams } from '../../../../../pve/pveClient.ts';
import { preflightMessages } from '../../../checks/feasibility/preflightMessages.ts';
import { readRunningGuests } from '../../../checks/feasibility/stopWarnings.ts';
import { outageMessages } from '../../../checks/guards/nodes/outageMessages.ts';
import {
  bootWarnings,
  formatGuests,
  readBootGuests,
  stoppedHaGuests,
} from '../../../checks/guards/nodes/stoppedGuests.ts';
import { ownGuestBlocker } from '../../../checks/guards/ownGuest.ts';
import type { GuestFacts } from '../../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readHaOptions } from '../../../facts/cluster/haOptions.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { type NodeSubject, nodes } from '../nodeSubject.ts';
import type { Operation, StepBlocker } from '../operation.ts';
import { operationStepMessages } from '../operationStepMessages.ts';
import type { OperationCall } from '../sendOperationCall.ts';

/** The operations that reboot, shut down and wake a node. */

type PowerOffOperation = Operation<NodeSubject, OperationOptions<'reboot_node'>>;

/** The timeout is long because a node first shuts down its guests, and may test its memory when it boots. */
const timeoutMs = 15 * 60_000;
const maxConcurrentReads = 4;

function call({ node }: NodeSubject, path: string, params: PveParams = {}): OperationCall {
  return { path: `${nodePath(node)}/${path}`, params };
}

/** Blocks an operation on a node that is not known to be online. */
export function offlineBlocker({ node, isOnline }: NodeSubject): StepBlocker | null {
  return isOnline === true
    ? null
    : { code: 'node_offline', message: operationStepMessages.nodeNotOnline({ node }) };
}

/** @param failoverPolicies the HA shutdown policies with which HA recovers the node's guests elsewhere. */
function powerOff(
  command: 'reboot' | 'shutdown',
  failoverPolicies: readonly string[],
): Omit<PowerOffOperation, 'successMessage' | 'isInDesiredState'> {
  return {
    subjectKind: nodes,
    taskTypes: [],
    timeoutMs,
    blocker: offlineBlocker,
    async findings({ node }, api) {
      const probe = new ClusterProbe(api);
      const [facts, options] = await Promise.all([probe.facts(), readHaOptions(api)]);
      const isInMaintenance = facts.nodes.some(
        ({ name, maintenance }) => name === node && maintenance === true,
      );
      const failsOver = !isInMaintenance && failoverPolicies.includes(options?.shutdownPolicy ?? '');
      const displaced = failsOver ? stoppedHaGuests(facts, node) : [];
      const running = await readRunningGuests(probe, node);
      return [
        ...(await ownNodeFindings(api, running)),
        ...bootWarnings(await readBootGuests(probe, node), node).map(({ finding }) => finding),
        ...(displaced.length === 0
          ? []
          : [outageMessages.stoppedGuestsFailOver.finding({ node, guests: formatGuests(displaced) })]),
      ];
    },
    call: (node) => call(node, 'status', { command }),
  };
}

export const rebootNode: PowerOffOperation = {
  ...powerOff('reboot', ['failover']),
  successMessage: () => operationStepMessages.nodeRebooted(),
  isInDesiredState: ({ isOnline, uptimeSeconds }, _options, _api, sent) =>
    sent !== null && isOnline === true && uptimeSeconds !== null && uptimeSeconds <= sent.elapsedSeconds,
};

export const shutDownNode: PowerOffOperation = {
  ...powerOff('shutdown', ['failover', 'conditional']),
  successMessage: () => operationStepMessages.nodeShutDown(),
  isInDesiredState: ({ isOnline }) => isOnline === false,
};

export const wakeNode: Operation<NodeSubject, OperationOptions<'wake_node'>> = {
  subjectKind: nodes,
  successMessage: () => operationStepMessages.nodePoweredOn(),
  taskTypes: [],
  timeoutMs,
  // A node leaves its cluster before its power is off, and ignores the packet until then.
  repeatAfterMs: 20_000,
  isInDesiredState: ({ isOnline }) => isOnline === true,
  blocker: () => null,
  call: (node) => call(node, 'wakeonlan'),
};

async function ownNodeFindings(
  api: ClusterApi,
  running: readonly (GuestFacts & GuestAddress)[],
): Promise<ExplainedFinding[]> {
  const findings: ExplainedFinding[] = [];
  await forEachBounded(running, maxConcurrentReads, async (guest) => {
    if ((await orNull(ownGuestBlocker(api, guest))) !== null)
      findings.push(preflightMessages.ownNode.finding({ guest: guestLabel(guest) }));
  });
  return findings;
}
