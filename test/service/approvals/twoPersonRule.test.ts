import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { approvalRequestMessages } from '../../../src/aggregator/changes/workflows/approvals/approvalRequestMessages.ts';
import { readKeysCommand } from '../../../src/cli/keysCommand.ts';
import type { AggregatorConfigInput } from '../../../src/contract/config/aggregatorConfig.ts';
import { type Permission, permissions } from '../../../src/contract/intent/permissions.ts';
import type { RunItem } from '../../../src/contract/intent/run.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { optionChoicesSchema } from '../../../src/contract/operate/optionChoices.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { PluginFixture, type RunningBackend } from '../netbox/pluginHarness.ts';

const destroy = { vmid: 105, node: 'pve2', kind: 'qemu' };
const rollback = { vmid: 103, node: 'pve1', kind: 'qemu', action: 'rollback', snapshot: 'nightly' };
const requests = '/intent/deletion-requests';
const everything = [...permissions];
const allButAdmin = everything.filter((item) => item !== 'admin');
const trustedPlugin: Permission[] = [
  'view',
  'netbox_plugin',
  'intent_delete_vm',
  'authorize_deletion_request',
];

describe('the two-person rule over HTTP', () => {
  let setting: PluginFixture;
  let backend: RunningBackend;

  beforeEach(async () => {
    setting = await PluginFixture.start(['lab']);
  });
  afterEach(() => setting.stop());

  const guests = () => setting.simulator.world.clusters.get('lab')?.world.guests ?? assert.fail();
  const open = async (approvals: AggregatorConfigInput['approvals'] = {}): Promise<void> => {
    backend = await setting.open(['lab'], { approvals, rateLimitPerMinute: 100_000 });
    await backend.admin.call('PATCH', '/intent/settings', {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: 'lab', allow_writes: true }],
    });
    await backend.plugin.call('POST', '/proxmox/endpoints', setting.endpoint('lab', 1));
  };
  const call = async (key: string, method: string, path: string, body?: object) => {
    backend.operator.key = key;
    const reply = await backend.operator.call(method, path, body);
    return { status: reply.status, body: reply.body as Record<string, unknown> };
  };
  /** Runs the `keys` command on the server and returns the key that it prints. */
  const onServer = async (...args: string[]): Promise<string> => {
    const { store } = backend.opened.writeServices ?? assert.fail();
    const command = readKeysCommand([...args, '--config', 'unused']) ?? assert.fail();
    return (await command.run(store, Date.now(), () => {})).trim();
  };
  const issue = (actor: string, list: readonly Permission[]): Promise<string> =>
    onServer('create', '--actor', actor, '--permissions', list.join());
  const issueKey = async (by: string, actor: string, list: readonly Permission[]): Promise<string> =>
    String((await call(by, 'POST', '/auth/keys', { actor, permissions: list })).body.raw_key);
  const file = (key: string, target: object) => call(key, 'POST', requests, { cluster: 'lab', ...target });

  /**
   * Tries both the extension's and the plugin's routes, rejects leftover requests, and returns whether anything was
   * approved.
   */
  const getsApproved = async (requester: string, approver: string, target: object): Promise<boolean> => {
    const { approvalRequests } = backend.opened.writeServices?.store ?? assert.fail();
    await call(requester, 'POST', `${requests}/7700/execute`, target);
    await file(requester, target);
    const { id } = (await approvalRequests.listOpen())[0] ?? assert.fail('no request was created');
    await call(approver, 'POST', `${requests}/${id}/approve`, target);
    const isApproved = (await approvalRequests.find(id))?.authorizer != null;
    if (!isApproved) await call(approver, 'POST', `${requests}/${id}/execute`, target);
    await call(requester, 'POST', `${requests}/${id}/reject`, { reason: 'end of the attempt' });
    return (await approvalRequests.find(id))?.authorizer != null;
  };

  it('lets no single key approve a deletion or a rollback', async () => {
    await open();
    const optional = ['authorize_deletion_request', 'netbox_plugin', 'admin'] as const;
    const requesting: Permission[] = ['view', 'intent_delete_vm', 'intent_update_vm'];
    const others = everything.filter((item) => !optional.some((each) => each === item));
    for (const base of [requesting, others])
      for (let bits = 0; bits < 2 ** optional.length; bits += 1) {
        const list = [...base, ...optional.filter((_, bit) => (bits >> bit) % 2 === 1)];
        const key = await issue('alone', list);
        for (const target of [destroy, rollback])
          assert.equal(await getsApproved(key, key, target), false, list.join());
      }
    assert.equal(guests().has(destroy.vmid), true);
  });

  it("never accepts NetBox's approval for a rollback", async () => {
    await open({ trustedNetBoxActors: ['netbox'] });
    const key = await issue('netbox', [...trustedPlugin, 'intent_update_vm']);
    assert.equal(await getsApproved(key, key, rollback), false);
    const { body } = await file(key, rollback);
    const { vmid, node, kind } = rollback;
    await call(key, 'POST', `${requests}/31/execute`, { vmid, node, kind });
    assert.equal((await call(key, 'GET', `${requests}/${body.id}`)).body.state, 'pending');
  });

  it("lets a person who also has the plugin's permission execute what a colleague requested", async () => {
    await open();
    const mira = await issue('mira', allButAdmin);
    const tom = await issue('tom', allButAdmin);
    const { id } = (await file(mira, destroy)).body;
    await call(tom, 'POST', `${requests}/${id}/approve`, destroy);
    assert.equal((await call(tom, 'POST', `${requests}/${id}/execute`, destroy)).status, 200);
    await backend.opened.changes?.intent.executor.waitUntilSettled(Number(id));
    assert.equal(guests().has(destroy.vmid), false);
  });

  it('keeps the snapshot of an open rollback request, and only that one', async () => {
    await open();
    const mira = await issue('mira', allButAdmin);
    const tom = await issue('tom', allButAdmin);
    const otto = await issue('otto', ['view', 'operate_guests']);
    const remove = async (name: string) => {
      const uuid = randomUUID();
      const steps = [{ verb: 'delete_snapshot', vmid: rollback.vmid, options: { name } }];
      await call(otto, 'POST', '/operate', { run_uuid: uuid, cluster: 'lab', steps });
      await backend.opened.waitForRuns();
      const [item] = (await call(otto, 'GET', `/intent/runs/${uuid}`)).body.results as RunItem[];
      return item?.reason ?? item?.status;
    };
    const { id } = (await file(mira, rollback)).body;
    const { body } = await call(otto, 'GET', '/operate/clusters/lab/guests/103/choices/delete_snapshot/name');
    const blocked = parseResponse(optionChoicesSchema, body).choices.filter(
      ({ unavailableReason }) => unavailableReason !== null,
    );
    assert.deepEqual(
      blocked.map(({ value }) => value),
      ['nightly'],
    );
    assert.equal(await remove('nightly'), 'snapshot_in_use');
    assert.equal(await remove('before-upgrade'), 'succeeded');
    assert.equal((await call(tom, 'POST', `${requests}/${id}/approve`, rollback)).status, 200);
    assert.equal(await remove('nightly'), 'snapshot_in_use');
    assert.deepEqual([...(guests().get(rollback.vmid)?.snapshots.keys() ?? [])], ['nightly']);
    await call(mira, 'POST', `${requests}/${id}/reject`, { reason: 'not needed' });
    assert.equal(await remove('nightly'), 'succeeded');
  });

  describe('with keys from the API', () => {
    it('accepts no pair of keys that one administrator can obtain', async () => {
      await open({ trustedNetBoxActors: ['netbox', 'netbox-2'] });
      const own = await issue('ada', everything);
      const disguised = await issueKey(own, 'root on the machine', everything);
      const { key_id: taken } = (await call(await issue('netbox', trustedPlugin), 'GET', '/me')).body;
      const keys = [
        own,
        await issueKey(own, 'puppet', everything),
        await issueKey(disguised, 'distant', everything),
        await issueKey(own, 'netbox-2', trustedPlugin),
        String((await call(own, 'POST', `/auth/keys/${taken}/rotate`)).body.raw_key),
      ];
      for (const [first, requester] of keys.entries())
        for (const [second, approver] of keys.entries())
          assert.equal(await getsApproved(requester, approver, destroy), false, `${first}, ${second}`);
    });

    it('lets one person approve only while self-approval is on', async () => {
      await open({ strict: true });
      const ada = await issue('ada', everything);
      const puppet = await issueKey(ada, 'puppet', allButAdmin);
      const allow = (isAllowed: boolean) =>
        call(ada, 'PATCH', '/intent/settings', {
          intent_apply_authorization_self_approve_allowed: isAllowed,
        });
      const request = `${requests}/${(await file(ada, destroy)).body.id}`;
      const { body } = await call(puppet, 'POST', `${request}/approve`, destroy);
      assert.match(String(body.detail), messagePattern(approvalRequestMessages.selfApprovalHint));
      await allow(true);
      assert.equal((await call(puppet, 'POST', `${request}/approve`, destroy)).status, 200);
      await allow(false);
      assert.equal(
        (await call(ada, 'POST', `${request}/execute`, destroy)).body.reason,
        'key_made_by_requester',
      );
    });

    it('counts a key as a second person once it was rotated on the server', async () => {
      await open();
      const ada = await issue('ada', everything);
      const issued = await issueKey(ada, 'mira', allButAdmin);
      assert.equal(await getsApproved(issued, ada, destroy), false);
      assert.equal(await getsApproved(issued, await issue('tom', allButAdmin), rollback), true);
      const rotated = await onServer(
        'rotate',
        '--id',
        String((await call(issued, 'GET', '/me')).body.key_id),
      );
      assert.equal(await getsApproved(rotated, ada, destroy), true);
    });
  });
});
