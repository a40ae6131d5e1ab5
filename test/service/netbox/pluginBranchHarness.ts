import assert from 'node:assert/strict';
import type { OpenedAggregator } from '../../../src/aggregator/openAggregator.ts';
import type { PlanReply } from '../../../src/contract/intent/plan.ts';
import type { IntentRun } from '../../../src/contract/intent/run.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { registerClusters } from '../../support/netbox/netboxEndpoint.ts';
import type { PluginVersion } from '../../support/netbox/netboxFields.ts';
import type { Row } from '../../support/netbox/netboxRow.ts';
import { type NetBoxUnderTest, startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import { BranchStandIn, vmsPath } from '../../support/plugin/branchStandIn.ts';
import { type PluginClient, type PluginReply, pushedNetBox } from '../../support/plugin/pluginClient.ts';
import { adminKey, PluginFixture, pluginKey } from './pluginHarness.ts';

/** A fixture for tests that plan and apply the changes of a NetBox branch. */

export const endpointsPath = '/plugins/proxbox/endpoints/proxmox/';

/** The clusters `lab` and `edge`, which both have a VM 101, synced into a NetBox stand-in that has one open branch. */
export class BranchFixture {
  readonly fixture: PluginFixture;
  readonly opened: OpenedAggregator;
  readonly netbox: NetBoxUnderTest;
  readonly branch: BranchStandIn;
  readonly plugin: PluginClient;
  readonly admin: PluginClient;
  readonly endpoints: { readonly lab: number; readonly edge: number };

  private constructor(
    parts: Pick<BranchFixture, 'fixture' | 'opened' | 'netbox' | 'plugin' | 'admin' | 'endpoints'>,
  ) {
    this.fixture = parts.fixture;
    this.opened = parts.opened;
    this.netbox = parts.netbox;
    this.plugin = parts.plugin;
    this.admin = parts.admin;
    this.endpoints = parts.endpoints;
    this.branch = new BranchStandIn(parts.netbox);
  }

  static async start(pluginVersion: PluginVersion = '0.0.29.post6'): Promise<BranchFixture> {
    const fixture = await PluginFixture.start();
    const netbox = await startStandIn({ hasPlugin: true, pluginVersion });
    const { opened, plugin, admin } = await fixture.open(['lab', 'edge'], {
      netboxPlugin: { encryptionKey: 'what-encrypts-credentials-of-netbox-01' },
      apiKeys: [
        {
          key: pluginKey,
          label: 'netbox',
          permissions: [
            ...(['view', 'netbox_plugin', 'operate_guests', 'intent_delete_vm'] as const),
            ...(['intent_create_vm', 'intent_update_vm', 'intent_create_lxc', 'intent_update_lxc'] as const),
          ],
        },
        { key: adminKey, label: 'ada', permissions: ['view', 'admin'] },
      ],
    });
    const [lab = 0, edge = 0] = await registerClusters(netbox, fixture.simulator.clusters);
    await plugin.call('POST', '/netbox/endpoint', pushedNetBox(netbox.url, netbox.token));
    await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('lab', lab));
    await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('edge', edge));
    const started = new BranchFixture({ fixture, opened, netbox, plugin, admin, endpoints: { lab, edge } });
    await started.allowWrites({ lab: true, edge: true });
    await started.sync();
    return started;
  }

  /** Runs the stages that write VMs and their disks. */
  async sync(): Promise<void> {
    // Every job begins with this call, which discards what earlier stages have read.
    await this.plugin.call('POST', '/netbox/endpoint', pushedNetBox(this.netbox.url, this.netbox.token));
    for (const path of ['/dcim/devices/create', `${vmsPath}create`, `${vmsPath}virtual-disks/create`])
      assert.equal((await this.plugin.stage(path)).ok, true);
  }

  async allowWrites(clusters: Readonly<Record<string, boolean>>): Promise<void> {
    const { status } = await this.admin.call('PATCH', '/intent/settings', {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: Object.entries(clusters).map(([cluster, isOn]) => ({ cluster, allow_writes: isOn })),
    });
    assert.equal(status, 200);
  }

  /** Returns the NetBox ID of the VM with this name. */
  async vm(name: string): Promise<number> {
    return Number((await this.netbox.getByName(vmsPath, name)).id);
  }

  guests(cluster: string) {
    return this.fixture.simulator.world.clusters.get(cluster)?.world.guests ?? assert.fail();
  }

  config(cluster: string, vmid: number): Row {
    return Object.fromEntries(this.guests(cluster).get(vmid)?.config ?? []);
  }

  /** Plans the branch as the merge validator does, which always names the endpoint of `edge`. */
  async plan(): Promise<PlanReply> {
    const { status, body } = await this.plugin.call(
      'POST',
      '/intent/plan',
      this.branch.planRequest(this.endpoints.edge),
    );
    assert.equal(status, 200, JSON.stringify(body));
    return body as PlanReply;
  }

  /** Sends changes as the apply job does, which always names the endpoint of `edge`. */
  send(...diffs: readonly object[]): Promise<PluginReply> {
    const body = { run_uuid: this.branch.runUuid, actor: 'admin', diffs };
    return this.plugin.call('POST', `/intent/apply?endpoint_id=${this.endpoints.edge}`, body);
  }

  /** Sends changes that must be accepted, and returns their results. */
  async apply(...diffs: readonly object[]): Promise<IntentRun['results']> {
    const { status, body } = await this.send(...diffs);
    assert.equal(status, 200, JSON.stringify(body));
    return (body as IntentRun).results;
  }

  async stop(): Promise<void> {
    await this.fixture.stop();
    await this.netbox.stop();
  }
}

/** Returns the status and reason code of a rejection. */
export function rejectionOf({ status, body }: PluginReply): [number, unknown] {
  return [status, (body as Row).reason];
}
