import { type ActualObject, sourceInfoOf, textOf } from '../actual.ts';
import type { Matching } from '../matching/matching.ts';
import { authoritativeField, type DesiredObject, type DesiredObjects } from './desired.ts';
import { defaultTagColor, tagDescription, tagKey } from './sharedObjects.ts';

/** Decides when the sync may change the color of a NetBox tag. */

/*
 * NetBox does not record whether the sync or a user chose a tag's color. Each cluster therefore records the colors
 * that its tags had in Proxmox.
 */

/** Updates a tag's color if NetBox still has the color that a cluster recorded, and Proxmox has a new color. */
export function withSyncedColor(
  tag: DesiredObject,
  actual: ActualObject | null,
  desired: DesiredObjects,
  matching: Matching,
): DesiredObject {
  const { slug, color } = tag.fields;
  if (actual === null || color === undefined) return tag;
  const name = String(slug?.value);
  const isUncolored =
    textOf(actual, 'color') === defaultTagColor && textOf(actual, 'description') === tagDescription;
  const isOwned =
    isUncolored ||
    desired.listByKind('cluster').some(({ key, sourceInfo }) => {
      const match = matching.get(key);
      const last = match.state === 'found' ? sourceInfoOf(match.object)?.colors?.[name] : undefined;
      return last === textOf(actual, 'color') && sourceInfo?.colors?.[name] === color.value;
    });
  return isOwned ? { ...tag, fields: { ...tag.fields, color: authoritativeField(color.value) } } : tag;
}

/**
 * Returns the cluster with the tag colors to record. A tag that this sync does not compare, or that has no color
 * in Proxmox anymore, keeps its recorded color.
 */
export function withRecordedColors(
  cluster: DesiredObject,
  actual: ActualObject | null,
  desired: DesiredObjects,
): DesiredObject {
  const { sourceInfo } = cluster;
  const last = actual === null ? undefined : sourceInfoOf(actual)?.colors;
  if (sourceInfo === null || last === undefined) return cluster;
  const current = Object.entries(sourceInfo.colors ?? {}).filter(
    ([slug]) => !Object.hasOwn(last, slug) || desired.has(tagKey(slug)),
  );
  return { ...cluster, sourceInfo: { ...sourceInfo, colors: { ...last, ...Object.fromEntries(current) } } };
}
