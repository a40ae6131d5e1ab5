import { offSentences } from '../../../ui/operations/offWords.ts';
import { showWarning } from '../../messages.ts';
import type { Services } from '../../services.ts';
import { knownRecordId } from '../knownRecord.ts';

/** Says what cannot be done to a row now, and why. */
export async function explainOff({ model }: Services, argument: unknown): Promise<void> {
  const sentences = offSentences(model, knownRecordId(model, argument) ?? '');
  await showWarning(sentences.length === 0 ? 'These actions are available again.' : sentences.join(' '));
}
