import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

describe('the status that an operation has confirmed', () => {
  let service: IntentService;
  let flows: FlowHarness;
  beforeEach(async () => {
    service = await startIntentService({ pollIntervalMs: 500 });
    await enableWrites(service);
    flows = await openFlows(service, 'proxmox');
  });
  afterEach(async () => {
    flows.dispose();
    await service.stop();
  });

  const world = () => service.simulator.world.cluster('lab').world;
  const id = (vmid: number): string => `guest:main.lab/${vmid}`;
  const shows = (vmid: number, status: string) =>
    flows.until(() => flows.context.model.guest(id(vmid))?.status === status);
  const reportAt = (nextStatsAtMs: number): void => {
    for (const node of world().nodes.values()) node.nextStatsAtMs = nextStatsAtMs;
  };

  it("is shown before the cluster's list has it, and yields to the node's next reports", async () => {
    reportAt(Number.POSITIVE_INFINITY);
    await flows.run('guest.start', id(150));
    await shows(150, 'running');
    await flows.run('guest.stop', id(110), 'yes');
    await shows(110, 'stopped');
    Object.assign(world().guests.get(150) ?? {}, { status: 'stopped', startedAtMs: null });
    reportAt(0);
    await shows(150, 'stopped');
  });
});
