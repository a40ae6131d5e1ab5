import assert from 'node:assert/strict';
import { followTask } from '../../../../src/aggregator/changes/execution/tasks/followTask.ts';
import { taskRunnerMessages } from '../../../../src/aggregator/changes/execution/tasks/taskRunnerMessages.ts';
import { taskProgress } from '../../../../src/pve/taskLog.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

const upid = 'UPID:pve1:0001:0002:69200000:qmdestroy:105:root@pam:';

describe('the result of a task', () => {
  const resultOf = (exitstatus: string | null | undefined) =>
    followTask(
      {
        get: async () => ({ status: 'stopped', ...(exitstatus === undefined ? {} : { exitstatus }) }),
        write: () => Promise.reject(new Error('following a task must not write')),
      },
      upid,
      { clock: new FakeClock(), pollMs: 1_000, timeoutMs: 1_000 },
    );

  it('is a success for OK and for warnings', async () => {
    assert.deepEqual(await resultOf('OK'), { state: 'ok', warnings: 0 });
    assert.deepEqual(await resultOf('WARNINGS: 2'), { state: 'ok', warnings: 2 });
  });

  it('is abandoned when Proxmox reports no status or an unexpected one', async () => {
    for (const none of [undefined, null, 'unexpected status'])
      assert.deepEqual(await resultOf(none), {
        state: 'abandoned',
        message: taskRunnerMessages.workerDied(),
      });
  });

  it('is a failure for any other status', async () => {
    for (const status of ['', 'ok', 'interrupted by signal', 'command failed: OK'])
      assert.equal((await resultOf(status)).state, 'failed', status);
  });

  it('includes the cause of a failed migration from its log', async () => {
    const scanning = "Problem found while scanning volumes - can't migrate VM - check log";
    const failed = (exitstatus: string, lines: readonly string[]) =>
      followTask(
        {
          get: async (path) =>
            path.includes('/log?')
              ? lines.map((t, n) => ({ n: n + 1, t }))
              : { status: 'stopped', exitstatus },
          write: () => Promise.reject(new Error('following a task must not write')),
        },
        upid,
        { clock: new FakeClock(), pollMs: 1_000, timeoutMs: 1_000 },
      );
    const at = '2026-12-18 23:42:21';
    for (const [exitstatus, lines, message] of [
      [
        'migration aborted',
        [
          `${at} ERROR: migration aborted (duration 00:00:00): can't migrate VM which uses local devices: usb0`,
        ],
        "migration aborted: can't migrate VM which uses local devices: usb0",
      ],
      [
        'migration aborted',
        [
          `${at} can't migrate local disk 'local:iso/install.iso': local cdrom image`,
          `${at} ERROR: ${scanning}`,
          `${at} ERROR: migration aborted (duration 00:00:01): ${scanning}`,
          'TASK ERROR: migration aborted',
        ],
        "migration aborted: can't migrate local disk 'local:iso/install.iso': local cdrom image",
      ],
      [
        'migration problems',
        [
          `${at} ERROR: online migrate failure - interrupted by signal`,
          `${at} ERROR: migration finished with problems (duration 00:00:04)`,
        ],
        'migration problems: online migrate failure - interrupted by signal',
      ],
      ['migration aborted', [], 'migration aborted'],
    ] as const)
      assert.deepEqual(await failed(exitstatus, lines), { state: 'failed', message });
  });
});

describe('the progress of a task', () => {
  const progressOf = (lines: readonly string[]) =>
    taskProgress(
      {
        get: async (path) => {
          const query = new URL(path, 'https://pve1').searchParams;
          const start = Number(query.get('start'));
          return lines
            .map((t, index) => ({ n: index + 1, t }))
            .slice(start, start + Number(query.get('limit')));
        },
      },
      upid,
    );
  const copying = (count: number) =>
    Array.from({ length: count }, (_, index) => `transferred (${(index + 1) / 20}%)`);

  it('comes from the last line, however long the log is', async () => {
    assert.equal(await progressOf(copying(1_500)), 0.75);
    assert.equal(await progressOf(copying(1_600)), 0.8);
  });

  it('is kept when a new page of the log starts with other lines', async () => {
    assert.equal(await progressOf([...copying(1_000), 'drive-scsi0: mirror-job finished']), 0.5);
  });
});
