import type { CheckName } from '../../../contract/model/healthChecks.ts';
import { type GuestTransition, mayBeTransient } from '../../model/guestTransitions.ts';
import { isStarting } from '../../model/nodeRejoin.ts';
import { isNotReporting } from '../../states/nodeStates.ts';
import { failedNodes } from '../rules/failedNodes.ts';
import type { AlarmInputs, InputContext } from './kindDefinition.ts';

/** Inputs and properties that kinds of several areas share. */

export const haSections = ['status', 'haStatus', 'haResources'] as const;
export const guestSections = [...haSections, 'resources'] as const;
export const placementSections = [...guestSections, 'haRules', 'haGroups'] as const;
export const guestInputs: AlarmInputs = { sections: guestSections };

export const areAllNodesOnline = ({ source, clusterId }: InputContext): boolean =>
  failedNodes(source, clusterId).length === 0;

export const dataProtectionProblem = {
  isUrgentWarning: true,
  notification: { kind: 'backup', settleMs: 5_000 },
} as const;
export const guestDown = { usesFirstSeenTime: true, hasGuestsDown: true, scope: 'guests' } as const;

/** Whether a check has a current result for a node, a guest or, with any other id, the whole cluster. */
export function wasChecked(
  { source, cluster }: InputContext,
  name: CheckName,
  recordId: string | null,
): boolean {
  const node = source.node(recordId ?? '');
  const guest = source.guest(recordId ?? '');
  return (
    cluster.checks?.notChecked.every(({ check, cause, nodes, vmids }) => {
      if (check !== name || cause === 'off') return true;
      if (node !== undefined && nodes.length > 0) return !nodes.includes(node.name);
      return vmids.length > 0 && !vmids.includes(guest?.vmid ?? 0);
    }) === true
  );
}

/** Whether these guests have had their first check for obstacles. After that, a failed read keeps an obstacle listed. */
export function wereStartsChecked({ cluster }: InputContext, guests: readonly number[]): boolean {
  return !cluster.checks?.notChecked.some(
    ({ check, cause, vmids, guestCount }) =>
      check === 'start' &&
      cause === 'pending' &&
      guests.some((vmid) => vmids.includes(vmid) || vmids.length === 0 || guestCount > vmids.length),
  );
}

/** Whether a cluster was checked for lost guests since it began to respond. Its all-clear must name them. */
export function wereLossesChecked({ cluster }: InputContext): boolean {
  return cluster.checks?.isLossCheckPending !== true;
}

/**
 * Whether the nodes that have just rejoined have reported their guests. Until then, the end of their outage would be
 * announced without the guests that are still down.
 */
export function haveRejoinedNodesReported(context: InputContext): boolean {
  const { source, clusterId, nowMs } = context;
  return (
    wereLossesChecked(context) &&
    ![...source.index(clusterId).ids.node].some(
      (id) => isNotReporting(source.node(id)) && isStarting(source.recentRejoin(id), nowMs),
    )
  );
}

/** A stop is confirmed by the task list, which is read every 30s. */
const stopConfirmationMs = 60_000;

/** The inputs of a rule about an online node. They are known only while the node's uptime is seen to advance. */
export const nodeInputs: AlarmInputs = {
  ...guestInputs,
  isKnown: ({ source, clusterId, cluster, nowMs }, recordId) => {
    const node = source.node(recordId ?? '');
    // The first new report can reveal a crash, whose alarm is about to be raised.
    const isNew = (transition: GuestTransition | undefined): boolean =>
      mayBeTransient(transition, nowMs) || nowMs - (transition?.sinceMs ?? 0) < stopConfirmationMs;
    const hasNewStop = cluster.unexplainedStops
      .map((vmid) => source.guestId(clusterId, vmid))
      .some((id) => source.guest(id)?.node === node?.name && isNew(source.transitionOf(id)));
    return node?.statistics === undefined && !isNotReporting(node) && !hasNewStop;
  },
};
