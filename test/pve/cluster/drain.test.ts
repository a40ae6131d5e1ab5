import assert from 'node:assert/strict';
import { returnSteps } from '../../../src/aggregator/changes/workflows/operations/returnSteps.ts';
import { runListSchema } from '../../../src/contract/intent/run.ts';
import { drainPlanSchema } from '../../../src/contract/operate/drain.ts';
import { drainSteps } from '../../../src/ui/operations/drainText.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { runningGuests } from '../support/clusterState.ts';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 3,
  define: (lab) => describe('drain', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, settings, pve } = lab;
  const { cluster } = aggregator;
  const node = lab.layout.drainNode;
  const guests: Guest[] = [];
  after(() => lab.destroy(...guests));

  it('migrates a guest on local storage, a container and an HA guest, and brings them back', async function () {
    await lab.requireFreeDrainNode(this);
    const haGuest = await lab.createStartable(node);
    const { localStorage } = settings;
    const local = settings.runsVms
      ? await lab.createVm(node, {
          scsi0: await lab.newDisk(localStorage),
          ide2: `${localStorage}:cloudinit`,
        })
      : await lab.createContainer(node, { rootfs: `${localStorage}:1` });
    guests.push(haGuest, local, await lab.createContainer(node));
    await Promise.all(guests.map((guest) => guest.ensure('running')));
    await haGuest.ensureHa('started');
    await Promise.all(guests.map((guest) => guest.waitForBoot(settings.bootSeconds)));
    await lab.requireFreeDrainNode(this);

    const plan = parseResponse(
      drainPlanSchema,
      await aggregator.ok('GET', `/operate/clusters/${cluster}/nodes/${node}/drain`),
    );
    assert.deepEqual(
      plan.steps.map(({ vmid, action: operation }) => `${vmid} ${operation}`).sort(),
      guests.map(({ vmid }) => `${vmid} migrate`).sort(),
      JSON.stringify(plan),
    );
    const drain = await aggregator.expectSuccess(drainSteps(plan), { at_once: 2, drain_node: node });
    assert.deepEqual([drain.overall, drain.remaining_guests], ['succeeded', []]);
    assert.deepEqual(await runningGuests(pve, node), []);
    for (const guest of guests) {
      const target = plan.steps.find(({ vmid }) => vmid === guest.vmid)?.target;
      assert.deepEqual(await guest.state(), { node: target, status: 'running' });
    }

    await Promise.all(guests.map((guest) => guest.waitForBoot(settings.bootSeconds)));
    const { runs } = parseResponse(runListSchema, await aggregator.ok('GET', '/intent/runs'));
    await aggregator.expectSuccess(returnSteps(runs, cluster, node), { at_once: 2 });
    for (const guest of guests) assert.deepEqual(await guest.state(), { node, status: 'running' });
  });
}
