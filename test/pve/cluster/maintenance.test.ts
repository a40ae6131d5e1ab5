import assert from 'node:assert/strict';
import { compareNatural } from '../../../src/base/text.ts';
import { firstVersionWith } from '../../../src/contract/proxmoxVersions.ts';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('maintenance mode', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, pve } = lab;
  const node = layout.drainNode;
  let container: Guest | undefined;
  after(async () => {
    if (container !== undefined)
      await pve.write('PUT', `/nodes/${node}/maintenance`, { 'maintenance-mode': 'disable' });
    await lab.destroy(container);
  });

  it('lets HA empty a node, and ends the mode again', async function () {
    const operations = ['enter_maintenance', 'leave_maintenance'] as const;
    const { version } = await pve.get<{ version: string }>('/version');
    if (compareNatural(version, firstVersionWith.maintenanceApi) < 0)
      lab.skip(this, 'this version has no API for maintenance mode', operations);
    await lab.requireFreeDrainNode(this, operations);
    container = await lab.createContainer(node);
    await container.ensure('running');
    await container.ensureHa('started');
    await aggregator.expectSuccess({ operation: 'enter_maintenance', node });
    assert.notEqual((await container.state()).node, node);
    await aggregator.expectSuccess({ operation: 'leave_maintenance', node });
  });
}
