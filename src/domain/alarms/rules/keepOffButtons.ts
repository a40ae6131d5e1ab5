import { safeLinePattern } from '../../../base/shellLine.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { bootOffCommand } from '../../backups/guestCommands.ts';
import { commandButtons } from '../../text/operationButtons.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { shellNodeOf } from '../diagnosis.ts';
import { recoveryMessages } from './recoveryMessages.ts';

/** Offers the command that keeps the originals on an offline node from starting with it. */
export function keepOffButtons(
  input: AlarmContext,
  node: string,
  originals: readonly { readonly id: string }[],
): ActionButton[] {
  const { originalsStayingOff = [] } = input.entry.record.checks ?? {};
  const guests = originals
    .flatMap(({ id }) => input.source.guest(id) ?? [])
    .filter(({ vmid }) => !originalsStayingOff.includes(vmid));
  const shellId = shellNodeOf(input, { kind: 'nodeLost', recordId: input.entry.id, guests: [] });
  if (guests.length === 0 || shellId === null) return [];
  const command = bootOffCommand(guests, node);
  return commandButtons(
    shellId,
    safeLinePattern.test(command) ? command : null,
    recoveryMessages.keepOff(),
    recoveryMessages.keepOffAdvice(),
  );
}
