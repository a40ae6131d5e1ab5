import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { type Role, roles } from '../../../src/contract/access/roles.ts';
import { type NetBoxUnderTest, startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import { sampleOf } from '../../support/testRun.ts';
import { eventually } from '../harness.ts';
import { type Inputs, type Operation, requestFor } from '../routeRequests.ts';
import { type SignInService, startSignInService } from './signInHarness.ts';

const operators: Role[] = ['operator', 'administrator'];

/** The manual's table of roles, by route. The first match applies, and a new route that writes needs a line. */
const documented: readonly (readonly [RegExp, readonly Role[]])[] = [
  [/ \/auth\/|^PATCH \/intent\/settings|token-check|\/notifications\/test/, ['administrator']],
  [/\/(approve|reject)$/, ['approver', 'administrator']],
  [/\/execute$/, ['approver', ...operators]],
  [/deletion-requests\/volumes$/, ['storage_manager']],
  [/deletion-requests\/(retention|guest-confirmation)$|guest-confirmations$/, ['job_manager']],
  [/ \/consoles|storage-commands$| \/uploads$/, operators],
  // These routes find only the caller's own uploads.
  [/ \/uploads\//, roles],
  [
    /^GET|acknowledgements|attention\/dismissals|\/(mcp|refresh|what-if|fixes|maintenance-readiness|placement|plan|restore-preview|root-command|(rolling-updates|operate|retention|guest-confirmations)\/preview)$/,
    roles,
  ],
  [
    /silences|intentionally-off|lost-guests| \/(operate|rolling-updates|netbox\/updates|proxmox\/(qemu|lxc)|intent\/(apply|runs|deletion-requests))/,
    operators,
  ],
];

const clusters = ['ours', 'zebra'] as const;

/** A caller's role in each cluster, and the role that applies to the whole fleet. */
type Expected = Readonly<Partial<Record<(typeof clusters)[number] | 'fleet', Role>>>;

describe('roles on every route', function () {
  this.timeout(300_000);
  let netbox: NetBoxUnderTest;
  let service: SignInService;
  let operations: { method: string; path: string; operation: Operation & { 'x-permission'?: string } }[];
  const targets = new Map<string, Inputs>();

  /** Creates a finished run, request and rolling update, so that an allowed call changes nothing. */
  async function createTargets(cluster: string): Promise<Inputs> {
    const post = async (route: string, body?: object) => {
      const reply = await service.asRoot('POST', route, body);
      assert.ok(reply.status < 300, `${route}: ${reply.text}`);
      return reply.json();
    };
    const { vmid, node, kind } = service.unmanagedVms(cluster)[0] ?? assert.fail();
    const run_uuid = `run-${cluster}`;
    await post('/operate', {
      cluster,
      run_uuid,
      steps: [{ verb: 'snapshot', vmid, options: { name: 'before' } }],
    });
    await service.opened.waitForRuns();
    const run = await service.opened.writeServices?.store.runs.find(run_uuid);
    const { id: requestId } = await post('/intent/deletion-requests', { cluster, vmid, node, kind });
    await post(`/intent/deletion-requests/${requestId}/reject`, { reason: 'not needed' });
    const { preview_id, shutdown_vmids } = await post('/rolling-updates/preview', {
      cluster,
      mode: 'reboot',
    });
    await post('/rolling-updates', { cluster, run_uuid, preview_id, allow_shutdown: shutdown_vmids });
    await post(`/rolling-updates/${run_uuid}/cancel`);
    await eventually(
      () => service.asRoot('GET', '/rolling-updates?active=true'),
      ({ text }) => !text.includes(run_uuid),
    );
    const diffs = [{ op: 'delete', kind: 'qemu', payload: { vmid: 9_999, node } }];
    return {
      cluster,
      run_uuid,
      requestId,
      diffs,
      upid: run?.items[0]?.upid,
      keyId: 'abcdefabcdef',
      name: 'absent',
    };
  }

  before(async () => {
    netbox = await startStandIn();
    service = await startSignInService({ netbox: { url: netbox.url, token: netbox.token } });
    for (const cluster of clusters) targets.set(cluster, await createTargets(cluster));
    const { paths } = (await service.asRoot('GET', '/openapi.json')).json<{
      paths: Record<string, Record<string, Operation>>;
    }>();
    operations = Object.entries(paths)
      .flatMap(([path, methods]) =>
        Object.entries(methods).map(([name, operation]) => ({ method: name.toUpperCase(), path, operation })),
      )
      .filter(({ operation }) => operation.security.length > 0);
  });
  after(async () => {
    await service.stop();
    await netbox.stop();
  });

  async function send(headers: Record<string, string>, method: string, url: string, body?: object) {
    const reply = await fetch(`${service.url}${url}`, {
      method,
      headers,
      body: JSON.stringify(body) ?? null,
    });
    const isStream = reply.headers.get('content-type')?.includes('event-stream');
    if (isStream) await reply.body?.cancel();
    return { status: reply.status, text: isStream ? '' : await reply.text() };
  }

  function buildRequest({ method, path, operation }: (typeof operations)[number], cluster: string) {
    // A route that accepts one of several permissions checks them after its body.
    const hasOneOf = 'x-permission-one-of' in operation;
    if (
      (operation['x-cluster-scope'] === 'fleet' && !hasOneOf) ||
      operation['x-permission'] === 'netbox_plugin'
    )
      return { url: path.replace(/\{\w+\}/g, '1'), body: undefined };
    const target = { ...targets.get(cluster), ...(path.startsWith('/proxmox/') ? { verb: 'start' } : {}) };
    const { url, body } = requestFor(path, operation, target, 'cluster', { vmid: 9_999, node: 'absent' });
    if (method === 'PATCH') return { url, body: { endpoints: [{ cluster, allow_writes: true }] } };
    return { url, body: path === '/intent/apply' ? { ...body, diffs: targets.get(cluster)?.diffs } : body };
  }

  async function findMismatches(headers: Record<string, string>, expected: Expected): Promise<string[]> {
    const mismatches: string[] = [];
    for (const entry of operations) {
      const { method, path, operation } = entry;
      const title = `${method} ${path}`;
      const allowed =
        operation['x-permission'] === 'netbox_plugin'
          ? []
          : (documented.find(([pattern]) => pattern.test(title))?.[1] ?? assert.fail(title));
      const namesCluster =
        new Set(clusters.map((name) => JSON.stringify(buildRequest(entry, name)))).size > 1;
      for (const cluster of namesCluster ? clusters : (['ours'] as const)) {
        const role = expected[operation['x-cluster-scope'] === 'fleet' ? 'fleet' : cluster];
        const { url, body } = buildRequest(entry, cluster);
        const { status, text } = await send(
          headers,
          method,
          url,
          body && 'run_uuid' in body ? { ...body, run_uuid: randomUUID() } : body,
        );
        const isHidden = (role === undefined && status === 404) || (method === 'PATCH' && status === 422);
        const isAllowed = role !== undefined && allowed.includes(role);
        const leaks = expected.zebra === undefined && cluster === 'ours' && text.includes('zebra');
        if (isAllowed === (status === 403 || isHidden) || status === 401 || status === 500 || leaks)
          mismatches.push(`${title} in ${cluster}: ${status} ${text.slice(0, 150)}`);
      }
    }
    return mismatches;
  }

  for (const role of roles) {
    for (const limit of [undefined, ['ours']])
      it(`${role} of ${limit ?? 'all clusters'}, by key, by key session and by single sign-on`, async () => {
        // Not root, whose requests such a key could not approve.
        const issuer = await service.signIn('ada', ['administrator']);
        const created = await issuer.request('POST', '/auth/keys', {
          actor: 'eva',
          roles: [role],
          clusters: limit,
        });
        const key = String(created.json().raw_key);
        const browsers = [
          await service.signInWithKey(key),
          await service.signIn(randomUUID(), [limit ? `${role}@ours` : role]),
        ];
        const all = [{ 'x-proxbox-api-key': key }, ...browsers.map((browser) => browser.headers)];
        // In a sample, each role still meets two kinds of credentials.
        for (const headers of sampleOf(all, all.length, roles.indexOf(role) + (limit?.length ?? 0)))
          assert.deepEqual(
            await findMismatches(headers, limit ? { ours: role } : { ours: role, zebra: role, fleet: role }),
            [],
          );
      });

    if (role !== 'viewer')
      for (const group of sampleOf(['viewer', 'viewer@zebra'], 2, roles.indexOf(role)))
        it(`${role} of one cluster who is also in the group ${group}`, async () => {
          const { headers } = await service.signIn(randomUUID(), [`${role}@ours`, group]);
          const fleet: Expected = group === 'viewer' ? { fleet: 'viewer' } : {};
          assert.deepEqual(await findMismatches(headers, { ours: role, zebra: 'viewer', ...fleet }), []);
        });
  }

  it('refuses a cookie without the request header, or from another origin', async () => {
    const { headers } = await service.signIn('ada', ['administrator']);
    for (const { method, path } of [...operations, { method: 'POST', path: '/auth/sign-out' }])
      for (const sent of [{ cookie: headers.cookie }, { ...headers, origin: 'http://127.0.0.1:1' }])
        assert.equal((await send(sent, method, path.replace(/\{\w+\}/g, '1'))).status, 403, path);
  });
});
