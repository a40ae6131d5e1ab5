import * as z from 'zod';
import type { TaskReference } from '../../../domain/model/taskReference.ts';
import { activityRows } from '../../activity/activityRows.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { taskPickItems } from '../../changes/taskLogText.ts';
import { taskReferenceSchema } from '../../host/textSource.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** Commands that open, pause, resume and cancel a run. */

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

/** Opens the log of a Proxmox task as a read-only document, and reloads it if it is already open. */
export async function openTaskLog(context: FlowContext, argument: unknown): Promise<void> {
  // View menus pass the whole row.
  const candidate = argument instanceof Object && 'task' in argument ? argument.task : argument;
  const parsedTask = taskReferenceSchema.safeParse(candidate);
  const task = parsedTask.success ? parsedTask.data : await pickTask(context);
  if (task === undefined) return;
  await context.host.showText({ kind: 'taskLog', ...task });
}

async function pickTask(context: FlowContext): Promise<TaskReference | undefined> {
  const { poller } = context;
  const items = poller.snapshots.flatMap((snapshot) =>
    taskPickItems(snapshot).map(({ label, reference }) => ({
      label,
      description: snapshot.connectionName,
      reference,
    })),
  );
  if (items.length === 0) throw new UserFacingError(intentCommandMessages.noTasks());
  const placeHolder = intentCommandMessages.selectTask();
  return (await context.host.pick(items, { placeHolder }))?.reference;
}
