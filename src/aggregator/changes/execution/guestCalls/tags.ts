import type { ParsedDiff } from '../../../../contract/intent/diff.ts';

/** Parses and edits the Proxmox tags of a guest. */

/** The Proxmox tag of a guest with an open deletion request. Only the aggregator sets it. */
export const pendingTag = 'proxbox-pending-deletion';

/** Splits a Proxmox tag list, which may be separated by semicolons, commas or spaces. */
export function parseTags(text: string): string[] {
  return text.split(/[;, ]+/).filter((tag) => tag !== '');
}

/**
 * Returns the desired tags, plus the pending-deletion tag if the guest already has it. An update neither sets nor
 * removes that tag.
 */
export function preservePendingTag(live: string, desired: string): string {
  const others = parseTags(desired).filter((tag) => tag !== pendingTag);
  return (parseTags(live).includes(pendingTag) ? [...others, pendingTag] : others).join(';');
}

/** Replaces `add_tags` and `remove_tags` with the resulting list. Matching ignores case, like Proxmox by default. */
export function resolveTagEdits(diff: ParsedDiff, live: string): ParsedDiff {
  const { add_tags: added = [], remove_tags: removed = [], ...payload } = diff.payload;
  if (added.length + removed.length === 0 || payload.tags !== undefined) return { ...diff, payload };
  const current = parseTags(live);
  // A datacenter with case-sensitive tags can have both `Web` and `web`.
  const matches = (tagName: string, tag: string): boolean =>
    current.includes(tagName) ? tag === tagName : tag.toLowerCase() === tagName.toLowerCase();
  const remainingTags = current.filter((tag) => !removed.some((tagName) => matches(tagName, tag)));
  const missing = added.filter((tagName) => !remainingTags.some((tag) => matches(tagName, tag)));
  return { ...diff, payload: { ...payload, tags: [...new Set([...remainingTags, ...missing])] } };
}
