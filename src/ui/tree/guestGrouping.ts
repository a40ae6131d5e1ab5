import { compareNatural } from '../../base/text.ts';
import { type GuestGroupKind, guestGroupKinds } from '../../domain/model/guestGroupKinds.ts';
import { nameText } from '../../domain/text/labels.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { treeMessages } from './treeMessages.ts';

/**
 * The ways to group guests in the tree. `automatic` lists each guest under its node, as Proxmox does. The others
 * list all guests in one category.
 */
export const guestGroupings = ['automatic', ...guestGroupKinds, 'none'] as const;
export type GuestGrouping = (typeof guestGroupings)[number];

export const guestGroupingLabels: Readonly<Record<GuestGrouping, string>> = {
  automatic: treeMessages.groupAutomatic(),
  node: commonMessages.node(),
  state: commonMessages.state(),
  pool: treeMessages.groupByPool(),
  none: commonMessages.none(),
};

/** Parses a stored grouping, falling back to the default for invalid values. */
export function parseGuestGrouping(value: unknown): GuestGrouping {
  return guestGroupings.find((grouping) => grouping === value) ?? 'automatic';
}

/** Returns the property by which guests are grouped, or `null` for a flat list. */
export function groupKindOf(grouping: GuestGrouping): GuestGroupKind | null {
  if (grouping === 'automatic') return 'node';
  return grouping === 'none' ? null : grouping;
}

/** The icon of a group's row. */
export const guestGroupIcons: Readonly<Record<GuestGroupKind, string>> = {
  node: 'server',
  state: 'pulse',
  pool: 'tag',
};

/**
 * Returns the label of a group. The empty key is for guests whose value is missing or was not reported.
 *
 * @param arePoolsHidden whether the token lacks access to some or all pools.
 */
export function guestGroupLabel(kind: GuestGroupKind, key: string, arePoolsHidden = false): string {
  if (key !== '') return nameText(key);
  return {
    node: treeMessages.nodeNotReported(),
    state: treeMessages.stateNotReported(),
    pool: arePoolsHidden ? treeMessages.poolNotReported() : treeMessages.noPool(),
  }[kind];
}

/** Sorts groups by name, with the unnamed group last. */
export function compareGroupKeys(a: string, b: string): number {
  if (a === '' || b === '') return Number(a === '') - Number(b === '');
  return compareNatural(a, b);
}
