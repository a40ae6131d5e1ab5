import assert from 'node:assert/strict';
import { pveMessages } from '../../../../../src/pve/pveMessages.ts';
import { appendCauseFromLog } from '../../../../../src/pve/taskLog.ts';
import { BackupCluster, jobStartLine, nightly } from './backupCluster.ts';

describe('the reported cause of a backup problem', () => {
  const started = jobStartLine('--all 1 --storage pbs');
  async function reasons(log: string[], status: string) {
    const cluster = new BackupCluster();
    cluster.jobs = [nightly];
    cluster.addTask(10, log, { status });
    await cluster.read();
    return cluster.tracker.summary.failed?.[0]?.guests?.map(({ reason }) => reason);
  }

  it('is the output of the failed command, for that guest only', async () => {
    const failed = (vmid: number) =>
      `ERROR: Backup of VM ${vmid} failed - command 'tar cpf - | gzip' failed: exit code 1`;
    const log = [
      started,
      'INFO: gzip: stdout: No space left on device',
      'INFO: tar: Error is not recoverable',
      failed(101),
      failed(102),
    ];
    assert.deepEqual(await reasons(log, 'job errors'), [
      'gzip: stdout: No space left on device',
      'command failed: exit code 1',
    ]);
  });

  it('is the last error of a worker that exited without a result', async () => {
    assert.deepEqual(
      await reasons(['ERROR: lock timeout'], 'unexpected status'),
      Array(3).fill('lock timeout'),
    );
  });

  it('is an overrun while the previous run is active', async () => {
    const cluster = new BackupCluster();
    cluster.jobs = [{ ...nightly, schedule: 'hourly', node: 'pve1' }];
    cluster.addTask(2, [started], { status: null });
    assert.equal((await cluster.read()).jobs?.[0]?.isOverrunning, true);
  });

  it('is the damaged archive for a restore of a truncated file', async () => {
    const lines = ['tar: Unexpected EOF in archive', 'tar: Error is not recoverable: exiting now'];
    const api = {
      get: async () => lines.map((t) => ({ t })),
      write: () => Promise.reject(new Error('read-only')),
    };
    assert.equal(
      await appendCauseFromLog(
        api,
        'UPID:pve1:00000001:00000001:00000001:vzrestore:200:root@pam:',
        "unable to restore CT 200 - command 'tar xpf -' failed: exit code 2",
      ),
      pveMessages.damagedArchive({ reason: `unable to restore CT 200 - ${lines[0]}` }),
    );
  });
});
