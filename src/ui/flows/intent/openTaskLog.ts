import type { TaskReference } from '../../../domain/model/taskReference.ts';
import { taskPickItems } from '../../changes/taskLogText.ts';
import { taskReferenceSchema } from '../../host/textSource.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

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
