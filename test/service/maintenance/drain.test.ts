import assert from 'node:assert/strict';
import { drainPlanSchema } from '../../../src/contract/operate/drain.ts';
import type { OperationStep } from '../../../src/contract/operate/operationRoutes.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putGuest } from '../../support/putGuest.ts';
import { eventually, until } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import { runRequest, worldOf } from '../operations/proxmoxCallCases.ts';

const node = 'pve1';
const guestsOnNode = 40;

describe('draining a node with 40 guests', () => {
  let service: IntentService;
  before(async () => {
    service = await startIntentService();
    await enableWrites(service);
  });
  after(() => service.stop());

  it('migrates every movable guest as planned, two at a time', async () => {
    const cluster = worldOf(service, 'lab');
    const runningHere = () =>
      [...(cluster.guestsByNode.get(node) ?? [])].filter(({ status }) => status === 'running');
    /** Guests that use local resources of their node. */
    const bound = new Set<number>();
    for (let vmid = 4_000; runningHere().length < guestsOnNode; vmid += 1) {
      const guest = putGuest(cluster, {
        vmid,
        node,
        type: vmid % 5 === 0 ? 'lxc' : 'qemu',
        memoryGib: 0.5 + (vmid % 3) / 2,
        storage: vmid % 4 === 0 ? 'local-zfs' : 'nas',
      });
      if (guest.type === 'lxc' || vmid % 9 !== 1) continue;
      guest.config.set('hostpci0', '0000:01:00');
      bound.add(vmid);
    }
    const requested = await service.request('mira', 'GET', `/operate/clusters/lab/nodes/${node}/drain`);
    const { steps } = parseResponse(drainPlanSchema, requested.body);
    assert.equal(steps.length, guestsOnNode);
    assert.deepEqual(
      new Set(steps.filter(({ action }) => action === 'shutdown').map(({ vmid }) => vmid)),
      bound,
    );

    const pendingSteps = steps.flatMap(({ action, vmid, target }): OperationStep[] => {
      if (action === 'migrate') return [{ operation: action, vmid, options: { target } }];
      return action === 'shutdown' ? [{ operation: action, vmid }] : [];
    });
    const changeRequest = runRequest(service, pendingSteps, { concurrency: 2 });
    // On a busy machine, every migration could otherwise end before the next one has passed its checks.
    await service.admin('/tasks/fault', { kind: 'slow', type: 'qmigrate', factor: 100, times: 1 });
    let maxConcurrent = 0;
    const step = service.simulator.world.onDidChange;
    service.simulator.world.onDidChange = () => {
      step?.();
      const busy = [...cluster.tasks.all].filter(
        ({ endtime, type }) => endtime === undefined && /migrate|shutdown/.test(type),
      );
      maxConcurrent = Math.max(maxConcurrent, busy.length);
    };
    assert.equal(
      (await service.request('mira', 'POST', changeRequest.route, changeRequest.body)).status,
      202,
    );
    await service.opened[0]?.waitForRuns();
    const results = await eventually(changeRequest.results, (found) => found !== null);
    assert.deepEqual(
      results?.filter(({ outcome }) => outcome !== 'done').map(({ message }) => message),
      [],
    );
    assert.equal(maxConcurrent, 2);

    // HA moves the remaining guests once the node is in maintenance.
    await service.admin(`/nodes/${node}/maintenance`, { enabled: true });
    await until(() => runningHere().length === 0);
    const different = steps.filter(({ action, vmid, target }) => {
      const now = cluster.store.guestNodes.get(vmid);
      const { status } = cluster.guests.get(vmid) ?? {};
      if (action === 'shutdown') return status !== 'stopped';
      return status !== 'running' || (action === 'migrate' ? now !== target : now === node);
    });
    assert.deepEqual(different, []);
  });
});
