import { performance } from 'node:perf_hooks';
import type { IntentRun } from '../../src/contract/intent/run.ts';
import type { DispatchedOperation } from '../../src/contract/operate/compatOperationRoutes.ts';
import { eventually } from '../service/harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../service/intentHarness.ts';
import { clusterClient } from '../support/clusterClient.ts';
import { type Figure, median } from './figure.ts';

const rounds = 20;
/** A container that HA does not manage. */
const guest = { path: '/nodes/pve1/lxc/251', verbs: ['shutdown', 'start'] } as const;

/** Measures the time from requesting an operation to its Proxmox task, through the aggregator and with a direct call. */
export async function measureOperate(): Promise<Figure[]> {
  const service = await startIntentService();
  const [cluster] = service.simulator.clusters;
  if (cluster === undefined) throw new Error('the simulator has a cluster');
  const proxmox = clusterClient(cluster);
  try {
    await enableWrites(service);
    const aggregatorTimes: number[] = [];
    const directTimes: number[] = [];
    for (let round = 0; round < rounds; round += 1) {
      const verb = guest.verbs[round % 2];
      const startedMs = performance.now();
      const isDirect = round % 4 > 1;
      if (isDirect) {
        await proxmox.write('POST', `${guest.path}/status/${verb}`, {});
        directTimes.push(performance.now() - startedMs);
      } else {
        const { status, text, body } = await service.request(
          'mira',
          'POST',
          `/proxmox/lxc/251/${verb}?endpoint_id=1`,
          {},
        );
        if (status !== 200) throw new Error(text);
        aggregatorTimes.push(performance.now() - startedMs);
        await waitForCompletion(service, body as unknown as DispatchedOperation);
      }
      const expectedStatus = verb === 'start' ? 'running' : 'stopped';
      await eventually(
        () => proxmox.get(`${guest.path}/status/current`),
        () => service.guest(251)?.status === expectedStatus,
      );
    }
    return [
      { name: 'guest operation: time to the Proxmox task', value: median(aggregatorTimes), unit: 'ms' },
      {
        name: '  overhead over a direct call',
        value: median(aggregatorTimes) - median(directTimes),
        unit: 'ms',
        goal: 50,
      },
    ];
  } finally {
    proxmox.dispose();
    await service.stop();
  }
}

async function waitForCompletion(
  service: IntentService,
  { journal_entry_url: url }: DispatchedOperation,
): Promise<void> {
  await eventually(
    async () => (await service.request('mira', 'GET', url ?? '')).body as unknown as IntentRun,
    ({ state }) => state === 'done',
  );
}
