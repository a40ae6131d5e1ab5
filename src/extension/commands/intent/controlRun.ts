import * as z from 'zod';
import { formatIntentError } from '../../../ui/changes/intentErrors.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** Commands that pause, resume and cancel a run from the Activity view. */

/** A row of the Activity view. The argument of its `open` command identifies the run. */
const runRowSchema = z.object({
  open: z.object({ argument: z.object({ connectionId: z.string(), runUuid: z.string() }) }),
});

/** Pauses or resumes a run, or cancels the steps that have not started yet. */
export async function controlRun(
  { services, poller }: ChangeViews,
  action: 'pause' | 'resume' | 'cancel',
  argument: unknown,
): Promise<void> {
  const row = runRowSchema.safeParse(argument);
  if (!row.success) throw new UserFacingError(intentCommandMessages.selectRunInView());
  const { connectionId, runUuid } = row.data.open.argument;
  const active = services.registry.active.get(connectionId);
  if (active === undefined) throw new UserFacingError(intentCommandMessages.runConnectionDisabled());
  try {
    await active.intent[`${action}Run`](runUuid);
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, active.setting.name));
  }
  await poller.refresh();
}
