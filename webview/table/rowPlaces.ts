/**
 * Assigns visible rows to reusable DOM slots, because updating a row's elements is much faster than creating or
 * moving them. A new list overwrites the slots in place. When scrolling, a row that leaves passes its slot to one
 * that enters. The focused row keeps its slot.
 */
export class RowPlaces {
  #places: ReadonlyMap<string, number> = new Map();
  #next = 0;

  /**
   * Returns the slot of each row.
   *
   * @param own the ID of the focused row.
   * @param isScrolled whether these rows belong to the same list as in the previous call.
   */
  assign(ids: readonly string[], own: string | null, isScrolled: boolean): ReadonlyMap<string, number> {
    const staying = new Set(isScrolled ? [...ids, own] : [own]);
    const free = [...this.#places].flatMap(([id, place]) => (staying.has(id) ? [] : [place]));
    // Slots that leave at one end enter at the other, outermost first.
    if (isScrolled) free.reverse();
    const placeOf = (id: string): number | undefined => (staying.has(id) ? this.#places.get(id) : undefined);
    this.#places = new Map(ids.map((id) => [id, placeOf(id) ?? free.shift() ?? this.#next++]));
    return this.#places;
  }
}
