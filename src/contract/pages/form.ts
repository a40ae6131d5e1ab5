import type { StateView, Tone } from '../stateView.ts';
import type { ActionButton, PageAction } from './pageElements.ts';

/* The fields of a form. The host owns the values, and the page sends it every change. */

/** The prefix of a field's input. A checklist sends `+value` or `-value`, and a checkbox `true` or `false`. */
export const fieldInputPrefix = 'field.';

/** Fields with the plan for their values beside them. */
export interface FormLayout {
  readonly sections: readonly FormSection[];
  /** Whether the values are being submitted, and cannot be changed. */
  readonly isLocked: boolean;
  /** The field to focus. The page does so once for each `request`. */
  readonly focus: { readonly field: string; readonly request: number } | null;
  readonly planTitle: string;
  readonly planState: StateView;
  /** Whether the displayed plan is for earlier values. */
  readonly isPlanStale: boolean;
  readonly submit: ActionButton;
  /** Shown as links after the submit button. */
  readonly links: readonly ActionButton[];
}

export interface FormSection {
  readonly title: string;
  readonly fields: readonly FormField[];
}

export interface FormField {
  readonly name: string;
  readonly label: string;
  readonly control: 'text' | 'password' | 'lines' | 'checkbox' | 'select' | 'radio' | 'checklist';
  /** For a checklist, the selected values, separated by spaces. */
  readonly value: string;
  readonly width: 'sixth' | 'third' | 'half' | 'full';
  readonly unit?: string | undefined;
  readonly placeholder?: string | undefined;
  readonly options?: readonly FormOption[] | undefined;
  readonly hint?: string | undefined;
  /** Shown after the hint. */
  readonly link?: { readonly label: string; readonly action: PageAction } | undefined;
  /** Errors and warnings, which replace the hint. */
  readonly notices: readonly FormNotice[];
}

export interface FormOption {
  readonly value: string;
  readonly label: string;
  readonly detail?: string;
  /** The heading of consecutive options in a drop-down list. */
  readonly group?: string;
}

export interface FormNotice {
  readonly tone: Extract<Tone, 'fail' | 'warn' | 'neutral'>;
  readonly text: string;
}

/** The codicon of each kind of notice. */
export const noticeIcons = { fail: 'error', warn: 'warning', neutral: 'info' } as const;
