import assert from 'node:assert/strict';
import { changeServiceMessages } from '../../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { haStepMessages } from '../../../../src/aggregator/changes/workflows/operations/haStepMessages.ts';
import { operationStepMessages } from '../../../../src/aggregator/changes/workflows/operations/operationStepMessages.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { actorNamed, FakeCluster, lostResponse } from './fakeCluster.ts';
import { runKilledScenario, startProcess, type World } from './killableProcess.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

const pinned = { type: 'node-affinity', nodes: [{ name: 'pve1' }], resources: ['vm:105'] };
const steps = [
  { operation: 'set_ha_state', vmid: 105, options: { state: 'stopped' } },
  { operation: 'create_ha_rule', name: 'pinned', options: pinned },
] as const;

/** Returns a fake cluster whose HA manager acts on a request after eight seconds. */
function createWorld(clock: FakeClock): World {
  const cluster = new FakeCluster();
  const setState = (state: string) =>
    cluster.set('/cluster/ha/status/current', [
      { type: 'quorum', id: 'quorum', quorate: 1 },
      { type: 'service', sid: 'vm:105', node: 'pve1', state },
    ]);
  setState('started');
  cluster.set('/cluster/ha/rules', []);
  cluster.set('/access/permissions', { '/': { 'Sys.Audit': 1, 'Sys.Console': 1, 'VM.Audit': 1 } });
  cluster.set('/access/permissions?path=%2Fvms', { '/vms': { 'VM.Audit': 1 } });
  cluster.onWrite = async ({ path, params }) => {
    if (path === '/cluster/ha/rules') cluster.set(path, [{ ...params }]);
    else {
      cluster.set('/cluster/ha/resources', [{ sid: 'vm:105', ...params }]);
      clock.setTimeout(() => setState(String(params.state)), 8_000);
    }
    return null;
  };
  return { cluster, store: new MemoryStore(), journal: new MemoryJournal(clock), clock };
}

const mira = actorNamed('mira');
const command = { runUuid: 'run-1', steps, concurrency: 1 };

describe('a process that is killed during HA operations', () => {
  const scenario = (ioCalls: number, isKilledAfter: boolean) =>
    runKilledScenario(
      createWorld(new FakeClock()),
      { ioCalls, isKilledAfter, rounds: 10, taskPollMs: 5_000 },
      (service) => service.operate.start(service.resolveCluster({ cluster: 'lab' }), mira, command),
    );

  for (const isKilledAfter of [false, true]) {
    it(`sends each call once and completes the run, when killed ${isKilledAfter ? 'right after' : 'before'} any I/O call`, async () => {
      const results = new Set<string>();
      let ioCalls = 0;
      for (; ; ioCalls += 1) {
        const { died, world, run } = await scenario(ioCalls, isKilledAfter);
        if (!died) break;
        const { cluster, journal } = world;
        const where = `killed at I/O call ${ioCalls}`;
        assert.deepEqual(
          journal.entries.filter(({ result }) => result === null),
          [],
          `${where}: an audit log entry is still open`,
        );
        for (const [index, path] of ['/cluster/ha/resources/vm:105', '/cluster/ha/rules'].entries()) {
          const sent = cluster.writes.filter((write) => write.path === path).length;
          assert.ok(sent <= 1, `${where}: ${path} was sent ${sent} times`);
          const item = run?.items.find((item) => item.item_index === index);
          if (item === undefined) {
            assert.equal(sent, 0, `${where}: there is no run, and ${path} was sent`);
            continue;
          }
          results.add(item.status);
          const isSuccess = item.status === 'succeeded';
          assert.equal(isSuccess, sent === 1, `${where}: ${item.op} ended ${item.status}, ${item.message}`);
          assert.notEqual(item.ended_at_ms, null, where);
        }
      }
      assert.ok(ioCalls > 30, `only ${ioCalls} crash points were tested`);
      assert.deepEqual([...results].sort(), ['succeeded']);
    });
  }
});

describe('an HA operation whose response is lost', () => {
  /** Returns the step results when each write fails with this error, after or instead of taking effect. */
  const resultsWith = async (failure: HttpFailure, isTaken: boolean) => {
    const clock = new FakeClock();
    const world = createWorld(clock);
    const applyWrite = world.cluster.onWrite;
    world.cluster.onWrite = async (write) => {
      if (isTaken) await applyWrite(write);
      throw failure;
    };
    const service = startProcess('only', world);
    await service.operate.start(service.resolveCluster({ cluster: 'lab' }), mira, command);
    await clock.advance(10 * 60_000);
    return (await world.store.runs.find('run-1'))?.items.map(({ status, message }) => [status, message]);
  };

  it('is verified by the HA configuration and status', async () => {
    assert.deepEqual(await resultsWith(lostResponse(), true), [
      ['succeeded', haStepMessages.stateSet({ state: 'stopped' })],
      ['succeeded', haStepMessages.sectionCreated()],
    ]);
    assert.deepEqual(await resultsWith(lostResponse(), false), [
      [
        'failed',
        `${operationStepMessages.responseLost({ error: 'other side closed' })} ${haStepMessages.resourceStatusOnNode({ state: 'started', node: 'pve1' })}`,
      ],
      [
        'failed',
        `${operationStepMessages.responseLost({ error: 'other side closed' })} ${haStepMessages.sectionMissing({ section: 'rule', name: 'pinned' })}`,
      ],
    ]);
  });

  it('names the missing privilege', async () => {
    const rejected = new HttpFailure('forbidden', 'pve1:8006', 'Permission check failed (/, Sys.Console)', {
      httpStatus: 403,
    });
    const [state] = (await resultsWith(rejected, false)) ?? [];
    assert.deepEqual(state, [
      'failed',
      `${changeServiceMessages.proxmoxError({ error: 'Permission check failed (/, Sys.Console)' })} ${changeServiceMessages.stepChangedNothing()}`,
    ]);
  });

  it('requires manage_ha rather than operate_guests', async () => {
    const clock = new FakeClock();
    const world = createWorld(clock);
    const service = startProcess('only', world);
    const tom = actorNamed('tom', ['view', 'operate_guests']);
    const cluster = service.resolveCluster({ cluster: 'lab' });
    await assert.rejects(service.operate.start(cluster, tom, command), { reason: 'permission_missing' });
    assert.equal(await world.store.runs.find('run-1'), null, 'and nothing is kept of it');
    // An actor who may run only some steps gets a failure for each of the others.
    const steps = [...command.steps, { operation: 'start', vmid: 105 } as const];
    await service.operate.start(cluster, tom, { ...command, steps });
    await clock.advance(10_000);
    assert.deepEqual(
      (await world.store.runs.find('run-1'))?.items.slice(0, 2).map(({ reason }) => reason),
      ['permission_missing', 'permission_missing'],
    );
    assert.ok(world.cluster.writes.every(({ path }) => !path.includes('/ha/')));
  });
});
