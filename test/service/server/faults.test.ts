import assert from 'node:assert/strict';
import { haSummarySchema } from '../../../src/contract/wire/ha.ts';
import type { Fault, FaultKind } from '../../../src/simulator/faults/fault.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { eventually, type Service, startService } from '../harness.ts';

type Row = Record<string, unknown>;
type Summary = Record<'status' | 'groups' | 'resources' | 'rules' | 'errors', Row[]>;

const sections = ['status', 'groups', 'resources', 'rules'] as const;

/** Returns the parts of a summary that stay the same while a cluster is idle. */
function shapeOf(summary: Summary, cluster: string): unknown {
  return Object.fromEntries(
    sections.map((section) => [
      section,
      summary[section]
        .filter((row) => row.cluster_name === cluster)
        .map((row) => [row.id ?? null, row.sid ?? null, row.group ?? null, row.rule ?? null, row.type])
        .sort(),
    ]),
  );
}

const summaryPath = '/proxmox/cluster/ha/summary';

describe('a failing cluster', () => {
  let service: Service;
  let baseline: Summary;

  async function summary(): Promise<{ readonly body: Summary }> {
    const { status, body } = await service.request(summaryPath, { bypassCache: true });
    assert.equal(status, 200);
    return { body: body as Summary };
  }

  before(async () => {
    service = await startService();
    // On a busy machine, opening all sockets at once may exceed the timeout.
    baseline = (await eventually(summary, ({ body }) => body.errors.length === 0)).body;
  });
  after(() => service.stop());

  it('has rows and no errors before any fault', () => {
    assert.deepEqual(baseline.errors, []);
    for (const cluster of ['lab', 'prod', 'edge-01']) {
      assert.ok(
        baseline.status.some((row) => row.cluster_name === cluster && row.id === 'quorum'),
        cluster,
      );
    }
    assert.ok(baseline.groups.some((row) => row.cluster_name === 'lab'));
    assert.ok(baseline.rules.some((row) => row.cluster_name === 'prod'));
  });

  const faults: readonly [FaultKind, Partial<Fault>][] = [
    ['down', {}],
    ['refuse', {}],
    ['hang', {}],
    ['slow', { delayMs: 30_000 }],
    ['500', {}],
    ['401', {}],
    ['brokenJson', {}],
    ['halfBody', {}],
    ['html', {}],
  ];
  for (const [kind, extra] of faults) {
    it(`reports the fault ${kind} without affecting the others, and recovers`, async () => {
      await service.fault('prod', { kind, ...extra });
      // The first request encounters the fault, and the second already knows about it.
      for (let count = 0; count < 2; count++) {
        const { body } = await summary();
        for (const healthy of ['lab', 'edge-01']) {
          assert.deepEqual(shapeOf(body, healthy), shapeOf(baseline, healthy), `${healthy} during ${kind}`);
        }
        const rows = body.status.filter((row) => row.cluster_name === 'prod');
        assert.equal(rows.length, 1);
        assert.match(String(rows[0]?.status), /^error: ./);
        assert.equal(rows[0]?.quorate, null);
        assert.ok(body.errors.some((row) => row.cluster_name === 'prod' && row.section === 'status'));
      }
      const unknown = await service.request('/proxmox/cluster/ha/resources/by-vm/999999');
      assert.equal(unknown.status, 502);
      assert.match(unknown.text, /prod/);

      await service.fault('prod', { kind: 'none' });
      assert.deepEqual((await service.request('/fleet/refresh?cluster=prod', { method: 'POST' })).body, {
        refreshed: ['prod'],
      });
      const recovered = (await summary()).body;
      assert.deepEqual(shapeOf(recovered, 'prod'), shapeOf(baseline, 'prod'));
      assert.deepEqual(recovered.errors, []);
      const absent = await service.request('/proxmox/cluster/ha/resources/by-vm/999999');
      assert.deepEqual([absent.status, absent.text], [200, 'null']);
    });
  }

  for (const kind of ['down', 'refuse', '401', '500', 'brokenJson'] as const) {
    it(`recovers from the fault ${kind} on the next request, without a refresh`, async () => {
      await service.fault('prod', { kind });
      await summary();
      await summary();
      await service.fault('prod', { kind: 'none' });
      // Proxmox takes three seconds to reject a credential, so the earlier requests are still in flight.
      const { body } =
        kind === '401'
          ? await eventually(summary, (reply) => reply.body.errors.length === 0)
          : await summary();
      assert.deepEqual(shapeOf(body, 'prod'), shapeOf(baseline, 'prod'));
      assert.deepEqual(body.errors, []);
    });
  }

  it('is reported to clients that use the cache', async () => {
    const asked = async () => {
      const { status, body } = await service.request(summaryPath);
      assert.equal(status, 200);
      return (body as Summary).errors.some((row) => row.cluster_name === 'prod');
    };
    assert.equal(await asked(), false);
    await service.fault('prod', { kind: 'hang' });
    await eventually(asked, (isFailing) => isFailing);
    await service.fault('prod', { kind: 'none' });
    await eventually(asked, (isFailing) => !isFailing);
  });

  it('that sends wrong types still yields valid rows, and never "not managed"', async () => {
    const managed = baseline.resources.find((row) => row.cluster_name === 'prod');
    const vmid = String(managed?.sid).split(':')[1];
    await service.fault('prod', { kind: 'wrongTypes' });
    const { body } = await summary();
    assert.deepEqual(parseResponse(haSummarySchema, body), body);
    for (const healthy of ['lab', 'edge-01']) {
      assert.deepEqual(shapeOf(body, healthy), shapeOf(baseline, healthy));
    }
    assert.equal((await service.request(`/proxmox/cluster/ha/resources/by-vm/${vmid}`)).status, 502);
    for (const path of [
      '/proxmox/cluster/status',
      '/proxmox/cluster/resources',
      '/proxmox/nodes/',
      '/fleet',
    ]) {
      assert.equal((await service.request(path)).status, 200, path);
    }
    await service.fault('prod', { kind: 'none' });
    await service.request('/fleet/refresh?cluster=prod', { method: 'POST' });
    assert.deepEqual((await summary()).body.errors, []);
  });

  for (const kind of ['500', '401', 'brokenJson', 'html', 'halfBody', 'hang'] as const) {
    it(`loses only the list that fails with ${kind}`, async () => {
      await service.fault('prod', { kind, path: '/cluster/ha/rules' });
      assert.equal((await service.request('/proxmox/cluster/ha/rules')).status, 200);
      const { body } = await summary();
      assert.deepEqual(
        body.errors.map((row) => [row.cluster_name, row.section]),
        [['prod', 'rules']],
      );
      assert.ok(body.resources.some((row) => row.cluster_name === 'prod'));
      const status = (await service.request('/proxmox/cluster/status')).body as Row[];
      assert.equal(status.find((row) => row.name === 'prod')?.error, null);
      await service.fault('prod', { kind: 'none' });
      await service.request('/fleet/refresh?cluster=prod', { method: 'POST' });
    });
  }

  it('gets an error row in the cluster and node routes', async () => {
    await service.fault('prod', { kind: 'refuse' });
    await service.request('/fleet/refresh?cluster=prod', { method: 'POST' });
    const status = (await service.request('/proxmox/cluster/status')).body as Row[];
    assert.deepEqual(
      status.map((row) => [row.name, row.error === null, row.quorate]),
      [
        ['lab', true, true],
        ['prod', false, null],
        ['edge-01', true, true],
      ],
    );
    const resources = (await service.request('/proxmox/cluster/resources?type=node')).body as Record<
      string,
      Row[]
    >[];
    assert.equal(resources.length, 3);
    assert.match(String(resources[1]?.prod?.[0]?.status), /^error: /);
    const nodes = (await service.request('/proxmox/nodes/')).body as Record<string, Row>[];
    assert.ok(nodes.filter((entry) => 'lab' in entry).length === 3);
    await service.fault('prod', { kind: 'none' });
    await service.request('/fleet/refresh?cluster=prod', { method: 'POST' });
  });

  it('keeps its last known records in the fleet, along with the error', async () => {
    await service.request('/fleet/refresh', { method: 'POST' });
    const before = (await service.request('/fleet')).body as Record<string, Row[]>;
    await service.fault('prod', { kind: 'down' });
    await service.request('/fleet/refresh?cluster=prod', { method: 'POST' });
    const during = (await service.request('/fleet')).body as Record<string, Row[]>;
    const guests = (fleet: Record<string, Row[]>): number =>
      fleet.guests?.filter((guest) => guest.cluster === 'prod').length ?? 0;
    assert.ok(guests(before) > 0);
    assert.equal(guests(during), guests(before));
    const cluster = during.clusters?.find((row) => row.key === 'prod') as { freshness: { error: unknown } };
    assert.notEqual(cluster.freshness.error, null);
    await service.fault('prod', { kind: 'none' });
    await service.request('/fleet/refresh?cluster=prod', { method: 'POST' });
    const after = (await service.request('/fleet')).body as Record<string, Row[]>;
    const healed = after.clusters?.find((row) => row.key === 'prod') as { freshness: { error: unknown } };
    assert.equal(healed.freshness.error, null);
  });
});
