import type { Confirmation } from '../changes/applyConfirmation.ts';
import { hostMessages } from './hostMessages.ts';

/** Returns why a text does not confirm, or `null` if it does. The error repeats what to type. */
export function checkTypedAnswer(
  { expected, alternative, mismatchMessage }: Extract<Confirmation, { kind: 'typed' }>,
  text: string,
): string | null {
  return [expected, alternative].includes(text.trim())
    ? null
    : hostMessages.typedConfirmationMismatch({ mismatchMessage, expected });
}

/** Returns the texts that earlier releases asked for, which a review accepts besides its own name. */
export function releasedAnswers(confirmation: Confirmation): string[] {
  if (confirmation.kind === 'modal') return [];
  const { expected, alternative } = confirmation;
  return alternative === undefined ? [expected] : [expected, alternative];
}
