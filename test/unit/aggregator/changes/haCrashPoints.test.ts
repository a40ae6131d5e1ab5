import assert from 'node:assert/strict';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { actorNamed, FakeCluster, lost } from './fakeCluster.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';
import { killedStory, startProcess, type World } from './mortalProcess.ts';

const pinned = { type: 'node-affinity', nodes: [{ name: 'pve1' }], resources: ['vm:105'] };
const steps = [
  { verb: 'set_ha_state', vmid: 105, options: { state: 'stopped' } },
  { verb: 'create_ha_rule', name: 'pinned', options: pinned },
] as const;

/** A Proxmox whose HA manager follows an order after eight seconds. */
function worldOf(clock: FakeClock): World {
  const cluster = new FakeCluster();
  const tell = (state: string) =>
    cluster.set('/cluster/ha/status/current', [
      { type: 'quorum', id: 'quorum', quorate: 1 },
      { type: 'service', sid: 'vm:105', node: 'pve1', state },
    ]);
  tell('started');
  cluster.set('/cluster/ha/rules', []);
  cluster.onWrite = async ({ path, params }) => {
    if (path === '/cluster/ha/rules') cluster.set(path, [{ ...params }]);
    else {
      cluster.set('/cluster/ha/resources', [{ sid: 'vm:105', ...params }]);
      clock.setTimeout(() => tell(String(params.state)), 8_000);
    }
    return null;
  };
  return { cluster, store: new MemoryStore(), journal: new MemoryJournal(clock), clock };
}

const mira = actorNamed('mira');
const command = { runUuid: 'run-1', steps, atOnce: 1 };

describe('a process that is killed while it gives orders to HA', () => {
  const story = (contacts: number, diesAfter: boolean) =>
    killedStory(
      worldOf(new FakeClock()),
      { contacts, diesAfter, rounds: 10, taskPauseMs: 5_000 },
      (service) => service.operate.start(service.chooseCluster({ cluster: 'lab' }), mira, command),
    );

  for (const diesAfter of [false, true]) {
    it(`at any moment ${diesAfter ? 'right after' : 'before'} a contact sends each order once and completes the run after the restart`, async () => {
      const ends = new Set<string>();
      let contacts = 0;
      for (; ; contacts += 1) {
        const { died, world, run } = await story(contacts, diesAfter);
        if (!died) break;
        const { cluster, journal } = world;
        const where = `killed at contact ${contacts}`;
        assert.deepEqual(
          journal.entries.filter(({ result }) => result === null),
          [],
          `${where}: left open in the journal`,
        );
        for (const [index, path] of ['/cluster/ha/resources/vm:105', '/cluster/ha/rules'].entries()) {
          const sent = cluster.writes.filter((write) => write.path === path).length;
          assert.ok(sent <= 1, `${where}: ${path} was sent ${sent} times`);
          const item = run?.items.find((one) => one.item_index === index);
          if (item === undefined) {
            assert.equal(sent, 0, `${where}: there is no run, and ${path} was sent`);
            continue;
          }
          ends.add(item.status);
          const isGood = item.status === 'succeeded';
          assert.equal(isGood, sent === 1, `${where}: ${item.op} ended ${item.status}, ${item.message}`);
          assert.notEqual(item.ended_at_ms, null, where);
        }
      }
      assert.ok(contacts > 30, `only ${contacts} moments were tried`);
      assert.deepEqual([...ends].sort(), ['succeeded']);
    });
  }
});

describe('an order to HA whose answer is lost', () => {
  /** How the steps end when Proxmox answers a write with this after it took it, or instead of that. */
  const endsWith = async (failure: HttpFailure, isTaken: boolean) => {
    const clock = new FakeClock();
    const world = worldOf(clock);
    const take = world.cluster.onWrite;
    world.cluster.onWrite = async (write) => {
      if (isTaken) await take(write);
      throw failure;
    };
    const service = startProcess('only', world);
    await service.operate.start(service.chooseCluster({ cluster: 'lab' }), mira, command);
    await clock.advance(10 * 60_000);
    return (await world.store.runs.find('run-1'))?.items.map(({ status, message }) => [status, message]);
  };

  it('is judged by what Proxmox has noted and HA does', async () => {
    assert.deepEqual(await endsWith(lost(), true), [
      ['succeeded', 'HA has it stopped.'],
      ['succeeded', 'Created.'],
    ]);
    assert.deepEqual(await endsWith(lost(), false), [
      [
        'failed',
        'The answer was lost (other side closed), and Proxmox has noted nothing. HA says: started on pve1.',
      ],
      [
        'failed',
        'The answer was lost (other side closed), and Proxmox has noted nothing. There is no rule pinned.',
      ],
    ]);
  });

  it('names the right that is missing', async () => {
    const refused = new HttpFailure('forbidden', 'pve1:8006', 'Permission check failed (/, Sys.Console)', {
      httpStatus: 403,
    });
    const [state] = (await endsWith(refused, false)) ?? [];
    assert.deepEqual(state, [
      'failed',
      'Proxmox: Permission check failed (/, Sys.Console). Nothing was done.',
    ]);
  });

  it('needs the permission to manage HA, which that for guests is not', async () => {
    const clock = new FakeClock();
    const world = worldOf(clock);
    const service = startProcess('only', world);
    const tom = actorNamed('tom', ['view', 'operate_guests']);
    const cluster = service.chooseCluster({ cluster: 'lab' });
    await assert.rejects(service.operate.start(cluster, tom, command), { reason: 'permission_missing' });
    assert.equal(await world.store.runs.find('run-1'), null, 'and nothing is kept of it');
    // Who may do a part of it is told what they may not.
    const steps = [...command.steps, { verb: 'start', vmid: 105 } as const];
    await service.operate.start(cluster, tom, { ...command, steps });
    await clock.advance(10_000);
    assert.deepEqual(
      (await world.store.runs.find('run-1'))?.items.slice(0, 2).map(({ reason }) => reason),
      ['permission_missing', 'permission_missing'],
    );
    assert.ok(world.cluster.writes.every(({ path }) => !path.includes('/ha/')));
  });
});
