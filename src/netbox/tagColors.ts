import type { Matching } from './matching.ts';
import { memoryOf, type ActualObject, textOf } from './present.ts';
import { noColor, tagDescription, tagKey } from './sharedObjects.ts';
import { fact, type DesiredObject, type DesiredObjects } from './wanted.ts';

/*
 * NetBox does not show who chose a tag's color. Each cluster therefore records the colors that its tags had in
 * Proxmox.
 */

/** Updates a tag's color if NetBox still has the color that a cluster recorded, and that cluster now has the new one. */
export function withFollowedColor(
  tag: DesiredObject,
  actual: ActualObject | null,
  desired: DesiredObjects,
  matching: Matching,
): DesiredObject {
  const { slug, color } = tag.fields;
  if (actual === null || color === undefined) return tag;
  const name = String(slug?.value);
  const isUncolored =
    textOf(actual, 'color') === noColor && textOf(actual, 'description') === tagDescription;
  const isOurs =
    isUncolored ||
    desired.ofKind('cluster').some(({ key, memory }) => {
      const match = matching.of(key);
      const last = match.state === 'found' ? memoryOf(match.object)?.colors?.[name] : undefined;
      return last === textOf(actual, 'color') && memory?.colors?.[name] === color.value;
    });
  return isOurs ? { ...tag, fields: { ...tag.fields, color: fact(color.value) } } : tag;
}

/**
 * Returns the cluster with the tag colors to record. A tag that is not compared now, or has no color now, keeps its
 * recorded one.
 */
export function withNotedColors(
  cluster: DesiredObject,
  actual: ActualObject | null,
  desired: DesiredObjects,
): DesiredObject {
  const { memory } = cluster;
  const last = actual === null ? undefined : memoryOf(actual)?.colors;
  if (memory === null || last === undefined) return cluster;
  const current = Object.entries(memory.colors ?? {}).filter(
    ([slug]) => !Object.hasOwn(last, slug) || desired.has(tagKey(slug)),
  );
  return { ...cluster, memory: { ...memory, colors: { ...last, ...Object.fromEntries(current) } } };
}
