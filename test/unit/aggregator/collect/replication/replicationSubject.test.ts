import assert from 'node:assert/strict';
import { replicationFields } from '../../../../../src/aggregator/collect/model/replicationRecords.ts';
import { ReplicationSubject } from '../../../../../src/aggregator/collect/replication/replicationSubject.ts';
import { TaskHistory } from '../../../../../src/aggregator/collect/tasks/taskHistory.ts';
import { emptyRecords, type FleetRecords } from '../../../../../src/contract/model/fleet.ts';
import type { Guest } from '../../../../../src/contract/model/guests/guest.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';
import { buildCluster, buildGuest, buildNode } from '../../../../support/fleetBuilders.ts';
import { failure, never } from '../harness.ts';

const minute = 60_000;

function snapshot(guests: readonly Guest[], change: Partial<FleetRecords> = {}): FleetRecords {
  return {
    ...emptyRecords(),
    clusters: [buildCluster()],
    nodes: ['pve1', 'pve2'].map((name) => buildNode(name)),
    guests: [...guests],
    ...change,
  };
}

class Fixture {
  readonly clock = new FakeClock();
  readonly calls: string[] = [];
  answer: (path: string) => unknown = () => [];
  readonly #context = {
    clock: this.clock,
    get: async (path: string) => {
      this.calls.push(path);
      const answer = await this.answer(path);
      return answer instanceof Error ? Promise.reject(answer) : answer;
    },
    changed: () => undefined,
    publishNow: () => undefined,
    internalError: assert.ifError,
  };
  readonly subject = new ReplicationSubject(
    this.#context,
    new TaskHistory(this.#context, { areTasksHidden: false, mayHave: () => true }),
  );

  get failed() {
    return replicationFields(this.subject.inputs().replication).failedReplications;
  }
}

describe('replication polling', () => {
  it('runs every few minutes while enabled, and ignores disabled or removed jobs', async () => {
    const fixture = new Fixture();
    fixture.answer = (path) =>
      path === '/cluster/replication'
        ? [
            { id: '101-0', guest: '101', target: 'pve3', schedule: '*/15', type: 'local' },
            { id: '101-1', guest: 101, target: 'pve2', type: 'local' },
            { id: '102-0', guest: 102, target: 'pve2', disable: 1 },
            { id: '103-0', guest: 103, target: 'pve2', remove_job: 'full' },
            { id: 'odd', guest: 'x', target: 'pve2' },
          ]
        : path.endsWith('/replication')
          ? []
          : { digest: '' };
    fixture.subject.afterRound(snapshot([buildGuest(101)]));
    assert.equal(fixture.subject.replicas, null);
    fixture.subject.setEnabled(true);
    await fixture.clock.advance(11 * minute);
    assert.equal(fixture.calls.filter((path) => path === '/cluster/replication').length, 3);
    const jobs = () =>
      [...(fixture.subject.replicas?.values() ?? [])]
        .flat()
        .map(({ jobId, isEnabled }) => [jobId, isEnabled]);
    const expected = [
      ['101-0', true],
      ['101-1', true],
      ['102-0', false],
    ];
    assert.deepEqual(jobs(), expected);
    fixture.answer = () => failure('httpError', 'no', 500);
    await fixture.clock.advance(11 * minute);
    assert.deepEqual(jobs(), expected);
    fixture.subject.dispose();
  });

  it('sees the first sync of a new job within a minute', async () => {
    const fixture = new Fixture();
    const job = { id: '101-0', guest: 101, target: 'pve2', fail_count: 0, last_sync: 0 };
    fixture.answer = (path) => (path.endsWith('/replication') ? [job] : []);
    fixture.subject.setEnabled(true);
    fixture.subject.afterRound(snapshot([buildGuest(101)]));
    const delay = () => fixture.subject.inputs().replication?.record?.jobs[0]?.delay;
    await fixture.clock.advance(10_000);
    assert.equal(delay(), 'neverCompleted');
    job.last_sync = Math.floor(fixture.clock.now() / 1000);
    await fixture.clock.advance(minute);
    assert.equal(delay(), null);
    fixture.subject.dispose();
  });

  it('reports failing jobs, and keeps the last state of an unresponsive node', async () => {
    const fixture = new Fixture();
    const state = (vmid: number, fail_count: number) => ({
      id: `${vmid}-0`,
      guest: vmid,
      target: 'pve3',
      fail_count,
      last_sync: 0,
      error: 'no route',
    });
    const answers: Record<string, unknown> = {
      '/cluster/replication': [101, 102, 103].map((guest) => ({ id: `${guest}-0`, guest, target: 'pve3' })),
      '/nodes/pve1/replication': [state(101, 2), state(102, 0)],
      '/nodes/pve2/replication': [state(103, 1)],
    };
    fixture.answer = (path) => answers[path] ?? { digest: '' };
    fixture.subject.setEnabled(true);
    fixture.subject.afterRound(
      snapshot([buildGuest(101), buildGuest(102), buildGuest(103, { node: 'pve2' })]),
    );
    const failing = async () => {
      await fixture.clock.advance(6 * minute);
      return fixture.failed?.map(({ id, lastSyncMs }) => [id, lastSyncMs]);
    };
    assert.deepEqual(await failing(), [
      ['101-0', null],
      ['103-0', null],
    ]);
    answers['/nodes/pve1/replication'] = [state(101, 0)];
    answers['/nodes/pve2/replication'] = failure('timeout', 'no answer');
    assert.deepEqual(await failing(), [['103-0', null]]);
    const guests = [buildGuest(101), buildGuest(102), buildGuest(103, { node: 'pve2' })];
    const nodes = [buildNode('pve1'), buildNode('pve2', { online: false })];
    fixture.subject.afterRound(snapshot(guests, { nodes }));
    assert.deepEqual(await failing(), [['103-0', null]], 'the node is offline, so the failure is kept');
    fixture.subject.afterRound(snapshot(guests));
    answers['/nodes/pve2/replication'] = [];
    assert.deepEqual(await failing(), [['103-0', null]], 'a job without a result has not recovered');
    answers['/nodes/pve2/replication'] = [state(103, 0)];
    assert.deepEqual(await failing(), []);
    fixture.subject.dispose();
  });

  it('reports no failures only after every node has responded', async () => {
    const fixture = new Fixture();
    const answers: Record<string, unknown> = {
      '/cluster/replication': [101, 103].map((guest) => ({ id: `${guest}-0`, guest, target: 'pve3' })),
      '/nodes/pve1/replication': [],
      '/nodes/pve2/replication': failure('timeout', 'no answer'),
    };
    fixture.answer = (path) => answers[path] ?? { digest: '' };
    const guests = [buildGuest(101), buildGuest(103, { node: 'pve2' })];
    fixture.subject.setEnabled(true);
    fixture.subject.afterRound(snapshot(guests, { nodes: [buildNode('pve1', { online: false })] }));
    fixture.subject.afterRound(snapshot(guests));
    await fixture.clock.advance(minute);
    assert.equal(fixture.failed, null);
    const unread = () =>
      fixture.subject
        .inputs()
        .replication?.record?.jobs.flatMap(({ vmid, readError }) => (readError ? vmid : []));
    assert.deepEqual(unread(), [103]);
    answers['/nodes/pve2/replication'] = [];
    await fixture.clock.advance(6 * minute);
    assert.deepEqual([fixture.failed, unread()], [[], []]);
    fixture.subject.dispose();
  });

  describe('of one job', () => {
    const job = { id: '101-0', guest: 101, target: 'pve3' };
    let fixture: Fixture;
    let states: unknown;
    const lastSyncMs = () => fixture.subject.replicas?.get(101)?.[0]?.lastSyncMs;
    async function predict(): Promise<void> {
      await Promise.all([fixture.subject.load(30_000), fixture.clock.advance(1_500)]);
    }
    beforeEach(() => {
      fixture = new Fixture();
      states = [{ ...job, last_sync: 7 }];
      fixture.answer = (path) =>
        path === '/cluster/replication' ? [job] : path.endsWith('/replication') ? states : { digest: '' };
    });
    afterEach(() => fixture.subject.dispose());

    it('retries soon after a node has failed to report', async () => {
      states = failure('timeout', 'no answer');
      fixture.subject.afterRound(snapshot([buildGuest(101)]));
      fixture.subject.setEnabled(true);
      await fixture.clock.advance(1_000);
      states = [{ ...job, last_sync: 7 }];
      await fixture.clock.advance(20_000);
      assert.equal(lastSyncMs(), 7_000);
    });

    it('reads an old state again for a prediction', async () => {
      fixture.subject.afterRound(snapshot([buildGuest(101)]));
      await predict();
      states = [{ ...job, last_sync: 9 }];
      await predict();
      assert.equal(lastSyncMs(), 7_000);
      await fixture.clock.advance(minute);
      await predict();
      assert.equal(lastSyncMs(), 9_000);
    });

    it('reads the state for a prediction once its guest is listed', async () => {
      fixture.subject.afterRound(snapshot([]));
      await predict();
      fixture.subject.afterRound(snapshot([buildGuest(101)]));
      await predict();
      assert.equal(lastSyncMs(), 7_000);
    });
  });

  it('reports the jobs before their states, which it reads a few nodes at a time', async () => {
    const fixture = new Fixture();
    const names = Array.from({ length: 12 }, (_, index) => `pve${index + 1}`);
    fixture.answer = (path) =>
      path === '/cluster/replication'
        ? names.map((_, index) => ({ id: `${101 + index}-0`, guest: 101 + index, target: 'pve1' }))
        : never;
    const guests = names.map((node, index) => buildGuest(101 + index, { node }));
    fixture.subject.afterRound(snapshot(guests, { nodes: names.map((name) => buildNode(name)) }));
    const requested = fixture.subject.load(30_000);
    await fixture.clock.advance(3_000);
    await requested;
    assert.equal(fixture.subject.replicas?.size, 12);
    assert.equal(fixture.calls.filter((path) => /^\/nodes\/.*\/replication$/.test(path)).length, 4);
    fixture.subject.dispose();
  });

  it('leaves the jobs unknown if they cannot be read', async () => {
    const fixture = new Fixture();
    fixture.answer = (path) => (path === '/cluster/replication' ? { wrong: 1 } : { digest: '' });
    fixture.subject.afterRound(snapshot([buildGuest(101)]));
    await fixture.subject.load(30_000);
    assert.equal(fixture.subject.replicas, null);
    assert.equal(fixture.calls.filter((path) => path === '/cluster/replication').length, 1);
    fixture.subject.dispose();
  });
});
