import assert from 'node:assert/strict';
import { approvalRequestMessages } from '../../../../src/aggregator/changes/workflows/approvals/approvalRequestMessages.ts';
import {
  type RequestComparison,
  requestComparisonSchema,
} from '../../../../src/contract/intent/approvalRequest.ts';
import type { Me } from '../../../../src/contract/intent/identity.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { operationButton } from '../../../../src/domain/text/operationButtons.ts';
import { approvalViewMessages } from '../../../../src/ui/approvals/approvalViewMessages.ts';
import { comparisonTexts } from '../../../../src/ui/approvals/requestComparison.ts';
import {
  approvalBlocker,
  approveConfirmation,
  executeConfirmation,
} from '../../../../src/ui/approvals/requestConfirmations.ts';
import { type RequestPageInput, requestContent } from '../../../../src/ui/approvals/requestContent.ts';
import { requestPageMessages } from '../../../../src/ui/approvals/requestPageMessages.ts';
import { permissionFor } from '../../../../src/ui/changes/approvalRequestStates.ts';
import { changeTextMessages } from '../../../../src/ui/changes/changeTextMessages.ts';
import { destroyRequestMessages } from '../../../../src/ui/changes/destroyRequestMessages.ts';
import { disksText } from '../../../../src/ui/changes/disksText.ts';
import { requestStateMessages } from '../../../../src/ui/changes/requestStateMessages.ts';
import { rollbackRequestMessages } from '../../../../src/ui/changes/rollbackRequestMessages.ts';
import { unknownRequestMessages } from '../../../../src/ui/changes/unknownRequestMessages.ts';
import type { PageContent } from '../../../../src/ui/pages/pageController.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { vmOnCluster } from '../../../support/guestLabels.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { meWith, nowMs, ownRequest, requestWith } from './approvalRequestSupport.ts';

const guest = vmOnCluster('prod', 105, 'db-01');
const approveButton = requestPageMessages.approve();

const destroyButton = `${destroyRequestMessages.command({ guest })}…`;
const disks = changeTextMessages.disksWithSize({ count: 2, size: '40 GiB' });

/** Asserts that a text contains the given lines, consecutively and in full. */
function assertLines(text: string, ...lines: string[]): void {
  assert.ok(`\n${text}\n`.includes(`\n${lines.join('\n')}\n`), `${lines.join('\n')}\nis not in:\n${text}`);
}

/** Returns the first line of the section with the given title. */
function firstLineOf(content: PageContent, title: string): string {
  const lines = pageText(content).split('\n');
  return lines[lines.indexOf(`${title}:`) + 1] ?? '';
}
const compared = (fields: Record<string, unknown>): RequestComparison =>
  requestComparisonSchema.parse({ message: 'Said by the server.', changes: [], ...fields });

const page = (fields: Partial<RequestPageInput> = {}) =>
  requestContent({
    requestId: 42,
    request: requestWith(),
    comparison: { kind: 'read', comparison: compared({ liveState: 'same' }) },
    me: meWith(),
    failure: null,
    clockOffsetMs: 0,
    nowMs,
    ...fields,
  });

/** Maps the label of each button to the reason why it is disabled. */
const decisions = (content: PageContent) =>
  Object.fromEntries(
    content.blocks
      .flatMap((block) =>
        block.kind === 'buttons' ? block.buttons : block.kind === 'banner' ? block.banner.buttons : [],
      )
      .map(({ label, disabledReason }) => [label, disabledReason]),
  );

describe('the page of an approval request', () => {
  it("warns that the guest's node is offline until the request is closed", () => {
    const warning = requestPageMessages.nodeOffline({ node: 'pve2' });
    const warns = (state: 'pending' | 'rejected') =>
      pageText(page({ request: requestWith({ state }), offlineNode: 'pve2' })).includes(warning);
    assert.deepEqual([warns('pending'), warns('rejected')], [true, false]);
  });

  const enabledButtons = (fields: Partial<RequestPageInput>) =>
    Object.entries(decisions(page(fields))).flatMap(([label, reason]) => (reason === null ? label : []));

  it("offers only a rejection while the guest's node is offline", () => {
    for (const state of ['pending', 'approved'] as const) {
      const allowed = { allowed: true, code: null, message: null };
      const request = requestWith({
        state,
        allowedActions: { approve: allowed, reject: allowed, execute: allowed },
      });
      assert.deepEqual(enabledButtons({ request, offlineNode: 'pve2' }), [requestPageMessages.reject()]);
    }
  });

  it('disables Approve whenever the comparison shows that the server would refuse it', () => {
    const canApprove = (fields: Record<string, unknown>) =>
      enabledButtons({ comparison: { kind: 'read', comparison: compared(fields) } }).includes(approveButton);
    for (const liveState of ['unknown', 'deleted', 'replaced'])
      assert.equal(canApprove({ liveState }), false, liveState);
    assert.equal(canApprove({ liveState: 'changed', isSignificant: true }), false);
    assert.equal(canApprove({ liveState: 'changed', isSignificant: false }), true);
  });

  it('predicts nothing after the guest was destroyed', () => {
    const content = page({ request: requestWith({ state: 'succeeded' }) });
    assertLines(
      pageText(content),
      `- ${requestPageMessages.itemRemoval({ item: requestPageMessages.ruleItem({ id: 'keep-db' }) })}`,
    );
  });

  it('shows the requester, the reason, the data loss and the HA impact, each once', () => {
    const content = page();
    assert.equal(content.subtitle, `${guest}/pve2`);
    const text = pageText(content);
    const summary = [
      requestPageMessages.requestedByWithAge({ user: 'mira', age: '2h' }),
      approvalViewMessages.quotedReason({ reason: 'decommissioned' }),
      requestPageMessages.approvalDeadline(),
      '2026-01-16T13:00:00.000Z',
    ];
    assertLines(text, summary.join(' '));
    for (const fact of [disks, 'Rule keep-db goes with it.']) assert.equal(text.split(fact).length, 2, fact);
    assert.deepEqual(decisions(content), {
      [approveButton]: null,
      [requestPageMessages.reject()]: null,
    });
  });

  it("labels the execute button with the request's action, even an unknown one", () => {
    const labelOf = (action: string) =>
      Object.keys(decisions(page({ request: requestWith({ action, state: 'approved' }) })))[0];
    assert.equal(labelOf('rollback'), `${rollbackRequestMessages.command({ guest })}…`);
    assert.equal(labelOf('move'), `${unknownRequestMessages.command({ guest })}…`);
    const confirmation = executeConfirmation(requestWith({ action: 'move' }), nowMs);
    assert.ok(confirmation.kind === 'typed');
    assert.equal(
      confirmation.prompt,
      `${requestStateMessages.unknownLoss()} ${approvalViewMessages.typeNameToConfirm()}`,
    );
  });

  it('distinguishes actual and possible data loss', () => {
    for (const [state, outcome, title] of [
      ['succeeded', 'done', requestPageMessages.lostTitle()],
      ['failed', 'partly_done', requestPageMessages.lostTitle()],
      ['failed', 'unknown', requestPageMessages.possiblyLostTitle()],
    ] as const)
      assertLines(pageText(page({ request: requestWith({ state, outcome }) })), `${title}:`);
  });

  it('states the action and the backup status before the decisions', () => {
    const lead = (comparison: RequestPageInput['comparison']) => {
      const { blocks } = page({ comparison });
      return blocks
        .slice(
          0,
          blocks.findIndex(({ kind }) => kind === 'buttons'),
        )
        .flatMap((block) => (block.kind === 'banner' ? [[block.banner.tone, block.banner.summary]] : []));
    };
    const withBackup = (backup: object | null, liveState = 'same') =>
      lead({ kind: 'read', comparison: compared({ liveState, last_backup: backup }) });
    assert.deepEqual(withBackup({ state: 'none_visible' }), [
      ['busy', requestPageMessages.awaitingApproval({ action: destroyRequestMessages.command({ guest }) })],
      ['warn', requestPageMessages.noBackup()],
    ]);
    const unknown = ['warn', requestPageMessages.backupNotReported()];
    assert.deepEqual(withBackup(null)[1], unknown);
    assert.deepEqual(lead({ kind: 'failed', message: 'timeout' })[1], unknown);
    assert.deepEqual(withBackup({ state: 'found', storage: 'pbs', at: nowMs / 1000 - 7_200 })[1], [
      'off',
      requestPageMessages.lastBackup({ age: '2h', storage: 'pbs' }),
    ]);
    assert.deepEqual(withBackup({ state: 'found', storage: 'pbs' }, 'replaced'), []);
  });

  it('highlights Approve only if a backup was found, and offers a backup if there is none', () => {
    const id = 'guest:demo.prod/105';
    const primary = (
      comparison: RequestPageInput['comparison'],
      backupDisabledReason: string | null = null,
    ) =>
      page({ comparison, guest: { id, haComment: null, backupDisabledReason } })
        .blocks.flatMap((block) =>
          block.kind === 'buttons' ? block.buttons : block.kind === 'banner' ? block.banner.buttons : [],
        )
        .flatMap((button) => ('action' in button && button.isPrimary === true ? [button.action] : []));
    const read = (state: string) =>
      ({ kind: 'read', comparison: compared({ liveState: 'same', last_backup: { state } }) }) as const;
    assert.deepEqual(primary(read('found')), [{ kind: 'input', name: 'approve', value: '' }]);
    assert.deepEqual(primary(read('none_visible')), [{ kind: 'operate', operation: 'backup', ids: [id] }]);
    assert.deepEqual(primary(read('none_visible'), 'Not permitted.'), []);
    assert.deepEqual(primary(read('unknown')), []);
    assert.deepEqual(primary({ kind: 'loading' }), []);
    assert.deepEqual(primary({ kind: 'failed', message: 'timeout' }), []);
  });

  it('warns about the disks that backups omit, even if a backup was found', () => {
    const comparison = {
      kind: 'read',
      comparison: compared({ liveState: 'same', last_backup: { state: 'found' } }),
    } as const;
    const textFor = (kind: 'qemu' | 'lxc', config: Record<string, string>) =>
      pageText(
        page({ comparison, request: requestWith({ metadata_snapshot: { vmid: 105, kind, config } }) }),
      );
    const vm = textFor('qemu', {
      scsi0: 'a:0',
      scsi1: 'a:1,backup=0',
      scsi2: '/dev/sdb,backup=0',
      unused0: 'a:2',
    });
    assert.ok(vm.includes(requestPageMessages.disksExcluded({ disks: 'scsi1, unused0', count: 2 })));
    assert.match(vm, /^- unused0: a:2$/m);
    const container = textFor('lxc', { rootfs: 'a:0', mp0: 'a:1,mp=/a', mp1: 'a:2,mp=/b,backup=1' });
    assert.ok(container.includes(requestPageMessages.disksExcluded({ disks: 'mp0', count: 1 })));
    assert.deepEqual(
      [vm, textFor('qemu', {}), textFor('qemu', { scsi0: 'a:0' })].map((text) =>
        text.includes(requestPageMessages.noDiskExcluded()),
      ),
      [false, false, true],
    );
  });

  it('shows the comment of the HA resource that would be removed', () => {
    const guest = {
      id: 'guest:demo.prod/105',
      haComment: 'kept for the auditors',
      backupDisabledReason: null,
    };
    assert.ok(pageText(page({ guest })).includes(guest.haComment));
  });

  it('explains why the request is not loaded, and offers no decision', () => {
    const content = page({ request: null, failure: 'prod-api: no answer.' });
    assert.deepEqual(decisions(content), {});
    assertLines(pageText(content), `${requestPageMessages.loadFailed()} prod-api: no answer.`);
    assert.match(pageText(content), messagePattern(stateMessages.notReported));
  });

  it("names the creator of the approver's API key if that is a different user", () => {
    const entry = { at: nowMs / 1000, actor: 'tom', to_state: 'approved' };
    const historyOf = (creator: string | null) =>
      firstLineOf(
        page({ request: requestWith({ history: [{ ...entry, key_made_by: creator }] }) }),
        requestPageMessages.historyTitle(),
      ).replace(/^- \S+ /, '');
    const approval = { step: requestPageMessages.stepApproved(), user: 'tom' };
    assert.deepEqual(['anna', 'tom', null].map(historyOf), [
      requestPageMessages.stepByUserWithKey({ ...approval, creator: 'anna' }),
      requestPageMessages.stepByUser(approval),
      requestPageMessages.stepByUser(approval),
    ]);
  });

  it('disables Approve for the requester and shows the reason', () => {
    const reason = 'You asked for this, so somebody else decides.';
    assert.equal(decisions(page({ request: ownRequest() }))[approveButton], reason);
  });

  it('shows both ways out of a refusal by the two-person rule', () => {
    const message = `${approvalRequestMessages.requesterKeyShared({ person: 'ada' })} ${approvalRequestMessages.selfApprovalHint()}`;
    const approve = { allowed: false, code: 'key_made_by_requester', message };
    const request = ownRequest({ allowedActions: { ...ownRequest().allowedActions, approve } });
    assert.equal(decisions(page({ request }))[approveButton], message);
  });

  it('disables every decision if the server reports no permissions', () => {
    const rest = decisions(page({ request: requestWith({ allowedActions: null }) }));
    assert.equal(Object.keys(rest).length, 2);
    for (const reason of Object.values(rest))
      assert.equal(reason, requestPageMessages.permissionNotReported());
  });

  it('offers no decisions once the request is executing or closed', () => {
    for (const state of ['executing', 'succeeded', 'failed', 'rejected']) {
      const content = page({ request: requestWith({ state }) });
      assert.deepEqual(Object.keys(decisions(content)), [], state);
      for (const deadline of [requestPageMessages.approvalDeadline, requestPageMessages.executionDeadline])
        assert.doesNotMatch(pageText(content), messagePattern(deadline));
    }
  });

  it('replaces Approve with an execution deadline after the approval', () => {
    const allowedActions = { allowed: true, code: null, message: null };
    const approved = requestWith({
      state: 'approved',
      authorizer: 'tom',
      allowedActions: { approve: allowedActions, reject: allowedActions, execute: allowedActions },
    });
    const content = page({ request: approved });
    assert.deepEqual(
      [decisions(content)[approveButton], decisions(content)[destroyButton]],
      [undefined, null],
    );
    assert.match(pageText(content), messagePattern(requestPageMessages.executionDeadline));
    assert.equal(
      permissionFor(approved, 'approve')?.message,
      requestStateMessages.alreadyApproved({ approver: 'tom' }),
    );
  });

  it('shows what blocks an approved request and how it will continue', () => {
    const error = 'Guest 105 of prod is locked (backup).';
    const banner = (fields: Record<string, unknown>) =>
      page({ request: requestWith({ state: 'approved', error, ...fields }) }).banners[0];
    const { summary: what, reason, nextStep } = banner({}) ?? {};
    assert.deepEqual([what, reason], [destroyRequestMessages.blocked(), error]);
    assert.equal(nextStep, requestPageMessages.executeWhenUnblocked());
    assert.equal(
      banner({ executed_by: 'tom', executed_at: 1 })?.nextStep,
      requestPageMessages.resumesAutomatically(),
    );
    assert.equal(page({ request: requestWith({ state: 'approved' }) }).banners.length, 0);
  });

  it('offers self-approval on a direct connection, and then executes an own request in one step', () => {
    assert.equal(
      decisions(
        page({
          request: requestWith({
            allowedActions: {
              ...ownRequest().allowedActions,
              approve: { allowed: false, code: 'self_approval_not_allowed' },
            },
          }),
          isOnlyUser: true,
        }),
      )[requestPageMessages.allowSelfApproval()],
      null,
    );
    const buttonsOf = (actor: string) =>
      Object.keys(decisions(page({ me: meWith({ actor, self_approval_allowed: true }) })));
    assert.deepEqual(buttonsOf('mira'), [destroyButton, requestPageMessages.reject()]);
    assert.deepEqual(buttonsOf('tom'), [approveButton, requestPageMessages.reject()]);
  });

  it('totals the disk sizes, and marks the total as a minimum if a size is missing', () => {
    const format = (...values: string[]) => disksText(values.map((value, index) => [`scsi${index}`, value]));
    assert.equal(
      format('a:b,size=512G', 'a:c,iothread=1,size=1T'),
      changeTextMessages.disksWithSize({ count: 2, size: '1.5 TiB' }),
    );
    assert.equal(
      format('a:b,size=32G', '/dev/sdb'),
      changeTextMessages.disksWithMinSize({ count: 2, size: '32 GiB' }),
    );
    assert.equal(format('/dev/sdb'), changeTextMessages.disks({ count: 1 }));
  });

  it('shows a warning for a changed guest and an error for a replaced one', () => {
    const changes = [{ key: 'name', requestedValue: 'db-01', currentValue: 'db-01-new' }];
    const changed = page({
      comparison: { kind: 'read', comparison: compared({ liveState: 'changed', changes }) },
    });
    assert.equal(changed.banners[0]?.tone, 'warn');
    assert.equal(
      changed.banners[0]?.reason,
      requestPageMessages.keyChanged({ key: 'name', before: 'db-01', after: 'db-01-new' }),
    );
    assertLines(pageText(changed), '- name · db-01 · db-01-new');
    const replaced = page({ comparison: { kind: 'read', comparison: compared({ liveState: 'replaced' }) } });
    assert.equal(replaced.banners[0]?.tone, 'fail');
  });

  it('does not warn about the effects of its own execution', () => {
    for (const state of ['executing', 'succeeded']) {
      const content = page({
        request: requestWith({ state }),
        comparison: { kind: 'read', comparison: compared({ liveState: 'replaced' }) },
      });
      assert.ok(!JSON.stringify(content).includes(requestPageMessages.rejectRequest()), state);
    }
  });

  it('blocks approval unless the live guest is the requested one', () => {
    const blocker = (fields: Record<string, unknown>) => approvalBlocker(requestWith(), compared(fields));
    const changes = [{ key: 'name', requestedValue: 'db-01', currentValue: 'payroll-prod' }];
    assert.equal(blocker({ liveState: 'same' }), null);
    assert.equal(blocker({ liveState: 'changed', changes, isSignificant: false }), null);
    const changed = approvalViewMessages.guestChanged({ guest, keys: 'name' });
    assert.equal(blocker({ liveState: 'changed', changes, isSignificant: true }), changed);
    assert.equal(
      blocker({ liveState: 'changed', changes }),
      changed,
      'a server that does not report `isSignificant`',
    );
    assert.match(
      blocker({ liveState: 'replaced' }) ?? '',
      messagePattern(approvalViewMessages.guestReplaced, { guest }),
    );
    assert.equal(blocker({ liveState: 'deleted' }), approvalViewMessages.guestDeleted({ guest }));
    for (const liveState of ['unknown', 'word of tomorrow'])
      assert.match(
        blocker({ liveState }) ?? '',
        messagePattern(approvalViewMessages.comparisonFailed, { guest }),
      );
  });

  it('never shows a failed or unrecognized comparison as unchanged', () => {
    for (const [comparison, label] of [
      [{ kind: 'failed', message: 'no answer' }, requestPageMessages.notCompared()],
      [
        { kind: 'read', comparison: compared({ liveState: 'word of tomorrow' }) },
        stateMessages.notReported(),
      ],
    ] as const)
      assert.ok(
        firstLineOf(page({ comparison }), requestPageMessages.comparisonTitle()).startsWith(label),
        label,
      );
  });

  it('shows whether two-person approval is enforced', () => {
    const lineFor = (me: Me | null) => firstLineOf(page({ me }), requestPageMessages.fourEyesTitle());
    assert.equal(
      lineFor(meWith()),
      `${approvalViewMessages.fourEyesEnforced()} · ${requestPageMessages.youCanApprove({ user: 'tom' })}`,
    );
    assert.ok(lineFor(meWith({ four_eyes: false })).startsWith(approvalViewMessages.fourEyesNotEnforced()));
    assert.ok(
      lineFor(meWith({ self_approval_allowed: true })).startsWith(requestPageMessages.selfApprovalAllowed()),
    );
    assert.ok(lineFor(null).startsWith(stateMessages.notReported()));
  });

  it('builds both sides of the diff key by key', () => {
    const texts = comparisonTexts(
      requestWith(),
      compared({ liveState: 'changed', changes: [{ key: 'cores', requestedValue: '2', currentValue: '4' }] }),
    );
    assert.match(texts.requested, /^cores: 2$/m);
    assert.match(texts.current, /^cores: 4$/m);
    assert.match(texts.current, /^scsi0: /m);
    const gone = comparisonTexts(requestWith(), compared({ liveState: 'deleted' }));
    assert.match(gone.current, messagePattern(requestPageMessages.guestDeleted));
    assert.doesNotMatch(gone.current, /scsi0/);
  });

  it('offers to shut down a running guest before it is destroyed', () => {
    const offers = (fields: Partial<RequestPageInput>) =>
      operationButton('shutdown', []).label in decisions(page(fields));
    const runningGuest = 'guest:c.prod/105';
    assert.ok(offers({ runningGuestId: runningGuest }));
    assert.ok(!offers({}));
    assert.ok(!offers({ runningGuestId: runningGuest, request: requestWith({ state: 'rejected' }) }));
  });
});

describe('confirmations of an approval request', () => {
  it('require the VMID to approve and the name to execute', () => {
    const approve = approveConfirmation(requestWith(), nowMs);
    assert.equal(approve.kind === 'typed' && approve.expected, '105');
    const execute = executeConfirmation(requestWith(), nowMs);
    assert.ok(execute.kind === 'typed');
    assert.equal(execute.expected, 'db-01');
    assert.equal(
      execute.prompt,
      [
        requestStateMessages.disksDeleted({ disks }),
        changeTextMessages.haConsequence({ consequence: 'Rule keep-db goes with it.' }),
        approvalViewMessages.typeNameToConfirm(),
      ].join(' '),
    );
    const nameless = executeConfirmation(requestWith({ name: null }), nowMs);
    assert.equal(nameless.kind === 'typed' && nameless.expected, '105');
    const snapshot = {
      name: 'before-upgrade',
      taken_at: nowMs / 1000 - 7_200,
      description: null,
      with_memory: false,
    };
    const rollback = executeConfirmation(requestWith({ action: 'rollback', snapshot }), nowMs);
    assert.ok(rollback.kind === 'typed');
    const subject = rollbackRequestMessages.command({ guest });
    assert.equal(rollback.title, changeTextMessages.withSnapshot({ subject, snapshot: 'before-upgrade' }));
    assert.match(rollback.prompt, messagePattern(requestStateMessages.rollbackLoss, { age: '2h' }));
  });
});
