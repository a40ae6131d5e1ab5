import assert from 'node:assert/strict';
import { ChangeRejectedError } from '../../../../src/aggregator/changes/facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { readTaskLog } from '../../../../src/aggregator/changes/facts/readTaskLog.ts';
import { errorAdviceMessages } from '../../../../src/domain/states/errorAdviceMessages.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { FakeCluster, lostResponse } from './fakeCluster.ts';

const upid = 'UPID:pve1:0001:0002:69200000:qmcreate:140:root@pam:';
const base = `/nodes/pve1/tasks/${encodeURIComponent(upid)}`;

describe('reading the log of a task', () => {
  let cluster: FakeCluster;
  let clock: FakeClock;
  beforeEach(() => {
    cluster = new FakeCluster();
    clock = new FakeClock();
    cluster.set(`${base}/status`, { status: 'stopped', exitstatus: 'OK' });
  });
  const setLog = (texts: readonly string[]): void => {
    for (let start = 0; start <= texts.length; start += 1_000)
      cluster.set(
        `${base}/log?start=${start}&limit=1000`,
        texts.slice(start, start + 1_000).map((t, index) => ({ n: start + index + 1, t })),
      );
  };
  const assertRejects = async (work: Promise<unknown>, status: number): Promise<void> => {
    await assert.rejects(work, (error) => {
      assert.ok(error instanceof ChangeRejectedError);
      assert.equal(error.status, status);
      assert.match(error.detail, messagePattern(changeServiceMessages.taskLogUnreadable, { cluster: 'lab' }));
      return true;
    });
  };

  it('returns its lines and exit status', async () => {
    setLog(['one', 'TASK OK']);
    const log = await readTaskLog(cluster, upid, clock);
    assert.deepEqual(
      [log.cluster, log.state, log.exit_status, log.lines, log.omittedPart],
      ['lab', 'stopped', 'OK', ['one', 'TASK OK'], 'none'],
    );
  });

  it('gives advice for the cause in the log, but only if the task has failed', async () => {
    setLog(["bridge 'vmbr9' does not exist"]);
    assert.equal((await readTaskLog(cluster, upid, clock)).advice, undefined);
    cluster.set(`${base}/status`, { status: 'stopped', exitstatus: 'start failed: QEMU exited with code 1' });
    assert.equal((await readTaskLog(cluster, upid, clock)).advice, errorAdviceMessages.bridge());
  });

  it('keeps only the programs of the commands in its lines and its exit status', async () => {
    const failure = "command 'rclone --pass hunter2' failed: exit code 1";
    cluster.set(`${base}/status`, { status: 'stopped', exitstatus: failure });
    setLog(['INFO: + sshpass -p hunter2 rsync', `TASK ERROR: ${failure}`]);
    const { exit_status, lines } = await readTaskLog(cluster, upid, clock);
    const reduced = "command 'rclone [redacted]' failed: exit code 1";
    assert.deepEqual(
      [exit_status, lines],
      [reduced, ['INFO: + sshpass [redacted]', `TASK ERROR: ${reduced}`]],
    );
  });

  it('returns the end of a long log', async () => {
    setLog(Array.from({ length: 3_500 }, (_, index) => `line ${index}`));
    const log = await readTaskLog(cluster, upid, clock);
    assert.deepEqual(
      [log.lines.length, log.lines.at(-1), log.omittedPart],
      [2_000, 'line 3499', 'beginning'],
    );
  });

  it('removes secrets, including multiline ones, and terminal control characters', async () => {
    setLog([
      'qm set 140 --cipassword: hunter2secret',
      'PVEAPIToken=root@pam!x=11111111-2222-3333-4444-555555555555',
      '-----BEGIN OPENSSH PRIVATE KEY-----',
      'b3BlbnNzaC1rZXktdjEAAAAABG5vbmU',
      '-----END OPENSSH PRIVATE KEY-----',
      'a\u001b[31mred',
      'TASK ERROR: password=hunter2secret',
    ]);
    cluster.set(`${base}/status`, { status: 'stopped', exitstatus: 'failed: password=hunter2secret' });
    const text = JSON.stringify(await readTaskLog(cluster, upid, clock));
    for (const secret of ['hunter2', '555555', 'b3BlbnNz', '\\u001b'])
      assert.ok(!text.includes(secret), secret);
  });

  it('does not report a task with an unrecognized status as stopped', async () => {
    setLog(['one']);
    cluster.set(`${base}/status`, { status: 'dancing', exitstatus: null });
    assert.equal((await readTaskLog(cluster, upid, clock)).state, 'unknown');
  });

  it('names the cluster in the error when the log cannot be read', async () => {
    setLog(['one']);
    cluster.set(`${base}/status`, lostResponse());
    await assertRejects(readTaskLog(cluster, upid, clock), 502);
    cluster.set(`${base}/status`, { status: 'running' });
    cluster.set(`${base}/log?start=0&limit=1000`, 'no list');
    await assertRejects(readTaskLog(cluster, upid, clock), 502);
  });

  it('times out', async () => {
    const unresponsive = {
      ...cluster,
      key: 'lab',
      api: { ...cluster.api, get: () => new Promise<never>(() => undefined) },
    };
    const reading = assertRejects(readTaskLog(unresponsive, upid, clock), 504);
    await clock.advance(10_000);
    await reading;
  });

  it('stops reading an endless log', async () => {
    const rows = Array.from({ length: 1_000 }, (_, n) => ({ n, t: 'again' }));
    let wasLogRequested = false;
    const endless = {
      ...cluster,
      key: 'lab',
      api: {
        ...cluster.api,
        get: async (path: string): Promise<unknown> => {
          if (path.endsWith('/status')) return { status: 'running' };
          wasLogRequested = true;
          return new Promise((resolve) => clock.setTimeout(() => resolve(rows), 1_000));
        },
      },
    };
    const reading = readTaskLog(endless, upid, clock);
    await clock.advance(6_000);
    await settle();
    const log = await reading;
    assert.ok(wasLogRequested);
    assert.deepEqual([log.omittedPart, log.state, log.exit_status], ['end', 'running', null]);
  });
});
