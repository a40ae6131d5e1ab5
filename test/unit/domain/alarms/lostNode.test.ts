import assert from 'node:assert/strict';
import { clockText } from '../../../../src/base/clockText.ts';
import { failoverOf } from '../../../../src/domain/alarms/failover.ts';
import { nodeAlarmMessages } from '../../../../src/domain/alarms/nodeAlarmMessages.ts';
import { recoveryMessages } from '../../../../src/domain/alarms/recoveryMessages.ts';
import { failureToleranceMessages } from '../../../../src/domain/states/failureToleranceMessages.ts';
import { haResourceStateMessages } from '../../../../src/domain/states/haResourceStateMessages.ts';
import { predictionMessages } from '../../../../src/ha/prediction/predictionMessages.ts';
import { inOrder } from '../../../support/expectedTexts.ts';
import {
  buildFencing,
  buildGuest,
  buildLostNode,
  buildLrm,
  buildNode,
  buildNodeRule,
  buildResource,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { headline, offlineHeadline } from '../expectedText.ts';
import { fleet, openAlarms } from './support.ts';

const twoVotes = { quorum: { votes: 2, margin: 0 } } as const;
const unmanagedStaysDown = recoveryMessages.unmanaged({ count: 1, names: 'ci-runner' });
const ruleAllowsOnlyPve3 = predictionMessages.ruleAllowsOnly({ rule: 'dongle', nodes: 'pve3' });

describe('offline node alarm', () => {
  it('names the node and its guests, with the same prediction as What If', async () => {
    const bench = await openAlarms({ ...fleet(), rules: [buildNodeRule('dongle', ['pve3'], ['vm:102'])] });
    assert.deepEqual(bench.headlines(), [failureToleranceMessages.guestsDownBadge({ count: 1, node: 'pve3' })]);
    const lostMs = bench.clock.now();
    await bench.change(twoVotes, { nodes: [buildLostNode('pve3', lostMs)] });
    const [alarm, ...others] = bench.alarms();
    assert.deepEqual([bench.headlines()[0], others], [offlineHeadline('pve3', 3, 1_000), []]);
    assert.equal(
      alarm?.meaning,
      [
        recoveryMessages.willRestartAt({ count: 1, names: 'web-1', time: clockText(lostMs + 120_000) }),
        recoveryMessages.notRecoverable({ name: 'cad-licence', reason: ruleAllowsOnlyPve3 }),
        unmanagedStaysDown,
        nodeAlarmMessages.noMarginLeft(),
      ].join(' '),
    );
    assert.deepEqual(
      alarm.guests.map(({ label }) => label),
      ['102 cad-licence', '103 web-1', '105 ci-runner'],
    );
    bench.close();
  });

  it('lasts until the node is back, even after recovery and after Proxmox reports its guests as unknown', async () => {
    const bench = await openAlarms();
    await bench.change(twoVotes, { nodes: [buildLostNode('pve3', bench.clock.now())] });
    await bench.clock.advance(600_000);
    await bench.change(twoVotes, {
      resources: [102, 103].map((vmid) => buildResource(vmid, { node: 'pve1' })),
      guests: [
        ...[102, 103].map((vmid) => buildGuest(vmid, { node: 'pve1' })),
        buildGuest(105, { name: 'ci-runner', node: 'pve3', status: 'unknown', haManaged: 'notManaged' }),
      ],
    });
    assert.deepEqual(bench.headlines(), [offlineHeadline('pve3', 1, 602_000)]);
    assert.equal(
      bench.alarms()[0]?.meaning,
      [recoveryMessages.recovered({ count: 2 }), unmanagedStaysDown, nodeAlarmMessages.noMarginLeft()].join(
        ' ',
      ),
    );
    await bench.change({}, { nodes: [buildNode('pve3')] });
    assert.deepEqual(bench.headlines(), []);
    bench.close();
  });

  it('counts guests as down until they run on their new node', async () => {
    const bench = await openAlarms();
    await bench.change(twoVotes, { nodes: [buildLostNode('pve3', bench.clock.now())] });
    await bench.clock.advance(118_000);
    await bench.change(twoVotes, {
      resources: [
        buildResource(102, { node: 'pve1', state: 'starting' }),
        buildResource(103, { node: 'pve1', state: 'started' }),
      ],
    });
    assert.deepEqual(bench.headlines(), [offlineHeadline('pve3', 2, 120_000)]);
    assert.match(
      bench.alarms()[0]?.meaning ?? '',
      inOrder(
        /^/,
        [
          recoveryMessages.recovered({ count: 1 }),
          recoveryMessages.starting({ count: 1 }),
          unmanagedStaysDown,
        ].join(' '),
      ),
    );
    assert.deepEqual(
      bench.alarms()[0]?.guests.map(({ label }) => label),
      ['102 cad-licence', '105 ci-runner'],
    );
    bench.close();
  });

  it('shows no countdown for a guest without an eligible node', async () => {
    const { resources = [], ...rest } = fleet();
    const only = resources.filter(({ vmid }) => vmid === 102);
    const bench = await openAlarms({
      ...rest,
      resources: only,
      rules: [buildNodeRule('dongle', ['pve3'], ['vm:102'])],
    });
    await bench.change(twoVotes, { nodes: [buildLostNode('pve3', bench.clock.now())] });
    const [entry] = bench.model.clusters();
    assert.ok(entry !== undefined);
    assert.equal(failoverOf(bench.model, entry, 'node:c0.prod/pve3'), null);
    assert.doesNotMatch(bench.alarms()[0]?.meaning ?? '', messagePattern(recoveryMessages.willRestartAt));
    await bench.change(twoVotes, { resources: [buildResource(102, { node: 'pve3', state: 'recovery' })] });
    const row = bench.model.state(bench.model.resourceId(bench.clusterId, 'vm:102'));
    assert.deepEqual(
      [row?.code, row?.tone, row?.explanation],
      [haResourceStateMessages.noEligibleNode.code, 'fail', ruleAllowsOnlyPve3],
    );
    bench.close();
  });

  it('predicts no restart while HA is disarmed', async () => {
    const bench = await openAlarms();
    await bench.change(
      { ...twoVotes, fencing: buildFencing({ state: 'disarmed' }) },
      { nodes: [buildLostNode('pve3', bench.clock.now())] },
    );
    const [alarm] = bench.alarms();
    const waiting = recoveryMessages.waiting({
      name: 'cad-licence',
      reason: predictionMessages.disarmedNotRecovered(),
    });
    assert.ok(alarm?.meaning.startsWith(waiting), alarm?.meaning);
    assert.doesNotMatch(alarm?.meaning ?? '', messagePattern(recoveryMessages.willRestartAt));
    bench.close();
  });

  it('counts guests as unknown if the node was already offline at startup', async () => {
    const { guests = [], ...rest } = fleet();
    const bench = await openAlarms({
      ...rest,
      resources: [],
      nodes: [buildNode('pve1'), buildLostNode('pve3', Date.UTC(2025, 11, 31), { lastOnlineMs: null })],
      guests: guests.map((guest) => ({ ...guest, status: 'unknown', haManaged: 'notManaged' as const })),
    });
    assert.deepEqual(bench.headlines(), [
      headline(
        'pve3',
        nodeAlarmMessages.offlineWithMinimumAge({ age: '1d' }),
        nodeAlarmMessages.guestsUnknown({ count: 3 }),
      ),
    ]);
    bench.close();
  });

  it('is not raised for a drained or rebooting node unless it stays offline', async () => {
    const drained = await openAlarms({ ...fleet(), resources: [] });
    await drained.change({}, { nodes: [buildLostNode('pve3', 1, { haState: 'maintenance' })] });
    assert.deepEqual(drained.headlines(), []);
    drained.close();
    const restarted = await openAlarms();
    await restarted.change({}, { nodes: [buildNode('pve3', { lrm: buildLrm({ state: 'restarting' }) })] });
    await restarted.change(twoVotes, { nodes: [buildLostNode('pve3', restarted.clock.now())] });
    assert.deepEqual(
      restarted.alarms().map(({ kind }) => kind),
      ['plannedOutage'],
    );
    await restarted.clock.advance(300_000);
    await restarted.change(twoVotes);
    assert.equal(restarted.headlines()[0], offlineHeadline('pve3', 3, 302_000));
    restarted.close();
  });
});
