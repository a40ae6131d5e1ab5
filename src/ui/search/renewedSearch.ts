import type { SearchHit } from './search.ts';

/** Whether two lists of hits would be drawn alike. */
export function sameHits(before: readonly SearchHit[], after: readonly SearchHit[]): boolean {
  return (
    before.length === after.length &&
    before.every((hit, index) => {
      const other = after[index];
      return (
        hit.id === other?.id &&
        hit.label === other.label &&
        hit.description === other.description &&
        hit.detail === other.detail &&
        hit.icon === other.icon
      );
    })
  );
}

/**
 * Which hit is active in a renewed list: the one that was, wherever it stands now; when it is gone, the next of the old
 * list that still is there, else the last one before it. `null` for an empty list.
 */
export function activeAfter(
  before: readonly SearchHit[],
  activeId: string | null,
  after: readonly SearchHit[],
): string | null {
  const present = new Map(after.map((hit) => [subjectOf(hit), hit]));
  const isPresent = (hit: SearchHit): boolean => present.has(subjectOf(hit));
  const index = before.findIndex(({ id }) => id === activeId);
  if (index === -1) return after[0]?.id ?? null;
  const nearest = before.slice(index).find(isPresent) ?? before.slice(0, index).findLast(isPresent);
  return (nearest === undefined ? after[0] : present.get(subjectOf(nearest)))?.id ?? null;
}

/** A guest is listed by its own row or by that of its HA resource, whichever is worse off at the moment. */
function subjectOf({ id, target }: SearchHit): string {
  return target.kind === 'guest' ? target.guestId : id;
}

/**
 * What was meant when somebody accepted: the selected item's hit. Without a selection the list was renewed while the key was
 * on its way, as for who types and presses Enter at once, and the first hit is meant.
 */
export function chosenHit(
  selected: { readonly hit?: SearchHit } | undefined,
  shown: readonly SearchHit[],
): SearchHit | undefined {
  return selected === undefined ? shown[0] : selected.hit;
}
