/**
 * Assigns visible rows to reusable DOM slots, because updating a row's elements is much faster than creating or
 * moving them. A new list overwrites the slots in place. When scrolling, a row that leaves passes its slot to one
 * that enters. The focused row keeps its slot.
 */
export class RowSlots {
  #slots: ReadonlyMap<string, number> = new Map();
  #next = 0;

  /**
   * Returns the slot of each row.
   *
   * @param focusedId the ID of the focused row.
   * @param isScrollOnly whether these rows belong to the same list as in the previous call.
   */
  assign(
    ids: readonly string[],
    focusedId: string | null,
    isScrollOnly: boolean,
  ): ReadonlyMap<string, number> {
    const retained = new Set(isScrollOnly ? [...ids, focusedId] : [focusedId]);
    const free = [...this.#slots].flatMap(([id, slot]) => (retained.has(id) ? [] : [slot]));
    // When scrolling, slots freed at one end of the viewport are reused at the other end, outermost first.
    if (isScrollOnly) free.reverse();
    const slotOf = (id: string): number | undefined => (retained.has(id) ? this.#slots.get(id) : undefined);
    this.#slots = new Map(ids.map((id) => [id, slotOf(id) ?? free.shift() ?? this.#next++]));
    return this.#slots;
  }
}
