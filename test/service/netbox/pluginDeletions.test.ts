import assert from 'node:assert/strict';
import type { OpenedAggregator } from '../../../src/aggregator/openAggregator.ts';
import { pluginBackendMessages } from '../../../src/aggregator/plugin/pluginBackendMessages.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { type NetBoxUnderTest, startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import {
  BranchStandIn,
  type DeletionRequestRow,
  deletionRequestsPath,
} from '../../support/plugin/branchStandIn.ts';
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
  let trustedNetBoxActors: string[] | undefined;
  let isConfigured: boolean;

  beforeEach(async () => {
    trustedNetBoxActors = ['netbox'];
    isConfigured = true;
    fixture = await PluginFixture.start();
    netbox = await startStandIn({ hasPlugin: true });
  });
  afterEach(() => fixture.stop().then(() => netbox.stop()));

  /** @param more permissions of the plugin's key in addition to requesting deletions */
  const open = async (...more: 'authorize_deletion_request'[]): Promise<void> => {
    ({ plugin, admin, opened } = await fixture.open(['lab', 'edge'], {
      ...(isConfigured && { netbox: { url: netbox.url, token: netbox.token } }),
      approvals: { trustedNetBoxActors },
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
  /** Registers a NetBox in which mira, who has the ID 3, requested the deletion, and user 4 approved it. */
  const requestInNetBox = async (fields: Partial<DeletionRequestRow> = {}): Promise<BranchStandIn> => {
    const branch = new BranchStandIn(netbox);
    branch.merge();
    const decision = { state: 'executing', requested_by: 3, authorizer: 4 } as const;
    branch.deletionRequests.push({ ...guest, id: 31, branch_id: branch.id, ...decision, ...fields });
    await plugin.call('POST', '/netbox/endpoint', pushedNetBox(netbox.url, netbox.token));
    return branch;
  };
  const assertRefused = async (reason = 'approval_needed'): Promise<void> =>
    assert.deepEqual(
      [((await execute()).body as Record<string, unknown>).reason, guestExists()],
      [reason, true],
    );
  const execute = (): Promise<PluginReply> =>
    plugin.call('POST', '/intent/deletion-requests/31/execute', guest);
  const guestExists = (): boolean =>
    fixture.simulator.world.clusters.get('lab')?.world.guests.has(guest.vmid) ?? assert.fail();

  it('becomes one approval request, even if NetBox repeats it', async () => {
    await open();
    await requestInNetBox();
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
    await requestInNetBox();
    const { status, body } = await execute();
    assert.equal(status, 200, JSON.stringify(body));
    assert.equal(guestExists(), false);
    const journal = await admin.call('GET', '/audit?action=deletion_request_approve');
    const { entries } = journal.body as { entries: { actor: string }[] };
    assert.deepEqual(
      entries.map(({ actor }) => actor),
      ['netbox (approved there)'],
    );
  });

  const nonApprovals: Record<string, Partial<DeletionRequestRow>> = {
    'is missing': { id: 30 },
    'is for another guest': { vmid: 106 },
    'is for a container': { kind: 'lxc' },
    'is pending': { state: 'pending', authorizer: null },
    'has failed': { state: 'failed' },
    'was already executed': { state: 'succeeded' },
    'names no approver': { authorizer: null },
    'names no requester': { requested_by: null },
    'was approved by its requester': { authorizer: 3 },
  };
  for (const [situation, fields] of Object.entries(nonApprovals))
    it(`waits for a second person if NetBox's request ${situation}`, async () => {
      await open('authorize_deletion_request');
      await requestInNetBox(fields);
      await assertRefused();
    });

  it("waits until the token can view NetBox's request", async () => {
    await open('authorize_deletion_request');
    const { forbidden } = await requestInNetBox({ state: 'approved' });
    forbidden.add(deletionRequestsPath);
    await assertRefused();
    forbidden.clear();
    assert.deepEqual([(await execute()).status, guestExists()], [200, false]);
  });

  it('creates no request if NetBox has rejected its own', async () => {
    await open('authorize_deletion_request');
    await requestInNetBox({ state: 'rejected' });
    await assertRefused('rejected_in_netbox');
    assert.deepEqual(await opened.writeServices?.store.approvalRequests.listOpen(), []);
  });

  it("does not reuse NetBox's earlier approval once NetBox no longer has it", async () => {
    await open('authorize_deletion_request');
    const { deletionRequests } = await requestInNetBox();
    const { config } =
      fixture.simulator.world.clusters.get('lab')?.world.guests.get(guest.vmid) ?? assert.fail();
    config.set('lock', 'backup');
    await assertRefused('guest_locked');
    config.delete('lock');
    const [row = assert.fail()] = deletionRequests;
    Object.assign(row, { state: 'pending', authorizer: null });
    await assertRefused();
    Object.assign(row, { state: 'approved', authorizer: 4 });
    assert.deepEqual([(await execute()).status, guestExists()], [200, false]);
  });

  it('is not trusted for the name of the key', async () => {
    trustedNetBoxActors = undefined;
    await open('authorize_deletion_request');
    await requestInNetBox();
    await assertRefused();
  });

  it('is not trusted from a NetBox that only the key has registered', async () => {
    isConfigured = false;
    await open('authorize_deletion_request');
    await requestInNetBox();
    await assertRefused();
  });

  it('is not trusted with a listed key that an administrator issued through the API', async () => {
    await open();
    await requestInNetBox();
    const permissions = ['view', 'netbox_plugin', 'intent_delete_vm', 'authorize_deletion_request'];
    const { body } = await admin.call('POST', '/auth/keys', { actor: 'netbox', permissions });
    plugin.key = (body as { raw_key: string }).raw_key;
    await assertRefused('key_made_by_requester');
  });

  it('needs an approver who is known not to be the author of the branch', async () => {
    await open('authorize_deletion_request');
    const branch = await requestInNetBox();
    branch.owner = 'eva';
    await assertRefused();
    branch.users.push({ id: 4, username: 'eva' });
    await assertRefused();
    branch.users.splice(0, 1, { id: 4, username: 'otto' });
    assert.deepEqual([(await execute()).status, guestExists()], [200, false]);
  });

  it("waits for a second person if NetBox's approver is linked to its requester", async () => {
    await open('authorize_deletion_request');
    const account = { issuer: 'https://sso.example.net', subject: '1', userName: 'mira', groups: [] };
    const person = await opened.writeServices?.store.people.save(account);
    await admin.call('POST', `/auth/people/${person?.id}/links`, { type: 'netbox', name: 'mk-admin' });
    (await requestInNetBox()).users.push({ id: 4, username: 'mk-admin' });
    await assertRefused();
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
