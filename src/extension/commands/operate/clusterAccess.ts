import * as vscode from 'vscode';
import { plainText } from '../../../base/text.ts';
import type { Permission } from '../../../contract/intent/permissions.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { haRefusal, type OperateRefusal, operateRefusal } from '../../../ui/operations/operateGate.ts';
import type { ActiveConnection } from '../../connections/connectionRegistry.ts';
import type { WriteViews } from '../../deletion/writeViews.ts';
import { confirmed } from '../../intent/typedConfirmation.ts';
import { askModal, showWarning } from '../../messages.ts';
import { protectionOf } from '../../settings/protectionSetting.ts';
import { OperatorError } from '../commandRegistry.ts';

/** Asks with buttons, and on a protected cluster for its name as well; `undefined` when either was closed. */
export async function askOnCluster<Button extends string>(
  { services: { model } }: WriteViews,
  clusterId: string,
  question: { readonly title: string; readonly lines: readonly string[] },
  ...buttons: readonly Button[]
): Promise<Button | undefined> {
  const entry = model.clusterEntry(clusterId);
  const chosen = await askModal(`${question.title}?`, question.lines.join('\n'), ...buttons);
  if (chosen === undefined || entry === undefined || protectionOf(clusterId) !== 'protected') return chosen;
  const expected = clusterDisplayName(model, entry);
  const name = plainText(expected, 60);
  const isSure = await confirmed({
    kind: 'typed',
    title: question.title,
    prompt: `${name} is protected. Type ${name} to go on.`,
    expected,
    mistake: 'That is not the name of this cluster.',
  });
  return isSure ? chosen : undefined;
}

/** A cluster in which something may be done, and the way there. */
export interface ClusterAccess {
  readonly active: ActiveConnection;
  readonly connection: { readonly id: string; readonly name: string };
  /** Its key. */
  readonly cluster: string;
}

/**
 * Looks whether something may be done in a cluster. Says why not, and resolves to `null` then.
 *
 * @param title what is to be done: "Shut Down".
 */
export async function accessCluster(
  { services, desk }: WriteViews,
  clusterId: string,
  title: string,
  permission: Permission,
): Promise<ClusterAccess | null> {
  const entry = services.model.clusterEntry(clusterId);
  if (entry === undefined) return null;
  const { connection, record } = entry;
  const whyNot = (): OperateRefusal | null =>
    operateRefusal(desk.picture(connection.id), record.key, permission) ??
    (permission === 'manage_ha' ? haRefusal(record) : null);
  // Somebody may have turned writes on since the server was read.
  if (whyNot() !== null) await desk.refresh();
  const refusal = whyNot();
  if (refusal !== null) {
    const choice = await showWarning(
      `${title}: not done. ${refusal.sentence}`,
      ...(refusal.remedy === null ? [] : ['Turn On Writes…']),
    );
    if (choice === undefined) return null;
    await vscode.commands.executeCommand('proxbox.intent.turnOnWrites', clusterId);
    await desk.refresh();
    if (whyNot() !== null) return null;
  }
  const active = services.registry.active.get(connection.id);
  if (active === undefined)
    throw new OperatorError(`${plainText(connection.name, 60)} is switched off. Switch it on first.`);
  return { active, connection, cluster: record.key };
}
