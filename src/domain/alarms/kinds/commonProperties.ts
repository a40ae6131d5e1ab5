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
