import assert from 'node:assert/strict';
import type { ClusterApi } from '../../../../src/aggregator/changes/intentCluster.ts';
import type { OperatedGuest } from '../../../../src/aggregator/changes/operations/operatedGuest.ts';
import { start } from '../../../../src/aggregator/changes/operations/verbs/power.ts';

/** A guest that runs, in a cluster that answers so. */
const running = (isManaged: boolean) =>
  ({ vmid: 101, kind: 'qemu', node: 'pve1', status: 'running', lock: null, isManaged }) as OperatedGuest;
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

describe('starting a guest that still runs', () => {
  it('has nothing to do only when the guest stays on', async () => {
    assert.equal(await start.isSo(running(false), {}, cluster('started'), null), true);
    assert.equal(await start.isSo(running(true), {}, cluster('started'), null), true);
  });

  it('tells HA when it was asked to stop the guest', async () => {
    const api = cluster('stopped');
    assert.equal(await start.isSo(running(true), {}, api, null), false);
    assert.equal(await start.obstacle(running(true), {}, api), null);
  });

  it('says that a guest without HA is shutting down', async () => {
    const api = cluster('started', 'qmshutdown');
    assert.equal(await start.isSo(running(false), {}, api, null), false);
    assert.deepEqual(await start.obstacle(running(false), {}, api), {
      code: 'guest_stopping',
      message: 'Guest 101 is shutting down. Start it when it is off.',
    });
  });
});
