import * as z from 'zod';
import { activityRows } from '../../activity/activityRows.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** The command that opens the progress and results of a run (an applied plan or a sequence of operations). */

/** The argument that rows of the Activity view pass. */
const runArgumentSchema = z.object({ connectionId: z.string().min(1), runUuid: z.string().min(1).max(255) });

/** Opens the page of a run. Prompts for a run if none is given. */
export async function openRun(context: FlowContext, argument: unknown): Promise<void> {
  const parsedRun = runArgumentSchema.safeParse(argument ?? (await pickRun(context)));
  if (parsedRun.success) await context.plans.openRun(parsedRun.data);
}

/** Prompts for one of the runs in the Activity view. */
async function pickRun(context: FlowContext): Promise<unknown> {
  const { poller, model, clock } = context;
  await poller.refresh();
  const items = activityRows(poller.snapshots, (id) => clock.now() - model.clockOffsetMs(id))
    .filter(({ contextValue }) => /^run\b/.test(contextValue))
    .map(({ label, description, open }) => ({ label, description, address: open?.argument }));
  if (items.length === 0) throw new UserFacingError(intentCommandMessages.noRuns());
  return (await context.host.pick(items, { placeHolder: intentCommandMessages.selectRun() }))?.address;
}
