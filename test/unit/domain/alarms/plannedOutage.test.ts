import assert from 'node:assert/strict';
import type { Lrm } from '../../../../src/contract/model/node.ts';
import { failoverMarks, failoverOf } from '../../../../src/domain/alarms/failover.ts';
import { recoveryMessages } from '../../../../src/domain/alarms/recoveryMessages.ts';
import { haResourceStateMessages } from '../../../../src/domain/states/haResourceStateMessages.ts';
import {
  buildGuest,
  buildLostNode,
  buildLrm,
  buildNode,
  buildNodeRule,
  buildResource,
} from '../../../support/fleetBuilders.ts';
import { fleet, guestNames, openAlarms } from './support.ts';

const twoVotes = { quorum: { votes: 2, margin: 0 } } as const;
const nodeId = 'node:c0.prod/pve3';
const haGuests = [102, 103] as const;
const haLabels = ['102 cad-licence', '103 web-1'];

const lrm = (state: Lrm['state']) => ({ lrm: buildLrm({ state }) });
const guests = (node: string, status: string) =>
  haGuests.map((vmid) => buildGuest(vmid, { node, status, name: guestNames[vmid] }));
const resources = (node: string, state: string) =>
  haGuests.map((vmid) => buildResource(vmid, { node, state, name: guestNames[vmid] }));

/** Opens a cluster in which pve3 has stopped all its guests. */
async function openStopped(over: Parameters<typeof openAlarms>[0] = {}) {
  const bench = await openAlarms({ ...fleet(), ...over });
  const unmanaged = buildGuest(105, { node: 'pve3', status: 'stopped', haManaged: 'notManaged' });
  await bench.change({}, { guests: [...guests('pve3', 'stopped'), unmanaged] });
  return {
    ...bench,
    setLrm: (state: Lrm['state']) => bench.change({}, { nodes: [buildNode('pve3', lrm(state))] }),
    goOffline: (state: Lrm['state']) =>
      bench.change(twoVotes, { nodes: [buildLostNode('pve3', bench.clock.now(), lrm(state))] }),
    shown: () =>
      bench
        .alarms()
        .filter(({ kind }) => kind !== 'noSpare')
        .map(({ kind, tone, guests: down }) => [kind, tone, down.map(({ label }) => label)]),
    marks() {
      const entry = bench.model.clusterEntry(bench.clusterId);
      assert.ok(entry !== undefined);
      const failover = failoverOf(bench.model, entry, nodeId);
      return failover === null
        ? []
        : failoverMarks(failover).map(({ what, atMs }) => [what, (atMs - failover.sinceMs) / 1000]);
    },
  };
}

describe('a clean node shutdown', () => {
  const warning = [['plannedOutage', 'warn', haLabels]];

  it('warns of the stopped HA guests until they run on another node', async () => {
    const bench = await openStopped();
    await bench.setLrm('shuttingDown');
    assert.deepEqual(bench.shown(), warning);
    assert.equal(bench.model.state('ha:c0.prod/vm:102')?.code, haResourceStateMessages.stoppedWithNode.code);
    await bench.goOffline('silent');
    assert.deepEqual(bench.shown(), warning);
    assert.deepEqual(bench.marks(), [[recoveryMessages.haRestart(), 70]]);
    await bench.change(twoVotes, { resources: resources('pve1', 'starting') });
    assert.deepEqual(bench.shown(), warning);
    await bench.change(twoVotes, {
      resources: resources('pve1', 'started'),
      guests: guests('pve1', 'running'),
    });
    assert.deepEqual(bench.shown(), []);
    bench.close();
  });

  it('warns of frozen HA guests without a countdown until the node is back', async () => {
    const bench = await openStopped();
    await bench.setLrm('restarting');
    await bench.change({}, { resources: resources('pve3', 'freeze') });
    assert.deepEqual(bench.shown(), warning);
    await bench.goOffline('silent');
    assert.deepEqual([bench.shown(), bench.marks()], [warning, []]);
    await bench.change(
      {},
      {
        nodes: [buildNode('pve3')],
        resources: resources('pve3', 'started'),
        guests: guests('pve3', 'running'),
      },
    );
    assert.deepEqual(bench.shown(), []);
    await bench.goOffline('active');
    assert.deepEqual(bench.shown(), [['nodeLost', 'fail', haLabels]]);
    bench.close();
  });

  it('is recognized when the LRM mode is first read after the node went offline', async () => {
    const bench = await openStopped();
    await bench.goOffline('shuttingDown');
    assert.deepEqual([bench.shown(), bench.marks()], [warning, [[recoveryMessages.haRestart(), 70]]]);
    bench.close();
  });

  it('is critical when no other node may run a guest', async () => {
    const bench = await openStopped({ rules: [buildNodeRule('dongle', ['pve3'], ['vm:102'])] });
    await bench.goOffline('shuttingDown');
    assert.deepEqual(bench.shown(), [['plannedOutage', 'fail', haLabels]]);
    bench.close();
  });

  it('becomes a node loss when HA has to fence the node', async () => {
    const bench = await openStopped();
    await bench.goOffline('shuttingDown');
    await bench.change(twoVotes, { nodes: [buildLostNode('pve3', bench.clock.now(), { haState: 'fence' })] });
    assert.deepEqual(
      [bench.shown(), bench.marks()],
      [[['nodeLost', 'fail', haLabels]], [[recoveryMessages.earliestRecovery(), 120]]],
    );
    bench.close();
  });

  it('becomes a node loss after five minutes offline', async () => {
    const bench = await openStopped({ resources: resources('pve3', 'freeze') });
    await bench.goOffline('restarting');
    assert.equal(bench.model.health(nodeId)?.state.tone, 'warn');
    await bench.clock.advance(305_000);
    assert.equal(bench.model.health(nodeId)?.state.tone, 'fail');
    await bench.change(twoVotes);
    assert.deepEqual(bench.shown(), [['nodeLost', 'fail', haLabels]]);
    bench.close();
  });

  it('raises no alarm while only the LRM restarts and the guests keep running', async () => {
    const bench = await openAlarms();
    await bench.change(
      {},
      { nodes: [buildNode('pve3', lrm('restarting'))], resources: resources('pve3', 'freeze') },
    );
    assert.deepEqual(bench.headlines(), []);
    bench.close();
  });
});
