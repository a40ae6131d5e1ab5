import type { Matching } from './matching.ts';
import { memoryOf, type PresentObject, textOf } from './present.ts';
import { noColor, tagDescription, tagKey } from './sharedObjects.ts';
import { fact, type WantedObject, type WantedObjects } from './wanted.ts';

/*
 * NetBox tells the colour of a tag with each machine, but nothing else that could say who chose it. So each cluster notes the colours
 * that its tags had in Proxmox.
 */

/** The tag with its colour kept up to date, when NetBox still has the one that was noted by a cluster which asks for the new one. */
export function withFollowedColor(
  tag: WantedObject,
  present: PresentObject | null,
  wanted: WantedObjects,
  matching: Matching,
): WantedObject {
  const { slug, color } = tag.fields;
  if (present === null || color === undefined) return tag;
  const name = String(slug?.value);
  const isUncolored =
    textOf(present, 'color') === noColor && textOf(present, 'description') === tagDescription;
  const isOurs =
    isUncolored ||
    wanted.ofKind('cluster').some(({ key, memory }) => {
      const match = matching.of(key);
      const last = match.state === 'found' ? memoryOf(match.object)?.colors?.[name] : undefined;
      return last === textOf(present, 'color') && memory?.colors?.[name] === color.value;
    });
  return isOurs ? { ...tag, fields: { ...tag.fields, color: fact(color.value) } } : tag;
}

/** The cluster with the colours to note. That of a tag which is not compared now, or has none now, stays as it was noted. */
export function withNotedColors(
  cluster: WantedObject,
  present: PresentObject | null,
  wanted: WantedObjects,
): WantedObject {
  const { memory } = cluster;
  const last = present === null ? undefined : memoryOf(present)?.colors;
  if (memory === null || last === undefined) return cluster;
  const current = Object.entries(memory.colors ?? {}).filter(
    ([slug]) => !Object.hasOwn(last, slug) || wanted.has(tagKey(slug)),
  );
  return { ...cluster, memory: { ...memory, colors: { ...last, ...Object.fromEntries(current) } } };
}
