import { plainText } from '../../base/text.ts';
import type { Me } from '../../contract/intent/identity.ts';
import type { IntentSettings } from '../../contract/intent/settings.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { stateView } from '../../domain/states/states.ts';
import type { Confirmation } from '../changes/applyConfirmation.ts';
import { approvalViewMessages } from './approvalViewMessages.ts';
import { requestPageMessages } from './requestPageMessages.ts';

/** Rows, validation and prompts for editing a server's approval settings. */

/** The longest request lifetime that the server accepts. */
export const maxTtlDays = 365;

/** A quick pick item for one approval setting. */
export interface ApprovalRuleRow {
  readonly rule: 'selfApproval' | 'ttl' | 'plaintextWarning';
  readonly label: string;
  /** The current value. */
  readonly description: string;
  readonly detail: string;
}

/** Returns the approval settings with their current values. */
export function approvalRuleRows(settings: IntentSettings): ApprovalRuleRow[] {
  const { intent_deletion_request_ttl_days: ttl } = settings;
  return [
    {
      rule: 'selfApproval',
      label: approvalViewMessages.selfApprovalRule(),
      description: settings.intent_apply_authorization_self_approve_allowed
        ? approvalViewMessages.allowed()
        : approvalViewMessages.notAllowed(),
      detail: approvalViewMessages.selfApprovalRuleDetail(),
    },
    {
      rule: 'ttl',
      label: approvalViewMessages.ttlRule(),
      description: ttl === null ? stateMessages.notReported() : approvalViewMessages.days({ count: ttl }),
      detail: approvalViewMessages.ttlRuleDetail(),
    },
    {
      rule: 'plaintextWarning',
      label: approvalViewMessages.plaintextRule(),
      description: settings.intent_warn_plaintext_password
        ? approvalViewMessages.on()
        : approvalViewMessages.off(),
      detail: approvalViewMessages.plaintextRuleDetail(),
    },
  ];
}

/** Returns the confirmation for allowing users to approve their own requests. */
export function selfApprovalConfirmation(connectionName: string): Confirmation {
  const name = plainText(connectionName, 60);
  return {
    kind: 'typed',
    title: approvalViewMessages.selfApprovalTitle({ connection: name }),
    prompt: approvalViewMessages.selfApprovalPrompt({ connection: name }),
    expected: connectionName,
    mismatchMessage: approvalViewMessages.connectionNameMismatch(),
  };
}

/** Validates a request lifetime in days. Returns the error message, or `null` if the input is valid. */
export function validateTtl(text: string): string | null {
  const days = Number(text.trim());
  return /^\d+$/.test(text.trim()) && days >= 1 && days <= maxTtlDays
    ? null
    : approvalViewMessages.invalidTtl({ max: maxTtlDays });
}

/** Returns who may approve requests on a server. */
export function approvalRuleState(me: Me): StateView {
  const messages = approvalViewMessages;
  if (!me.four_eyes)
    return stateView(
      messages.fourEyesNotEnforced,
      'warn',
      'unverified',
      messages.fourEyesNotEnforcedExplanation(),
    );
  return me.self_approval_allowed === true
    ? stateView(
        requestPageMessages.selfApprovalAllowed,
        'warn',
        'unverified',
        messages.selfApprovalExplanation(),
      )
    : stateView(messages.fourEyesEnforced, 'neutral', 'account', messages.fourEyesEnforcedExplanation());
}

/** Returns whether the user could approve their own requests on a server, and no other person can. */
export function worksAlone(model: FleetModel, connectionId: string): boolean {
  const me = model.permissions(connectionId)?.me;
  return (
    model.connection(connectionId)?.kind === 'proxmox' ||
    (me?.works_alone === true && me.permissions.includes('authorize_deletion_request'))
  );
}
