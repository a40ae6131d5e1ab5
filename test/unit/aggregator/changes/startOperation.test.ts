import assert from 'node:assert/strict';
import type { ClusterApi } from '../../../../src/aggregator/changes/facts/clusterAccess.ts';
import { resume, start } from '../../../../src/aggregator/changes/workflows/operations/definitions/power.ts';
import { guestStepMessages } from '../../../../src/aggregator/changes/workflows/operations/guestStepMessages.ts';
import type { GuestSubject } from '../../../../src/aggregator/changes/workflows/operations/guestSubject.ts';

/** Returns a running guest as the subject of an operation. */
const running = (isManaged: boolean) =>
  ({ vmid: 101, kind: 'qemu', node: 'pve1', status: 'running', lock: null, isManaged }) as GuestSubject;
const cluster = (haState: string, taskType?: string) =>
  ({
    get: async (path: string) =>
      path.startsWith('/cluster/ha/resources/')
        ? { sid: 'vm:101', type: 'vm', state: haState }
        : taskType === undefined
          ? []
          : [
              {
                upid: 'UPID:pve1:1:1:1:x:101:root@pam:',
                node: 'pve1',
                type: taskType,
                id: '101',
                starttime: 1,
              },
            ],
  }) as unknown as ClusterApi;

describe('starting a guest that is still running', () => {
  it('is a no-op only when the guest will keep running', async () => {
    assert.equal(await start.isInDesiredState(running(false), {}, cluster('started'), null), true);
    assert.equal(await start.isInDesiredState(running(true), {}, cluster('started'), null), true);
  });

  it('is sent when HA was asked to stop the guest', async () => {
    const api = cluster('stopped');
    assert.equal(await start.isInDesiredState(running(true), {}, api, null), false);
    assert.equal(await start.blocker(running(true), {}, api), null);
  });

  it('is blocked while a guest without HA is shutting down', async () => {
    const api = cluster('started', 'qmshutdown');
    assert.equal(await start.isInDesiredState(running(false), {}, api, null), false);
    assert.deepEqual(await start.blocker(running(false), {}, api), {
      code: 'guest_stopping',
      message: guestStepMessages.shuttingDown({ guest: 'VM 101' }),
    });
  });
});

describe('resuming a guest after an I/O error', () => {
  it('fails at once if the guest is paused again, but not while the call is unconfirmed', async () => {
    const guest = { ...running(false), status: 'io-error' };
    const failure = (isConfirmed: boolean) =>
      resume.findFailure?.(guest, {}, cluster('started'), {
        elapsedSeconds: 1,
        statusBefore: 'io-error',
        newVmid: null,
        isConfirmed,
      });
    assert.deepEqual(await failure(true), { message: guestStepMessages.pausedAgain(), upid: null });
    assert.equal(await failure(false), null);
  });
});
