import assert from 'node:assert/strict';
import { withNameFirst } from '../../../../src/contract/guestName.ts';
import type { ApprovalRequest } from '../../../../src/contract/intent/approvalRequest.ts';
import type { Me } from '../../../../src/contract/intent/identity.ts';
import { approvalViewMessages } from '../../../../src/ui/approvals/approvalViewMessages.ts';
import { RequestNotifier } from '../../../../src/ui/approvals/requestNotifier.ts';
import { destroyRequestMessages } from '../../../../src/ui/changes/destroyRequestMessages.ts';
import { vmOnCluster } from '../../../support/guestLabels.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { meWith, ownRequest, requestWith, snapshotWith } from './approvalRequestSupport.ts';

const guest = withNameFirst(vmOnCluster('prod', 105, 'db-01'));

describe('notifications for approval requests', () => {
  let isOn: boolean;
  let notifier: RequestNotifier;
  const check = (requests: readonly ApprovalRequest[], me: Me | null = meWith()) =>
    notifier.check([snapshotWith({ requests, me })]);
  const asMira = meWith({ actor: 'mira' });

  beforeEach(() => {
    isOn = true;
    notifier = new RequestNotifier({ isEnabled: () => isOn });
  });

  it('announce a new request once, with a button that opens it', () => {
    assert.deepEqual(check([]), []);
    const [notification, ...others] = check([requestWith()]);
    assert.equal(others.length, 0);
    assert.equal(
      notification?.text,
      [
        destroyRequestMessages.requested({ requester: 'mira', guest }),
        approvalViewMessages.quotedReason({ reason: 'decommissioned' }),
        approvalViewMessages.needsYourApproval(),
      ].join(' '),
    );
    assert.deepEqual(notification.buttons, [
      { label: approvalViewMessages.review(), command: 'proxbox.deletion.open', argument: 'request/api/42' },
    ]);
    assert.deepEqual(check([requestWith()]), []);
  });

  it("use the cluster's display name", () => {
    const marked = (requests: readonly ApprovalRequest[], me: Me) =>
      notifier.check([snapshotWith({ requests, me, clusterNameOf: (key) => `${key} (demo)` })])[0]?.text ??
      '';
    marked([], meWith());
    const demoGuest = withNameFirst(vmOnCluster('prod (demo)', 105, 'db-01'));
    assert.match(
      marked([requestWith()], meWith()),
      messagePattern(destroyRequestMessages.requested, { guest: demoGuest }),
    );
    marked([ownRequest()], asMira);
    assert.match(
      marked([ownRequest({ state: 'approved', authorizer: 'tom' })], asMira),
      messagePattern(approvalViewMessages.yourRequestApproved, { guest: demoGuest }),
    );
  });

  it('merge requests that arrive together', () => {
    check([]);
    const notifications = check([requestWith(), requestWith({ id: 43 }), requestWith({ id: 44 })]);
    assert.equal(notifications.length, 1);
    assert.match(
      notifications[0]?.text ?? '',
      messagePattern(approvalViewMessages.multipleNeedYourApproval, { count: 2 }),
    );
  });

  it('are not shown for the first poll or after the identity changes', () => {
    assert.deepEqual(check([requestWith()]), []);
    check([], asMira);
    assert.deepEqual(check([requestWith({ id: 43 })], meWith()), []);
  });

  it('inform the requester of the decision and who made it', () => {
    const decided = (fields: Record<string, unknown>) => {
      check([ownRequest()], asMira);
      return check([ownRequest(fields)], asMira).map(({ text }) => text);
    };
    const by = (actor: string | null, to_state: string) => [{ at: 1, actor, to_state, note: null }];
    assert.deepEqual(
      decided({ state: 'rejected', reject_reason: 'still billed', history: by('tom', 'rejected') }),
      [approvalViewMessages.yourRequestRejected({ user: 'tom', id: 42, guest, reason: 'still billed' })],
    );
    assert.deepEqual(decided({ state: 'approved', authorizer: 'tom', history: by('tom', 'approved') }), [
      `${approvalViewMessages.yourRequestApproved({ user: 'tom', id: 42, guest })} ${destroyRequestMessages.pendingExecution()}`,
    ]);
    assert.deepEqual(decided({ state: 'succeeded', executed_by: 'tom' }), [
      approvalViewMessages.yourRequestSucceeded({ user: 'tom', id: 42, guest }),
    ]);
    assert.deepEqual(decided({ state: 'failed', executed_by: 'tom', error: 'The VM is locked.' }), [
      `${approvalViewMessages.yourRequestFailed({ user: 'tom', id: 42, guest })} The VM is locked.`,
    ]);
    assert.deepEqual(decided({ state: 'rejected', reject_reason: 'TTL', history: by(null, 'rejected') }), [
      approvalViewMessages.yourRequestExpired({ id: 42, guest }),
    ]);
    assert.deepEqual(
      decided({ state: 'rejected', reject_reason: 'my mistake', history: by('mira', 'rejected') }),
      [],
      'users are not notified of their own decisions',
    );
  });

  it('contain no links from names, and can be turned off', () => {
    check([]);
    const [notification] = check([requestWith({ name: '[free](command:x)' })]);
    assert.doesNotMatch(notification?.text ?? '', /\]\(/);
    isOn = false;
    assert.deepEqual(check([requestWith({ id: 43 })]), []);
  });
});
