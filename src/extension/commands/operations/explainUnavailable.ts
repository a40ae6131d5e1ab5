import { disabledReasons } from '../../../ui/operations/disabledOperations.ts';
import { showWarning } from '../../dialogs.ts';
import type { Services } from '../../services.ts';
import { knownRecordId } from '../knownRecord.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/** Shows which actions are currently unavailable for a row, and why. */
export async function explainUnavailable({ model }: Services, argument: unknown): Promise<void> {
  const sentences = disabledReasons(model, knownRecordId(model, argument) ?? '');
  await showWarning(sentences.length === 0 ? operationCommandMessages.availableAgain() : sentences.join(' '));
}
