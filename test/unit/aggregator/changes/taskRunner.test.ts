import assert from 'node:assert/strict';
import type {
  CallResult,
  Dispatch,
  TaskJob,
} from '../../../../src/aggregator/changes/execution/tasks/taskJob.ts';
import { TaskRunner } from '../../../../src/aggregator/changes/execution/tasks/taskRunner.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { FakeCluster, lostResponse } from './fakeCluster.ts';

describe('the task runner', () => {
  let clock: FakeClock;
  let cluster: FakeCluster;
  let runner: TaskRunner;
  let claimed: Set<string>;
  let tasks: object[];

  beforeEach(() => {
    clock = new FakeClock();
    cluster = new FakeCluster();
    cluster.setNodeClock('pve1', clock);
    tasks = [];
    cluster.set('/nodes/pve1/tasks', tasks);
    claimed = new Set();
    runner = new TaskRunner({
      clock,
      pollMs: 1_000,
      timeoutMs: 60_000,
      isClaimed: async (upid) => claimed.has(upid),
    });
  });

  const addTask = ({ user = 'root@pam', startedAgoSeconds = 0, endedAgoSeconds = 0 } = {}): string => {
    const nowSeconds = Math.floor(clock.now() / 1000);
    const upid = `UPID:pve1:000${tasks.length}:0002:69200000:qmreset:105:${user}:`;
    tasks.push({
      upid,
      type: 'qmreset',
      starttime: nowSeconds - startedAgoSeconds,
      endtime: nowSeconds - endedAgoSeconds,
    });
    cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(upid)}/status`, {
      status: 'stopped',
      exitstatus: 'OK',
    });
    return upid;
  };
  const job: TaskJob<CallResult> = {
    task: { node: 'pve1', vmid: 105, types: ['qmreset'] },
    verify: async (call) => call,
    unverifiedResult: (call) => call,
  };
  const context = () => ({
    cluster,
    isStopped: () => false,
    onTask: async (upid: string) => void claimed.add(upid),
  });
  const settled = async <T>(result: Promise<T>): Promise<T> => {
    await clock.advance(11 * 60_000);
    return result;
  };
  const failing = (error: Error, sideEffect: () => unknown = () => undefined) =>
    runner.run(
      job,
      async () => {
        sideEffect();
        throw error;
      },
      context(),
    );
  const recovered = (): Promise<CallResult> => {
    const sent = { sentMs: clock.now(), earlierTasks: null };
    const dispatch: Dispatch = { state: 'interrupted', reason: 'restart', sent };
    return settled(runner.finish(job, dispatch, context()));
  };

  it('adopts the task that its call started when the reply is lost', async () => {
    assert.equal((await settled(failing(lostResponse(), addTask))).state, 'ok');
  });

  it('adopts no task that existed before the call, even one from the same second', async () => {
    addTask();
    assert.equal((await settled(failing(lostResponse()))).state, 'unknown');
  });

  for (const user of ['tom@pve', 'root@pam!automation'])
    it(`adopts no task of ${user}`, async () => {
      assert.equal((await settled(failing(lostResponse(), () => addTask({ user })))).state, 'unknown');
    });

  it('adopts no task that another step has recorded', async () => {
    assert.equal((await settled(failing(lostResponse(), () => claimed.add(addTask())))).state, 'unknown');
  });

  it('adopts none of two tasks that could both be its own', async () => {
    assert.equal((await settled(failing(lostResponse(), () => [addTask(), addTask()]))).state, 'unknown');
  });

  it('does not adopt the task of a concurrent step whose reply is still under way', async () => {
    const dropped = failing(lostResponse());
    const slow = runner.run(
      job,
      () => {
        const upid = addTask();
        return new Promise((resolve) => clock.setTimeout(() => resolve(upid), 3_000));
      },
      context(),
    );
    const results = await settled(Promise.all([dropped, slow]));
    assert.deepEqual(
      results.map(({ state }) => state),
      ['unknown', 'ok'],
    );
  });

  it('keeps the reason of a refusal although a similar task has just ended', async () => {
    addTask();
    const rejection = new HttpFailure('httpError', 'pve1:8006', 'VM 105 not running', { httpStatus: 500 });
    const result = await settled(failing(rejection));
    assert.ok(result.state === 'refused');
    assert.equal(result.message, 'VM 105 not running');
  });

  it('adopts no task after a restart that had ended before the call', async () => {
    addTask({ startedAgoSeconds: 20, endedAgoSeconds: 10 });
    assert.notEqual((await recovered()).state, 'ok');
    assert.equal(claimed.size, 0);
  });

  it('reports after a restart that there is no task when there are only old ones', async () => {
    addTask({ startedAgoSeconds: 300, endedAgoSeconds: 290 });
    assert.equal((await recovered()).state, 'no_task');
  });

  it('sends nothing when the call cannot be recorded', async () => {
    let calls = 0;
    const onSending = () => Promise.reject(new Error('disk full'));
    await assert.rejects(runner.run(job, async () => (calls += 1), { ...context(), onSending }));
    assert.equal(calls, 0);
  });
});
