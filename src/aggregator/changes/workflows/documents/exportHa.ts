import { formatNameList } from '../../../../base/format.ts';
import { compareNatural } from '../../../../base/text.ts';
import type { GuestMembership } from '../../../../contract/intent/haEntries.ts';
import { membershipSchema } from '../../../../contract/intent/haEntries.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { splitList } from '../../../../pve/haConfig.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { documentMessages } from './documentMessages.ts';
import { haDefaults, liveGroup, liveHaSettings, liveRule } from './liveHaEntries.ts';

/** Exports pools and the HA configuration. Comments are left out, because they are free text. */

type ExportedGuest = Pick<GuestAddress, 'kind' | 'vmid'>;

/** Returns the `pool` and `ha` fields of a guest. */
export function exportMembership(
  { guests, ha }: ClusterFacts,
  { kind, vmid }: ExportedGuest,
): GuestMembership {
  const resource = ha.resources?.find(({ sid }) => sid === haSid(kind, vmid));
  const settings = Object.entries(liveHaSettings(resource)).filter(
    ([key, value]) =>
      key !== 'comment' &&
      value !== haDefaults[key] &&
      membershipSchema.safeParse({ ha: { [key]: value } }).success,
  );
  return { pool: guests.get(vmid)?.pool ?? undefined, ha: resource && Object.fromEntries(settings) };
}

/** Returns all groups and rules, or those that concern only the selected guests, and a note on what was left out. */
export function exportSections(
  { ha: { resources, groups, rules } }: ClusterFacts,
  selection: readonly ExportedGuest[] | null,
) {
  if (resources === null || groups === null || rules === null)
    return { sections: {}, note: documentMessages.haNotExported() };
  const sids = new Set(selection?.map(({ kind, vmid }) => haSid(kind, vmid)));
  const isSelected = (members: readonly string[]): boolean =>
    selection === null || (members.length > 0 && members.every((sid) => sids.has(sid)));
  const omitted: string[] = [];
  const toEntries = (name: string, entry: object | null): object[] => {
    if (entry === null) omitted.push(name);
    return entry === null ? [] : [{ name, ...entry, comment: undefined }];
  };
  const groupEntries = groups
    .filter(({ group }) => isSelected(resources.flatMap((row) => (row.group === group ? row.sid : []))))
    .sort((a, b) => compareNatural(a.group, b.group))
    .flatMap((row) => toEntries(row.group, liveGroup(row)));
  const ruleEntries = rules
    .filter((row) => isSelected(splitList(row.resources)))
    .sort((a, b) => compareNatural(a.rule, b.rule))
    .flatMap((row) => toEntries(row.rule, liveRule(row)));
  return {
    sections: {
      ...(groupEntries.length > 0 && { ha_groups: groupEntries }),
      ...(ruleEntries.length > 0 && { ha_rules: ruleEntries }),
    },
    note: omitted.length === 0 ? null : documentMessages.notExported({ names: formatNameList(omitted, 20) }),
  };
}

/** Returns the names of the HA settings of a guest that {@link exportMembership} cannot express. */
export function unexportedHaSettings({ ha }: ClusterFacts, { kind, vmid }: ExportedGuest): string[] {
  if (ha.resources === null) return ['ha'];
  return Object.entries(liveHaSettings(ha.resources.find(({ sid }) => sid === haSid(kind, vmid)))).flatMap(
    ([key, value]) =>
      key in haDefaults && !membershipSchema.safeParse({ ha: { [key]: value } }).success ? `ha.${key}` : [],
  );
}
