import * as z from 'zod';
import { intentSentence } from '../../../ui/changes/intentErrors.ts';
import type { WriteViews } from '../../deletion/writeViews.ts';
import { OperatorError } from '../commandRegistry.ts';

/** A row of the Activity view: it opens the run that it is about. */
const runRow = z.object({
  open: z.object({ argument: z.object({ connectionId: z.string(), runUuid: z.string() }) }),
});

/** Has a run begin nothing more for now, go on, or leave out what it has not begun. */
export async function changeRun(
  { services, desk }: WriteViews,
  change: 'pause' | 'resume' | 'cancel',
  argument: unknown,
): Promise<void> {
  const row = runRow.safeParse(argument);
  if (!row.success) throw new OperatorError('Choose a run in the Activity view.');
  const { connectionId, runUuid } = row.data.open.argument;
  const active = services.registry.active.get(connectionId);
  if (active === undefined) throw new OperatorError('The connection of this run is off. Switch it on first.');
  try {
    await active.intent[`${change}Run`](runUuid);
  } catch (error) {
    throw new OperatorError(intentSentence(error, active.setting.name));
  }
  await desk.refresh();
}
