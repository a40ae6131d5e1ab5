import assert from 'node:assert/strict';
import {
  gateMessages,
  previewMessages,
} from '../../../src/aggregator/changes/workflows/rolling/rollingMessages.ts';
import { formatDuration } from '../../../src/base/format.ts';
import { ServerRejectionError } from '../../../src/client/apiCaller.ts';
import { rollingLabelMessages as labels } from '../../../src/domain/text/rollingLabelMessages.ts';
import { cephMessages } from '../../../src/ha/ceph/cephMessages.ts';
import { activityRows } from '../../../src/ui/activity/activityRows.ts';
import { interactiveSshCommand } from '../../../src/ui/operations/sshCommand.ts';
import type { PageContent } from '../../../src/ui/pages/pageController.ts';
import { summarizeBlockers } from '../../../src/ui/rolling/previewBlockers.ts';
import { RollingEventDetector } from '../../../src/ui/rolling/rollingEvents.ts';
import { runPageKey } from '../../../src/ui/rolling/rollingPageKey.ts';
import { rollingPageMessages } from '../../../src/ui/rolling/rollingPageMessages.ts';
import { rollingUpdateState } from '../../../src/ui/rolling/rollingStates.ts';
import { buildOfflineNode, builtAtMs } from '../../support/fleetBuilders.ts';
import {
  buildPreview,
  buildRollingUpdate,
  canceledFields,
  serverMessage,
} from '../../support/updateFixtures.ts';
import { previewAddress, runAddress, showRollingPage } from '../../support/updatePageHarness.ts';
import { snapshotWith } from './changes/approvalRequestSupport.ts';

function bannerOf({ blocks }: PageContent) {
  return blocks.flatMap((block) => (block.kind === 'banner' ? [block.banner] : []))[0];
}

describe('the preview of a rolling update', () => {
  const quietNode = { ...buildPreview().nodes[2] };

  it('leads with the number of guests that have downtime', async () => {
    const banner = bannerOf((await showRollingPage(previewAddress)).content());
    assert.deepEqual([banner?.summary, banner?.tone], [labels.readyWithDowntime({ count: 2 }), 'warn']);
  });

  it('is green only if quorum and Ceph are known to hold', async () => {
    const toneWith = async (fields: object) =>
      bannerOf(
        (
          await showRollingPage(previewAddress, { preview: { nodes: [{ ...quietNode, ...fields }] } })
        ).content(),
      )?.tone;
    assert.deepEqual(
      [
        await toneWith({}),
        await toneWith({ ceph: 'unknown' }),
        await toneWith({ quorum: { remains_quorate: null } }),
      ],
      ['ok', 'warn', 'warn'],
    );
  });

  it('is computed again, once, when a node goes offline', async () => {
    const { server, connection, clock, content, calls } = await showRollingPage(previewAddress);
    server.preview = buildPreview({ can_start: false, blockers: [serverMessage('pve2 is offline.')] });
    connection.change({ nodes: [buildOfflineNode('pve2', clock.now() - 60_000)] });
    await clock.advance(6_000);
    assert.deepEqual([bannerOf(content())?.tone, calls.length], ['fail', 2]);
  });

  it('does not start a run that has blockers', async () => {
    const preview = { can_start: false, blockers: [serverMessage('No quorum.')] };
    const { input, calls, text } = await showRollingPage(previewAddress, { preview });
    await input('start');
    assert.deepEqual(
      calls.map(([name]) => name),
      ['preview'],
    );
    assert.ok(text().includes('No quorum.'));
  });

  it('leads with an offline node, merges the blockers of Ceph, and omits what a run would tolerate', async () => {
    const blockers = [
      ...['pve1', 'pve2'].map((node) =>
        cephMessages.waitForCeph.message({ node, reason: 'Too few copies.' }),
      ),
      gateMessages.nodeOffline.message({ node: 'pve3' }),
    ];
    const warnings = [
      previewMessages.existingAlarm.message({ subject: 'pve3', summary: 'offline' }),
      previewMessages.existingCephWarning.message({ check: 'slow ops' }),
    ];
    const { content } = await showRollingPage(previewAddress, {
      preview: { can_start: false, blockers, warnings },
    });
    const [verdict, ...others] = content().blocks;
    assert.ok(verdict?.kind === 'banner');
    const offline = { nodes: 'pve3', count: 1 };
    assert.ok(verdict.banner.reason?.startsWith(rollingPageMessages.nodesOffline(offline)));
    assert.equal(verdict.banner.nextStep, rollingPageMessages.bringBackOnline(offline));
    assert.deepEqual(
      others.map(({ id }) => id).filter((id) => /^(problem|warning)/.test(id)),
      ['problem.0'],
    );
  });

  it('has a next step of its own for each common blocker', () => {
    const blockers = [
      gateMessages.noQuorum.message(),
      gateMessages.nodeShuttingDown.message({ node: 'pve1' }),
      gateMessages.nodeInMaintenance.message({ node: 'pve1' }),
      gateMessages.haDisarmed.message(),
      gateMessages.cephDaemonsDown.message({ check: '1 osds down' }),
      gateMessages.cephRecovering.message({ count: 1 }),
      serverMessage('Unknown to this version.'),
    ];
    assert.equal(
      new Set(blockers.map((blocker) => summarizeBlockers([blocker]).nextStep)).size,
      blockers.length,
    );
  });

  it("keeps the aggregator's order when a node is excluded", async () => {
    const { input, calls } = await showRollingPage(previewAddress);
    await input('mode', 'reboot');
    await input('node', 'pve3');
    assert.deepEqual(calls.at(-1), ['preview', { cluster: 'prod', mode: 'reboot', nodes: ['pve2', 'pve1'] }]);
  });

  it('becomes the progress page only after the user has confirmed', async () => {
    const { page, input, server } = await showRollingPage(previewAddress);
    server.isConfirmed = false;
    await input('start');
    assert.notEqual(page.pageKey, runPageKey(runAddress));
    server.isConfirmed = true;
    await input('start');
    assert.equal(page.pageKey, runPageKey(runAddress));
  });

  it('is computed again if the start is rejected', async () => {
    const { input, server, calls } = await showRollingPage(previewAddress);
    server.error = new ServerRejectionError(409, 'preview_expired', 'The preview has expired.');
    await assert.rejects(input('start'), server.error);
    assert.deepEqual(
      calls.map(([name]) => name),
      ['preview', 'start', 'preview'],
    );
  });
});

describe('the progress of a rolling update', () => {
  it('opens a terminal for the manual step, and confirms only the step that was shown', async () => {
    const { input, calls } = await showRollingPage(runAddress);
    await input('ssh');
    await input('confirm', 'update/pve2');
    await input('confirm', 'update/pve3');
    assert.deepEqual(calls, [
      [
        'shell',
        {
          clusterId: 'cluster:api.prod',
          node: 'pve3',
          command: 'apt update && apt dist-upgrade',
          via: 'ssh',
        },
      ],
      ['confirm', { node: 'pve3', step: 'update' }],
    ]);
  });

  it('pauses at once, but cancels and skips only after confirmation', async () => {
    const { input, calls, server } = await showRollingPage(runAddress);
    server.isConfirmed = false;
    for (const name of ['cancel', 'skip', 'pause']) await input(name, 'update/pve3');
    server.isConfirmed = true;
    await input('cancel');
    assert.deepEqual(calls, [['pause'], ['cancel']]);
  });

  it('lists what a cancellation has left', async () => {
    const { text, content } = await showRollingPage(runAddress, { run: canceledFields });
    for (const { message } of canceledFields.leftovers) assert.ok(text().includes(message.text));
    assert.equal(bannerOf(content())?.tone, 'warn');
  });

  it('counts the canceled step in the duration of its node', async () => {
    const nodes = buildRollingUpdate().nodes.map((node) =>
      node.state === 'active' ? { ...node, state: 'pending' } : node,
    );
    const { text } = await showRollingPage(runAddress, { run: { ...canceledFields, nodes } });
    // The second node started 480s into a run of 700s.
    assert.ok(text().includes(formatDuration(220_000)));
  });

  it('withdraws the manual step while the aggregator does not respond', async () => {
    const { content, clock, server } = await showRollingPage(runAddress);
    server.error = new Error('connection refused');
    await clock.advance(2_000);
    assert.deepEqual(
      content().blocks.map(({ id }) => id),
      ['notice', 'nodes'],
    );
  });

  it('does not show a run as a plain success if it left something', () => {
    const ended = { ...canceledFields, state: 'succeeded' };
    const tones = [ended, { ...ended, leftovers: [] }].map(
      (fields) => rollingUpdateState(buildRollingUpdate(fields)).tone,
    );
    assert.deepEqual(tones, ['warn', 'ok']);
  });

  it('can be opened from the Activity view', () => {
    const [row] = activityRows([snapshotWith({ rollingUpdates: [buildRollingUpdate()] })], () => builtAtMs);
    assert.deepEqual(row?.open, { command: 'proxbox.rollingUpdate.open', argument: runPageKey(runAddress) });
  });
});

describe('RollingEventDetector', () => {
  it("reports each manual step and the end of the user's own runs once", () => {
    const detector = new RollingEventDetector();
    const check = (fields: Record<string, unknown>) =>
      detector
        .check([snapshotWith({ rollingUpdates: [buildRollingUpdate(fields)] })])
        .map(({ kind }) => kind);
    const polls = [{ actor: 'other' }, {}, { state: 'running' }, {}, canceledFields, canceledFields];
    assert.deepEqual(polls.map(check), [[], ['manualStep'], [], [], ['ended'], []]);
  });
});

describe('interactiveSshCommand', () => {
  const node = { name: 'pve1', ip: '192.0.2.11' };

  it('runs the whole command line on the node', () => {
    assert.equal(
      interactiveSshCommand(node, 'apt update && apt dist-upgrade'),
      'ssh -t root@192.0.2.11 "apt update && apt dist-upgrade"',
    );
  });

  it('rejects anything that a local shell would interpret or run', () => {
    for (const command of ['', 'a\nb', 'a\r', 'a "b"', 'a $(b)', 'a `b`', 'a; b', 'a %B%', 'a !b', 'a & b'])
      assert.equal(interactiveSshCommand(node, command), null, command);
    assert.equal(interactiveSshCommand({ name: '-oProxyCommand=x', ip: null }, 'pveupgrade'), null);
  });
});
