import { plainText } from '../../../base/text.ts';
import type { IntentSettings, IntentSettingsPatch } from '../../../contract/intent/settings.ts';
import { actorName } from '../../../domain/text/actorName.ts';
import {
  type ApprovalRuleRow,
  approvalRuleRows,
  selfApprovalConfirmation,
  validateTtl,
  worksAlone,
} from '../../approvals/approvalRules.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { argumentText } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import type { Server } from '../flowServices.ts';
import { callServer, pickServer } from '../pickServer.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** The command that edits an aggregator's approval settings, such as self-approval and request expiration. */

/** A settings patch, and the message to show after it is saved. */
interface Change {
  readonly patch: IntentSettingsPatch;
  readonly successMessage: string;
}

/** Changes a server-wide rule: self-approval, request expiration, or the warning about plaintext passwords. */
export async function changeApprovalRules(context: FlowContext, argument: unknown): Promise<void> {
  // The page of a request passes its connection.
  const requested = context.server(argumentText(argument, 'selfApprovalOn') ?? '');
  if (requested !== undefined) return void (await offerSelfApproval(context, requested));
  const server =
    context.server(argumentText(argument, 'connectionId') ?? '') ??
    (await pickServer(context, intentCommandMessages.selectServerForRules()));
  if (server === undefined) return;
  const name = plainText(server.name, 60);
  const [me, settings] = await callServer(server, (intent) => Promise.all([intent.me(), intent.settings()]));
  // The server enforces this too. Checking first saves the user from typing a pointless confirmation.
  if (!me.permissions.includes('admin'))
    throw new UserFacingError(intentCommandMessages.rulesRequireAdmin({ actor: actorName(me.actor), name }));
  const row = await context.host.pick(approvalRuleRows(settings), {
    title: intentCommandMessages.rulesTitle({ name }),
    placeHolder: intentCommandMessages.selectRule(),
  });
  const change =
    row === undefined ? undefined : await promptForChange(context, row.rule, settings, server.name);
  if (change === undefined) return;
  await callServer(server, (intent) => intent.changeSettings(change.patch));
  await context.poller.refresh();
  void context.host.notify('info', `${name}: ${change.successMessage}`);
}

async function promptForChange(
  context: FlowContext,
  rule: ApprovalRuleRow['rule'],
  settings: IntentSettings,
  connectionName: string,
): Promise<Change | undefined> {
  switch (rule) {
    case 'selfApproval': {
      const allowed = !settings.intent_apply_authorization_self_approve_allowed;
      if (allowed && !(await context.host.confirm(selfApprovalConfirmation(connectionName))))
        return undefined;
      return {
        patch: { intent_apply_authorization_self_approve_allowed: allowed },
        successMessage: allowed
          ? intentCommandMessages.selfApprovalEnabled()
          : intentCommandMessages.selfApprovalDisabled(),
      };
    }
    case 'ttl': {
      const text = await context.host.input({
        title: intentCommandMessages.expiryTitle(),
        prompt: intentCommandMessages.expiryPrompt(),
        value: String(settings.intent_deletion_request_ttl_days ?? ''),
        validateInput: validateTtl,
      });
      if (text === undefined) return undefined;
      const days = Number(text.trim());
      return {
        patch: { intent_deletion_request_ttl_days: days },
        successMessage: intentCommandMessages.expiryChanged({ days }),
      };
    }
    case 'plaintextWarning': {
      const isEnabled = !settings.intent_warn_plaintext_password;
      return {
        patch: { intent_warn_plaintext_password: isEnabled },
        successMessage: isEnabled
          ? intentCommandMessages.passwordWarningEnabled()
          : intentCommandMessages.passwordWarningDisabled(),
      };
    }
  }
}

/** Offers self-approval to a person who works alone. Resolves to whether it was enabled. */
export async function offerSelfApproval(context: FlowContext, server: Server): Promise<boolean> {
  if (!worksAlone(context.model, server.id)) return false;
  const isConfirmed = await context.host.confirm({
    kind: 'modal',
    title: intentCommandMessages.selfApprovalQuestion({ name: plainText(server.name, 60) }),
    detail: intentCommandMessages.selfApprovalDetail(),
    button: intentCommandMessages.allowButton(),
  });
  if (!isConfirmed) return false;
  await callServer(server, (intent) =>
    intent.changeSettings({ intent_apply_authorization_self_approve_allowed: true }),
  );
  await context.poller.refresh();
  return true;
}
