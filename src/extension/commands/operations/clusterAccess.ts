import * as vscode from 'vscode';
import { plainText } from '../../../base/text.ts';
import type { Permission } from '../../../contract/intent/permissions.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import {
  checkHaAvailable,
  checkWriteAccess,
  type OperationRejection,
} from '../../../ui/operations/operationChecks.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import type { ActiveConnection } from '../../connections/connectionRegistry.ts';
import { showModal, showWarning } from '../../dialogs.ts';
import { extensionMessages } from '../../extensionMessages.ts';
import { requestConfirmation } from '../../intent/typedConfirmation.ts';
import { getProtection } from '../../settings/protectionSetting.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/** Permission checks and confirmations that precede an operation on a cluster. */

/** Shows a modal dialog. On a protected cluster, the user must also type its name. Returns `undefined` on cancel. */
export async function confirmOnCluster<Button extends string>(
  { services: { model } }: ChangeViews,
  clusterId: string,
  dialog: { readonly title: string; readonly lines: readonly string[] },
  ...buttons: readonly Button[]
): Promise<Button | undefined> {
  const entry = model.clusterEntry(clusterId);
  const chosen = await showModal(`${dialog.title}?`, dialog.lines.join('\n'), ...buttons);
  if (chosen === undefined || entry === undefined || getProtection(clusterId) !== 'protected') return chosen;
  const expected = clusterDisplayName(model, entry);
  const name = plainText(expected, 60);
  const isConfirmed = await requestConfirmation({
    kind: 'typed',
    title: dialog.title,
    prompt: operationCommandMessages.protectedClusterPrompt({ cluster: name }),
    expected,
    mismatchMessage: operationCommandMessages.clusterNameMismatch(),
  });
  return isConfirmed ? chosen : undefined;
}

/** A cluster that the user is permitted to change, and the connection to it. */
export interface ClusterAccess {
  readonly active: ActiveConnection;
  readonly connection: { readonly id: string; readonly name: string };
  /** The cluster's key. */
  readonly cluster: string;
}

/**
 * Checks that the user may run an operation on a cluster. If not, shows the reason and resolves to `null`.
 *
 * @param title the operation's title, such as "Shut Down".
 */
export async function checkClusterAccess(
  { services, poller }: ChangeViews,
  clusterId: string,
  title: string,
  permission: Permission,
): Promise<ClusterAccess | null> {
  const entry = services.model.clusterEntry(clusterId);
  if (entry === undefined) return null;
  const { connection, record } = entry;
  const findRejection = (): OperationRejection | null =>
    checkWriteAccess(poller.snapshot(connection.id), record.key, permission) ??
    (permission === 'manage_ha' ? checkHaAvailable(record) : null);
  // Another user may have turned on writes since the last poll.
  if (findRejection() !== null) await poller.refresh();
  const rejection = findRejection();
  if (rejection !== null) {
    const choice = await showWarning(
      operationCommandMessages.notPossible({ operation: title, reason: rejection.text }),
      ...(rejection.remedy === null ? [] : [extensionMessages.turnOnWrites()]),
    );
    if (choice === undefined) return null;
    await vscode.commands.executeCommand('proxbox.intent.turnOnWrites', clusterId);
    await poller.refresh();
    if (findRejection() !== null) return null;
  }
  const active = services.registry.active.get(connection.id);
  if (active === undefined)
    throw new UserFacingError(extensionMessages.connectionDisabled({ name: plainText(connection.name, 60) }));
  return { active, connection, cluster: record.key };
}
