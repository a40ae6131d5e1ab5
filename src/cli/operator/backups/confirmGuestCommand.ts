import { longTimeoutMs as timeoutMs } from '../../../client/apiCaller.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import { confirmGuestMessages as messages } from '../../../domain/alarms/rules/confirmGuestMessages.ts';
import { exitCodes } from '../../exitCodes.ts';
import { finishRequest, printExecution, printRequest } from '../approvals/approvalCommands.ts';
import { finishesAtOnce } from '../approvals/selfApproval.ts';
import { confirmOnCluster } from '../common/confirmOnCluster.ts';
import { defineCommand, withRunOptions, withSelfApprove } from '../common/operatorCommand.ts';
import { operatorMessages } from '../common/operatorMessages.ts';
import { printResult } from '../common/output.ts';
import { resolveGuest } from '../common/targets.ts';

/** Confirms that a guest is the same as before. If that needs a request, the exit code says that it is not done yet. */
export const confirmGuestCommand = defineCommand<{ readonly reason?: string }>(
  (command) =>
    withSelfApprove(withRunOptions(command))
      .argument('<GUEST>')
      .option('--reason <TEXT>', operatorMessages.requestReasonOption()),
  async (server, [name = ''], options) => {
    const { cluster, vmid } = await resolveGuest(server, name, options.cluster);
    const preview = await server.call(intentRoutes.previewGuestConfirmation, {
      body: { cluster, vmid },
      timeoutMs,
    });
    const lines = [...preview.notes, ...(preview.needs_approval ? [messages.needsApproval()] : [])];
    if (options.dryRun) {
      printResult(options, preview, () => lines);
      return exitCodes.ok;
    }
    const body = { cluster, vmid, fingerprint: preview.fingerprint, reason: options.reason };
    const create = () => server.call(intentRoutes.createConfirmationRequest, { body, timeoutMs });
    if (preview.needs_approval && (await finishesAtOnce(server, cluster, options)))
      return printExecution(options, await finishRequest(server, await create(), options));
    await confirmOnCluster(server, cluster, messages.title(), lines, options);
    if (preview.needs_approval) {
      printRequest(options, await create());
      return exitCodes.incomplete;
    }
    const result = await server.call(intentRoutes.confirmGuest, { body, timeoutMs });
    printResult(options, result, () => [messages.confirmed({ guest: guestLabel(result) })]);
    return exitCodes.ok;
  },
);
