import { plainText } from '../../../base/text.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import { lockReason } from '../../../ui/operations/lockReason.ts';
import { showModal } from '../../dialogs.ts';
import type { Services } from '../../services.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';
import { openSshTerminal } from './sshTerminal.ts';

/**
 * Explains why a guest is locked and offers the command that unlocks it. Proxmox allows this only for root with a
 * password, and for containers only in the node's shell, so the command is typed into a terminal for the user to run.
 */
export async function unlockGuest({ model }: Services, guestId: string): Promise<void> {
  const guest = model.guest(guestId);
  if (guest === undefined || guest.node === null)
    throw new UserFacingError(operationCommandMessages.unlockNodeUnknown());
  const { lock, kind, vmid, node } = guest;
  if (lock === null)
    throw new UserFacingError(operationCommandMessages.notLocked({ guest: formatGuestLabel(guest) }));
  const button = operationCommandMessages.openTerminal();
  const chosen = await showModal(
    operationCommandMessages.locked({ guest: formatGuestLabel(guest), lock: plainText(lock, 40) }),
    `${lockReason(lock)} ${operationCommandMessages.unlockAdvice()}`,
    button,
  );
  if (chosen !== button) return;
  openSshTerminal(model, {
    clusterId: model.clusterIdOf(guestId),
    node,
    terminalName: operationCommandMessages.unlockTerminalName({ node, vmid }),
    args: [kind === 'lxc' ? 'pct' : 'qm', 'unlock', String(vmid)],
  });
}
