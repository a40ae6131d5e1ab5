import type { Cluster, SectionName } from '../../contract/model/cluster.ts';
import { whyHidden } from '../../ha/checks/hiddenParts.ts';
import { whyNotRead } from '../../ha/checks/notChecked.ts';
import type { MemberKind } from './judgement.ts';

/** The sections that must all be loaded before a cluster can be reported as healthy. */
export const requiredSections = [
  'status',
  'haStatus',
  'haResources',
  'haRules',
  'haGroups',
  'resources',
] as const satisfies SectionName[];

/** Returns one sentence for each section of a cluster that is missing or incomplete. */
export function unreadParts(cluster: Cluster, parts: readonly SectionName[] = requiredSections): string[] {
  return parts.flatMap((name) => [
    ...toList(whyNotRead(name, cluster.sections[name])),
    ...toList(name === 'resources' ? whyHidden(cluster, 'guests') : null),
  ]);
}

function toList(reason: string | null): string[] {
  return reason === null ? [] : [reason];
}

/** For each kind of record, the section that provides it and the other section that its health depends on. */
const partsOf: Readonly<Record<MemberKind, { readonly own: SectionName; readonly beside?: SectionName }>> = {
  node: { own: 'status', beside: 'haStatus' },
  group: { own: 'haGroups' },
  rule: { own: 'haRules' },
  ha: { own: 'haStatus', beside: 'haResources' },
  storage: { own: 'resources' },
  guest: { own: 'resources' },
};

/**
 * Returns which records of a kind are stale because a section failed to load. `good` means only the healthy ones,
 * because a problem that the other section still reports is current.
 */
export function memoriesOf(kind: MemberKind, { sections }: Cluster): 'all' | 'good' | 'none' {
  const { own, beside } = partsOf[kind];
  if (sections[own].state === 'failed') return 'all';
  return beside !== undefined && sections[beside].state === 'failed' ? 'good' : 'none';
}
