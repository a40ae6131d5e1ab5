import type { Change, NetBoxPlan } from './plan.ts';
import { isRecord } from './present.ts';
import { discoveryTags, markTag } from './sharedObjects.ts';
import { isRef } from './wanted.ts';

/**
 * The part of a plan that is about these clusters, nodes or guests (keys such as `vm:prod/105`), with the objects that they
 * cannot do without.
 */
export function selectChanges(plan: NetBoxPlan, subjects: ReadonlySet<string>): NetBoxPlan {
  // A question about an address names the address, whose guest is then written.
  const selected = new Set([
    ...subjects,
    ...plan.changes.flatMap(({ key, subject }) => (subjects.has(key) ? (subject ?? []) : [])),
  ]);
  const kept = keepNeeded(plan.changes, ({ subject }) => subject !== null && selected.has(subject));
  const addresses = new Set(kept.filter(({ kind }) => kind === 'ipAddress').map(({ id }) => id));
  const releases = plan.releases.filter(({ addressId }) => addresses.has(addressId));
  return { ...plan, changes: kept, releases };
}

/**
 * Changes that are wanted, and those of which they name the object. Changes stand in the order of writing, so that what is named
 * comes before.
 */
export function keepNeeded(changes: readonly Change[], isWanted: (change: Change) => boolean): Change[] {
  const needed = new Set<string>();
  // A cluster notes the colours of tags, after which a former colour would be taken for one that people chose.
  let hasCluster = false;
  const kept = [...changes].reverse().filter((change) => {
    const isNeeded =
      change.action === 'create' ? needed.has(change.key) : change.kind === 'tag' && hasCluster;
    if (!isWanted(change) && !isNeeded) return false;
    if (change.key === markTag) for (const key of discoveryTags) needed.add(key);
    hasCluster ||= change.kind === 'cluster';
    for (const { field, after } of change.fields) {
      if (field === 'custom_fields' && isRecord(after))
        for (const name of Object.keys(after)) needed.add(`customField:${name}`);
      for (const value of Array.isArray(after) ? after : [after]) if (isRef(value)) needed.add(value.ref);
    }
    return true;
  });
  return kept.reverse();
}
