import assert from 'node:assert/strict';
import { Emitter } from '../../../../src/base/event.ts';
import { toDisposable } from '../../../../src/base/lifecycle.ts';
import { FleetModel } from '../../../../src/domain/fleet/fleetModel.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import type { ChangesSnapshot } from '../../../../src/ui/changes/changesPoller.ts';
import { destroyRequestMessages } from '../../../../src/ui/changes/destroyRequestMessages.ts';
import { requestStateMessages } from '../../../../src/ui/changes/requestStateMessages.ts';
import { rollbackRequestMessages } from '../../../../src/ui/changes/rollbackRequestMessages.ts';
import { runStateMessages } from '../../../../src/ui/changes/runStateMessages.ts';
import type { PageController } from '../../../../src/ui/pages/pageController.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { openPlanPage, runPageKey } from '../../../../src/ui/plans/planPage.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { requestWith, snapshotWith } from './approvalRequestSupport.ts';
import { buildRun, FakeIntentApi } from './support.ts';

describe('the page of a run that created an approval request', () => {
  const upid = 'UPID:pve1:0001:0002:69200000:qmdestroy:105:root@pam:';
  const place = { connectionId: 'api', runUuid: 'run-1' };
  let clock: FakeClock;
  let model: FleetModel;
  let port: FakeIntentApi;
  let changed: Emitter<void>;
  let snapshot: ChangesSnapshot | undefined;
  let watching: number;
  let commands: [string, unknown][];
  let page: PageController;

  beforeEach(() => {
    clock = new FakeClock();
    model = new FleetModel(clock);
    port = new FakeIntentApi();
    changed = new Emitter();
    snapshot = undefined;
    watching = 0;
    commands = [];
    const opened = openPlanPage(
      runPageKey(place),
      {
        model,
        clock,
        run: async (command, argument) => void commands.push([command, argument]),
        copy: async () => undefined,
      },
      { document: () => null, getIntentApi: () => port },
      {
        snapshot: () => snapshot,
        onDidChange: changed.event,
        watch() {
          watching += 1;
          return toDisposable(() => {
            watching -= 1;
          });
        },
      },
    );
    assert.ok(opened);
    page = opened;
    page.setVisible?.(true);
  });
  afterEach(() => {
    page.dispose();
    model.dispose();
    assert.equal(watching, 0);
  });

  const ended = (results: object) => {
    const run = buildRun(['delete-pending-approval'], { state: 'done', overall: 'succeeded' });
    port.handlers?.onRun({ ...run, results: run.results.map((item) => ({ ...item, ...results })) });
  };
  const setRequest = async (fields: Record<string, unknown>, failure: string | null = null) => {
    snapshot = snapshotWith({ requests: [requestWith({ id: 42, ...fields })], failure });
    changed.fire();
    await settle();
  };
  const text = () => pageText(page.build(clock.now()));

  it('makes no claim about the guest until the request is loaded', () => {
    ended({ deletion_request_id: 42, message: 'Deletion request 42 was filed; a second person decides.' });
    assert.match(text(), messagePattern(runStateMessages.approvalRequested));
    for (const claim of [
      destroyRequestMessages.notExecuted,
      destroyRequestMessages.pendingExecution,
      requestStateMessages.awaitingApproval,
    ])
      assert.doesNotMatch(text(), messagePattern(claim));
  });

  it('shows the current state of a deletion or rollback request', async () => {
    ended({ deletion_request_id: 42 });
    const error = 'Proxmox: the disks are gone and the entry is left.';
    for (const [fields, expected] of [
      [{ state: 'pending' }, messagePattern(requestStateMessages.needsYourApproval)],
      [
        { state: 'approved', authorizer: 'tom' },
        messagePattern(requestStateMessages.approved, { approver: 'tom' }),
      ],
      [
        { state: 'rejected', reject_reason: 'still billed' },
        messagePattern(requestStateMessages.rejected, { reason: 'still billed' }),
      ],
      [{ state: 'executing' }, messagePattern(destroyRequestMessages.executing)],
      [{ state: 'succeeded', outcome: 'done' }, messagePattern(destroyRequestMessages.succeeded)],
      [
        { state: 'failed', outcome: 'partly_done', error },
        new RegExp(`${messagePattern(destroyRequestMessages.partial).source}.*the entry is left`, 's'),
      ],
      [
        { state: 'succeeded', outcome: 'done', action: 'rollback' },
        messagePattern(rollbackRequestMessages.succeeded),
      ],
      [
        { state: 'approved', authorizer: 'tom', error, action: 'rollback' },
        messagePattern(requestStateMessages.approvedButBlocked, { approver: 'tom' }),
      ],
    ] as const) {
      await setRequest(fields);
      assert.match(text(), expected);
      for (const outdated of [destroyRequestMessages.notExecuted, runStateMessages.approvalRequested])
        assert.doesNotMatch(text(), messagePattern(outdated));
    }
  });

  it('shows the last known state while the server is unavailable, and opens the task log', async () => {
    ended({ deletion_request_id: 42 });
    await setRequest({ state: 'executing', upid }, 'prod-api: no answer.');
    assert.match(
      text(),
      messagePattern(stateMessages.lastKnown, { state: destroyRequestMessages.executing() }),
    );
    await page.handle({ kind: 'input', name: 'openTaskLog', value: '0' });
    assert.deepEqual(commands, [
      ['proxbox.intent.openTaskLog', { connectionId: 'api', cluster: 'prod', upid }],
    ]);
  });

  it('polls requests faster only while it is visible and has any', () => {
    assert.equal(watching, 0);
    ended({ deletion_request_id: 42 });
    assert.equal(watching, 1);
    page.setVisible?.(false);
    assert.equal(watching, 0);
  });
});
