/* The preview of a change, as pages, dialogs and terminals show it. The host supplies all of the text. */

/** Only `loss` is red. */
export type FactTone = 'loss' | 'warning' | 'unchecked' | 'good' | 'neutral';

/** One finding, or several equal ones. */
export interface PreviewFact {
  readonly tone: FactTone;
  /** Empty for a sentence that has no label. */
  readonly label: string;
  readonly value: string;
  /** The label and the value as one line. */
  readonly text: string;
}

/** What a change will do, with the worst consequence first. */
export interface ChangePreview {
  /** `null` if the change has only neutral effects. */
  readonly headline: PreviewFact | null;
  readonly facts: readonly PreviewFact[];
  /** The collapsed lines. They never hold the only mention of a loss or an outage. */
  readonly details: readonly string[];
  readonly detailsLabel: string;
}

export interface PreviewBlock extends ChangePreview {
  readonly kind: 'preview';
}

/** The inputs of a confirmation. The value of `confirm` is the typed text. */
export const confirmationInputs = { confirm: 'confirm', cancel: 'cancel' } as const;

/** A preview with the buttons that confirm or cancel its change. */
export interface ConfirmationBlock {
  readonly kind: 'confirmation';
  readonly preview: ChangePreview;
  /** Sentences below the preview, such as who made the request. */
  readonly remarks: readonly string[];
  /** Set if the user must type a text. The instruction is split around the name. */
  readonly typed: {
    readonly instruction: readonly [before: string, name: string, after: string];
    readonly accepted: readonly string[];
    readonly mismatch: string;
  } | null;
  readonly button: string;
  readonly cancel: string;
  readonly isDestructive: boolean;
  /** Whether the details are shown from the start. */
  readonly isExpanded: boolean;
}
