import * as z from 'zod';
import type { ChangesFeature } from '../../changes/changesFeature.ts';
import type { IntentFeature } from '../../intent/intentFeature.ts';
import { showQuickPick } from '../../quickPick.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** The command that opens the progress and results of a run (an applied plan or a sequence of operations). */

/** The argument that rows of the Activity view pass. */
const runArgumentSchema = z.object({ connectionId: z.string().min(1), runUuid: z.string().min(1).max(255) });

/** Opens the page of a run. Prompts for a run if none is given. */
export async function openRun(
  intent: IntentFeature,
  changes: ChangesFeature,
  argument: unknown,
): Promise<void> {
  const parsedRun = runArgumentSchema.safeParse(argument ?? (await pickRun(changes)));
  if (parsedRun.success) await (await intent.load()).pages.openRun(parsedRun.data);
}

/** Prompts for one of the runs in the Activity view. */
async function pickRun(changes: ChangesFeature): Promise<unknown> {
  const { activity, poller } = await changes.load();
  await poller.refresh();
  const items = activity
    .getChildren()
    .filter(({ contextValue }) => /^run\b/.test(contextValue))
    .map(({ label, description, open }) => ({ label, description, address: open?.argument }));
  if (items.length === 0) throw new UserFacingError(intentCommandMessages.noRuns());
  return (await showQuickPick(items, { placeHolder: intentCommandMessages.selectRun() }))?.address;
}
