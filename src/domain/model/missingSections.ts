import type { Cluster, SectionName } from '../../contract/model/cluster.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { explainMissingSection } from '../../ha/checks/notChecked.ts';
import type { MemberKind } from './health.ts';

/** Describes which parts of a cluster's data failed to load or are incomplete. */

/** The sections that must all be loaded before a cluster can be reported as healthy. */
export const requiredSections = [
  'status',
  'haStatus',
  'haResources',
  'haRules',
  'haGroups',
  'resources',
] as const satisfies SectionName[];

/** Leaves out the sections that a connection for only some guests never reads. */
export function monitoredSections(cluster: Cluster, names: readonly SectionName[]): readonly SectionName[] {
  return cluster.onlyMyGuests ? names.filter((name) => name === 'resources') : names;
}

/** Returns one sentence for each section of a cluster that is missing or incomplete. */
export function describeMissingSections(
  cluster: Cluster,
  sectionNames: readonly SectionName[] = requiredSections,
): string[] {
  return monitoredSections(cluster, sectionNames).flatMap((name) => [
    ...toList(explainMissingSection(name, cluster.sections[name])),
    ...toList(name === 'resources' ? explainHiddenData(cluster, 'guests') : null),
  ]);
}

function toList(reason: string | null): string[] {
  return reason === null ? [] : [reason];
}

/** For each kind of record, the section that provides it and the other section that its health depends on. */
const sectionsByKind: Readonly<
  Record<MemberKind, { readonly primary: SectionName; readonly secondary?: SectionName }>
> = {
  node: { primary: 'status', secondary: 'haStatus' },
  group: { primary: 'haGroups' },
  rule: { primary: 'haRules' },
  ha: { primary: 'haStatus', secondary: 'haResources' },
  storage: { primary: 'resources' },
  guest: { primary: 'resources' },
};

/**
 * Returns which records of a kind are stale because a section failed to load. `healthy` means only the healthy ones,
 * because a problem that the other section still reports is current.
 */
export function staleRecordScope(kind: MemberKind, { sections }: Cluster): 'all' | 'healthy' | 'none' {
  const { primary, secondary } = sectionsByKind[kind];
  if (sections[primary].state === 'failed') return 'all';
  return secondary !== undefined && sections[secondary].state === 'failed' ? 'healthy' : 'none';
}
