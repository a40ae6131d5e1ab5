import type { CheckName } from '../../../contract/model/healthChecks.ts';
import { failedNodes } from '../failedNodes.ts';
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
  const [node, guest] = [source.node(recordId ?? ''), source.guest(recordId ?? '')];
  return (
    cluster.checks?.notChecked.every(({ check, cause, nodes, vmids }) => {
      if (check !== name || cause === 'off') return true;
      if (node !== undefined && nodes.length > 0) return !nodes.includes(node.name);
      return vmids.length > 0 && !vmids.includes(guest?.vmid ?? 0);
    }) === true
  );
}
