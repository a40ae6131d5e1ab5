import { redactFreeText } from '../../../../base/redactFreeText.ts';
import { compareNatural } from '../../../../base/text.ts';
import type { DocumentGroup, DocumentRule, GuestMembership } from '../../../../contract/intent/haEntries.ts';
import { documentGroupSchema, documentRuleSchema } from '../../../../contract/intent/haEntries.ts';
import type { PveHaGroup, PveHaResource, PveHaRule } from '../../../../pve/haConfig.ts';
import { parsePrioritizedNodes, splitList } from '../../../../pve/haConfig.ts';
import { requestedStateOf } from '../operations/haResourceSubject.ts';

/** Expresses the HA configuration as the entries of a document. Comments are redacted. */

type HaSettings = NonNullable<GuestMembership['ha']>;

/** The values that Proxmox uses for omitted settings. */
export const haDefaults: Readonly<Record<string, unknown>> = {
  group: '',
  failback: true,
  max_restart: 1,
  max_relocate: 1,
};

/** Returns the HA settings of a guest. A setting that cannot be read is `null`. */
export function liveHaSettings(
  resource: PveHaResource | undefined,
): Partial<Record<keyof HaSettings, string | number | boolean | null>> {
  if (resource === undefined) return { state: 'unmanaged' };
  const { failback = true, max_restart = 1, max_relocate = 1 } = resource;
  return {
    state: requestedStateOf(resource),
    group: resource.group ?? '',
    failback,
    max_restart,
    max_relocate,
    comment: commentOf(resource),
  };
}

/** Returns a group as a document would give it, or `null` if a document cannot express it. */
export function liveGroup(row: PveHaGroup): DocumentGroup | null {
  const entry = documentGroupSchema.safeParse({
    name: row.group,
    nodes: nodesOf(row.nodes),
    restricted: row.restricted,
    nofailback: row.nofailback,
  }).data;
  return entry === undefined ? null : { ...entry, comment: commentOf(row) };
}

/** Returns a rule as a document would give it, or `null` if a document cannot express it. */
export function liveRule(row: PveHaRule): DocumentRule | null {
  const { rule: name, type, affinity, strict, disable: disabled } = row;
  if (type === 'node-affinity' && affinity === 'negative') return null;
  const placement = type === 'node-affinity' ? { nodes: nodesOf(row.nodes), strict } : { affinity };
  const entry = documentRuleSchema.safeParse({
    name,
    type,
    resources: splitList(row.resources).sort(compareNatural),
    disabled,
    ...placement,
  }).data;
  return entry === undefined ? null : { ...entry, comment: commentOf(row) };
}

function commentOf({ comment }: { readonly comment?: string | null | undefined }): string {
  return redactFreeText(comment?.trim() ?? '');
}

function nodesOf(text: string | null): object[] {
  return parsePrioritizedNodes(text)
    .sort((a, b) => compareNatural(a.name, b.name))
    .map(({ name, priority }) => (priority === 0 ? { name } : { name, priority }));
}
