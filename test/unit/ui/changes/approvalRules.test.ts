import assert from 'node:assert/strict';
import { intentSettingsPatchSchema, intentSettingsSchema } from '../../../../src/contract/intent/settings.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import {
  approvalRuleRows,
  selfApprovalConfirmation,
  validateTtl,
} from '../../../../src/ui/approvals/approvalRules.ts';
import { approvalViewMessages } from '../../../../src/ui/approvals/approvalViewMessages.ts';

describe('approval settings', () => {
  it('shows the reported values, and safe defaults for missing ones', () => {
    const descriptions = (settings: object) =>
      approvalRuleRows(intentSettingsSchema.parse(settings)).map(({ description }) => description);
    assert.deepEqual(descriptions({}), [
      approvalViewMessages.notAllowed(),
      stateMessages.notReported(),
      approvalViewMessages.on(),
    ]);
    assert.deepEqual(
      descriptions({
        intent_apply_authorization_self_approve_allowed: true,
        intent_deletion_request_ttl_days: 1,
        intent_warn_plaintext_password: false,
      }),
      [approvalViewMessages.allowed(), approvalViewMessages.days({ count: 1 }), approvalViewMessages.off()],
    );
  });

  it('accepts only the lifetimes that the server accepts', () => {
    for (const text of ['0', '366', '1.5', '7 days', '', '-1', '1e2', 'NaN'])
      assert.equal(validateTtl(text), approvalViewMessages.invalidTtl({ max: 365 }), text);
    for (const text of ['1', ' 7 ', '365']) {
      assert.equal(validateTtl(text), null);
      assert.ok(
        intentSettingsPatchSchema.safeParse({ intent_deletion_request_ttl_days: Number(text) }).success,
      );
    }
  });

  it('requires typing the connection name to allow self-approval', () => {
    const question = selfApprovalConfirmation('prod-api');
    assert.equal(question.kind === 'typed' && question.expected, 'prod-api');
  });
});
