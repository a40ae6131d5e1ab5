import assert from 'node:assert/strict';
import { UnexpectedStopDetector } from '../../../../../src/aggregator/collect/guests/unexpectedStopDetector.ts';
import type { ClusterTask } from '../../../../../src/aggregator/store/records/historyStore.ts';
import { testCopyTag } from '../../../../../src/contract/model/guests/testCopy.ts';
import { buildGuest } from '../../../../support/fleetBuilders.ts';

const stopMs = 1_000_000_000;
const task = (type: string, vmid: number | null, over: Partial<ClusterTask> = {}): ClusterTask => ({
  upid: `UPID:${type}:${vmid}`,
  type,
  node: 'pve1',
  vmid,
  user: 'root@pam',
  startMs: stopMs - 5_000,
  endMs: stopMs - 1_000,
  status: 'OK',
  ...over,
});

/** Returns a detector that saw two running guests, of which 101 then stopped. */
function stopped(): UnexpectedStopDetector {
  const stops = new UnexpectedStopDetector();
  const other = buildGuest(102);
  stops.observe([buildGuest(101), other], stopMs - 10_000, stopMs - 10_000);
  stops.observe([buildGuest(101, { status: 'stopped' }), other], stopMs, stopMs);
  return stops;
}

describe('unexpected stops', () => {
  const foundWith = (...tasks: ClusterTask[]) => {
    const stops = stopped();
    stops.evaluate(tasks, stopMs + 20_000);
    return stops.list.map(({ vmid }) => vmid);
  };

  for (const lock of [null, 'backup'])
    it(`include a container whose backup was killed during a restart of the aggregator (lock: ${lock})`, () => {
      const stops = new UnexpectedStopDetector();
      const killed = task('vzdump', 101, { startMs: stopMs - 300_000, status: 'unexpected status' });
      stops.restore({ running: [101], stops: [] }, stopMs - 200_000);
      stops.observe([buildGuest(101, { kind: 'lxc', status: 'stopped', lock })], stopMs, stopMs);
      for (const elapsedMs of [0, 70_000]) stops.evaluate([killed], stopMs + elapsedMs);
      assert.deepEqual(stops.list, [{ vmid: 101, sinceMs: stopMs }]);
    });

  for (const [types, count] of [
    [['vzmigrate', 'vzstart'], 1],
    [['vzcreate', 'vzstart'], 1],
    [['vzstart', 'vzstop'], 0],
  ] as const)
    it(`${count === 0 ? 'exclude' : 'include'} a guest that had ${types.join(' and then ')} shortly before a restart of the aggregator`, () => {
      const stops = new UnexpectedStopDetector();
      const tasks = types.map((type, index) => {
        const startMs = stopMs - 400_000 + index * 60_000;
        return task(type, 101, { startMs, endMs: startMs + 5_000 });
      });
      stops.restore({ running: [101], stops: [] }, stopMs - 200_000);
      stops.observe([buildGuest(101, { kind: 'lxc', status: 'stopped' })], stopMs, stopMs);
      for (const elapsedMs of [0, 70_000]) stops.evaluate(tasks, stopMs + elapsedMs);
      assert.equal(stops.list.length, count);
    });

  it('are reported once a stop task would have been listed', () => {
    const stops = stopped();
    assert.deepEqual(stops.list, []);
    stops.evaluate([], stopMs + 1_000);
    assert.deepEqual(stops.list, []);
    stops.evaluate([], stopMs + 20_000);
    assert.deepEqual(stops.list, [{ vmid: 101, sinceMs: stopMs }]);
  });

  it('exclude the copy of a test restore', () => {
    const stops = new UnexpectedStopDetector();
    const tags = [testCopyTag];
    stops.observe([buildGuest(101, { tags })], stopMs - 10_000, stopMs - 10_000);
    stops.observe([buildGuest(101, { tags, status: 'stopped' })], stopMs, stopMs);
    stops.evaluate([], stopMs + 20_000);
    assert.deepEqual(stops.list, []);
  });

  it('are not delayed when the clock is set back', () => {
    const stops = stopped();
    const hourMs = 3_600_000;
    stops.shift(-hourMs);
    stops.evaluate([], stopMs - hourMs + 20_000);
    assert.deepEqual(stops.list, [{ vmid: 101, sinceMs: stopMs - hourMs }]);
  });

  it('exclude guests that a task stopped, individually or with their node', () => {
    assert.deepEqual(foundWith(task('qmshutdown', 101)), []);
    assert.deepEqual(foundWith(task('stopall', null)), []);
    assert.deepEqual(foundWith(task('qmstart', 101)), [101]);
    assert.deepEqual(foundWith(task('qmstop', 102)), [101]);
    assert.deepEqual(foundWith(task('stopall', null, { node: 'pve2' })), [101]);
    assert.deepEqual(foundWith(task('qmstop', 101, { startMs: 1, endMs: 2 })), [101]);
  });

  /** Returns after how many seconds the stop is reported, or `null` if it is not. */
  const reportedAfter = (...tasks: ClusterTask[]): number | null => {
    const stops = stopped();
    for (let seconds = 0; seconds < 900; seconds += 10) {
      stops.evaluate(tasks, stopMs + seconds * 1000);
      if (stops.list.length > 0) return seconds;
    }
    return null;
  };

  it('include a guest that is still off a minute after its reboot', () => {
    assert.equal(reportedAfter(task('qmreboot', 101)), 60);
    assert.equal(reportedAfter(task('vzreboot', 101, { status: 'startup failed' })), 60);
  });

  it('exclude a guest that was stopped during its reboot', () => {
    assert.equal(reportedAfter(task('qmreboot', 101), task('qmstop', 101)), null);
  });

  it('are postponed for up to ten minutes while a rebooted guest is starting', () => {
    assert.equal(reportedAfter(task('qmreboot', 101), task('qmstart', 101, { endMs: null })), 660);
  });

  it('include a guest that was seen running after its backup had ended', () => {
    const backup = task('vzdump', 101, { startMs: stopMs - 400_000, endMs: stopMs - 360_000 });
    assert.deepEqual(foundWith(backup), [101]);
  });

  it('exclude a guest that obeys a shutdown request after the task has timed out', () => {
    const timedOut = task('qmshutdown', 101, {
      startMs: stopMs - 240_000,
      endMs: stopMs - 180_000,
      status: 'timeout',
    });
    const stops = new UnexpectedStopDetector();
    stops.observe([buildGuest(101)], stopMs - 300_000, stopMs - 300_000);
    stops.evaluate([timedOut], stopMs - 170_000);
    stops.observe([buildGuest(101)], stopMs - 5_000, stopMs - 5_000);
    stops.observe([buildGuest(101, { status: 'stopped' })], stopMs, stopMs);
    stops.evaluate([timedOut], stopMs + 20_000);
    assert.deepEqual(stops.list, []);
  });

  it('include at once a guest that has been started since its shutdown failed', () => {
    const tasks = [
      task('vzshutdown', 101, {
        startMs: stopMs - 370_000,
        endMs: stopMs - 365_000,
        status: 'unexpected status',
      }),
      task('vzstart', 101, { startMs: stopMs - 330_000, endMs: stopMs - 325_000 }),
    ];
    const stops = new UnexpectedStopDetector();
    stops.observe([buildGuest(101)], stopMs - 400_000, stopMs - 400_000);
    stops.evaluate(tasks, stopMs - 320_000);
    stops.observe([buildGuest(101)], stopMs - 5_000, stopMs - 5_000);
    stops.observe([buildGuest(101, { status: 'stopped' })], stopMs, stopMs);
    stops.evaluate(tasks, stopMs + 20_000);
    assert.deepEqual(stops.list, [{ vmid: 101, sinceMs: stopMs }]);
  });

  it('exclude guests of a node that was shut down, however long it was offline', () => {
    const minuteMs = 60_000;
    const stops = new UnexpectedStopDetector();
    const see = (status: string, agoMs: number): void =>
      stops.observe([buildGuest(101, { status })], stopMs - agoMs, stopMs - agoMs);
    see('running', 31 * minuteMs);
    see('running', 30 * minuteMs);
    see('unknown', 29 * minuteMs);
    see('unknown', minuteMs);
    see('stopped', 0);
    const at = { startMs: stopMs - 30 * minuteMs, endMs: stopMs - 29.5 * minuteMs };
    stops.evaluate([task('stopall', null, at)], stopMs + 20_000);
    assert.deepEqual(stops.list, []);
  });

  describe("during a backup job on the guest's node", () => {
    const job = task('vzdump', null, { startMs: stopMs - 3_600_000, endMs: null });
    let stops: UnexpectedStopDetector;
    beforeEach(() => {
      stops = new UnexpectedStopDetector();
    });
    const see = (afterSeconds: number, status: string, lock: string | null = null): number => {
      const nowMs = stopMs + afterSeconds * 1_000;
      stops.observe([buildGuest(101, { status, lock })], nowMs, nowMs);
      stops.evaluate([job], nowMs);
      return stops.list.length;
    };

    it('are reported after a minute, while the job continues', () => {
      assert.deepEqual(
        [see(-7_200, 'running'), see(0, 'stopped'), see(59, 'stopped'), see(60, 'stopped')],
        [0, 0, 0, 1],
      );
    });

    it('exclude a locked guest until the job releases it without starting it', () => {
      see(-7_200, 'running');
      assert.deepEqual(
        [
          see(0, 'stopped', 'backup'),
          see(900, 'stopped', 'backup'),
          see(905, 'stopped'),
          see(965, 'stopped'),
        ],
        [0, 0, 0, 1],
      );
    });

    it('exclude a guest that ran only for the backup', () => {
      assert.deepEqual(
        [see(-7_200, 'stopped'), see(-100, 'running'), see(0, 'stopped'), see(900, 'stopped')],
        [0, 0, 0, 0],
      );
    });
  });

  describe('during a gap in polling', () => {
    const hourMs = 3_600_000;
    const night = (...tasks: ClusterTask[]) => {
      const stops = new UnexpectedStopDetector();
      stops.observe([buildGuest(101)], stopMs - 9 * hourMs, stopMs - 9 * hourMs);
      stops.observe([buildGuest(101, { status: 'stopped' })], stopMs, stopMs);
      stops.evaluate(tasks, stopMs + 20_000);
      return stops.list.map(({ vmid }) => vmid);
    };
    const at = (agoMs: number) => ({ startMs: stopMs - agoMs, endMs: stopMs - agoMs + 1_000 });

    it('exclude guests that a task stopped during the gap', () => {
      assert.deepEqual(night(task('qmshutdown', 101, at(4 * hourMs))), []);
      assert.deepEqual(night(task('qmshutdown', 101, at(10 * hourMs))), [101]);
    });

    it('are not reported if the task list does not cover the gap', () => {
      const busy = Array.from({ length: 25 }, (_, index) => task('qmstart', 200 + index, at(hourMs)));
      assert.deepEqual(night(...busy), []);
      assert.deepEqual(night(...busy, task('qmstart', 300, at(10 * hourMs))), [101]);
      assert.deepEqual(night(...busy.slice(1)), [101]);
    });
  });

  it('include guests that did not return with their node, but not those that were already stopped', () => {
    const stops = new UnexpectedStopDetector();
    const off = buildGuest(102, { status: 'stopped' });
    stops.observe([buildGuest(101), off], 0, 0);
    stops.observe([buildGuest(101, { status: 'unknown' }), off], 1, 1);
    stops.observe([buildGuest(101, { status: 'stopped' }), off], stopMs, stopMs);
    stops.evaluate([], stopMs + 20_000);
    assert.deepEqual(
      stops.list.map(({ vmid }) => vmid),
      [101],
    );
    stops.observe([buildGuest(101), off], stopMs + 30_000, stopMs + 30_000);
    assert.deepEqual(stops.list, []);
  });

  it('are dropped when the guest is deleted', () => {
    const stops = stopped();
    stops.evaluate([], stopMs + 20_000);
    stops.observe([buildGuest(102)], stopMs + 30_000, stopMs + 30_000);
    assert.deepEqual(stops.list, []);
  });
});
