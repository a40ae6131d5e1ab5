import assert from 'node:assert/strict';
import { copyMark } from '../../../src/aggregator/collect/testCopies/copyMark.ts';
import { testCopyTag } from '../../../src/contract/model/guests/testCopy.ts';
import type { NetBoxObject } from '../../../src/contract/netbox/netboxObjects.ts';
import { netboxReportSchema } from '../../../src/contract/netbox/netboxReport.ts';
import type { NetBoxState } from '../../../src/contract/netbox/netboxRoutes.ts';
import { netboxStateSchema } from '../../../src/contract/netbox/netboxRoutes.ts';
import { httpMessages } from '../../../src/http/httpMessages.ts';
import { refreshDerivedFields } from '../../../src/simulator/world/guestConfig.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { type NetBoxUnderTest, startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putGuest } from '../../support/putGuest.ts';
import { configFor, eventually, type Service, serviceKey, startService } from '../harness.ts';
import { enableWrites, startIntentService } from '../intentHarness.ts';

const vms = '/virtualization/virtual-machines/';

describe('an aggregator that syncs to NetBox', () => {
  let netbox: NetBoxUnderTest;
  let service: Service;

  const start = async (followChanges: boolean, more: { readonly caFile?: string } = {}): Promise<void> => {
    netbox = await startStandIn();
    service = await startService({
      simulator: { clusters: ['lab'] },
      config: (clusters) =>
        configFor(clusters, {
          apiKeys: [{ key: serviceKey, permissions: ['view', 'update_netbox'] }],
          callDeadlineMs: 20_000,
          netbox: { url: netbox.url, token: netbox.token, followChanges, ...more },
        }),
    });
  };
  afterEach(async () => {
    await service.stop();
    await netbox.stop();
  });

  const state = async (): Promise<NetBoxState> =>
    parseResponse(netboxStateSchema, (await service.request('/netbox')).body);
  const post = (body: object): Promise<Response> =>
    fetch(`${service.url}/netbox/updates`, {
      method: 'POST',
      headers: { 'x-proxbox-api-key': serviceKey, 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
  const updated = (): Promise<NetBoxState> =>
    eventually(state, ({ running, lastUpdate }) => running === null && lastUpdate !== null);

  it('returns the difference without writing, and then writes the selected part', async () => {
    await start(false);
    const { status, body } = await service.request('/netbox/difference');
    assert.equal(status, 200);
    const difference = parseResponse(netboxReportSchema, body);
    assert.equal(difference.dryRun, true);
    const web = difference.changes.find(
      ({ object, kind }) => kind === 'virtual machine' && object === 'web-1',
    );
    assert.equal(web?.subject, 'vm:lab/101');
    assert.deepEqual([...new Set(netbox.standIn?.requests.map(({ method }) => method))], ['GET']);

    assert.equal((await post({ subjects: ['vm:lab/101'] })).status, 202);
    assert.equal((await post({})).status, 409);
    const { lastUpdate, lastError } = await updated();
    assert.equal(lastError, null);
    assert.deepEqual(lastUpdate?.failed, []);
    assert.deepEqual(
      (await netbox.all(vms)).map(({ name }) => name),
      ['web-1'],
    );
    assert.equal((await netbox.all('/dcim/devices/')).length, 1);
  });

  it('leaves out the copy of a test restore, also while it is being restored', async () => {
    await start(false);
    const { world } = service.simulator.world.cluster('lab');
    const { config } = putGuest(world, {
      vmid: 700,
      node: 'pve1',
      tags: [testCopyTag],
      status: 'stopped',
      onboot: false,
    });
    config.set('description', copyMark('0'.repeat(24), 700)).delete('net0');
    putGuest(world, { vmid: 701, node: 'pve1', status: 'stopped' }).lock = 'create';
    putGuest(world, { vmid: 702, node: 'pve1' });
    const added = async () =>
      parseResponse(netboxReportSchema, (await service.request('/netbox/difference')).body).changes.flatMap(
        ({ kind, object }) => (kind === 'virtual machine' && object.startsWith('g-') ? object : []),
      );
    assert.deepEqual(await eventually(added, (names) => names.length > 0), ['g-702']);
  });

  it('returns the NetBox page and role of the synced objects', async () => {
    await start(false);
    assert.deepEqual((await service.request('/netbox/objects')).body, { objects: [] });
    await post({ subjects: ['vm:lab/101'] });
    await updated();
    const role = await netbox.put('/dcim/device-roles/', { name: 'Web server', slug: 'web-server' });
    await netbox.change(vms, Number((await netbox.getByName(vms, 'web-1')).id), { role });
    const { objects } = (await service.request('/netbox/objects')).body as { objects: NetBoxObject[] };
    assert.deepEqual(objects.map(({ subject }) => subject).sort(), [
      'cluster:lab',
      'device:lab/pve1',
      'vm:lab/101',
    ]);
    const web = objects.find(({ subject }) => subject === 'vm:lab/101');
    assert.equal(web?.role, 'Web server');
    assert.equal(web?.url, `${netbox.url}/virtualization/virtual-machines/${web?.netboxId}/`);
  });

  it("reports that NetBox's CA file cannot be read", async () => {
    await start(false, { caFile: '/nowhere/ca.pem' });
    for (const path of ['/netbox/difference', '/netbox/objects']) {
      const { status, body } = await service.request(path);
      assert.equal(status, 502);
      assert.match(
        JSON.stringify(body),
        messagePattern(httpMessages.invalidCaFile, { file: '/nowhere/ca.pem', reason: /.*ENOENT.*/ }),
      );
    }
  });

  it('syncs a change in Proxmox with two writes', async () => {
    await start(true);
    const { lastUpdate } = await updated();
    assert.deepEqual(lastUpdate?.failed, []);
    const lab = service.simulator.world.clusters.get('lab')?.world ?? assert.fail();
    const guest = lab.guests.get(102) ?? assert.fail();
    guest.config.set('name', 'shop');
    refreshDerivedFields(guest);
    await eventually(
      async () => (await netbox.all(vms)).map(({ name }) => name),
      (names) => names.includes('shop') && !names.includes('web-2'),
    );
    const next = await eventually(
      state,
      ({ running, lastUpdate: last }) => running === null && last?.run !== lastUpdate?.run,
    );
    // One write for the VM, and one for the DNS name of its address.
    assert.equal(next.lastUpdate?.requests.writes, 2);
  });
});

describe('a guest that an intent document changes', () => {
  it('is the only guest synced after the run has finished', async () => {
    const netbox = await startStandIn();
    const service = await startIntentService({
      netbox: { url: netbox.url, token: netbox.token, followOwnChanges: true },
    });
    try {
      await enableWrites(service);
      const change = {
        op: 'update',
        kind: 'qemu',
        payload: { vmid: 150, node: 'pve1', cores: 4, tags: ['lab', 'web'] },
      };
      const { body, status, text } = await service.request('mira', 'POST', '/intent/apply?cluster=lab', {
        run_uuid: 'run-1',
        diffs: [change],
      });
      assert.equal(status, 200, text);
      assert.equal(body.overall, 'succeeded', text);
      const [web, ...others] = await eventually(
        () => netbox.all(vms),
        (rows) => rows.length > 0,
      );
      assert.deepEqual([web?.name, web?.vcpus, others], ['scratch', 4, []]);
    } finally {
      await service.stop();
      await netbox.stop();
    }
  });

  it('is synced without waiting for the next poll when followChanges is on', async () => {
    const netbox = await startStandIn();
    const service = await startIntentService({
      netbox: { url: netbox.url, token: netbox.token, followChanges: true },
      pollIntervalMs: 600_000,
    });
    try {
      await enableWrites(service);
      const vm = async () =>
        (await netbox.all(vms)).find(({ name }) => /^(scratch|renamed)$/.test(String(name)));
      await eventually(vm, (row) => row !== undefined);
      const payload = { vmid: 150, node: 'pve1', name: 'renamed' };
      const { body, text } = await service.request('mira', 'POST', '/intent/apply?cluster=lab', {
        run_uuid: 'run-1',
        diffs: [{ op: 'update', kind: 'qemu', payload }],
      });
      assert.equal(body.overall, 'succeeded', text);
      await eventually(vm, (row) => row?.name === 'renamed');
    } finally {
      await service.stop();
      await netbox.stop();
    }
  });
});
