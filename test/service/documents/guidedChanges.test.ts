import assert from 'node:assert/strict';
import { consequenceMessages } from '../../../src/aggregator/changes/checks/consequences/consequenceMessages.ts';
import {
  creationSourcesSchema,
  guestSettingsSchema,
  placementSuggestionSchema,
} from '../../../src/contract/intent/guidedChanges.ts';
import { planReplySchema } from '../../../src/contract/intent/plan.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

describe('the routes behind the guided flows', () => {
  let service: IntentService;
  before(async () => {
    service = await startIntentService();
    await enableWrites(service);
  });
  after(() => service.stop());

  const ask = (method: string, route: string, body?: object) =>
    service.request('mira', method, `/intent/clusters/lab${route}`, body);
  const suggest = async (request: object) =>
    parseResponse(placementSuggestionSchema, (await ask('POST', '/placement', request)).body);
  const plan = async (op: string, payload: object) => {
    const { body } = await service.request('mira', 'POST', '/intent/plan', {
      cluster: 'lab',
      diffs: [{ op, kind: 'qemu', payload }],
    });
    return parseResponse(planReplySchema, body).verdicts[0] ?? assert.fail();
  };

  it('list templates first, and each image once with the nodes that have it', async () => {
    const { sources, problems } = parseResponse(
      creationSourcesSchema,
      (await ask('GET', '/creation-sources?kind=qemu')).body,
    );
    assert.deepEqual(problems, []);
    assert.deepEqual(
      sources.map((source) => (source.type === 'template' ? source.vmid : source.nodes.join())),
      [900, 901, ...Array(5).fill('pve1,pve2,pve3')],
    );
  });

  it('suggest a VMID, node and storage whose plan is permitted', async () => {
    const request = { iso: 'nas:iso/debian-12.11.0-amd64-netinst.iso', disk_gb: 8, memory_mib: 512 };
    const { vmid, nodes } = await suggest({ kind: 'qemu', ...request });
    const [{ value: node, storage } = assert.fail()] = nodes;
    assert.deepEqual([vmid, storage], [100, 'nas']);
    assert.equal(
      (await plan('create', { ...request, vmid, node, storage, name: 'new', cpu_type: 'host' })).verdict,
      'permitted',
    );
  });

  it('return settings, and a 404 for a guest that does not exist', async () => {
    const settings = parseResponse(guestSettingsSchema, (await ask('GET', '/guests/103/settings')).body);
    assert.deepEqual(settings, {
      ...settings,
      name: 'db-01',
      status: 'running',
      cores: 4,
      memory_mib: 16_384,
    });
    assert.deepEqual(settings.disks, [{ key: 'scsi0', storage: 'nas', size_gib: 120 }]);
    const { status, body } = await ask('GET', '/guests/999/settings');
    assert.deepEqual([status, body.reason], [404, 'guest_missing']);
  });

  it('warn in an ordinary plan when an HA guest would no longer fit on its failover node', async () => {
    const { findings, verdict } = await plan('update', {
      vmid: 103,
      memory_mib: 128 * 1024,
      allow_pending: true,
    });
    assert.equal(verdict, 'warning');
    assert.match(
      findings.find(({ code }) => code === 'failover_capacity')?.message ?? '',
      messagePattern(consequenceMessages.usesFailoverCapacity, { failedNode: 'pve1', node: 'pve2' }),
    );
  });
});
