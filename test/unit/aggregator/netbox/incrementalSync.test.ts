import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import type { FleetCollector } from '../../../../src/aggregator/collect/collector.ts';
import { createFleetAccess } from '../../../../src/aggregator/netbox/fleetAccess.ts';
import { NetBoxSyncService } from '../../../../src/aggregator/netbox/netboxSyncService.ts';
import { openNetBox } from '../../../../src/aggregator/netbox/openNetBox.ts';
import { SyncLocks } from '../../../../src/aggregator/netbox/write/syncLocks.ts';
import { Emitter } from '../../../../src/base/event.ts';
import { toDisposable } from '../../../../src/base/lifecycle.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { netboxConfigSchema } from '../../../../src/contract/config/netboxConfig.ts';
import { emptyRecords, type FleetDelta, type FleetSnapshot } from '../../../../src/contract/model/fleet.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { buildCluster, buildGuest, buildNode } from '../../../support/fleetBuilders.ts';
import { startStandIn } from '../../../support/netbox/netboxUnderTest.ts';

const vms = '/virtualization/virtual-machines/';

describe('a guest that a user stops in Proxmox', () => {
  it("is offline in NetBox within ten seconds, without a second sync when the cluster's list catches up", async () => {
    const netbox = await startStandIn();
    const clock = new FakeClock(Date.now());
    const changed = new Emitter<FleetDelta>(() => undefined);
    let status = 'running';
    let refreshes = 0;
    const records = {
      ...emptyRecords(),
      clusters: [buildCluster('prod')],
      nodes: [buildNode('pve1')],
      guests: [buildGuest(101, { node: 'pve1', name: 'web', status: 'running' })],
    };
    const get = async (path: string): Promise<unknown> => {
      if (path === '/nodes/pve1/qemu') return [{ vmid: 101, name: 'web', status }];
      if (path.endsWith('/config?current=1')) return { digest: 'a', name: 'web' };
      return [];
    };
    const collector = {
      readers: [{ key: 'prod' }],
      snapshot: () => records as FleetSnapshot,
      records: () => records,
      refresh: async () => {
        refreshes += 1;
        return ['prod'];
      },
      watch: () => toDisposable(() => undefined),
      onDidChange: changed.event,
      apiClient: (key: string) => ({ key, get }),
    } as unknown as FleetCollector;
    const { url, token } = netbox;
    const config = { ...netboxConfigSchema.parse({ url, token, followChanges: true }), token };
    const syncService = new NetBoxSyncService({
      locks: new SyncLocks(null, clock),
      config,
      collector,
      openFleet: (onProgress) =>
        createFleetAccess(collector, [{ key: 'prod', endpoints: { getWithoutFailover: get } }], onProgress),
      openClient: () => openNetBox(config, () => new Uint8Array()),
      clock,
      logger: nullLogger,
    });
    /** Advances the clock, waiting for each sync that starts to finish. */
    const pass = async (forMs: number): Promise<void> => {
      for (let passedMs = 0; passedMs < forMs; passedMs += 250) {
        await clock.advance(250);
        while (syncService.state.running !== null) await wait(1);
      }
    };
    const statusInNetBox = async (): Promise<unknown> =>
      ((await netbox.getByName(vms, 'web')).status as { value: unknown }).value;
    try {
      const { finished } = await syncService.update({
        adopt: [],
        subjects: null,
        sweep: null,
        startedBy: 'a test',
      });
      await finished;
      assert.equal(await statusInNetBox(), 'active');
      syncService.start();
      await pass(9_000);
      status = 'stopped';
      await pass(5_000);
      assert.equal(await statusInNetBox(), 'offline');
      const { lastUpdate } = syncService.state;
      assert.equal(lastUpdate?.requests.writes, 1);
      assert.equal(refreshes, 1, 'continuous polling makes another refresh unnecessary');

      const guest = buildGuest(101, { node: 'pve1', name: 'web', status });
      records.guests = [guest];
      changed.fire({
        upserted: { ...emptyRecords(), guests: [guest] },
        removed: [],
      } as unknown as FleetDelta);
      await pass(10_000);
      assert.equal(syncService.state.lastUpdate?.run, lastUpdate?.run);
    } finally {
      syncService.dispose();
      await netbox.stop();
    }
  });
});
