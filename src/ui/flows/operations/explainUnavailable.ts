import { rightsMessages } from '../../access/rightsMessages.ts';
import { readOnlyServerReason } from '../../operations/availability.ts';
import { disabledReasons, disabledTags } from '../../operations/disabledOperations.ts';
import { requestAccess } from '../access/obtainAccess.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/** Shows which actions are currently unavailable for a row, and why. */
export async function explainUnavailable(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const id = knownRecordId(model, argument) ?? '';
  const sentences = disabledReasons(model, id);
  const lacksRights =
    disabledTags(model, id).includes('reason_notPermitted') && readOnlyServerReason(model, id) === null;
  const choice = await context.host.notify(
    'warning',
    sentences.length === 0 ? operationCommandMessages.availableAgain() : sentences.join(' '),
    { open: lacksRights ? rightsMessages.openAccess() : null },
  );
  if (choice === 'open') await requestAccess(context, id);
}
