import { plainText } from '../../../base/text.ts';
import type { IntentSettings, IntentSettingsPatch } from '../../../contract/intent/settings.ts';
import { actorName } from '../../../domain/text/actorName.ts';
import {
  type ApprovalRuleRow,
  approvalRuleRows,
  selfApprovalConfirmation,
  validateTtl,
} from '../../../ui/approvals/approvalRules.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import { promptForText, showInfo } from '../../dialogs.ts';
import { requestConfirmation } from '../../intent/typedConfirmation.ts';
import { showQuickPick } from '../../quickPick.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { callServer, pickServer } from '../pickServer.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** The command that edits an aggregator's approval settings, such as self-approval and request expiration. */

/** A settings patch, and the message to show after it is saved. */
interface Change {
  readonly patch: IntentSettingsPatch;
  readonly successMessage: string;
}

/** Changes a server-wide rule: self-approval, request expiration, or the warning about plaintext passwords. */
export async function changeApprovalRules(views: ChangeViews): Promise<void> {
  const server = await pickServer(views, intentCommandMessages.selectServerForRules());
  if (server === undefined) return;
  const name = plainText(server.name, 60);
  const [me, settings] = await callServer(server, (intent) => Promise.all([intent.me(), intent.settings()]));
  // The server enforces this too. Checking first saves the user from typing a pointless confirmation.
  if (!me.permissions.includes('admin'))
    throw new UserFacingError(intentCommandMessages.rulesRequireAdmin({ actor: actorName(me.actor), name }));
  const row = await showQuickPick(approvalRuleRows(settings), {
    title: intentCommandMessages.rulesTitle({ name }),
    placeHolder: intentCommandMessages.selectRule(),
  });
  const change = row === undefined ? undefined : await promptForChange(row.rule, settings, server.name);
  if (change === undefined) return;
  await callServer(server, (intent) => intent.changeSettings(change.patch));
  await views.poller.refresh();
  void showInfo(`${name}: ${change.successMessage}`);
}

async function promptForChange(
  rule: ApprovalRuleRow['rule'],
  settings: IntentSettings,
  connectionName: string,
): Promise<Change | undefined> {
  switch (rule) {
    case 'selfApproval': {
      const allowed = !settings.intent_apply_authorization_self_approve_allowed;
      if (allowed && !(await requestConfirmation(selfApprovalConfirmation(connectionName)))) return undefined;
      return {
        patch: { intent_apply_authorization_self_approve_allowed: allowed },
        successMessage: allowed
          ? intentCommandMessages.selfApprovalEnabled()
          : intentCommandMessages.selfApprovalDisabled(),
      };
    }
    case 'ttl': {
      const text = await promptForText({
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
