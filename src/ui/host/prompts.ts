import type { CommandId } from '../../contract/commandIds.ts';
import type { OperationRejection } from '../operations/operationChecks.ts';

/** The data of the prompts that a host shows. All texts are untrusted, and a host must not render markup in them. */

/** The labels of buttons by ID, in display order. A button whose label is `null` is not shown. */
export type Buttons<Id extends string> = { readonly [Key in Id]?: string | null };

export interface PickItem {
  /** May contain icons such as `$(server)`. Pass names through `escapeIcons`. */
  readonly label: string;
  readonly description?: string;
  readonly detail?: string;
  /** Whether the item is initially selected in `pickMany`. */
  readonly picked?: boolean;
  /** Set for a heading, which cannot be selected. */
  readonly isSeparator?: boolean;
}

export interface PickOptions {
  readonly title?: string;
  readonly placeHolder?: string;
  readonly matchOnDescription?: boolean;
  readonly matchOnDetail?: boolean;
}

export interface SearchOptions {
  readonly placeHolder: string;
  /** Filters that are prepended to the user's query. A search without any also understands actions. */
  readonly queryPrefix: string;
  /** Returns why a record cannot be picked, or `null`. */
  readonly rejectionFor: (id: string) => OperationRejection | null;
  /** The commands that a search without filters finds by their title. */
  readonly commands?: readonly SearchCommand[];
}

export interface SearchCommand {
  readonly id: CommandId;
  readonly title: string;
  /** Whether the title must be followed by the name of a guest. */
  readonly needsGuest?: boolean;
}

export interface InputOptions {
  readonly title?: string;
  readonly prompt?: string;
  readonly placeHolder?: string;
  readonly value?: string;
  readonly valueSelection?: [start: number, end: number];
  readonly password?: boolean;
  /** Returns why a text is invalid, or `null`. A host never submits an invalid text. */
  readonly validateInput?: (text: string) => string | null;
}

/** Returns the buttons to show. */
export function visibleButtons<Id extends string>(
  buttons: Buttons<Id>,
): { readonly id: Id; readonly label: string }[] {
  return (Object.keys(buttons) as Id[]).flatMap((id) => {
    const label: string | null | undefined = buttons[id];
    return label == null ? [] : [{ id, label }];
  });
}
