import type { Finding } from '../../contract/operate/finding.ts';
import { risksIn } from '../../contract/operate/risks.ts';
import type { ChangePreview, ConfirmationBlock } from '../../contract/pages/changePreview.ts';
import { previewMessages as messages } from './previewMessages.ts';
import { losesData } from './toPreview.ts';

/** The preview of a change, with the question that confirms it. */
export interface Review {
  readonly title: string;
  /** Where the change happens, or which guests it affects. */
  readonly subtitle?: string | undefined;
  readonly preview: ChangePreview;
  /** Sentences that are always shown below the preview. */
  readonly remarks?: readonly string[] | undefined;
  /** Names the action. */
  readonly button: string;
  /** What the user is asked to type, if anything. */
  readonly name?: string | undefined;
  /** Whether it needs a page even if it would fit in a dialog, as an irreversible action does. */
  readonly isOnPage?: boolean;
  /** Whether the user has asked for the details. */
  readonly isExpanded?: boolean;
  /** Set if confirming loses nothing yet, because the change needs a further step. */
  readonly isPreliminary?: boolean;
}

/** Returns the label of the button that confirms a change. It says so if that also accepts risks. */
export function confirmButton(action: string, findings: readonly Finding[] = []): string {
  const count = risksIn(findings).length;
  return count === 0 ? action : messages.acceptRisks({ count, action });
}

/** Returns the block of a review. `alternatives` are accepted besides its name. */
export function confirmationBlock(review: Review, alternatives: readonly string[] = []): ConfirmationBlock {
  const { preview, remarks = [], button, name } = review;
  const [before = '', after = ''] = messages.typeName.template.split('{name}');
  return {
    kind: 'confirmation',
    preview,
    remarks,
    typed:
      name === undefined
        ? null
        : {
            instruction: [before, name, after],
            accepted: [name, ...alternatives],
            mismatch: messages.nameMismatch({ name }),
          },
    button,
    cancel: messages.cancel(),
    isExpanded: review.isExpanded === true,
    isDestructive: review.isPreliminary !== true && losesData(preview),
  };
}
