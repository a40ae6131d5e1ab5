import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mock } from 'node:test';
import { StoreUnreachableError } from '../../../src/aggregator/store/storeUnreachableError.ts';
import { readKeysCommand } from '../../../src/cli/keysCommand.ts';
import { putGuest } from '../../support/putGuest.ts';
import type { CookieClient } from '../../support/signIn/cookieClient.ts';
import { type SignInService, startSignInService } from './signInHarness.ts';

const requests = '/intent/deletion-requests';
type Role = 'administrator' | 'viewer';

/** Something that a user signs in with. */
interface Credential {
  readonly browser: CookieClient;
  revoke(): Promise<unknown>;
}

describe('the access rules', () => {
  let service: SignInService;
  const target = { vmid: 700, node: 'ours-n01', kind: 'qemu' };
  let path: string;
  let count = 0;
  const guests = () => service.simulator.world.cluster('ours').world.guests;
  before(async () => {
    service = await startSignInService();
    const { world } = service.simulator.world.cluster('ours');
    putGuest(world, { ...target, status: 'stopped', storage: 'ceph-vm' });
  });
  afterEach(() => service.asRoot('POST', `${path}/reject`, { reason: 'end of the test' }));
  after(() => service.stop());

  const newKey = () => randomBytes(24).toString('hex');
  const configure = (actor: string, role: Role, clusters: string[], key: string) => ({
    apiKeys: [...(service.config.apiKeys ?? []), { key, actor, roles: [role], clusters }],
  });
  /** A revoked key is followed by another of the same name, which must not keep its approvals alive. */
  const kinds: Record<string, (actor: string, role: Role, cluster: string) => Promise<Credential>> = {
    async 'a stored key'(actor, role, cluster) {
      const { store, keyRing } = service.opened.writeServices ?? assert.fail();
      const args = ['create', '--actor', actor, '--roles', role, '--clusters', cluster, '--config', 'unused'];
      const create = async () => (await readKeysCommand(args)?.run(store, Date.now(), assert.fail)) ?? '';
      const key = await create();
      await keyRing.refresh();
      const browser = await service.signInWithKey(key);
      const { key_id: id } = (await browser.request('GET', '/me')).json();
      return { browser, revoke: () => create().then(() => service.asRoot('DELETE', `/auth/keys/${id}`)) };
    },
    async 'a configured key'(actor, role, cluster) {
      const key = newKey();
      await service.reload(configure(actor, role, [cluster], key));
      const revoke = async () => service.reload(configure(actor, role, [cluster], newKey()));
      return { browser: await service.signInWithKey(key), revoke };
    },
    async 'a person'(actor, role, cluster) {
      const browser = await service.signIn(actor, [`${role}@${cluster}`]);
      const id = (await browser.request('GET', '/me')).json().key_id.replace('person-', '');
      return { browser, revoke: () => service.asRoot('POST', `/auth/people/${id}/revoke`) };
    },
  };
  async function file(send: CookieClient['request'] | SignInService['asRoot'] = service.asRoot) {
    path = `${requests}/${(await send('POST', requests, { cluster: 'ours', ...target })).json().id}`;
  }
  const approve = async (browser: CookieClient) =>
    (await browser.request('POST', `${path}/approve`, target)).status;
  const state = async () => (await service.asRoot('GET', path)).json().state;

  for (const [kind, issue] of Object.entries(kinds))
    describe(`for ${kind}`, () => {
      const create = (role: Role = 'administrator', cluster = 'ours') =>
        issue(`user${count++}`, role, cluster);

      it('void its approval and end its session once it is revoked', async () => {
        const { browser, revoke } = await create();
        await file();
        assert.equal(await approve(browser), 200);
        await service.opened.changes?.intent.approvers.withdrawAllVoid();
        assert.equal(await state(), 'approved');
        await revoke();
        const { text } = await service.asRoot('POST', `${path}/execute`, target);
        assert.match(text, /approver_revoked|wrong_state/);
        assert.equal(await state(), 'pending');
        assert.ok(guests().has(target.vmid));
        assert.equal((await browser.request('GET', '/me')).status, 401);
      });

      it('refuse the approval of its own request', async () => {
        const { browser } = await create();
        await file(browser.request.bind(browser));
        assert.equal(await approve(browser), 403);
      });

      it('refuse an approval without the permission, or in another cluster', async () => {
        await file();
        assert.equal(await approve((await create('viewer')).browser), 403);
        assert.equal(await approve((await create('administrator', 'zebra')).browser), 404);
      });
    });

  it("keep a configured key's approval across a restart that reorders the keys", async () => {
    const key = newKey();
    const { apiKeys } = configure('kept', 'administrator', ['ours'], key);
    await service.reload({ apiKeys });
    await file();
    assert.equal(await approve(await service.signInWithKey(key)), 200);
    await service.restart({ apiKeys: apiKeys.toReversed() });
    await service.opened.changes?.intent.approvers.withdrawAllVoid();
    assert.equal(await state(), 'approved');
  });

  for (const [vmid, signsInAgain] of [
    [701, false],
    [702, true],
  ] as const)
    it(`${signsInAgain ? 'keep' : 'void'} an approval after the provider refused its person, ${signsInAgain ? 'with' : 'without'} a new sign-in`, async () => {
      const guest = { ...target, vmid };
      const login = `leaver${vmid}`;
      putGuest(service.simulator.world.cluster('ours').world, {
        ...guest,
        status: 'stopped',
        storage: 'ceph-vm',
      });
      path = `${requests}/${(await service.asRoot('POST', requests, { cluster: 'ours', ...guest })).json().id}`;
      const browser = await service.signIn(login, ['approver']);
      assert.equal((await browser.request('POST', `${path}/approve`, guest)).status, 200);
      service.provider.users.delete(login);
      service.skipMinutes(5);
      assert.equal((await browser.request('GET', '/me')).status, 401);
      await service.opened.changes?.intent.approvers.withdrawAllVoid();
      if (signsInAgain) await service.signIn(login, ['approver']);
      const { status, text } = await service.asRoot('POST', `${path}/execute`, guest);
      assert.equal(status, signsInAgain ? 200 : 403, text);
      assert.equal((await state()) === 'pending', !signsInAgain);
    });

  it('confirm an idle session with the provider while the store is down', async () => {
    const browser = await service.signIn('night', ['viewer']);
    const status = async () => (await browser.request('GET', '/me')).status;
    assert.equal(await status(), 200);
    const { sessions, leases } = service.opened.writeServices?.store ?? assert.fail();
    const fail = () => Promise.reject(new StoreUnreachableError(null));
    const stubs = [
      mock.method(sessions, 'list', fail),
      mock.method(sessions, 'update', fail),
      mock.method(leases, 'claim', fail),
    ];
    try {
      service.skipMinutes(30);
      assert.equal(await status(), 200);
      service.provider.users.delete('night');
      service.skipMinutes(5);
      assert.equal(await status(), 401);
    } finally {
      for (const stub of stubs) stub.mock.restore();
    }
  });
});
