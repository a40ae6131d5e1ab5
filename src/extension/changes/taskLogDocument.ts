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

export const taskAddressSchema = z.object({
  connectionId: z.string().min(1).max(100),
  cluster: z.string().min(1).max(63),
  upid: z.string().min(1).max(255),
});

/** Returns the URI of a task's log. */
export function taskLogUri(address: TaskReference): vscode.Uri {
  const { connectionId, cluster, upid } = address;
  return vscode.Uri.from({
    scheme: taskLogScheme,
    path: `/${taskTitle(upid)}.log`,
    query: JSON.stringify({ connectionId, cluster, upid }),
  });
}

/** Fetches the document's content. On failure, the content is the error message. */
export async function readTaskLog(services: Services, { query }: vscode.Uri): Promise<string> {
  const address = parseAddress(query);
  if (address === null) return `${virtualDocumentMessages.invalidTask()}\n`;
  await services.registry.ready;
  const active = services.registry.active.get(address.connectionId);
  if (active === undefined) return `${virtualDocumentMessages.connectionDisabled()}\n`;
  const { intent, setting } = active;
  try {
    const log = await intent.taskLog(address.cluster, address.upid);
    return taskLogText(log, setting.name, clusterNameByKey(services.model, setting.id, address.cluster));
  } catch (error) {
    return `${formatIntentError(error, setting.name)}\n`;
  }
}

function parseAddress(query: string): TaskReference | null {
  try {
    return taskAddressSchema.parse(JSON.parse(query));
  } catch {
    return null;
  }
}
