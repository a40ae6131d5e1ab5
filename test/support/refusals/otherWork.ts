import assert from 'node:assert/strict';
import { parseNics } from '../../../src/pve/guestConfig.ts';
import type { Step } from '../alarmLifecycle/scenario.ts';

/** Stages the aggregator's own work, which other changes must not disturb. */

/** Gives the aggregator's machine the MAC address of a guest. */
export const hostAggregatorIn =
  (vmid: number): Step =>
  (site) => {
    const macs = parseNics(Object.fromEntries(site.guest(vmid).config)).flatMap(({ mac }) => mac ?? []);
    const { api } = site.aggregator.changes?.intent.clusters[0] ?? assert.fail();
    api.localMacAddresses = async () => macs;
  };

export const startRollingReboot =
  (node: string): Step =>
  async (site) => {
    const { preview_id } = await site.request<{ preview_id: string }>('POST', '/rolling-updates/preview', {
      cluster: 'sim',
      mode: 'reboot',
      nodes: [node],
    });
    await site.request('POST', '/rolling-updates', { cluster: 'sim', run_uuid: 'update', preview_id });
  };
