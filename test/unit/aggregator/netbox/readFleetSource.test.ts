import assert from 'node:assert/strict';
import { netboxSyncMessages } from '../../../../src/aggregator/netbox/netboxSyncMessages.ts';
import { readFleetSource } from '../../../../src/aggregator/netbox/read/readFleetSource.ts';
import { netboxConfigSchema } from '../../../../src/contract/config/netboxConfig.ts';
import { emptyRecords } from '../../../../src/contract/model/fleet.ts';
import { buildDesiredObjects } from '../../../../src/netbox/desired/desiredObjects.ts';
import { netboxFindingMessages } from '../../../../src/netbox/netboxFindingMessages.ts';
import { buildCluster, buildGuest, buildNode } from '../../../support/fleetBuilders.ts';

describe('guests whose configuration cannot be read', () => {
  it('are reported as problems, without requests to offline nodes', async () => {
    const requests: string[] = [];
    const get = async (path: string): Promise<unknown> => {
      requests.push(path);
      if (path === '/nodes/pve1/network') return [];
      throw new Error('no answer in time');
    };
    const records = {
      ...emptyRecords(),
      clusters: [buildCluster('prod')],
      nodes: [buildNode('pve1'), buildNode('pve2', { online: false })],
      guests: [buildGuest(101, { node: 'pve1' }), buildGuest(102, { node: 'pve2' })],
    };
    const source = await readFleetSource(records, [{ key: 'prod', get }], () => undefined);
    assert.deepEqual(requests, [
      '/nodes/pve1/qemu',
      '/nodes/pve1/network',
      '/nodes/pve1/qemu/101/config?current=1',
    ]);
    const { overwrite } = netboxConfigSchema.parse({ url: 'http://127.0.0.1', token: 'x' });
    const { problems } = buildDesiredObjects(source, {
      overwrite,
      sites: new Map(),
      hasVmTypes: true,
      endpoints: null,
      syncsPluginRecords: false,
    });
    assert.deepEqual(
      problems.map(({ text }) => text),
      [
        netboxFindingMessages.guestConfigUnreadable({ reason: 'no answer in time' }),
        netboxFindingMessages.guestConfigUnreadable({
          reason: netboxSyncMessages.nodeOffline({ node: 'pve2' }),
        }),
      ],
    );
  });
});
