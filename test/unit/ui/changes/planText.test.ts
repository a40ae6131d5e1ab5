import assert from 'node:assert/strict';
import { planReplySchema } from '../../../../src/contract/intent/plan.ts';
import { applyConfirmation, enableWritesConfirmation } from '../../../../src/ui/changes/applyConfirmation.ts';
import { changeTextMessages } from '../../../../src/ui/changes/changeTextMessages.ts';
import { planDiff } from '../../../../src/ui/plans/planDiff.ts';
import { planPageMessages } from '../../../../src/ui/plans/planPageMessages.ts';
import { dialogLines } from '../../../../src/ui/preview/previewText.ts';
import { vmLabel } from '../../../support/guestLabels.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { buildPlan, wireVerdict } from './support.ts';

const verdict = (overrides: object, op: 'create' | 'update' | 'delete' = 'update') =>
  planReplySchema.parse({ verdicts: [wireVerdict(0, op, 105, overrides)] }).verdicts[0]!;

describe('the diff of a change', () => {
  it('shows the changed keys, followed by the HA consequences as comments', () => {
    const {
      before: now,
      after,
      title,
    } = planDiff(
      verdict({
        changes: [
          { key: 'memory', before: '512', after: '1024' },
          { key: 'tags', before: 'web', after: null },
        ],
        ha: [
          { subject: 'rule', id: 'keep-db', effect: 'changed', message: 'Rule keep-db loses a member.' },
          { subject: 'resource', id: 'vm:105', effect: 'unchanged', message: 'HA keeps it.' },
        ],
      }),
      'lab',
    );
    const guest = vmLabel(105, 'guest-105');
    const header = `# ${changeTextMessages.guestOnCluster({ guest, cluster: 'lab' })}/pve1`;
    assert.equal(title, planPageMessages.diffTitle({ guest }));
    assert.equal(now, `${header}\nmemory_mib: 512\ntags: [web]\n`);
    const ha = changeTextMessages.haConsequence({ consequence: 'Rule keep-db loses a member.' });
    assert.equal(after, `${header}\nmemory_mib: 1024\n\n# ${ha}\n`);
  });

  it('notes that a new guest does not exist yet and that a deletion needs approval', () => {
    assert.match(
      planDiff(verdict({}, 'create'), 'lab').before,
      messagePattern(planPageMessages.diffNewGuest),
    );
    assert.match(planDiff(verdict({}, 'delete'), 'lab').after, messagePattern(planPageMessages.diffDeletion));
  });

  it('does not let a value imitate another key', () => {
    const { after } = planDiff(
      verdict({ changes: [{ key: 'description', before: null, after: 'a\nmemory: 1\u202e' }] }),
      'lab',
    );
    assert.match(after, /^description:\n {4}a\n {4}memory: 1\ufffd$/m);
  });
});

describe('the confirmation of a plan', () => {
  const counts = [
    changeTextMessages.createCount,
    changeTextMessages.updateCount,
    changeTextMessages.deleteCount,
  ]
    .map((format) => format({ count: 1 }))
    .join(', ');

  it('is a short question for an open cluster', () => {
    const confirmation = applyConfirmation(buildPlan(), 'lab', 'open', null);
    assert.ok(confirmation.kind === 'modal');
    assert.equal(confirmation.title, changeTextMessages.applyQuestion({ count: 3, cluster: 'lab' }));
    assert.equal(confirmation.button, changeTextMessages.applyButton({ count: 3 }));
    assert.equal(
      confirmation.detail,
      changeTextMessages.applySummary({ counts, cluster: 'lab', level: 'open' }),
    );
  });

  it('lists the consequences for a guarded cluster', () => {
    const confirmation = applyConfirmation(buildPlan(), 'lab', 'guarded', null);
    assert.ok(confirmation.kind === 'modal' && confirmation.review);
    const text = dialogLines(confirmation.review).join('\n');
    assert.match(
      text,
      messagePattern(changeTextMessages.changeOnNode, {
        change: changeTextMessages.createGuest({ guest: vmLabel(140, 'web-4') }),
        node: 'pve2',
      }),
    );
    assert.match(text, /Rule keep-db goes too/);
    assert.match(text, messagePattern(changeTextMessages.deletionsNeedApproval));
  });

  it('requires typing the name of a protected cluster', () => {
    const { review, ...confirmation } = applyConfirmation(buildPlan(), 'prod', 'protected', 252_000);
    assert.equal(review?.name, 'prod');
    assert.deepEqual(confirmation, {
      kind: 'typed',
      title: changeTextMessages.applyProtectedTitle({ cluster: 'prod' }),
      prompt: [
        changeTextMessages.planSummary({ plan: '3f9c2a', counts }),
        changeTextMessages.planExpiresIn({ duration: '4m 12s' }),
        changeTextMessages.typeClusterToApply({ expected: 'prod' }),
      ].join(' '),
      expected: 'prod',
      mismatchMessage: changeTextMessages.clusterNameMismatch(),
    });
  });

  it('names the cluster and requires its name to enable write access', () => {
    const confirmation = enableWritesConfirmation('prod-api', 'lab', 'lab (prod-api)');
    assert.ok(confirmation.kind === 'typed');
    assert.equal(confirmation.expected, 'lab');
    assert.equal(confirmation.title, changeTextMessages.enableWritesTitle({ cluster: 'lab (prod-api)' }));
  });
});
