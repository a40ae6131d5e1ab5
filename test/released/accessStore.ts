// Records the third sample store of releases since 0.4.0: people, sessions, a person's pending request, a weekly
// silence and a protection level.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import type { Simulator } from '../../src/simulator/simulator.ts';
import { CookieClient } from '../support/signIn/cookieClient.ts';
import { startIdentityProvider } from '../support/signIn/identityProvider.ts';
import {
  byId,
  createCheckedClient,
  type RunningStore,
  readStore,
  type StoreLocation,
  startWithStore,
} from './runningStore.ts';

/** Fixed, because people and their encrypted tokens belong to the issuer's URL. */
const providerPort = 28_727;
/** Fixed, because the name of the session cookie depends on the public URL. */
const port = 28_726;

/** Fixed, because a simulation dates its boots from today, and a boot after the recording counts as a crash. */
const bootedAtMs = Date.UTC(2026, 0, 1);

const users = {
  requester: { groups: ['admins'], preferred_username: 'sam' },
  namesake: { groups: ['lab-approvers'], preferred_username: 'sam' },
  revoked: { groups: ['admins'] },
};
const groups = [
  { group: 'admins', roles: ['administrator'] },
  { group: 'lab-approvers', roles: ['approver'], clusters: ['lab'] },
];

/** The data that later versions must find in a recorded access store. */
export type AccessRecording = Awaited<ReturnType<typeof recordAccessStore>>;

/** Starts an aggregator with single sign-on. `prepare` can modify the simulated cluster before it is first read. */
export async function startAccess(
  location: StoreLocation,
  prepare?: (simulator: Simulator) => void,
): Promise<RunningStore> {
  const publicUrl = `http://127.0.0.1:${port}`;
  const provider = await startIdentityProvider(publicUrl, users, providerPort);
  const running = await startWithStore(location, {
    prepare(simulator) {
      for (const node of simulator.world.cluster('lab').world.nodes.values()) node.bootedAtMs = bootedAtMs;
      prepare?.(simulator);
    },
    port,
    settings: { publicUrl, oidc: { ...provider.config, groups } },
  }).catch(async (error: unknown) => {
    await provider.stop();
    throw error;
  });
  return {
    ...running,
    async stop() {
      await running.stop();
      await provider.stop();
    },
  };
}

/** Signs in at the provider with a new browser. */
export async function signIn({ url }: RunningStore, login: keyof typeof users): Promise<CookieClient> {
  const browser = new CookieClient(url);
  assert.equal((await browser.signIn(login)).location?.href, `${url}/ui/`);
  return browser;
}

/** Returns all stored data that later versions must still serve, and the identity behind each session's headers. */
export async function readAccessStore(
  running: RunningStore,
  keys: Record<string, string>,
  sessions: Record<string, Record<string, string>>,
) {
  const get = (route: string) => createCheckedClient(running, keys)('admin', 'GET', route);
  const actors: Record<string, string | number> = {};
  for (const [name, headers] of Object.entries(sessions)) {
    const response = await fetch(`${running.url}/me`, { headers });
    actors[name] = response.ok ? JSON.parse(await response.text()).actor : response.status;
  }
  const { people } = await get('/auth/people');
  return {
    ...(await readStore(running, keys)),
    'actor or status of each session': actors,
    // A role can gain permissions, so `clientGuarantees` lists those.
    people: byId(people, 'subject', ['confirmedAtMs', 'grants']),
    sessions: byId((await get('/auth/sessions')).sessions, 'id', [
      'createdAtMs',
      'lastUsedAtMs',
      'expiresAtMs',
      'grants',
    ]),
    // These times are those of the next window.
    silences: byId((await get('/fleet/clusters/lab/silences')).silences, 'id', ['startsAtMs', 'expiresAtMs']),
  };
}

async function signInEditor(running: RunningStore): Promise<string> {
  const verifier = 'v'.repeat(43);
  const browser = new CookieClient(running.url);
  const code = await browser.editorCode(
    'requester',
    `/auth/oidc/start?challenge=${hash('sha256', verifier, 'base64url')}`,
  );
  return (await browser.request('POST', '/auth/oidc/token', { code, verifier })).json().token;
}

/** Fills a new store through the API. */
export async function recordAccessStore(location: StoreLocation) {
  const running = await startAccess(location);
  try {
    const keys: Record<string, string> = { admin: await running.keys('bootstrap', '--actor', 'lena') };
    const call = createCheckedClient(running, keys);
    const roles = { asker: 'operator', decider: 'approver', reader: 'viewer', linked: 'approver' };
    for (const [actor, role] of Object.entries(roles))
      keys[actor] = await running.keys('create', '--actor', actor, '--roles', role);
    await call('admin', 'PATCH', '/intent/settings', {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: 'allow-edit-and-add-actions',
      endpoints: [{ cluster: 'lab', allow_writes: true, protection: 'guarded' }],
    });

    const requester = await signIn(running, 'requester');
    const signedOut = await signIn(running, 'requester');
    const revoked = await signIn(running, 'revoked');
    const withKey = new CookieClient(running.url);
    await withKey.request('POST', '/auth/session', { key: keys.reader });
    const sessions = {
      requester: requester.headers,
      editor: { 'x-proxbox-api-key': await signInEditor(running) },
      namesake: (await signIn(running, 'namesake')).headers,
      key: withKey.headers,
      signedOut: signedOut.headers,
      revoked: revoked.headers,
    };
    await signedOut.request('POST', '/auth/sign-out');
    keys.revoked = (
      await revoked.request('POST', '/auth/keys', { actor: 'script', roles: ['viewer'] })
    ).json().raw_key;

    const people = byId((await call('admin', 'GET', '/auth/people')).people, 'subject');
    for (const type of ['key', 'netbox'])
      await call('admin', 'POST', `/auth/people/${people.requester?.id}/links`, { type, name: 'linked' });
    await call('admin', 'POST', `/auth/people/${people.revoked?.id}/links`, { type: 'key', name: 'script' });
    await call('admin', 'POST', `/auth/people/${people.revoked?.id}/revoke`);

    const target = {
      vmid: 110,
      node: running.simulator.world.cluster('lab').world.store.guestNodes.get(110),
      kind: 'qemu',
    };
    const filed = await requester.request('POST', '/intent/deletion-requests', { ...target, cluster: 'lab' });
    assert.ok(filed.status < 300, filed.text);
    await call('asker', 'POST', '/fleet/clusters/lab/silences', {
      node: 'pve3',
      kind: 'nodeLost',
      repeat: { days: ['sat', 'sun'], from: '22:00', to: '02:00', timeZone: 'Europe/Vienna' },
    });
    const contents = await readAccessStore(running, keys, sessions);
    return { keys, sessions, request: { id: Number(filed.json().id), target }, contents };
  } finally {
    await running.stop();
  }
}
