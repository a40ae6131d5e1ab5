import assert from 'node:assert/strict';
import { runEngineMessages } from '../../../../src/aggregator/changes/execution/runs/runEngineMessages.ts';
import { applyResultMessages } from '../../../../src/aggregator/changes/workflows/documents/apply/applyResultMessages.ts';
import { operationStepMessages } from '../../../../src/aggregator/changes/workflows/operations/operationStepMessages.ts';
import { guestOperationMessages } from '../../../../src/contract/operate/guest/guestOperationMessages.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { actorNamed, FakeCluster } from './fakeCluster.ts';
import { KillSwitch, runKilledScenario, startProcess, type World } from './killableProcess.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

const steps = [
  { operation: 'start', vmid: 105 },
  { operation: 'shutdown', vmid: 106 },
] as const;
const desired = { 105: 'running', 106: 'stopped' } as const;

/** Returns a fake cluster that starts and shuts down guests in listed tasks of five seconds. */
function createWorld(clock: FakeClock): World {
  const cluster = new FakeCluster();
  cluster.setNodeClock('pve1', clock);
  const tasks: Record<string, unknown>[] = [];
  for (const vmid of [105, 106]) cluster.set(`/nodes/pve1/tasks?vmid=${vmid}`, []);
  const list = (vmid: number) => tasks.filter(({ id }) => id === String(vmid));
  cluster.onWrite = async ({ path }) => {
    const [, number, action] = /qemu\/(\d+)\/status\/(\w+)$/.exec(path) ?? [];
    const vmid = Number(number);
    const starttime = Math.floor(clock.now() / 1000);
    const upid = `UPID:pve1:0001:0002:${starttime.toString(16).toUpperCase()}:qm${action}:${vmid}:root@pam:`;
    const task: Record<string, unknown> = { upid, type: `qm${action}`, id: String(vmid), starttime };
    tasks.push(task);
    const status = `/nodes/pve1/tasks/${encodeURIComponent(upid)}`;
    cluster.set(`${status}/status`, { status: 'running' });
    cluster.set(`${status}/log`, []);
    cluster.set('/nodes/pve1/tasks', [...list(105), ...list(106)]);
    clock.setTimeout(() => {
      cluster.change(vmid, { status: action === 'start' ? 'running' : 'stopped' });
      cluster.set(`${status}/status`, { status: 'stopped', exitstatus: 'OK' });
      task.endtime = Math.floor(clock.now() / 1000);
      cluster.set('/nodes/pve1/tasks', [...list(105), ...list(106)]);
    }, 5_000);
    return upid;
  };
  cluster.set('/nodes/pve1/tasks', []);
  return { cluster, store: new MemoryStore(), journal: new MemoryJournal(clock), clock };
}

describe('a process that is killed during guest operations', () => {
  const mira = actorNamed('mira');

  const command = { runUuid: 'run-1', steps, concurrency: 1 };
  const scenario = (ioCalls: number, isKilledAfter: boolean) =>
    runKilledScenario(createWorld(new FakeClock()), { ioCalls, isKilledAfter, rounds: 4 }, (service) =>
      service.operate.start(service.resolveCluster({ cluster: 'lab' }), mira, command),
    );

  for (const isKilledAfter of [false, true]) {
    it(`repeats nothing and reports each guest correctly, when killed ${isKilledAfter ? 'right after' : 'before'} any I/O call`, async () => {
      const results = new Set<string>();
      let ioCalls = 0;
      for (; ; ioCalls += 1) {
        const { died, world, run } = await scenario(ioCalls, isKilledAfter);
        if (!died) break;
        const where = `killed at I/O call ${ioCalls}`;
        const { cluster, journal } = world;
        assert.deepEqual(
          journal.entries.filter(({ result }) => result === null),
          [],
          `${where}: an audit log entry is still open`,
        );
        const rows = cluster.responses.get('/cluster/resources') as { vmid?: number; status?: string }[];
        for (const { vmid, operation } of steps) {
          const sent = cluster.writes.filter(({ path }) => path.includes(`/qemu/${vmid}/`)).length;
          assert.ok(sent <= 1, `${where}: ${operation} was sent ${sent} times`);
          const item = run?.items.find((item) => item.vmid === vmid);
          if (item === undefined) {
            assert.equal(sent, 0, `${where}: there is no run, and ${operation} was sent`);
            continue;
          }
          const result = `${where}: ${operation} ended ${item.status}, ${item.message}`;
          results.add(`${operation} ${item.status}`);
          assert.notEqual(item.ended_at_ms, null, result);
          const matches = rows.find((row) => row.vmid === vmid)?.status === desired[vmid];
          assert.equal(matches, sent === 1, result);
          assert.equal(item.status, matches ? 'succeeded' : item.status, result);
          if (!matches) assert.ok(['cancelled', 'failed'].includes(item.status), result);
        }
      }
      assert.ok(ioCalls > 30, `only ${ioCalls} crash points were tested`);
      assert.ok(
        results.has('start succeeded') && !results.has('shutdown cancelled'),
        [...results].join(', '),
      );
    });
  }
});

describe('an operation in progress when the aggregator is killed', () => {
  const mira = actorNamed('mira');
  const revert = { operation: 'revert', vmid: 106, options: { settings: ['cores'] } } as const;

  const reset = { operation: 'reset', vmid: 106 } as const;

  /** Kills the aggregator while it waits for Proxmox's response, and starts another. */
  const killed = async (
    world: World,
    step: (typeof steps)[number] | typeof revert | typeof reset,
    thenMs: number,
  ) => {
    const { clock, cluster, store } = world;
    const killSwitch = new KillSwitch(10_000, false);
    const first = startProcess('first', world, killSwitch);
    const applyWrite = cluster.onWrite;
    cluster.onWrite = (write) => {
      killSwitch.isDead = true;
      clock.setTimeout(() => void applyWrite(write), thenMs);
      return new Promise(() => undefined);
    };
    void first.operate.start(first.resolveCluster({ cluster: 'lab' }), mira, {
      runUuid: 'run-1',
      steps: [step],
      concurrency: 1,
    });
    await settle();
    await clock.advance(45_000);
    const second = startProcess('second', world);
    void second.cleanup.runOnce();
    return {
      async after(ms: number) {
        await clock.advance(ms);
        const [item] = (await store.runs.find('run-1'))?.items ?? [];
        return [item?.status, item?.message, item?.reason];
      },
    };
  };

  it('is not reported as unsent while Proxmox may still start it', async () => {
    const run = await killed(createWorld(new FakeClock()), reset, 6 * 60_000);
    const [status, message] = await run.after(60_000);
    assert.equal(status, 'running');
    assert.match(message ?? '', messagePattern(applyResultMessages.recovering));
    assert.deepEqual(await run.after(9 * 60_000), ['succeeded', guestOperationMessages.reset(), null]);
  });

  it('is reported as unsent once it can no longer start', async () => {
    const run = await killed(createWorld(new FakeClock()), reset, 24 * 3600_000);
    const [status, , reason] = await run.after(12 * 60_000);
    assert.deepEqual([status, reason], ['failed', 'not_sent']);
  });

  it('is reported as unknown after the same time when the clock was set back by a day', async () => {
    const world = createWorld(new FakeClock());
    const run = await killed(world, steps[0], 24 * 3600_000);
    world.clock.shiftWallClock(-24 * 3600_000);
    world.cluster.setNodeClock('pve1', world.clock, 24 * 3600);
    const [status, message] = await run.after(15 * 60_000);
    assert.notEqual(status, 'running');
    assert.match(message ?? '', messagePattern(operationStepMessages.resultUnknown));
  });

  it('verifies a revert by the pending changes, unless the guest has since started', async () => {
    const runScenario = async (uptimeSeconds: number | null) => {
      const world = createWorld(new FakeClock());
      const { cluster, clock } = world;
      const waits = [{ key: 'cores', value: 2, pending: 4 }];
      cluster.set('/nodes/pve1/qemu/106/pending', waits);
      const run = await killed(world, revert, 24 * 3600_000);
      if (uptimeSeconds !== null) {
        cluster.set('/nodes/pve1/qemu/106/pending', [{ key: 'cores', value: 4 }]);
        cluster.set('/nodes/pve1/qemu/106/status/current', { status: 'running', uptime: uptimeSeconds });
      }
      await clock.advance(1_000);
      return run.after(15 * 60_000);
    };
    const [status, , reason] = await runScenario(null);
    assert.deepEqual([status, reason], ['failed', 'not_sent']);
    const [started, message] = await runScenario(5);
    assert.equal(started, 'outcome_unknown');
    assert.match(message ?? '', messagePattern(operationStepMessages.resultUnknown));
  });
});

describe('a paused run', () => {
  it('finishes its current step and starts no other until it is resumed', async () => {
    const clock = new FakeClock();
    const world = createWorld(clock);
    const service = startProcess('one', world);
    const mira = actorNamed('mira');
    const run = 'run-1';
    const statuses = async () => (await world.store.runs.find(run))?.items.map(({ status }) => status);
    await service.operate.start(service.resolveCluster({ cluster: 'lab' }), mira, {
      runUuid: run,
      steps,
      concurrency: 1,
    });
    await settle();
    await service.runs.pause(run, mira);
    await clock.advance(60_000);
    assert.deepEqual(await statuses(), ['succeeded', 'queued']);
    await service.runs.resume(run, mira);
    await clock.advance(20_000);
    assert.deepEqual(await statuses(), ['succeeded', 'succeeded']);
    await assert.rejects(service.runs.pause(run, mira), messagePattern(runEngineMessages.cannotPause));
  });
});
