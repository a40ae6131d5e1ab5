import { formatNameList } from '../../base/format.ts';
import { maxDiffs } from '../../contract/intent/diff.ts';
import type { DocumentRule } from '../../contract/intent/haEntries.ts';
import type { IntentDocument } from '../../contract/intent/intentDocument.ts';
import type { SourcePath } from '../../contract/source/sourceTree.ts';
import { intentEditorMessages } from './intentEditorMessages.ts';

/** An entry that cannot hold together with another one. */
export interface Contradiction {
  readonly path: SourcePath;
  readonly message: string;
}

/** Finds the HA entries of a valid document that contradict each other or its guests. */
export function findContradictions({
  guests,
  ha_groups: groups = [],
  ha_rules: rules = [],
  pools = [],
  downloads = [],
}: IntentDocument): Contradiction[] {
  const found: Contradiction[] = [];
  if (guests.length + groups.length + rules.length + pools.length + downloads.length > maxDiffs)
    found.push({ path: ['cluster'], message: intentEditorMessages.tooManyInTotal({ max: maxDiffs }) });
  if (groups.length > 0 && rules.length > 0)
    found.push({ path: ['ha_rules', 0, 'name'], message: intentEditorMessages.groupsAndRules() });
  for (const [list, entries] of Object.entries({ ha_groups: groups, ha_rules: rules }))
    for (const [index, { name }] of entries.entries())
      if (entries.findIndex((other) => other.name === name) < index)
        found.push({ path: [list, index, 'name'], message: intentEditorMessages.duplicateName({ name }) });
  for (const [index, { vmid, name }] of guests.entries())
    if ((vmid ?? name) === undefined)
      found.push({ path: ['guests', index, 'vmid'], message: intentEditorMessages.vmidOrName() });
  const guestsByVmid = new Map(guests.map((guest) => [String(guest.vmid), guest]));
  for (const [index, rule] of rules.entries()) {
    const path = ['ha_rules', index, 'resources'];
    for (const [position, sid] of rule.resources.entries()) {
      const [type, vmid = ''] = sid.split(':');
      if (vmid === '' && guests.filter(({ op, name }) => op !== 'delete' && name === sid).length !== 1)
        found.push({
          path: [...path, position],
          message: intentEditorMessages.resourceUnknown({ name: sid }),
        });
      const guest = guestsByVmid.get(vmid);
      if (
        guest !== undefined &&
        (guest.op === 'delete' ||
          guest.ha?.state === 'unmanaged' ||
          (guest.kind === 'lxc') !== (type === 'ct'))
      )
        found.push({ path: [...path, position], message: intentEditorMessages.resourceNotManaged({ sid }) });
    }
    const sids = new Set(rule.resources);
    const [message] = rules.slice(0, index).flatMap(
      (other) =>
        conflictBetween(
          rule,
          other,
          other.resources.filter((sid) => sids.has(sid)),
        ) ?? [],
    );
    if (message !== undefined) found.push({ path, message });
  }
  return found;
}

function conflictBetween(rule: DocumentRule, other: DocumentRule, shared: readonly string[]): string | null {
  const [sid] = shared;
  if (sid === undefined || rule.disabled || other.disabled) return null;
  if (rule.type === 'node-affinity' || other.type === 'node-affinity')
    return rule.type === other.type ? intentEditorMessages.secondNodeRule({ sid, rule: other.name }) : null;
  return shared.length > 1 && rule.affinity !== other.affinity
    ? intentEditorMessages.togetherAndApart({ sids: formatNameList(shared, 4), rule: other.name })
    : null;
}
