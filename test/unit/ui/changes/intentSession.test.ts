import assert from 'node:assert/strict';
import { formatVoteCounts } from '../../../../src/domain/states/quorumStates.ts';
import { labelMessages } from '../../../../src/domain/text/labelMessages.ts';
import { applyConfirmation } from '../../../../src/ui/changes/applyConfirmation.ts';
import { changeTextMessages } from '../../../../src/ui/changes/changeTextMessages.ts';
import { IntentRejectedError } from '../../../../src/ui/changes/intentApi.ts';
import { runStateMessages } from '../../../../src/ui/changes/runStateMessages.ts';
import { applyBlockerMessages } from '../../../../src/ui/plans/applyBlockerMessages.ts';
import { planPageMessages } from '../../../../src/ui/plans/planPageMessages.ts';
import { runResultText } from '../../../../src/ui/plans/runSection.ts';
import { settle } from '../../../support/fakeClock.ts';
import { buildCluster, buildFleet, buildGuest, FakeConnection } from '../../../support/fleetBuilders.ts';
import { vmLabel } from '../../../support/guestLabels.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { buildPlan, buildRun, documentText, openSession, vmidLines, wireVerdict } from './support.ts';

type Opened = ReturnType<typeof openSession>;

describe('IntentSession', () => {
  let opened: Opened;
  const blockerCodes = () => opened.session.blockers().map(({ code }) => code);
  const page = () => opened.session.view();

  beforeEach(() => {
    opened = openSession();
  });
  afterEach(() => {
    opened.session.dispose();
    opened.model.dispose();
  });

  it('plans the guests in document order and enables Apply', async () => {
    assert.deepEqual(blockerCodes(), ['notPlanned']);
    await opened.session.createPlan();
    assert.deepEqual(blockerCodes(), []);
    const [request] = opened.port.planned as { cluster: string; diffs: { op: string }[] }[];
    assert.equal(request?.cluster, 'prod');
    assert.deepEqual(
      request.diffs.map(({ op }) => op),
      ['create', 'update', 'delete'],
    );
    assert.deepEqual(
      page().groups.map(({ id }) => id),
      ['delete', 'create', 'update'],
    );
    assert.equal(
      page().counts,
      [changeTextMessages.createCount, changeTextMessages.updateCount, changeTextMessages.deleteCount]
        .map((format) => format({ count: 1 }))
        .join(', '),
    );
    assert.deepEqual(page().apply, {
      label: changeTextMessages.applyButton({ count: 3 }),
      disabledReason: null,
    });
  });

  it('sends no plan to proxbox-api', async () => {
    opened.connection.capabilities = { version: '0.0.27', fleet: false, ha: true };
    await opened.session.createPlan();
    assert.deepEqual([opened.port.planned, opened.session.status().kind], [[], 'failed']);
  });

  it('announces no changes without quorum', async () => {
    opened.port.planReply = buildPlan({ quorum: { quorate: false, votes: 1, needed: 2 } });
    await opened.session.createPlan();
    assert.match(page().counts, messagePattern(changeTextMessages.notApplicable));
    assert.equal(page().apply?.label, planPageMessages.blockedApplyButton());
  });

  it('counts a blocked deletion as a deletion', async () => {
    opened.port.planReply = buildPlan({ verdicts: [wireVerdict(0, 'delete', 105, { verdict: 'blocked' })] });
    await opened.session.createPlan();
    const changes = changeTextMessages.deleteCount({ count: 1 });
    assert.equal(page().counts, changeTextMessages.notApplicableWithBlocked({ changes, count: 1 }));
  });

  it('does not hide a deletion that was already requested among the unchanged guests', async () => {
    const verdicts = [wireVerdict(0, 'delete', 105, { verdict: 'warning', no_change: true })];
    opened.port.planReply = buildPlan({ verdicts });
    await opened.session.createPlan();
    assert.equal(page().counts, changeTextMessages.alreadyRequestedCount({ count: 1 }));
    assert.deepEqual(
      page().groups.map(({ id, isCollapsed }) => [id, isCollapsed]),
      [['delete', false]],
    );
  });

  it('has one banner if the cluster cannot be read', async () => {
    opened.port.planReply = buildPlan({
      verdicts: [wireVerdict(0, 'update', 101, { verdict: 'blocked' })],
      blockers: [{ code: 'cluster_unreachable', message: 'Cannot query prod.' }],
      quorum: { quorate: null, votes: null, needed: null },
    });
    await opened.session.createPlan();
    assert.equal(page().verdict, null);
    assert.deepEqual(
      page().header.banners.map(({ id }) => id),
      ['plan/server:cluster_unreachable'],
    );
  });

  it('marks the demo cluster in the plan, confirmation and run if a real cluster has the same name', async () => {
    const { model, connection, session } = opened;
    model.setConnections([
      { id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection },
      { id: 'demo', name: 'Demo', kind: 'demo', tls: null, connection: new FakeConnection(buildFleet()) },
    ]);
    session.chooseConnection('demo');
    await session.createPlan();
    const name = `prod (${labelMessages.demoCluster()})`;
    assert.equal(page().subtitle, `shop.proxbox-intent.yaml → ${name}`);
    const question = applyConfirmation(
      buildPlan(),
      'prod',
      'protected',
      null,
      session.plannedClusterName() ?? '',
    );
    assert.deepEqual(
      [question.title, question.kind === 'typed' && question.expected],
      [changeTextMessages.applyProtectedTitle({ cluster: name }), 'prod'],
    );
    assert.equal((await session.apply()).snapshot().cluster, name);
  });

  it('updates the line numbers of its rows after an edit', async () => {
    await opened.session.createPlan();
    opened.session.setText(`# a word\n${documentText}`);
    const lines = page()
      .groups.flatMap(({ rows }) => rows)
      .sort((a, b) => a.index - b.index)
      .map(({ line }) => line);
    assert.deepEqual(
      lines,
      vmidLines.map((line) => line + 1),
    );
    assert.deepEqual(blockerCodes(), [], 'a comment changes no guest');
  });

  it("shows an update's changes next to its warning", async () => {
    const warned = { verdict: 'warning', message: 'At its next start.' };
    opened.port.planReply = buildPlan({ verdicts: [wireVerdict(1, 'update', 101, warned)] });
    await opened.session.createPlan();
    const row = page().groups[0]?.rows[0];
    assert.deepEqual([row?.summary, row?.changes], ['At its next start.', 'memory_mib 2048 → 4096']);
  });

  it('names a deletion in the verdict', async () => {
    opened.port.planReply = buildPlan({ verdicts: [wireVerdict(2, 'delete', 105, { verdict: 'warning' })] });
    await opened.session.createPlan();
    assert.equal(page().verdict?.reason, planPageMessages.verdictDeletions({ count: 1 }));
  });

  it('lists blocked changes first and disables Apply', async () => {
    opened.port.planReply = buildPlan({
      permitted: false,
      verdicts: [
        wireVerdict(0, 'create', 140),
        wireVerdict(1, 'update', 101, {
          verdict: 'blocked',
          message: 'cores needs the guest off',
          findings: [
            {
              code: 'needs_stop',
              verdict: 'blocked',
              message: 'cores needs the guest off',
              field: 'memory_mib',
            },
          ],
        }),
      ],
    });
    await opened.session.createPlan();
    assert.deepEqual(page().apply?.disabledReason, applyBlockerMessages.blockedChanges({ count: 1 }));
    assert.equal(page().groups[0]?.id, 'blocked');
    const findings = opened.session.findings();
    assert.deepEqual(
      findings.map(({ severity, message, range }) => [
        severity,
        message,
        documentText.slice(range.start, range.end),
      ]),
      [['error', 'cores needs the guest off', '4096']],
    );
    await assert.rejects(
      opened.session.apply(),
      messagePattern(applyBlockerMessages.blockedChangesText, { count: 1 }),
    );
    assert.equal(opened.port.applied.length, 0);
  });

  it('keeps showing the last valid plan while the document has an error', async () => {
    await opened.session.createPlan();
    opened.session.setText(documentText.replace('vmid: 140', 'vmid 140'));
    assert.deepEqual(blockerCodes(), ['documentErrors']);
    assert.equal(page().header.freshness.code, planPageMessages.lastValidPlan.code);
    assert.equal(page().groups.flatMap(({ rows }) => rows).length, 3);
    assert.match(
      page().header.banners[0]?.reason ?? '',
      messagePattern(planPageMessages.errorAtLine, { line: 6 }),
    );
    assert.equal(page().planAgain?.disabledReason, applyBlockerMessages.documentErrors());
    opened.session.setText(documentText);
    assert.deepEqual(blockerCodes(), []);
  });

  it('disables Apply and drops the verdict when a guest is edited', async () => {
    opened.port.planReply = buildPlan({
      verdicts: [
        wireVerdict(0, 'create', 140, { verdict: 'warning', message: 'pve2 has 3 GiB left' }),
        wireVerdict(1, 'update', 101),
      ],
    });
    await opened.session.createPlan();
    assert.equal(opened.session.findings().length, 1);
    opened.session.setText(documentText.replace('name: web-4', 'name: web-5'));
    assert.deepEqual(blockerCodes(), ['documentChanged']);
    assert.equal(opened.session.findings().length, 0);
  });

  it("expires after the plan's lifetime, regardless of the server's clock", async () => {
    await opened.session.createPlan();
    await opened.clock.advance(299_000);
    assert.ok(!blockerCodes().includes('expired'));
    let changeCount = 0;
    opened.session.onDidChange(() => {
      changeCount += 1;
    });
    await opened.clock.advance(1_000);
    assert.ok(blockerCodes().includes('expired'));
    assert.ok(changeCount > 0, 'the expiration fires a change event');
    assert.equal(page().expiresAtMs, null);
  });

  it('reports a guest that has changed since the plan was created', async () => {
    await opened.session.createPlan();
    opened.connection.change({ guests: [buildGuest(101, { node: 'pve3' })] }, [], opened.clock.now());
    await opened.clock.advance(250);
    assert.deepEqual(blockerCodes(), ['clusterChanged']);
    assert.match(
      opened.session.blockers()[0]?.text ?? '',
      messagePattern(applyBlockerMessages.guestChanged, {
        guest: /VM 101.*?/,
        field: 'node',
        before: 'pve1',
        after: 'pve3',
      }),
    );
  });

  it('disables Apply without workspace trust, quorum, write access or a known quorum state', async () => {
    await opened.session.createPlan();
    opened.window.trusted = false;
    assert.deepEqual(blockerCodes(), ['restrictedMode']);
    await assert.rejects(opened.session.apply(), messagePattern(applyBlockerMessages.restrictedModeText));
    opened.window.trusted = true;

    const cluster = buildCluster('prod', {
      quorum: { state: 'notQuorate', votes: 2, expectedVotes: 5, neededVotes: 3, approximate: false },
    });
    opened.connection.change({ clusters: [cluster] }, [], opened.clock.now());
    await opened.clock.advance(250);
    assert.deepEqual(blockerCodes(), ['noQuorum']);
    assert.match(
      opened.session.blockers()[0]?.text ?? '',
      messagePattern(applyBlockerMessages.noQuorumWithVotesText, { votes: formatVoteCounts(cluster.quorum) }),
    );
    opened.connection.change({ clusters: [buildCluster()] }, [], opened.clock.now());
    await opened.clock.advance(250);

    opened.port.planReply = buildPlan({
      permitted: false,
      blockers: [{ code: 'writes_disabled', message: 'Writing is switched off on this server.' }],
    });
    await opened.session.createPlan();
    assert.deepEqual(blockerCodes(), ['writesDisabled']);
    assert.deepEqual(page().header.banners[0]?.buttons, [
      {
        label: planPageMessages.enableAndApply(),
        disabledReason: null,
        action: { kind: 'input', name: 'apply', value: '' },
      },
    ]);
    opened.port.planReply = buildPlan({ quorum: { quorate: null, votes: null, needed: null } });
    await opened.session.createPlan();
    assert.deepEqual(blockerCodes(), ['quorumUnknown']);
    assert.equal(opened.port.applied.length, 0);
  });

  it('disables Apply when nothing is left to apply, and says what is still pending', async () => {
    const waits = { code: 'waits_for_restart', verdict: 'warning', message: 'cores is saved already.' };
    for (const [verdict, expected] of [
      [wireVerdict(0, 'update', 101, { no_change: true }), applyBlockerMessages.upToDateText()],
      [
        wireVerdict(0, 'update', 101, { no_change: true, findings: [waits] }),
        applyBlockerMessages.pendingRestartText(),
      ],
      [wireVerdict(0, 'delete', 105, { no_change: true }), applyBlockerMessages.deletionRequestedText()],
    ] as const) {
      opened.port.planReply = buildPlan({ verdicts: [verdict] });
      await opened.session.createPlan();
      assert.deepEqual(blockerCodes(), ['noChanges']);
      assert.equal(opened.session.blockers()[0]?.text, expected);
    }
    assert.equal(
      page().groups[0]?.rows[0]?.summary,
      'Can be applied.',
      'a deletion is never shown as up to date',
    );
  });

  it("disables Apply when the cluster's data is stale", async () => {
    await opened.session.createPlan();
    await opened.clock.advance(120_000);
    assert.ok(blockerCodes().includes('stale'));
  });

  it('keeps the plan and shows the error when planning again fails', async () => {
    await opened.session.createPlan();
    opened.port.planReply = new Error('prod: no answer within 5 s. Try again.');
    await opened.session.createPlan();
    assert.equal(page().groups.flatMap(({ rows }) => rows).length, 3);
    assert.match(page().header.banners[0]?.reason ?? '', /no answer within 5 s/);
  });

  it('reports a cluster that is not connected', async () => {
    opened.session.setText(documentText.replace('cluster: prod', 'cluster: prdo'));
    assert.match(
      opened.session.findings()[0]?.message ?? '',
      messagePattern(applyBlockerMessages.unknownCluster, { cluster: 'prdo', clusters: 'prod' }),
    );
    await opened.session.createPlan();
    assert.equal(opened.port.planned.length, 0);
    assert.equal(page().header.freshness.tone, 'fail');
  });

  it('applies the plan once and follows the run to its end', async () => {
    await opened.session.createPlan();
    const follower = await opened.session.apply();
    assert.deepEqual(
      opened.port.applied.map(({ runUuid, planHash, diffs }) => [runUuid, planHash, diffs.length]),
      [['run-1', '3f9c2a11', 3]],
    );
    assert.equal(page().apply, null);
    const running = buildRun(['succeeded', 'running', 'queued']);
    for (const item of running.results) opened.port.handlers?.onItem(item);
    assert.deepEqual(
      page().groups[0]?.rows.map(({ label, run }) => [label, run?.state.label]),
      [
        [
          'web-4 (VM 140)',
          planPageMessages.completedIn({ state: runStateMessages.completed(), duration: '9s' }),
        ],
        ['guest-101 (VM 101)', runStateMessages.running()],
        ['guest-105 (VM 105)', runStateMessages.waiting()],
      ],
    );
    assert.deepEqual([page().run?.done, page().run?.total], [1, 3]);
    opened.port.handlers?.onRun(
      buildRun(['succeeded', 'failed', 'delete-pending-approval'], { state: 'done', overall: 'partial' }),
    );
    const ended = await follower.waitForEnd();
    assert.equal(ended?.overall, 'partial');
    const failed = (guest: string) =>
      planPageMessages.itemResult({ guest, state: runStateMessages.failed() });
    assert.equal(
      page().run?.resultText,
      [
        planPageMessages.resultPartial({ succeeded: 2, total: 3 }),
        failed(vmLabel(101, 'guest-101')),
        planPageMessages.deletionsRequested({ count: 1 }),
      ].join(' '),
    );
    assert.deepEqual(blockerCodes(), ['alreadyApplied']);
    assert.equal(
      runResultText(
        buildRun(['failed', 'outcome_unknown', 'cancelled'], { state: 'done', overall: 'partial' }),
      ),
      [
        planPageMessages.resultUnverified({ total: 3 }),
        failed(vmLabel(140, 'web-4')),
        planPageMessages.moreOutcomesUnknown({ count: 1 }),
        runStateMessages.stepsCanceled({ count: 1 }),
      ].join(' '),
    );
    await opened.session.createPlan();
    assert.equal(page().run, null);
  });

  it("keeps showing the plan's cluster after the document names another", async () => {
    await opened.session.createPlan();
    opened.session.setText(documentText.replace('cluster: prod', 'cluster: lab'));
    assert.equal(page().subtitle, 'shop.proxbox-intent.yaml → prod');
    opened.session.setText(documentText);
    await opened.session.apply();
    opened.session.setText(documentText.replace('cluster: prod', 'cluster: lab'));
    assert.equal(page().subtitle, 'shop.proxbox-intent.yaml → prod');
    assert.equal(opened.session.plannedCluster()?.record.key, 'prod');
    assert.equal(opened.session.target(), null);
  });

  it('blocks planning and applying while a plan is being submitted', async () => {
    await opened.session.createPlan();
    const { port, session } = opened;
    let accept: () => void = () => undefined;
    const send = port.apply.bind(port);
    port.apply = async (cluster, request) => {
      await new Promise<void>((resolve) => {
        accept = resolve;
      });
      return send(cluster, request);
    };
    const applying = session.apply();
    await settle();
    assert.equal(page().header.freshness.code, planPageMessages.submitting.code);
    assert.equal(page().planAgain?.disabledReason, planPageMessages.submitting());
    assert.equal(session.runLocation?.runUuid, 'run-1', 'the run can be found after a reload');
    await assert.rejects(session.apply(), messagePattern(applyBlockerMessages.submittingText));
    await session.createPlan();
    assert.equal(port.planned.length, 1);
    accept();
    await applying;
    assert.deepEqual([port.applied.length, page().run?.total], [1, 3]);
  });

  it('keeps the state of a run while disconnected, and reconnects', async () => {
    await opened.session.createPlan();
    await opened.session.apply();
    opened.port.handlers?.onItem(buildRun(['running']).results[0]!);
    opened.port.handlers?.onEnd('prod: the connection broke.');
    assert.equal(page().groups[0]?.rows[0]?.run?.state.tone, 'unknown');
    assert.match(page().header.banners[0]?.reason ?? '', /the connection broke/);
    const before = opened.port.handlers;
    await opened.clock.advance(1_000);
    assert.notEqual(opened.port.handlers, before);
    opened.port.handlers?.onRun(buildRun(['succeeded', 'running', 'queued']));
    assert.deepEqual(page().header.banners, []);
  });

  it('sends only one request to cancel the remaining changes', async () => {
    await opened.session.createPlan();
    const follower = await opened.session.apply();
    await Promise.all([follower.cancelRemaining(), follower.cancelRemaining()]);
    assert.deepEqual(opened.port.cancelled, ['run-1']);
    assert.equal(page().run?.cancel?.disabledReason, planPageMessages.canceling());
  });

  it('keeps the plan when the server rejects it', async () => {
    await opened.session.createPlan();
    opened.port.applyReply = new IntentRejectedError(
      'prod has changed since plan 3f9c2a was made.',
      'plan_state_moved',
    );
    await assert.rejects(opened.session.apply(), /has changed since/);
    assert.deepEqual(blockerCodes(), ['clusterChanged']);
    assert.equal(page().groups.flatMap(({ rows }) => rows).length, 3);
    assert.deepEqual([page().run, opened.session.runLocation], [null, null]);
  });

  it('looks up a run whose response was lost instead of starting it twice', async () => {
    await opened.session.createPlan();
    opened.port.applyReply = new Error('prod: no answer within 30 s.');
    opened.port.knownRun = buildRun(['running', 'queued', 'queued']);
    const follower = await opened.session.apply();
    assert.equal(follower.uuid, 'run-1');
    assert.equal(opened.port.applied.length, 1);
    assert.ok(opened.port.handlers !== null);
  });

  it('reports that no changes were made if the server does not know the run', async () => {
    await opened.session.createPlan();
    opened.port.applyReply = new Error('prod: no answer within 30 s.');
    await assert.rejects(opened.session.apply(), messagePattern(applyBlockerMessages.runNotStarted));
    assert.equal(page().run, null);
  });

  describe('after a window reload', () => {
    const location = { connectionId: 'c0', runUuid: 'run-7' };

    it('resumes following the run', async () => {
      opened.port.knownRun = buildRun(['succeeded', 'running', 'queued'], { run_uuid: 'run-7' });
      await opened.session.resume(location);
      assert.equal(page().run?.total, 3);
      assert.equal(opened.session.status().kind, 'applied');
      assert.deepEqual(opened.session.runLocation, location);
      opened.port.handlers?.onRun(
        buildRun(['succeeded', 'succeeded', 'succeeded'], { state: 'done', overall: 'succeeded' }),
      );
      assert.equal(opened.session.follower?.isFinished, true);
      await opened.session.createPlan();
      assert.equal(opened.session.runLocation, null, 'a new plan replaces the run');
    });

    it('drops an unknown run, but waits for an unreachable server', async () => {
      opened.port.knownRun = null;
      await opened.session.resume(location);
      assert.equal(opened.session.status().kind, 'none');
      opened.port.knownRun = new Error('prod: no answer within 30 s.');
      await opened.session.resume(location);
      assert.equal(opened.session.follower?.isFinished, false);
    });

    it('keeps a plan that was created in the meantime', async () => {
      opened.port.knownRun = buildRun(['running']);
      const resuming = opened.session.resume(location);
      await Promise.all([opened.session.createPlan(), resuming]);
      assert.equal(page().run, null);
      assert.equal(opened.session.status().kind, 'ready');
    });
  });
});
