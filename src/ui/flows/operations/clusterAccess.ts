import { plainText } from '../../../base/text.ts';
import { featureOfOperation, levelOfFeature } from '../../../contract/config/accessLevels.ts';
import type { Permission } from '../../../contract/intent/permissions.ts';
import { isOperationName, type OperationName, operations } from '../../../contract/operate/operations.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import type { Buttons } from '../../host/prompts.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import {
  checkHaAvailable,
  checkWriteAccess,
  type OperationRejection,
} from '../../operations/operationChecks.ts';
import { previewMessages } from '../../preview/previewMessages.ts';
import { obtainAccess } from '../access/obtainAccess.ts';
import { askWithPreview, type ChangeQuestion } from '../askWithPreview.ts';
import type { FlowContext } from '../flowContext.ts';
import type { Server } from '../flowServices.ts';
import { offerWriteAccess } from '../offerWriteAccess.ts';
import { readProtection } from '../protection.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/** Permission checks and confirmations that precede an operation on a cluster. */

/** Asks about a change, like {@link askWithPreview}. On a protected cluster, the user must also type its name. Returns `undefined` on cancel. */
export async function confirmOnCluster<Button extends string>(
  context: FlowContext,
  clusterId: string,
  {
    title,
    lines,
    preview,
  }: { readonly title: string; readonly lines: readonly string[] } & Pick<ChangeQuestion, 'preview'>,
  buttons: Buttons<Button>,
  passive: readonly NoInfer<Button>[] = [],
): Promise<Button | undefined> {
  const question = { title: previewMessages.question({ action: title }), remarks: lines, preview };
  const chosen = await askWithPreview(context.host, question, buttons, passive);
  return chosen !== undefined && (await confirmIfProtected(context, clusterId, title)) ? chosen : undefined;
}

/** Asks the user to type the name of a protected cluster. Resolves to `true` for any other cluster. */
export async function confirmIfProtected(
  context: FlowContext,
  clusterId: string,
  title: string,
): Promise<boolean> {
  const { model } = context;
  const entry = model.clusterEntry(clusterId);
  if (entry === undefined || (await readProtection(context, clusterId)) !== 'protected') return true;
  const expected = clusterDisplayName(model, entry);
  return context.host.confirm({
    kind: 'typed',
    title,
    prompt: operationCommandMessages.protectedClusterPrompt({ cluster: plainText(expected, 60) }),
    expected,
    mismatchMessage: operationCommandMessages.clusterNameMismatch(),
  });
}

/** A cluster that the user is permitted to change, and the connection to it. */
export interface ClusterAccess {
  readonly active: Server;
  readonly connection: { readonly id: string; readonly name: string };
  /** The cluster's key. */
  readonly cluster: string;
}

/**
 * Checks that the user may run an operation on a cluster. If not, it offers what is missing, or resolves to `null`.
 *
 * @param title the operation's title, such as "Shut Down".
 */
export async function checkClusterAccess(
  context: FlowContext,
  clusterId: string,
  title: string,
  need: OperationName | Permission,
): Promise<ClusterAccess | null> {
  const { poller } = context;
  const entry = context.model.clusterEntry(clusterId);
  if (entry === undefined) return null;
  const { connection, record } = entry;
  const permission = isOperationName(need) ? operations[need].permission : need;
  const findRejection = (): OperationRejection | null =>
    checkWriteAccess(poller.snapshot(connection.id), record.key, permission);
  const mayLackPrivilege =
    record.missingPrivileges.length > 0 ||
    (isOperationName(need) && levelOfFeature(featureOfOperation(need)) === 'full');
  let rejection = permission === 'manage_ha' ? checkHaAvailable({ quorum: record.quorum }) : null;
  if (rejection === null && (findRejection() !== null || mayLackPrivilege)) {
    const isObtained = await obtainAccess(context, entry, need, title);
    if (isObtained !== null) return isObtained ? readAccessTo(context, entry) : null;
    // An aggregator before 0.8.0 has no such check. Another user may have turned on writes since the last poll.
    await poller.refresh();
    rejection = findRejection();
  }
  if (rejection === null) return readAccessTo(context, entry);
  const refusal = operationCommandMessages.notPossible({ operation: title, reason: rejection.text });
  if (rejection.remedy !== 'turnOnWrites') await context.host.notify('warning', refusal);
  else if (await offerWriteAccess(context, connection.id, record.key, refusal))
    return checkClusterAccess(context, clusterId, title, need);
  return null;
}

/** Returns the access to a cluster for a command that only reads. @throws UserFacingError */
export function readAccessTo(context: FlowContext, { connection, record }: ClusterEntry): ClusterAccess {
  const active = context.server(connection.id);
  if (active === undefined)
    throw new UserFacingError(hostMessages.connectionDisabled({ name: plainText(connection.name, 60) }));
  return { active, connection, cluster: record.key };
}
