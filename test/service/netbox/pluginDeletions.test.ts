import assert from 'node:assert/strict';
import type { OpenedAggregator } from '../../../src/aggregator/openAggregator.ts';
import { pluginBackendMessages } from '../../../src/aggregator/plugin/pluginBackendMessages.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { type NetBoxUnderTest, startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import { BranchStandIn } from '../../support/plugin/branchStandIn.ts';
import { type PluginClient, type PluginReply, pushedNetBox } from '../../support/plugin/pluginClient.ts';
import { adminKey, PluginFixture, pluginKey } from './pluginHarness.ts';

const guest = { vmid: 105, node: 'pve2', kind: 'qemu' };
const tomsKey = 'the-key-of-tom-who-decides-on-deletions';

describe('a deletion that was approved in NetBox', () => {
  let fixture: PluginFixture;
  let plugin: PluginClient;
  let netbox: NetBoxUnderTest;
  let admin: PluginClient;
  let opened: OpenedAggregator;

  beforeEach(async () => {
    fixture = await PluginFixture.start();
    netbox = await startStandIn({ hasPlugin: true });
  });
  afterEach(() => fixture.stop().then(() => netbox.stop()));

  /** @param more permissions of the plugin's key in addition to requesting deletions */
  const open = async (...more: 'authorize_deletion_request'[]): Promise<void> => {
    ({ plugin, admin, opened } = await fixture.open(['lab', 'edge'], {
      netbox: { url: netbox.url, token: netbox.token },
      apiKeys: [
        {
          key: pluginKey,
          label: 'netbox',
          permissions: ['view', 'netbox_plugin', 'intent_delete_vm', ...more],
        },
        { key: adminKey, label: 'ada', permissions: ['view', 'admin'] },
        { key: tomsKey, label: 'tom', permissions: ['view', 'authorize_deletion_request'] },
      ],
    }));
    const switched = await admin.call('PATCH', '/intent/settings', {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: 'lab', allow_writes: true }],
    });
    assert.equal(switched.status, 200);
    await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('lab', 1));
    await plugin.call('POST', '/proxmox/endpoints', fixture.endpoint('edge', 2));
  };
  /** Registers a NetBox in which mira, who has the ID 3, requested the deletion. */
  const requestInNetBox = async (authorizer: number | { id: number; username: string }): Promise<void> => {
    const branch = new BranchStandIn(netbox);
    branch.merge();
    branch.approvalRequests.push({ ...guest, id: 31, branch_id: branch.id, requested_by: 3, authorizer });
    await plugin.call('POST', '/netbox/endpoint', pushedNetBox(netbox.url, netbox.token));
  };
  const execute = (): Promise<PluginReply> =>
    plugin.call('POST', '/intent/deletion-requests/31/execute', guest);
  const guestExists = (): boolean =>
    fixture.simulator.world.clusters.get('lab')?.world.guests.has(guest.vmid) ?? assert.fail();

  it('becomes one approval request, even if NetBox repeats it', async () => {
    await open();
    await requestInNetBox(4);
    const first = await execute();
    assert.equal(first.status, 409, JSON.stringify(first.body));
    const { detail, deletion_request_id: id } = first.body as Record<string, unknown>;
    assert.match(String(detail), messagePattern(pluginBackendMessages.approvalNeeded, { id: Number(id) }));
    assert.equal(((await execute()).body as Record<string, unknown>).deletion_request_id, id);
    const { body } = await admin.call('GET', `/intent/deletion-requests/${id}`);
    const { state, requested_by: by, reason } = body as Record<string, unknown>;
    assert.deepEqual(
      [state, by, reason],
      ['pending', 'mira (via netbox)', pluginBackendMessages.approvedInNetBox({ id: 31 })],
    );
    assert.equal(guestExists(), true);

    plugin.key = tomsKey;
    assert.equal((await plugin.call('POST', `/intent/deletion-requests/${id}/approve`, guest)).status, 200);
    plugin.key = pluginKey;
    const done = await execute();
    assert.equal(done.status, 200, JSON.stringify(done.body));
    assert.equal(guestExists(), false);
  });

  it("is executed immediately and journaled if NetBox's key is trusted", async () => {
    await open('authorize_deletion_request');
    const { status, body } = await execute();
    assert.equal(status, 200, JSON.stringify(body));
    assert.equal(guestExists(), false);
    const journal = await admin.call('GET', '/audit?action=deletion_request_approve');
    const { entries } = journal.body as { entries: { actor: string }[] };
    assert.deepEqual(
      entries.map(({ actor }) => actor),
      ['netbox - approved there'],
    );
  });

  it('waits for a second person if its requester approved it in NetBox', async () => {
    await open('authorize_deletion_request');
    await requestInNetBox(3);
    assert.equal(((await execute()).body as Record<string, unknown>).reason, 'approval_needed');
    assert.equal(guestExists(), true);
  });

  it("waits for a second person if NetBox's approver is linked to its requester", async () => {
    await open('authorize_deletion_request');
    const account = { issuer: 'https://sso.example.net', subject: '1', userName: 'mira', groups: [] };
    const person = await opened.writeServices?.store.people.save(account);
    await admin.call('POST', `/auth/people/${person?.id}/links`, { type: 'netbox', name: 'mk-admin' });
    await requestInNetBox({ id: 4, username: 'mk-admin' });
    assert.equal(((await execute()).body as Record<string, unknown>).reason, 'approval_needed');
  });

  it('cannot be approved if NetBox does not reveal its requester', async () => {
    await open();
    await execute();
    plugin.key = tomsKey;
    const { body } = await plugin.call('POST', '/intent/deletion-requests/1/approve', guest);
    assert.equal((body as Record<string, unknown>).reason, 'requester_unknown');
  });

  it('is rejected for an unknown guest and while writes are disabled', async () => {
    await open('authorize_deletion_request');
    const elsewhere = { ...guest, node: 'pve1' };
    const missing = await plugin.call('POST', '/intent/deletion-requests/31/execute', elsewhere);
    assert.deepEqual(
      [missing.status, (missing.body as Record<string, unknown>).reason],
      [409, 'guest_missing'],
    );
    await admin.call('PATCH', '/intent/settings', { netbox_to_proxmox_enabled: false });
    assert.equal((await execute()).status, 403);
    assert.equal(guestExists(), true);
  });
});
