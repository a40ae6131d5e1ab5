import { UsageError } from '../../commandLine.ts';
import { confirm } from '../../confirm.ts';
import { exitCodes } from '../../exitCodes.ts';
import { defineCommand, type OperatorCommand, withYes } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult } from '../common/output.ts';

const actions = ['on', 'off'];

/** `proxbox self-approval`: shows or sets whether users can approve their own requests. */
export const selfApprovalCommand: OperatorCommand = {
  actions,
  ...defineCommand(
    (command) => withYes(command.argument('[on|off]')),
    async (server, [action], options) => {
      if (action !== undefined && !actions.includes(action))
        throw new UsageError(messages.invalidSwitch({ text: action }));
      if (action === 'on') {
        const title = messages.selfApprovalQuestion({ origin: server.origin });
        await confirm({ kind: 'modal', title, detail: messages.selfApprovalEffect(), button: '' }, options);
      }
      const { intent_apply_authorization_self_approve_allowed: isAllowed } = await (action === undefined
        ? server.settings()
        : server.changeSettings({ intent_apply_authorization_self_approve_allowed: action === 'on' }));
      printResult(options, { self_approval_allowed: isAllowed }, () => [
        isAllowed ? messages.selfApprovalIsOn() : messages.selfApprovalIsOff(),
      ]);
      return exitCodes.ok;
    },
  ),
};
