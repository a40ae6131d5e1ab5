import { isRecord } from '../base/parseJson.ts';
import { isRef } from './desired/desired.ts';
import { discoveryTags, syncTag } from './desired/sharedObjects.ts';
import type { Change, NetBoxPlan } from './reconcile/plan.ts';

/**
 * Restricts a plan to these clusters, nodes or guests (keys such as `vm:prod/105`) and the objects that they depend
 * on.
 */
export function selectChanges(plan: NetBoxPlan, subjects: ReadonlySet<string>): NetBoxPlan {
  // A possible match for an address is selected by the address's key, which selects the whole guest.
  const selected = new Set([
    ...subjects,
    ...plan.changes.flatMap(({ key, subject }) => (subjects.has(key) ? (subject ?? []) : [])),
  ]);
  const included = withDependencies(plan.changes, ({ subject }) => subject !== null && selected.has(subject));
  const addresses = new Set(included.filter(({ kind }) => kind === 'ipAddress').map(({ id }) => id));
  const primaryIpsToClear = plan.primaryIpsToClear.filter(({ addressId }) => addresses.has(addressId));
  return { ...plan, changes: included, primaryIpsToClear };
}

/**
 * Returns the selected changes and the creations that they refer to. The changes must be in write order, with
 * dependencies first.
 */
export function withDependencies(
  changes: readonly Change[],
  isSelected: (change: Change) => boolean,
): Change[] {
  const needed = new Set<string>();
  // A cluster change records the new tag colors, so the tag updates must be included with it. Otherwise the next sync
  // would mistake a tag's old color for one that a user chose.
  let hasCluster = false;
  const included = [...changes].reverse().filter((change) => {
    const isNeeded =
      change.action === 'create' ? needed.has(change.key) : change.kind === 'tag' && hasCluster;
    if (!isSelected(change) && !isNeeded) return false;
    if (change.key === syncTag) for (const key of discoveryTags) needed.add(key);
    hasCluster ||= change.kind === 'cluster';
    for (const { field, after } of change.fields) {
      if (field === 'custom_fields' && isRecord(after))
        for (const name of Object.keys(after)) needed.add(`customField:${name}`);
      for (const value of Array.isArray(after) ? after : [after]) if (isRef(value)) needed.add(value.ref);
    }
    return true;
  });
  return included.reverse();
}
