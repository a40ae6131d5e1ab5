import * as z from 'zod';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** Commands that pause, resume and cancel a run from the Activity view. */

/** A row of the Activity view. The argument of its `open` command identifies the run. */
const runRowSchema = z.object({
  open: z.object({ argument: z.object({ connectionId: z.string(), runUuid: z.string() }) }),
});

/** Pauses or resumes a run, or cancels the steps that have not started yet. */
export async function controlRun(
  context: FlowContext,
  action: 'pause' | 'resume' | 'cancel',
  argument: unknown,
): Promise<void> {
  const { poller } = context;
  const row = runRowSchema.safeParse(argument);
  if (!row.success) throw new UserFacingError(intentCommandMessages.selectRunInView());
  const { connectionId, runUuid } = row.data.open.argument;
  const active = context.server(connectionId);
  if (active === undefined) throw new UserFacingError(intentCommandMessages.runConnectionDisabled());
  try {
    await active.intent[`${action}Run`](runUuid);
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, active.name));
  }
  await poller.refresh();
}
