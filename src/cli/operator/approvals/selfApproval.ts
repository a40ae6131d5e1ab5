import type { Me } from '../../../contract/intent/identity.ts';
import { canSelfApprove } from '../../../ui/changes/approvalRequestStates.ts';
import { CommandError, printNotes } from '../../commandLine.ts';
import { isInteractive } from '../../confirm.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import type { CommonOptions } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';

/**
 * Returns whether a command continues from its request to the execution. Without the flag, it does so only for a
 * person at a terminal, so that a script still only creates the request.
 *
 * @throws CommandError if the flag is given, but the user may not approve their own requests.
 */
export async function finishesAtOnce(
  server: ServerConnection,
  cluster: string,
  options: CommonOptions,
): Promise<boolean> {
  if (options.selfApprove !== undefined) {
    requireSelfApproval(await server.me(), cluster);
    return true;
  }
  if (options.yes || options.json || !isInteractive() || !process.stdout.isTTY) return false;
  const me = await server.me();
  if (me.works_alone && me.self_approval_allowed === false) printNotes(messages.selfApprovalRequired());
  return canSelfApprove(me, cluster);
}

/** Returns only if the user may approve their own requests. @throws CommandError */
export function requireSelfApproval(me: Me, cluster: string): void {
  if (canSelfApprove(me, cluster)) return;
  throw new CommandError(
    me.self_approval_allowed ? messages.approverRoleRequired() : messages.selfApprovalRequired(),
  );
}
