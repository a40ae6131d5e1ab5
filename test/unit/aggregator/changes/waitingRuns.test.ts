import assert from 'node:assert/strict';
import { queuedItem } from '../../../../src/aggregator/changes/execution/runs/queuedItem.ts';
import { RunEngine } from '../../../../src/aggregator/changes/execution/runs/runEngine.ts';
import type { IntentActor } from '../../../../src/aggregator/changes/facts/intentActor.ts';
import { createOperationWork } from '../../../../src/aggregator/changes/workflows/operations/operationWork.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { FakeCluster } from './fakeCluster.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

const actor: IntentActor = {
  actor: 'mira',
  keyId: 'key-1',
  keyIssuer: null,
  keyIssuers: [],
  has: () => true,
  refresh: () => Promise.resolve(actor),
};

describe('a bulk run whose preconditions do not hold', () => {
  /** Starts a run of two steps, which fail with `world.reason` as long as that is set. */
  const start = async (reason: string | null, { wasInterrupted = true, isReachable = true } = {}) => {
    const clock = new FakeClock();
    const store = new MemoryStore();
    const cluster = new FakeCluster();
    if (!isReachable) cluster.set('/cluster/status', new HttpFailure('httpError', 'pve1', 'no answer'));
    const world = { reason, done: [] as number[] };
    const engine = new RunEngine({
      store,
      clock,
      journal: new MemoryJournal(clock),
      logger: nullLogger,
      owner: 'one',
      isStoreUnavailable: () => false,
      onDidChangeRun: () => undefined,
    });
    const items = [0, 1].map((item_index) =>
      queuedItem({ run_uuid: 'r', item_index, op: 'start', vmid: 105 + item_index, name: null, node: null }),
    );
    await engine.begin(
      {
        uuid: 'r',
        cluster,
        actor,
        requestHash: '',
        planHash: null,
        items,
        action: 'operate',
        concurrency: 1,
        canContinue: true,
      },
      createOperationWork({
        cluster,
        clock,
        claims: store.runs,
        drainNode: null,
        canContinue: true,
        wasInterrupted,
        async executeStep(item) {
          if (world.reason === null) world.done.push(item.item_index);
          const status = world.reason === null ? 'succeeded' : 'failed';
          return { ...item, status, reason: world.reason, message: world.reason, ended_at_ms: clock.now() };
        },
      }),
    );
    await settle();
    const stateIn = async (seconds: number) => {
      await clock.advance(seconds * 1_000);
      const found = await store.runs.find('r');
      assert.ok(found);
      const state = found.run.state === 'running' && found.run.is_paused === 1 ? 'paused' : found.run.state;
      return [state, ...found.items.map(({ status }) => status)].join(' ');
    };
    return { world, cluster, engine, stateIn };
  };

  it('tries no step while the cluster is unreachable, and continues when it answers', async () => {
    const { world, cluster, stateIn } = await start(null, { isReachable: false });
    assert.equal(await stateIn(30), 'running queued queued');
    assert.deepEqual(world.done, []);
    cluster.set('/cluster/status', []);
    assert.equal(await stateIn(2), 'done succeeded succeeded');
  });

  it('pauses after five minutes without quorum, and stays paused until it is resumed', async () => {
    const { world, engine, stateIn } = await start('no_quorum');
    assert.equal(await stateIn(290), 'running queued queued');
    assert.equal(await stateIn(20), 'paused queued queued');
    world.reason = null;
    assert.equal(await stateIn(10), 'paused queued queued');
    await engine.resume('r', actor);
    assert.equal(await stateIn(2), 'done succeeded succeeded');
  });

  it('stops waiting for a single node once a user has resumed it', async () => {
    const { engine, stateIn } = await start('node_offline');
    assert.equal(await stateIn(310), 'paused queued queued');
    await engine.resume('r', actor);
    assert.equal(await stateIn(2), 'done failed failed');
  });

  it('can be canceled while it waits', async () => {
    const { engine, stateIn } = await start('no_quorum');
    await engine.cancel('r', actor);
    assert.equal(await stateIn(2), 'done cancelled cancelled');
  });

  it('fails immediately when it was never interrupted, unless the audit log is unavailable', async () => {
    assert.equal(
      await (await start('no_quorum', { wasInterrupted: false })).stateIn(1),
      'done failed failed',
    );
    assert.equal(
      await (await start('journal_unavailable', { wasInterrupted: false })).stateIn(1),
      'running queued queued',
    );
  });
});
