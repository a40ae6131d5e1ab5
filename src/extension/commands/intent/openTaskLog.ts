import * as vscode from 'vscode';
import type { TaskReference } from '../../../domain/model/taskReference.ts';
import { taskPickItems } from '../../../ui/changes/taskLogText.ts';
import type { ChangesFeature } from '../../changes/changesFeature.ts';
import { taskLogUri, taskReferenceSchema } from '../../changes/taskLogDocument.ts';
import { showQuickPick } from '../../quickPick.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** Opens the log of a Proxmox task as a read-only document, and reloads it if it is already open. */
export async function openTaskLog(changes: ChangesFeature, argument: unknown): Promise<void> {
  // View menus pass the whole row.
  const candidate = argument instanceof Object && 'task' in argument ? argument.task : argument;
  const parsedTask = taskReferenceSchema.safeParse(candidate);
  const task = parsedTask.success ? parsedTask.data : await pickTask(changes);
  if (task === undefined) return;
  const uri = taskLogUri(task);
  changes.refreshDocument(uri);
  await vscode.window.showTextDocument(uri, { preview: true });
}

async function pickTask(changes: ChangesFeature): Promise<TaskReference | undefined> {
  const { poller } = await changes.load();
  const items = poller.snapshots.flatMap((snapshot) =>
    taskPickItems(snapshot).map(({ label, reference }) => ({
      label,
      description: snapshot.connectionName,
      reference,
    })),
  );
  if (items.length === 0) throw new UserFacingError(intentCommandMessages.noTasks());
  const placeHolder = intentCommandMessages.selectTask();
  return (await showQuickPick(items, { placeHolder }))?.reference;
}
