import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createActorLookup } from '../../../src/aggregator/changes/facts/actorLookup.ts';
import { onBehalfOf } from '../../../src/aggregator/changes/facts/intentActor.ts';
import { readKeysCommand } from '../../../src/cli/keysCommand.ts';
import { runPeopleCommand } from '../../../src/cli/peopleCommand.ts';
import { accessMessages } from '../../../src/ui/access/accessMessages.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { pageText } from '../../../src/ui/pages/pageText.ts';
import { openFlows } from '../../support/flows/flowHarness.ts';
import type { CookieClient } from '../../support/signIn/cookieClient.ts';
import { people as keys } from '../intentHarness.ts';
import { type SignInService, startSignInService } from './signInHarness.ts';

const requests = '/intent/deletion-requests';

describe('people who sign in', () => {
  let service: SignInService;
  let mira: CookieClient;
  let tom: CookieClient;
  let target: { vmid: number; node: string; kind: 'qemu' };

  before(async () => {
    service = await startSignInService({
      apiKeys: [{ key: keys.mira, actor: 'ops', roles: ['administrator'] }],
    });
    mira = await service.signIn('subject-1', ['administrator'], 'Mira@example.net');
    tom = await service.signIn('tom', ['administrator']);
    const { vmid, node } = service.unmanagedVms('ours')[0] ?? assert.fail();
    target = { vmid, node: String(node), kind: 'qemu' };
  });
  after(() => service.stop());

  const services = () => service.opened.writeServices ?? assert.fail();
  const me = async (browser: CookieClient) => (await browser.request('GET', '/me')).json();
  const idOf = async (browser: CookieClient): Promise<string> =>
    (await me(browser)).key_id.replace('person-', '');
  const link = async (browser: CookieClient, type: string, name: string) =>
    service.asRoot('POST', `/auth/people/${await idOf(browser)}/links`, { type, name });
  const keyFromServer = async (actor: string, roles = 'operator,approver'): Promise<CookieClient> => {
    const command = readKeysCommand(['create', '--actor', actor, '--roles', roles, '--config', 'unused']);
    return service.signInWithKey((await command?.run(services().store, Date.now(), assert.fail)) ?? '');
  };
  const keyFrom = async (issuer: CookieClient, actor: string): Promise<CookieClient> =>
    service.signInWithKey(
      (await issuer.request('POST', '/auth/keys', { actor, roles: ['administrator'] })).json().raw_key,
    );
  const file = async (requester: CookieClient): Promise<number> =>
    (await requester.request('POST', requests, { cluster: 'ours', ...target })).json().id;
  /** Tries to approve a request, rejects it afterwards, and returns `approved` or the reason of the refusal. */
  const approve = async (id: number, approver: CookieClient): Promise<string> => {
    const { status, json } = await approver.request('POST', `${requests}/${id}/approve`, target);
    await service.asRoot('POST', `${requests}/${id}/reject`, { reason: 'end of the test' });
    return status === 200 ? json().state : json().reason;
  };
  const assertBothWays = async (a: CookieClient, b: CookieClient, expected: string): Promise<void> =>
    assert.deepEqual(
      [await approve(await file(a), b), await approve(await file(b), a)],
      [expected, expected],
    );

  it('are identified by their subject, whatever their name', async () => {
    await assertBothWays(
      mira,
      await service.signIn('subject-1', ['administrator'], 'renamed'),
      'self_approval_not_allowed',
    );
    const namesake = await service.signIn('subject-2', ['administrator'], 'TOM');
    assert.equal((await me(namesake)).actor, 'tom (SSO 2)');
    await assertBothWays(tom, namesake, 'approved');
  });

  it('gain nothing from the name of a key or of another person', async () => {
    for (const [requester, name] of [
      [await keyFromServer('eva'), 'eva'],
      [tom, 'tom (SSO)'],
    ] as const) {
      const id = await file(requester);
      const impostor = await service.signIn(`posing as ${name}`, ['viewer'], name);
      assert.equal(
        (await impostor.request('POST', `${requests}/${id}/reject`, { reason: 'mine' })).status,
        403,
      );
      assert.equal(await approve(id, mira), 'approved');
    }
  });

  it('count as one with a key that has their user name', async () =>
    assertBothWays(mira, await keyFromServer('mira'), 'self_approval_not_allowed'));

  it('count as one with their linked keys, until the link is removed on the server', async () => {
    const laptop = await keyFromServer('laptop');
    const script = await keyFromServer('script');
    for (const name of ['laptop', 'script']) await link(mira, 'key', name);
    await link(await service.signIn('decoy', ['viewer']), 'key', 'laptop');
    await assertBothWays(mira, laptop, 'self_approval_not_allowed');
    await assertBothWays(script, laptop, 'self_approval_not_allowed');
    const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-people-'));
    const config = path.join(folder, 'config.json');
    writeFileSync(config, JSON.stringify(service.config));
    await runPeopleCommand(['unlink', '--config', config, '--id', await idOf(mira), '--key-actor', 'laptop']);
    rmSync(folder, { recursive: true });
    await assertBothWays(mira, laptop, 'approved');
  });

  it('cannot execute an approval that a later link shows to be their own', async () => {
    const id = await file(mira);
    await (await keyFromServer('spare')).request('POST', `${requests}/${id}/approve`, target);
    await link(mira, 'key', 'spare');
    assert.equal(
      (await mira.request('POST', `${requests}/${id}/execute`, target)).json().reason,
      'self_approval_not_allowed',
    );
    await mira.request('POST', `${requests}/${id}/reject`, { reason: 'end of the test' });
  });

  it('count as one with their NetBox user', async () => {
    const { configuredKeys, store, provider } = services();
    const { intent } = service.opened.changes ?? assert.fail();
    const key =
      (await createActorLookup(configuredKeys, store.keys, provider, store.clock)('key-1', 'root', 'ours')) ??
      assert.fail();
    const fromNetBox = async () =>
      (
        await intent.approvals.request(intent.resolveCluster({ cluster: 'ours' }), onBehalfOf(key, 'mk42'), {
          ...target,
          reason: null,
          runUuid: null,
        })
      ).id;
    assert.equal(await approve(await fromNetBox(), mira), 'approved');
    await link(mira, 'netbox', 'mk42');
    assert.equal(await approve(await fromNetBox(), mira), 'self_approval_not_allowed');
  });

  it('cannot become a second person by creating, chaining or rotating keys', async () => {
    const first = await keyFrom(mira, 'first');
    const rotation = await mira.request(
      'POST',
      `/auth/keys/${await idOf(await keyFromServer('otto'))}/rotate`,
    );
    const others = [
      mira,
      await keyFrom(mira, 'second'),
      await keyFrom(first, 'third'),
      await service.signInWithKey(rotation.json().raw_key),
    ];
    for (const other of others) await assertBothWays(first, other, 'key_made_by_requester');
    await assertBothWays(first, tom, 'approved');
  });

  it('cannot become a second person through a key that has their user name', async () => {
    const session = await service.signIn('boss', ['administrator']);
    const key = await keyFromServer('boss', 'administrator');
    await assertBothWays(await keyFrom(session, 'ci'), key, 'key_made_by_requester');
    await assertBothWays(await keyFrom(key, 'pipeline'), session, 'key_made_by_requester');
  });

  it('keep a name in any script, unless it imitates a Latin one', async () => {
    const names = ['Андрей Й', '田中', 'प्रिया', 'Łukasz', 'José', 't\u043em', '\u3164'];
    const actors = [];
    for (const name of names)
      actors.push((await me(await service.signIn(`script-${actors.length}`, ['operator'], name))).actor);
    assert.deepEqual(
      actors,
      ['андрей.й', '田中', 'प्रिया', 'łukasz', 'jose', 't-m', 'user'].map((name) => `${name} (SSO)`),
    );
    assert.equal(
      await approve(await file(await service.signIn('script-1', ['operator'], '田中')), tom),
      'approved',
    );
  });

  it('lose their keys and approvals when they are revoked, and the keys that they issued are listed', async () => {
    const rev = await service.signIn('rev', ['administrator']);
    const own = await keyFrom(rev, 'rev');
    const issued = await keyFrom(rev, 'rev-cli');
    const person = await idOf(rev);
    const ownId = await idOf(own);
    const issuedId = await idOf(issued);
    const revoke = async () => (await mira.request('POST', `/auth/people/${person}/revoke`)).json();
    const id = await file(tom);
    await own.request('POST', `${requests}/${id}/approve`, target);
    assert.deepEqual(await revoke(), {
      revokedKeys: [ownId],
      remainingKeys: [issuedId],
      withdrawnApprovals: [id],
      openRequests: [],
    });
    assert.equal((await own.request('GET', '/me')).status, 401);
    assert.equal((await tom.request('POST', `${requests}/${id}/execute`, target)).status, 409);
    await issued.request('POST', `${requests}/${id}/approve`, target);
    assert.deepEqual(await revoke(), {
      revokedKeys: [],
      remainingKeys: [issuedId],
      withdrawnApprovals: [],
      openRequests: [id],
    });
    await tom.request('POST', `${requests}/${id}/reject`, { reason: 'end of the test' });
  });

  it('do not take the key of a namesake with them', async () => {
    await service.signIn('ann-1', ['viewer'], 'ann');
    const namesake = await service.signIn('ann-2', ['viewer'], 'ann');
    const key = await keyFromServer('ann');
    const { json } = await mira.request('POST', `/auth/people/${await idOf(namesake)}/revoke`);
    assert.deepEqual([json().revokedKeys, json().remainingKeys], [[], [await idOf(key)]]);
  });

  it('are warned about a key that can approve, until it is linked to a person', async () => {
    const id = await idOf(await keyFromServer('shared'));
    const isListed = async () =>
      (await mira.request('GET', '/auth/people'))
        .json()
        .unownedApproverKeys.some((key: { id: string }) => key.id === id);
    assert.equal(await isListed(), true);
    await link(tom, 'key', 'shared');
    assert.equal(await isListed(), false);
  });

  it('administer only the keys and sessions of the clusters in which they are administrators', async () => {
    const local = await service.signIn('local', ['administrator@ours', 'viewer']);
    assert.deepEqual((await me(await keyFrom(local, 'helper'))).clusters, ['ours']);
    const wider = { actor: 'wider', roles: ['operator'], clusters: ['zebra'] };
    assert.equal((await local.request('POST', '/auth/keys', wider)).status, 422);
    assert.equal(
      (await local.request('POST', `/auth/keys/${await idOf(await keyFromServer('wide'))}/rotate`)).status,
      404,
    );
    assert.equal((await local.request('DELETE', `/auth/sessions/${(await me(tom)).session_id}`)).status, 404);
    assert.equal(
      (
        await local.request('PATCH', '/intent/settings', {
          intent_apply_authorization_self_approve_allowed: true,
        })
      ).status,
      403,
    );
    for (const route of ['/auth/keys', '/auth/sessions'])
      assert.deepEqual((await local.request('GET', route)).text.match(/"actor":"[^"]+"/g), [
        '"actor":"helper"',
      ]);
  });

  it('are linked and revoked on the Access page, after a confirmation', async () => {
    const phone = await service.signIn('leaver', ['operator@ours']);
    const desk = await service.signIn('leaver', ['operator@ours']);
    const linked = await keyFromServer('cron');
    const other = await keyFromServer('backup');
    const flows = await openFlows({ urls: [service.url] }, 'aggregator', 'mira', 'ours');
    const page = createPage(flows.context, 'proxbox.access', 'main') ?? assert.fail();
    const click = async (name: string, value: string, ...answers: (string | null)[]) => {
      flows.answers.push(...answers);
      await page.handle({ kind: 'input', name, value });
      return Promise.all(
        [phone, desk, linked, other].map(
          async (browser) => (await browser.request('POST', '/fleet/what-if')).status !== 401,
        ),
      );
    };
    try {
      await click('refresh', '');
      assert.deepEqual(
        page.build(0).banners.map(({ id }) => id),
        ['unownedKeys'],
      );
      await click('filter', 'leaver');
      const text = pageText(page.build(0));
      assert.ok(
        text.includes(accessMessages.limitedRoles({ roles: 'operator', clusters: 'ours' })) &&
          !pageText({ ...page.build(0), banners: [] }).includes('cron'),
      );
      const { session_id: sessionId } = await me(phone);
      assert.deepEqual(await click('revokeSession', sessionId, null), [true, true, true, true]);
      assert.deepEqual(await click('revokeSession', sessionId, 'yes'), [false, true, true, true]);
      for (const name of ['cron', 'ops']) await click('link', await idOf(desk), name, 'yes');
      assert.deepEqual(await click('revokePerson', await idOf(desk), 'yes'), [false, false, false, true]);
      assert.deepEqual(flows.shown.notifications, [
        accessMessages.keysRemain({ user: 'leaver (SSO)', keys: 'key-2' }),
      ]);
      assert.deepEqual(await click('revokeKey', await idOf(other), 'yes'), [false, false, false, false]);
    } finally {
      page.dispose();
      flows.dispose();
    }
  });
});

describe('approvals.peopleOnly', () => {
  it('accepts the approval of a signed-in person, but not of their linked key', async () => {
    const service = await startSignInService({
      approvals: { peopleOnly: true },
      apiKeys: [{ key: keys.tom, actor: 'laptop', roles: ['approver'] }],
    });
    try {
      const { vmid, node } = service.unmanagedVms('ours')[0] ?? assert.fail();
      const target = { vmid, node, kind: 'qemu' };
      const mira = await service.signIn('mira', ['administrator']);
      const tom = await service.signIn('tom', ['approver']);
      const { people, unownedApproverKeys } = (await mira.request('GET', '/auth/people')).json();
      assert.deepEqual(unownedApproverKeys, []);
      await mira.request('POST', `/auth/people/${people[1].id}/links`, { type: 'key', name: 'laptop' });
      const { id } = (await mira.request('POST', requests, { cluster: 'ours', ...target })).json();
      const approve = async (approver: CookieClient) =>
        (await approver.request('POST', `${requests}/${id}/approve`, target)).json();
      assert.equal((await approve(await service.signInWithKey(keys.tom))).reason, 'person_required');
      assert.equal((await approve(tom)).state, 'approved');
    } finally {
      await service.stop();
    }
  });
});
