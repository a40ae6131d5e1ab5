import type { SearchHit } from './search.ts';

/** Keeps the selection stable while the search results are refreshed. */

/** Whether two lists of hits look the same. */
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
 * Returns the hit to activate after a refresh: the previously active one, or else the nearest remaining one after it,
 * or else before it. Returns `null` for an empty list.
 */
export function activeIdAfterRefresh(
  before: readonly SearchHit[],
  activeId: string | null,
  after: readonly SearchHit[],
): string | null {
  const hitsBySubject = new Map(after.map((hit) => [subjectOf(hit), hit]));
  const isPresent = (hit: SearchHit): boolean => hitsBySubject.has(subjectOf(hit));
  const index = before.findIndex(({ id }) => id === activeId);
  if (index === -1) return after[0]?.id ?? null;
  const nearest = before.slice(index).find(isPresent) ?? before.slice(0, index).findLast(isPresent);
  return (nearest === undefined ? after[0] : hitsBySubject.get(subjectOf(nearest)))?.id ?? null;
}

/** Identifies a hit by its guest, which can be listed either as itself or as its HA resource. */
function subjectOf({ id, target }: SearchHit): string {
  return target.kind === 'guest' ? target.guestId : id;
}

/**
 * Returns the hit that the user accepted. There is no selection if the list was refreshed just before Enter, as when
 * the user types and presses Enter at once; the first hit is used then.
 */
export function acceptedHit(
  selected: { readonly hit?: SearchHit } | undefined,
  visibleHits: readonly SearchHit[],
): SearchHit | undefined {
  return selected === undefined ? visibleHits[0] : selected.hit;
}
