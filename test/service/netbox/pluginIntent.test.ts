import assert from 'node:assert/strict';
import type { PlanReply } from '../../../src/contract/intent/plan.ts';
import type { IntentRun } from '../../../src/contract/intent/run.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { adminKey, PluginFixture, pluginKey } from './pluginHarness.ts';

describe('a guest that is created in NetBox', () => {
  let fixture: PluginFixture;
  beforeEach(async () => {
    fixture = await PluginFixture.start();
  });
  afterEach(() => fixture.stop());

  it('gets disks of the size that NetBox shows, on the only cluster that has its node', async () => {
    const { plugin, admin } = await fixture.open(['lab', 'edge'], {
      apiKeys: [
        {
          key: pluginKey,
          label: 'netbox',
          permissions: ['view', 'netbox_plugin', 'intent_create_vm'],
        },
        { key: adminKey, label: 'ada', permissions: ['view', 'admin'] },
      ],
    });
    await admin.call('PATCH', '/intent/settings', {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: 'lab', allow_writes: true }],
    });
    // NetBox's endpoint IDs do not follow the configuration's order.
    const registration = [];
    for (const [name, id] of [
      ['edge', 1],
      ['lab', 2],
    ] as const)
      registration.push((await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint(name, id))).body);
    const { id: endpointId } = registration[1] as { id: number };
    const payload = {
      vmid: 170,
      name: 'web-7',
      node: 'pve1',
      cores: 2,
      memory: 2048,
      disk_gb: 16_384,
      storage: 'nas',
      iso: null,
      template_vmid: null,
      tags: ['Proxbox', 'web server'],
      description: 'made in NetBox',
    };
    const diffs = [{ op: 'create', kind: 'qemu', payload }];
    const planned = await plugin.call('POST', '/intent/plan', {
      endpoint_id: endpointId,
      branch_id: 7,
      actor: 'mira',
      diffs,
    });
    assert.equal((planned.body as PlanReply).permitted, true, JSON.stringify(planned.body));
    const body = { run_uuid: 'job-1', branch_id: 7, actor: 'mira', diffs };
    const applied = await plugin.call('POST', `/intent/apply?endpoint_id=${endpointId}`, body);
    assert.equal((applied.body as IntentRun).results[0]?.status, 'succeeded');
    const config = fixture.simulator.world.clusters.get('lab')?.world.guests.get(170)?.config;
    assert.match(config?.get('scsi0') ?? '', /size=16G/);
  });
});
