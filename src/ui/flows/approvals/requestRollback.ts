import { parseFleetId } from '../../../domain/model/fleetIds.ts';
import { formatFleetError } from '../../../domain/text/errorText.ts';
import { snapshotChoices } from '../../approvals/snapshotChoices.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { argumentText } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess } from '../operations/clusterAccess.ts';
import { approvalCommandMessages } from './approvalCommandMessages.ts';
import { submitRequest } from './submitRequest.ts';

/** Rolls a guest back, or requests that. Prompts for a snapshot unless the argument names one. */
export async function requestRollback(
  context: FlowContext,
  guestId: string,
  argument: unknown,
): Promise<void> {
  const { model } = context;
  const guest = model.guest(guestId);
  const active = context.server(parseFleetId(guestId)?.connectionId ?? '');
  if (guest === undefined || active === undefined)
    throw new UserFacingError(hostMessages.guestConnectionDisabled());
  const { intent, connection } = active;
  const { cluster, vmid, node, kind } = guest;
  const label = approvalCommandMessages.guestOnCluster({ guest: formatGuestLabel(guest), cluster });
  const access = await checkClusterAccess(
    context,
    model.clusterIdOf(guestId) ?? '',
    approvalCommandMessages.rollbackOperation(),
    kind === 'lxc' ? 'intent_update_lxc' : 'intent_update_vm',
  );
  if (access === null) return;
  const me = await intent.me().catch((error: unknown) => {
    throw new UserFacingError(formatIntentError(error, active.name));
  });
  if (!me.guarded_actions.includes('rollback'))
    throw new UserFacingError(approvalCommandMessages.rollbackUnsupported({ name: active.name }));
  const { snapshots, snapshotsError, serverTimeMs } = await connection.guestDetail(cluster, vmid, 'hour');
  if (snapshots === null || node === null || kind === 'unknown')
    throw new UserFacingError(
      snapshotsError === null
        ? approvalCommandMessages.snapshotsNotReported({ guest: label })
        : formatFleetError(snapshotsError, { connectionName: active.name }),
    );
  if (snapshots.length === 0)
    throw new UserFacingError(approvalCommandMessages.noSnapshots({ guest: label }));
  const choices = snapshotChoices(snapshots, serverTimeMs);
  const chosen =
    choices.find(({ name }) => name === argumentText(argument, 'snapshot')) ??
    (await context.host.pick(choices, {
      placeHolder: approvalCommandMessages.selectSnapshot({ guest: label }),
    }));
  if (chosen === undefined) return;
  const title = approvalCommandMessages.rollbackTitle({ guest: label, snapshot: chosen.label });
  await submitRequest(
    context,
    access,
    { cluster, vmid, node, kind, action: 'rollback', snapshot: chosen.name },
    title,
  );
}
