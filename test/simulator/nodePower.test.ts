import assert from 'node:assert/strict';
import { WritingClient } from './support/writingClient.ts';

describe('power operations on simulated nodes', () => {
  let pve: WritingClient;
  beforeEach(async () => {
    pve = await WritingClient.start('prod');
  });
  afterEach(() => pve.close());

  const stateOf = async (node: string): Promise<unknown> =>
    (await pve.rows('/nodes')).find((row) => row.node === node)?.status;

  it('a node shuts down after a delay and can be woken by another node', async () => {
    assert.deepEqual(await pve.rejection('POST', '/nodes/px-04/status', { command: 'sleep' }), [
      400,
      'Parameter verification failed.',
      { command: "value 'sleep' does not have a value in the enumeration 'reboot, shutdown'" },
    ]);
    assert.equal(await pve.sendAccepted('POST', '/nodes/px-04/status', { command: 'shutdown' }), null);
    assert.equal(await stateOf('px-04'), 'online', 'its guests and HA daemons end first');
    await pve.advanceSeconds(120);
    assert.equal(await stateOf('px-04'), 'offline');
    assert.match(String(await pve.sendAccepted('POST', '/nodes/px-04/wakeonlan')), /^BC:24:12(:\d\d){3}$/);
    await pve.advanceSeconds(60);
    assert.equal(await stateOf('px-04'), 'online');
  });

  it('a node can be woken only by another node and only if its MAC address is configured', async () => {
    await pve.admin('/nodes/px-05/power', { on: false });
    assert.deepEqual(await pve.rejection('POST', '/nodes/px-05/wakeonlan'), [
      500,
      "No wake on LAN MAC address defined for 'px-05'!",
    ]);
    assert.deepEqual(await pve.rejection('POST', '/nodes/px-01/wakeonlan'), [
      500,
      "'px-01' is local node, cannot wake my self!",
    ]);
  });

  it('guest operations bypass HA while it is disarmed', async () => {
    const armed = async (): Promise<unknown> =>
      (await pve.rows('/cluster/ha/status/current')).find(({ id }) => id === 'fencing')?.['armed-state'];
    await pve.sendAccepted('POST', '/cluster/ha/status/disarm-ha', { 'resource-mode': 'ignore' });
    await pve.advanceSeconds(30);
    assert.equal(await armed(), 'disarmed');
    assert.match(String(await pve.sendAccepted('POST', '/nodes/px-01/qemu/1001/status/stop')), /:qmstop:/);
    assert.deepEqual(
      await pve.rejection('POST', '/cluster/ha/resources/vm:1001/migrate', { node: 'px-04' }),
      [500, "resource 'vm:1001' is not HA managed"],
    );
    await pve.sendAccepted('POST', '/cluster/ha/status/arm-ha');
    await pve.advanceSeconds(30);
    assert.equal(await armed(), 'armed');
  });

  it('a migrated resource takes its affinity partners along and respects anti-affinity', async () => {
    assert.deepEqual(
      await pve.sendAccepted('POST', '/cluster/ha/resources/vm:1001/migrate', { node: 'px-02' }),
      {
        sid: 'vm:1001',
        'requested-node': 'px-02',
        'blocking-resources': [{ sid: 'vm:1002', cause: 'resource-affinity' }],
      },
    );
    const path = `/cluster/ha/resources/vm:1020/migrate`;
    const answer = (await pve.sendAccepted('POST', path, { node: 'px-05' })) as Record<string, unknown>;
    assert.deepEqual(answer['comigrated-resources'], ['ct:2010']);
    await pve.advanceSeconds(120);
    assert.deepEqual([(await pve.guest(1020))?.node, (await pve.guest(2010))?.node], ['px-05', 'px-05']);
  });
});
