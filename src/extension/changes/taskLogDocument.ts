import * as vscode from 'vscode';
import * as z from 'zod';
import { clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import type { TaskReference } from '../../domain/model/taskReference.ts';
import { formatIntentError } from '../../ui/changes/intentErrors.ts';
import { taskLogText, taskTitle } from '../../ui/changes/taskLogText.ts';
import { taskLogScheme } from '../documentSchemes.ts';
import type { Services } from '../services.ts';
import { virtualDocumentMessages } from '../virtualDocumentMessages.ts';

/** The read-only document that shows the log of a Proxmox task. */

export const taskReferenceSchema = z.object({
  connectionId: z.string().min(1).max(100),
  cluster: z.string().min(1).max(63),
  upid: z.string().min(1).max(255),
});

/** Returns the URI of a task's log. */
export function taskLogUri(task: TaskReference): vscode.Uri {
  const { connectionId, cluster, upid } = task;
  return vscode.Uri.from({
    scheme: taskLogScheme,
    path: `/${taskTitle(upid)}.log`,
    query: JSON.stringify({ connectionId, cluster, upid }),
  });
}

/** Fetches the document's content. On failure, the content is the error message. */
export async function readTaskLog(services: Services, { query }: vscode.Uri): Promise<string> {
  const task = parseTaskReference(query);
  if (task === null) return `${virtualDocumentMessages.invalidTask()}\n`;
  await services.registry.ready;
  const active = services.registry.active.get(task.connectionId);
  if (active === undefined) return `${virtualDocumentMessages.connectionDisabled()}\n`;
  const { intent, setting } = active;
  try {
    const log = await intent.taskLog(task.cluster, task.upid);
    return taskLogText(log, setting.name, clusterNameByKey(services.model, setting.id, task.cluster));
  } catch (error) {
    return `${formatIntentError(error, setting.name)}\n`;
  }
}

function parseTaskReference(query: string): TaskReference | null {
  try {
    return taskReferenceSchema.parse(JSON.parse(query));
  } catch {
    return null;
  }
}
