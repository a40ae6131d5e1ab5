import assert from 'node:assert/strict';
import { quorumAlarmMessages } from '../../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { replayFixture } from '../../../support/recordings/replayFixture.ts';

/* Recorded on two nodes of Proxmox VE 9.2 with a QDevice and without HA. node1 has guests 101 and 201, and node2 has 102 and 202. */

const allRunning = { 101: 'running', 102: 'running', 201: 'running', 202: 'running' };
const startCorosync = quorumAlarmMessages.startCorosync({ node: 'node1' });

describe('a recording of real nodes', function () {
  this.timeout(60_000);

  it('names a stopped Corosync as the cause, although the member list still claims quorum', async () => {
    const { messages, firstSent, moments } = await replayFixture('corosync-stopped-one-address');
    assert.deepEqual(messages, ['started quorumLost', 'resolved quorumLost']);
    assert.equal(firstSent('quorumLost')?.nextStep, startCorosync);
    assert.deepEqual(moments.get(100)?.guests, allRunning);
  });

  it('never reports the guests of an isolated node as down while its pvedaemon is blocked', async () => {
    const { moments, firstSent } = await replayFixture('corosync-stopped-slow-daemon');
    assert.equal(firstSent('partitioned')?.nextStep, quorumAlarmMessages.checkCorosync({ nodes: 'node1' }));
    assert.deepEqual(moments.get(100)?.guests, allRunning);
    for (const [seconds, { guests }] of moments) assert.notEqual(guests[201], 'down', `after ${seconds}s`);
  });

  for (const [name, kind] of [
    ['booted-without-corosync', 'partitioned'],
    ['booted-without-corosync-one-address', 'quorumLost'],
  ] as const)
    it(`keeps the peer of a node that booted without Corosync, and raises ${kind}`, async () => {
      const { moments, raisedKinds } = await replayFixture(name);
      assert.ok(raisedKinds.has(kind));
      assert.ok(!raisedKinds.has('nodeRemoved'));
      assert.deepEqual(moments.get(220)?.guests, { ...allRunning, 101: 'down', 201: 'down' });
      assert.deepEqual(moments.get(320)?.guests, allRunning);
    });

  it('reports no loss of quorum while the node with quorum is slow during a partition', async () => {
    const { raisedKinds } = await replayFixture('corosync-stopped');
    assert.deepEqual([raisedKinds.has('partitioned'), raisedKinds.has('quorumLost')], [true, false]);
  });

  it('treats a reboot as planned, and never as an isolation', async () => {
    const { messages, raisedKinds } = await replayFixture('node-reboot');
    assert.deepEqual(messages, []);
    // The recording lacks the lists of bridges and disks.
    assert.deepEqual(raisedKinds, new Set(['noBackupJob', 'notChecked', 'plannedOutage', 'guestsStarting']));
  });

  it('sends no message for a QDevice that reboots, and one when it later stays off', async () => {
    const { messages, moments } = await replayFixture('qdevice');
    assert.deepEqual(
      [60, 100, 200].map((seconds) =>
        moments.get(seconds)?.alarms.some(({ kind }) => kind === 'quorumDeviceLost'),
      ),
      [true, false, true],
    );
    assert.deepEqual(
      messages.filter((message) => message.endsWith('quorumDeviceLost')),
      ['started quorumDeviceLost', 'resolved quorumDeviceLost'],
    );
  });

  it('keeps guests running while pvedaemon is stopped at one of two addresses', async () => {
    const { moments } = await replayFixture('pvedaemon-stopped');
    assert.deepEqual(moments.get(120)?.guests, allRunning);
  });

  it("follows a node's guests while its pvestatd is stopped, and reports a crash afterward", async () => {
    const { moments, raisedKinds } = await replayFixture('pvestatd-stopped');
    const statesAt = (seconds: number) => [110, 112, 113].map((vmid) => moments.get(seconds)?.guests[vmid]);
    assert.deepEqual(statesAt(110), ['running', 'running', 'running']);
    assert.deepEqual(statesAt(320), ['running', 'running', 'stopped']);
    assert.deepEqual(statesAt(410), ['running', 'down', 'stopped']);
    assert.deepEqual([raisedKinds.has('nodeUnresponsive'), raisedKinds.has('nodeLost')], [true, false]);
  });

  it('reports a VM and a container as down after their starts failed, with the cause', async () => {
    const { firstSent, moments } = await replayFixture('start-fails');
    assert.match(firstSent('guestStopped')?.explanation ?? '', /bridge 'vmbr9' does not exist/);
    assert.deepEqual(moments.get(120)?.guests, { ...allRunning, 102: 'down', 202: 'down' });
    assert.deepEqual([...moments.values()].at(-1)?.guests, allRunning);
  });
});
