import { disabledReasons } from '../../operations/disabledOperations.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/** Shows which actions are currently unavailable for a row, and why. */
export async function explainUnavailable(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const sentences = disabledReasons(model, knownRecordId(model, argument) ?? '');
  await context.host.notify(
    'warning',
    sentences.length === 0 ? operationCommandMessages.availableAgain() : sentences.join(' '),
  );
}
