import assert from 'node:assert/strict';
import type { Lrm } from '../../../../src/contract/model/node.ts';
import { failoverMilestones, failoverOf } from '../../../../src/domain/alarms/rules/failover.ts';
import { recoveryMessages } from '../../../../src/domain/alarms/rules/recoveryMessages.ts';
import { haResourceStateMessages } from '../../../../src/domain/states/haResourceStateMessages.ts';
import {
  buildGuest,
  buildLrm,
  buildNode,
  buildNodeRule,
  buildOfflineNode,
  buildResource,
} from '../../../support/fleetBuilders.ts';
import { fleet, guestNames, openAlarmFixture } from './support.ts';

const twoVotes = { quorum: { votes: 2, margin: 0 } } as const;
const nodeId = 'node:c0.prod/pve3';
const haGuests = [102, 103] as const;
const labels = ['VM 102 (cad-licence)', 'VM 103 (web-1)', 'VM 105 (guest-105)'];

const lrm = (state: Lrm['state']) => ({ lrm: buildLrm({ state }) });
const guests = (node: string, status: string) =>
  haGuests.map((vmid) => buildGuest(vmid, { node, status, name: guestNames[vmid] }));
const resources = (node: string, state: string) =>
  haGuests.map((vmid) => buildResource(vmid, { node, state, name: guestNames[vmid] }));

/** Opens a cluster in which pve3 has stopped all its guests. */
async function openStopped(overrides: Parameters<typeof openAlarmFixture>[0] = {}) {
  const fixture = await openAlarmFixture({ ...fleet(), ...overrides });
  const unmanaged = buildGuest(105, { node: 'pve3', status: 'stopped', haManaged: 'notManaged' });
  await fixture.change({}, { guests: [...guests('pve3', 'stopped'), unmanaged] });
  return {
    ...fixture,
    setLrm: (state: Lrm['state']) => fixture.change({}, { nodes: [buildNode('pve3', lrm(state))] }),
    goOffline: (state: Lrm['state']) =>
      fixture.change(twoVotes, { nodes: [buildOfflineNode('pve3', fixture.clock.now(), lrm(state))] }),
    shown: () =>
      fixture
        .alarms()
        .filter(({ kind }) => kind !== 'noFailureTolerance')
        .map(({ kind, tone, guests: down }) => [kind, tone, down.map(({ label }) => label)]),
    marks() {
      const entry = fixture.model.clusterEntry(fixture.clusterId);
      assert.ok(entry !== undefined);
      const failover = failoverOf(fixture.model, entry, nodeId);
      return failover === null
        ? []
        : failoverMilestones(failover).map(({ event, atMs }) => [event, (atMs - failover.sinceMs) / 1000]);
    },
  };
}

describe('a clean node shutdown', () => {
  const warning = [['plannedOutage', 'warn', labels]];

  it('lists the stopped guests until they run on another node', async () => {
    const fixture = await openStopped();
    await fixture.setLrm('shuttingDown');
    assert.deepEqual(fixture.shown(), warning);
    assert.equal(
      fixture.model.state('ha:c0.prod/vm:102')?.code,
      haResourceStateMessages.stoppedByNodeShutdown.code,
    );
    await fixture.goOffline('unresponsive');
    assert.deepEqual(fixture.shown(), warning);
    assert.deepEqual(fixture.marks(), [[recoveryMessages.haRestart(), 70]]);
    await fixture.change(twoVotes, { resources: resources('pve1', 'starting') });
    assert.deepEqual(fixture.shown(), warning);
    await fixture.change(twoVotes, {
      resources: resources('pve1', 'started'),
      guests: guests('pve1', 'running'),
    });
    assert.deepEqual(fixture.shown(), [['plannedOutage', 'warn', ['VM 105 (guest-105)']]]);
    fixture.close();
  });

  it('warns of frozen HA guests without a countdown until the node is back', async () => {
    const fixture = await openStopped();
    await fixture.setLrm('restarting');
    await fixture.change({}, { resources: resources('pve3', 'freeze') });
    assert.deepEqual(fixture.shown(), warning);
    await fixture.goOffline('unresponsive');
    assert.deepEqual([fixture.shown(), fixture.marks()], [warning, []]);
    await fixture.change(
      {},
      {
        nodes: [buildNode('pve3')],
        resources: resources('pve3', 'started'),
        guests: guests('pve3', 'running'),
      },
    );
    assert.deepEqual(fixture.shown(), [['guestsStarting', 'warn', ['VM 105 (guest-105)']]]);
    await fixture.change({}, { guests: [buildGuest(105, { node: 'pve3', haManaged: 'notManaged' })] });
    assert.deepEqual(fixture.shown(), []);
    await fixture.goOffline('active');
    assert.deepEqual(fixture.shown(), [['nodeLost', 'fail', labels]]);
    fixture.close();
  });

  it('is recognized when the LRM mode is first read after the node went offline', async () => {
    const fixture = await openStopped();
    await fixture.goOffline('shuttingDown');
    assert.deepEqual([fixture.shown(), fixture.marks()], [warning, [[recoveryMessages.haRestart(), 70]]]);
    fixture.close();
  });

  it('is critical when no other node may run a guest', async () => {
    const fixture = await openStopped({ rules: [buildNodeRule('dongle', ['pve3'], ['vm:102'])] });
    await fixture.goOffline('shuttingDown');
    assert.deepEqual(fixture.shown(), [['plannedOutage', 'fail', labels]]);
    fixture.close();
  });

  it('becomes a node loss when HA has to fence the node', async () => {
    const fixture = await openStopped();
    await fixture.goOffline('shuttingDown');
    await fixture.change(twoVotes, {
      nodes: [buildOfflineNode('pve3', fixture.clock.now(), { haState: 'fence' })],
    });
    assert.deepEqual(
      [fixture.shown(), fixture.marks()],
      [[['nodeLost', 'fail', labels]], [[recoveryMessages.earliestRecovery(), 120]]],
    );
    fixture.close();
  });

  it('becomes a node loss after five minutes offline', async () => {
    const fixture = await openStopped({ resources: resources('pve3', 'freeze') });
    await fixture.goOffline('restarting');
    assert.equal(fixture.model.health(nodeId)?.state.tone, 'warn');
    await fixture.clock.advance(305_000);
    assert.equal(fixture.model.health(nodeId)?.state.tone, 'fail');
    await fixture.change(twoVotes);
    assert.deepEqual(fixture.shown(), [['nodeLost', 'fail', labels]]);
    fixture.close();
  });

  it('raises no alarm while only the LRM restarts and the guests keep running', async () => {
    const fixture = await openAlarmFixture();
    await fixture.change(
      {},
      { nodes: [buildNode('pve3', lrm('restarting'))], resources: resources('pve3', 'freeze') },
    );
    assert.deepEqual(fixture.headlines(), []);
    fixture.close();
  });
});
