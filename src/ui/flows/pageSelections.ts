import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import { guestTableMessages } from '../guestTable/guestTableMessages.ts';
import { maxSelectedGuests } from '../guestTable/selectionActions.ts';
import { UserFacingError } from '../host/userFacingError.ts';
import { argumentText } from './commandArguments.ts';

interface PageSelection {
  isPageActive(): boolean;
  selectedIds(): readonly string[];
}

/** The guests that are selected in the visible guest tables. Unlike a tree, a page passes no selection to a command. */
export class PageSelections {
  readonly #selections = new Set<PageSelection>();

  add(selection: PageSelection): Disposable {
    this.#selections.add(selection);
    return toDisposable(() => this.#selections.delete(selection));
  }

  /** Returns the guests that are selected in the active page. */
  active(): readonly string[] {
    return [...this.#selections].find((selection) => selection.isPageActive())?.selectedIds() ?? [];
  }

  /**
   * Returns the active page's selection for a command from the Command Palette, or from the menu of a selected row.
   * Returns `undefined` for any other command. @throws UserFacingError if the selection is too large.
   */
  forCommand(argument: unknown): readonly string[] | undefined {
    const ids = this.active();
    const applies =
      argument === undefined ? ids.length > 0 : ids.includes(argumentText(argument, 'rowId') ?? '');
    if (applies && ids.length > maxSelectedGuests)
      throw new UserFacingError(
        guestTableMessages.tooManySelected({ max: maxSelectedGuests.toLocaleString('en') }),
      );
    return applies ? ids : undefined;
  }
}
