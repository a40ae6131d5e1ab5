import assert from 'node:assert/strict';
import { CollectedCluster, rowsOf } from '../harness.ts';

/** The values of a VM in `/cluster/resources`, as Proxmox VE 9.2 reports them. */
const noIo = { diskread: 0, netout: 0 };
const reports = {
  running: { status: 'running', diskread: 10_752, netout: 0 },
  stopped: { status: 'stopped', ...noIo },
  prelaunch: { status: 'prelaunch', ...noIo },
  unresponsive: { status: 'running', ...noIo },
};
type Step = readonly [report: keyof typeof reports, lock?: 'backup'];

describe('a VM during its backup', () => {
  let cluster: CollectedCluster;
  const status = () => cluster.records.guests.find(({ vmid }) => vmid === 101)?.status;
  const isDown = () => cluster.collector.guests.stops.list.some(({ vmid }) => vmid === 101);

  async function report([name, lock]: Step, rounds = 5): Promise<void> {
    const row = rowsOf(cluster.lists['/cluster/resources']).find(({ vmid }) => vmid === 101);
    Object.assign(row ?? assert.fail(), reports[name], { lock });
    for (let count = 0; count < rounds; count++) {
      await cluster.round();
      cluster.collector.guests.stops.evaluate([], cluster.clock.now());
    }
  }

  async function crash(): Promise<void> {
    await report(['stopped'], 30);
    assert.ok(isDown());
  }

  beforeEach(async () => {
    cluster = new CollectedCluster();
    await report(['running']);
  });

  const backups: Record<string, readonly Step[]> = {
    'whose process stops responding': [
      ['prelaunch', 'backup'],
      ['unresponsive', 'backup'],
    ],
    'whose process does not respond from the start': [['unresponsive', 'backup'], ['unresponsive']],
    'whose lock is removed before its status changes': [['prelaunch', 'backup'], ['prelaunch']],
    'whose lock is never seen': [['prelaunch']],
  };
  for (const [name, steps] of Object.entries(backups))
    it(`stays down through a backup ${name}`, async () => {
      await crash();
      for (const step of [...steps, ['stopped'] as const]) {
        await report(step);
        assert.deepEqual([step, status(), isDown()], [step, 'stopped', true]);
      }
    });

  it('stays down for as long as the backup takes, and recovers when it is started during it', async () => {
    await crash();
    await report(['unresponsive', 'backup'], 100);
    assert.ok(isDown());
    await report(['running', 'backup'], 1);
    assert.deepEqual([status(), isDown()], ['running', false]);
  });

  it('keeps running if it ran before, even while its process does not respond', async () => {
    await report(['unresponsive', 'backup'], 100);
    assert.deepEqual([status(), isDown()], ['running', false]);
  });

  it('shows a process that outlives its backup', async () => {
    await crash();
    await report(['prelaunch', 'backup']);
    await report(['prelaunch'], 40);
    assert.equal(status(), 'prelaunch');
  });
});
