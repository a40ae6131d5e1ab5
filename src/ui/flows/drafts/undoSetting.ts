import { plainText } from '../../../base/text.ts';
import type { PageAction } from '../../../contract/pages/pageElements.ts';
import { evidenceMessages as messages } from '../../../domain/alarms/evidence/evidenceMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { beginEdit, finishEdit } from './editedGuest.ts';

/** Returns a setting of a guest to its former value, after the usual preview. */
export async function undoSetting(
  context: FlowContext,
  { id, key, value, fields }: Extract<PageAction, { kind: 'undoSetting' }>,
): Promise<void> {
  const edited = await beginEdit(context, id, messages.undoTitle());
  if (edited === null) return;
  const entries = Object.entries(fields);
  const reset = entries.flatMap(([field, former]) => (former === null ? field : []));
  const values = Object.fromEntries(entries.filter(([, former]) => former !== null));
  const summary = [messages.undoSummary({ key, value: plainText(value ?? messages.unset(), 100) })];
  await finishEdit(context, edited, { ...values, ...(reset.length > 0 && { reset }) }, () => ({ summary }));
}
