import { plainText } from '../../../base/text.ts';
import { unlockCommand, unlockWarning } from '../../../domain/alarms/rules/guestLocks.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { lockReason } from '../../operations/lockReason.ts';
import type { FlowContext } from '../flowContext.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { openSshTerminal } from './sshTerminal.ts';

/**
 * Explains why a guest is locked and offers the command that unlocks it. Proxmox allows this only for root with a
 * password, and for containers only in the node's shell, so the command is typed into a terminal for the user to run.
 */
export async function unlockGuest(context: FlowContext, guestId: string): Promise<void> {
  const { model } = context;
  const guest = model.guest(guestId);
  if (guest === undefined || guest.node === null)
    throw new UserFacingError(operationCommandMessages.unlockNodeUnknown());
  const { lock, vmid, node } = guest;
  if (lock === null)
    throw new UserFacingError(operationCommandMessages.notLocked({ guest: formatGuestLabel(guest) }));

  const chosen = await context.host.ask(
    operationCommandMessages.locked({ guest: formatGuestLabel(guest), lock: plainText(lock, 40) }),
    `${unlockWarning(guest) ?? lockReason(lock)} ${operationCommandMessages.unlockAdvice()}`,
    { terminal: operationCommandMessages.openTerminal() },
  );
  if (chosen === undefined) return;
  openSshTerminal(context, {
    clusterId: model.clusterIdOf(guestId),
    node,
    terminalName: operationCommandMessages.unlockTerminalName({ node, vmid }),
    args: unlockCommand(guest).split(' '),
  });
}
