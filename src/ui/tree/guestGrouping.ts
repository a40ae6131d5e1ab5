import { compareNatural } from '../../base/text.ts';
import { type GuestGroupKind, guestGroupKinds } from '../../domain/model/guestGroupKinds.ts';
import { nameText } from '../../domain/text/labels.ts';

/** What the reader chose for the guests in the tree; `automatic` lists those with HA apart, and groups many others by node. */
export const guestGroupings = ['automatic', ...guestGroupKinds, 'none'] as const;
export type GuestGrouping = (typeof guestGroupings)[number];

export const guestGroupingLabels: Readonly<Record<GuestGrouping, string>> = {
  automatic: 'Automatic (by Node Above 200 Guests)',
  node: 'Node',
  state: 'State',
  pool: 'Pool',
  none: 'None',
};

/** A remembered choice; anything else reads as the one of a first start. */
export function parseGuestGrouping(value: unknown): GuestGrouping {
  return guestGroupings.find((known) => known === value) ?? 'automatic';
}

/** More guests than this are grouped by node unless the reader chose otherwise. */
const groupAbove = 200;

/** What the guests of a cluster are grouped by; `null` shows them in one list. */
export function effectiveGroupKind(grouping: GuestGrouping, guestCount: number): GuestGroupKind | null {
  if (grouping === 'automatic') return guestCount > groupAbove ? 'node' : null;
  return grouping === 'none' ? null : grouping;
}

/**
 * Name of a group; the empty key stands for guests of which the thing was not reported, or that have none.
 *
 * @param arePoolsHidden whether the credential may not see the pools, or not all.
 */
export function guestGroupLabel(kind: GuestGroupKind, key: string, arePoolsHidden = false): string {
  if (key !== '') return nameText(key);
  return {
    node: 'node not reported',
    state: 'state not reported',
    pool: arePoolsHidden ? 'pool not reported' : 'no pool',
  }[kind];
}

/** Groups by name, the one without a name last. */
export function compareGroupKeys(a: string, b: string): number {
  if (a === '' || b === '') return Number(a === '') - Number(b === '');
  return compareNatural(a, b);
}
