import { plainText } from '../../../base/text.ts';
import { changeLabel } from '../../../ui/changes/planWords.ts';
import { lockReason } from '../../../ui/operations/lockReason.ts';
import { askModal } from '../../messages.ts';
import type { Services } from '../../services.ts';
import { OperatorError } from '../commandRegistry.ts';
import { openSshTerminal } from './sshTerminal.ts';

/**
 * Says why a guest is locked, and offers the command that unlocks it. Proxmox lets only root do so, with a password and for
 * containers in the node's shell alone, so the command is typed into a terminal and not sent.
 */
export async function unlockGuest({ model }: Services, guestId: string): Promise<void> {
  const guest = model.guest(guestId);
  if (guest === undefined || guest.node === null)
    throw new OperatorError('Where this guest is was not reported, so it cannot be unlocked from here.');
  const { lock, kind, vmid, node } = guest;
  if (lock === null) throw new OperatorError(`${changeLabel(guest)} is not locked.`);
  const button = 'Open Terminal';
  const chosen = await askModal(
    `${changeLabel(guest)} is locked: ${plainText(lock, 40)}`,
    `${lockReason(lock)} Unlock it only when no task is working on it.`,
    button,
  );
  if (chosen !== button) return;
  openSshTerminal(model, {
    clusterId: model.clusterIdOf(guestId),
    node,
    purpose: `unlock ${vmid}`,
    words: [kind === 'lxc' ? 'pct' : 'qm', 'unlock', String(vmid)],
  });
}
