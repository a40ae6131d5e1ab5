import assert from 'node:assert/strict';
import { fleetUpdatesSchema } from '../../../src/contract/model/updateStatus.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 0,
  define: (lab) => describe('update status', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests({ aggregator, pve }: Lab): void {
  it('reports the running versions of each node, and says which pending updates it can see', async () => {
    const { nodes } = await pve.until('all nodes to be read', async () => {
      const [status] = parseResponse(
        fleetUpdatesSchema,
        await aggregator.ok('GET', '/fleet/updates'),
      ).clusters;
      return status?.error === null && !status.isLoading ? status : undefined;
    });
    assert.ok(nodes.length >= 3);
    for (const { node, error, managerVersion, runningKernel, pendingScope, pendingError } of nodes) {
      const { version } = await pve.get<{ version: string }>(`/nodes/${node}/version`);
      const status = await pve.get<{ 'current-kernel': { release: string } }>(`/nodes/${node}/status`);
      assert.deepEqual(
        [error, managerVersion, runningKernel],
        [null, version, status['current-kernel'].release],
      );
      assert.equal(pendingScope, pendingError?.code === 'forbidden' ? 'main' : 'all');
    }
  });
}
