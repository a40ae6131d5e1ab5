import assert from 'node:assert/strict';
import type { ClusterList } from '../../../../src/aggregator/collect/collector.ts';
import { apiErrorMessages } from '../../../../src/aggregator/serve/apiErrorMessages.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { settle } from '../../../support/fakeClock.ts';
import { FakeReader, failed, fleetError, read } from './fakeCollector.ts';
import { startTestServer } from './harness.ts';

type Row = Record<string, unknown>;
const never = new Promise<never>(() => undefined);

/** Lets in-flight requests run until they wait for the clock. */
async function reachWait(): Promise<void> {
  for (let turn = 0; turn < 10; turn += 1) {
    await new Promise((resolve) => setImmediate(resolve));
    await settle();
  }
}

function lab(): FakeReader {
  return new FakeReader('lab', {
    haStatus: read(
      { id: 'quorum', type: 'quorum', node: 'pve1', status: 'OK', quorate: 1 },
      {
        id: 'service:vm:100',
        type: 'service',
        sid: 'vm:100',
        node: 'pve1',
        crm_state: 'started',
        status: 's',
      },
    ),
    haResources: read(
      { sid: 'vm:100', type: 'vm', state: 'started', max_restart: 0, group: 'a' },
      { sid: 'ct:200', type: 'ct', state: 'stopped' },
    ),
    haGroups: read({ group: 'a', type: 'group', nodes: 'pve1:2,pve2' }),
    haRules: { state: 'unsupported' },
  });
}

describe('proxbox-api HA routes', () => {
  it('returns the rows of all clusters in configuration order', async () => {
    const other = new FakeReader('edge', { haStatus: read({ id: 'quorum', type: 'quorum', quorate: 0 }) });
    const { request: ask } = startTestServer([lab(), other]);
    const { body } = await ask('/proxmox/cluster/ha/status');
    assert.deepEqual(
      (body as Row[]).map((row) => [row.cluster_name, row.id, row.quorate]),
      [
        ['lab', 'quorum', true],
        ['lab', 'service:vm:100', null],
        ['edge', 'quorum', false],
      ],
    );
  });

  it('appends an error row to an incomplete status', async () => {
    const status = lab().results.haStatus;
    assert.ok(status !== undefined && 'rows' in status);
    const entries = new FakeReader('entries', { haStatus: { ...status, malformed: 2 } });
    const rows = new FakeReader('rows', { haStatus: read(...status.rows, { type: 7, sid: 'vm:101' }) });
    const { body } = await startTestServer([entries, rows, lab()]).request('/proxmox/cluster/ha/status');
    assert.deepEqual(
      (body as Row[]).flatMap((row) => (row.type === null ? [[row.cluster_name, row.status]] : [])),
      [
        ['entries', `error: ${apiErrorMessages.malformedEntries({ count: 2 })}`],
        ['rows', null],
        ['rows', `error: ${apiErrorMessages.rowsWithoutId({ field: 'type' })}`],
      ],
    );
  });

  it('uses the Proxmox cluster name', async () => {
    const reader = lab();
    reader.pveName = 'pve-lab';
    const { request: ask } = startTestServer([reader]);
    const { body } = await ask('/proxmox/cluster/ha/groups');
    assert.equal((body as Row[])[0]?.cluster_name, 'pve-lab');
  });

  it('merges runtime state by resource ID within each cluster', async () => {
    const twin = new FakeReader('twin', { haResources: read({ sid: 'vm:100', type: 'vm' }) });
    const { request: ask } = startTestServer([lab(), twin]);
    const { body } = await ask('/proxmox/cluster/ha/resources');
    assert.deepEqual(
      (body as Row[]).map((row) => [row.cluster_name, row.sid, row.node, row.crm_state, row.max_restart]),
      [
        ['lab', 'vm:100', 'pve1', 'started', 0],
        ['lab', 'ct:200', null, null, null],
        ['twin', 'vm:100', null, null, null],
      ],
    );
  });

  it('returns resources without runtime state, and an error, if only the status failed', async () => {
    const reader = lab();
    reader.results.haStatus = failed('no route');
    const { request: ask } = startTestServer([reader]);
    const { body } = await ask('/proxmox/cluster/ha/summary');
    const summary = body as Record<string, Row[]>;
    assert.deepEqual(Object.keys(summary), ['status', 'groups', 'resources', 'rules', 'errors']);
    assert.deepEqual(
      summary.status?.map((row) => row.status),
      ['error: no route'],
    );
    assert.deepEqual(
      summary.resources?.map((row) => [row.sid, row.crm_state]),
      [
        ['vm:100', null],
        ['ct:200', null],
      ],
    );
    assert.deepEqual(summary.errors, [{ cluster_name: 'lab', section: 'status', message: 'no route' }]);
  });

  it('reads each list once per cluster for the summary', async () => {
    const reader = lab();
    const { request: ask } = startTestServer([reader]);
    await ask('/proxmox/cluster/ha/summary');
    assert.deepEqual([...reader.calls].sort(), ['haGroups', 'haResources', 'haRules', 'haStatus']);
  });

  it('treats the unused HA model as empty, not as an error', async () => {
    const reader = lab();
    reader.results.haGroups = { state: 'movedToRules' };
    const { request: ask } = startTestServer([reader]);
    const summary = (await ask('/proxmox/cluster/ha/summary')).body as Record<string, Row[]>;
    assert.deepEqual(summary.groups, []);
    assert.deepEqual(summary.rules, []);
    assert.deepEqual(summary.errors, []);
    const single = await ask('/proxmox/cluster/ha/groups/a');
    assert.equal(single.status, 200);
    assert.equal(single.body, null);
  });

  const sections: [ClusterList, string, string][] = [
    ['haResources', '/proxmox/cluster/ha/resources', 'resources'],
    ['haGroups', '/proxmox/cluster/ha/groups', 'groups'],
    ['haRules', '/proxmox/cluster/ha/rules', 'rules'],
  ];
  for (const [list, path, section] of sections) {
    it(`omits a cluster whose ${section} failed and keeps the others`, async () => {
      const broken = lab();
      broken.results[list] = failed('boom');
      const healthy = new FakeReader('edge', { [list]: read({ sid: 'vm:1', group: 'g', rule: 'r' }) });
      const { request: ask } = startTestServer([broken, healthy]);
      const { status, body } = await ask(path);
      assert.equal(status, 200);
      assert.deepEqual(
        (body as Row[]).map((row) => row.cluster_name),
        ['edge'],
      );
      const summary = (await ask('/proxmox/cluster/ha/summary')).body as Record<string, Row[]>;
      assert.deepEqual(summary.errors, [{ cluster_name: 'lab', section, message: 'boom' }]);
    });
  }

  it('lists the sections with malformed rows in the summary', async () => {
    const reader = lab();
    reader.results.haResources = { state: 'read', rows: [{ sid: 'vm:100' }], malformed: 1 };
    reader.results.haRules = read({ rule: 'a' }, { rule: 5 });
    const { request: ask } = startTestServer([reader]);
    const summary = (await ask('/proxmox/cluster/ha/summary')).body as Record<string, Row[]>;
    assert.deepEqual(
      summary.errors?.map((row) => [row.section, row.message]),
      [
        ['resources', apiErrorMessages.malformedEntries({ count: 1 })],
        ['rules', apiErrorMessages.rowsWithoutId({ field: 'rule' })],
      ],
    );
    assert.equal(summary.resources?.length, 1);
  });

  it('returns empty lists without clusters', async () => {
    const { request: ask } = startTestServer([]);
    for (const path of ['status', 'resources', 'groups', 'rules']) {
      assert.deepEqual((await ask(`/proxmox/cluster/ha/${path}`)).body, []);
    }
    assert.deepEqual((await ask('/proxmox/cluster/ha/summary')).body, {
      status: [],
      groups: [],
      resources: [],
      rules: [],
      errors: [],
    });
    assert.equal((await ask('/proxmox/cluster/ha/resources/by-vm/100')).text, 'null');
    assert.equal((await ask('/proxmox/cluster/ha/groups/a')).text, 'null');
  });

  describe('by-vm', () => {
    const byVm = '/proxmox/cluster/ha/resources/by-vm';
    const managed = (key: string, ...sids: string[]): FakeReader =>
      new FakeReader(key, {
        haResources: read(...sids.map((sid) => ({ sid, type: sid.slice(0, 2) }))),
        haStatus: read(...sids.map((sid) => ({ sid, type: 'service', node: `${key}-node` }))),
      });
    const broken = (key: string): FakeReader =>
      new FakeReader(key, { haResources: failed('connection refused') });

    it('finds a VM with its runtime state', async () => {
      const { request: ask } = startTestServer([managed('a', 'vm:100')]);
      const row = (await ask(`${byVm}/100`)).body as Row;
      assert.deepEqual([row.sid, row.node], ['vm:100', 'a-node']);
    });

    it('finds a container, but prefers a VM with the same ID', async () => {
      const { request: ask } = startTestServer([managed('a', 'ct:7'), managed('b', 'ct:100', 'vm:100')]);
      assert.equal(((await ask(`${byVm}/7`)).body as Row).sid, 'ct:7');
      assert.equal(((await ask(`${byVm}/100`)).body as Row).sid, 'vm:100');
    });

    it('uses the first configured cluster if several have the ID', async () => {
      const { request: ask } = startTestServer([managed('a', 'ct:100'), managed('b', 'vm:100')]);
      assert.equal(((await ask(`${byVm}/100`)).body as Row).cluster_name, 'a');
    });

    it('returns null for an unmanaged guest if all clusters responded', async () => {
      const { request: ask } = startTestServer([managed('a', 'vm:1'), managed('b')]);
      const reply = await ask(`${byVm}/100`);
      assert.equal(reply.status, 200);
      assert.equal(reply.text, 'null');
    });

    it('finds the guest on a healthy cluster while another one is down, in either order', async () => {
      for (const readers of [
        [broken('down'), managed('up', 'vm:100')],
        [managed('up', 'vm:100'), broken('down')],
      ]) {
        const { request: ask } = startTestServer(readers);
        assert.equal(((await ask(`${byVm}/100`)).body as Row).cluster_name, 'up');
      }
    });

    it('returns 502 instead of null if an unreachable cluster may have the guest', async () => {
      const { request: ask } = startTestServer([managed('up', 'vm:1'), broken('down')]);
      const reply = await ask(`${byVm}/100`);
      assert.equal(reply.status, 502);
      assert.deepEqual(reply.body, {
        message: apiErrorMessages.clustersUnreachable({ clusters: 'down' }),
        detail: 'down: connection refused',
        python_exception: null,
      });
    });

    it('returns 502 if a cluster sends rows without a valid ID', async () => {
      const garbled = new FakeReader('garbled', { haResources: read({ sid: 'vm:1' }, { sid: 7 }) });
      const { request: ask } = startTestServer([garbled]);
      assert.equal((await ask(`${byVm}/1`)).status, 200);
      const reply = await ask(`${byVm}/100`);
      assert.equal(reply.status, 502);
      assert.equal(
        (reply.body as Row).detail,
        `garbled: ${apiErrorMessages.rowsWithoutId({ field: 'sid' })}`,
      );
    });

    it('returns 502 if a malformed entry may have been the guest', async () => {
      const rows = [{ sid: 'vm:1', type: 'vm' }];
      const { request: ask } = startTestServer([
        new FakeReader('garbled', { haResources: { state: 'read', rows, malformed: 2 } }),
      ]);
      assert.equal(((await ask(`${byVm}/1`)).body as Row).sid, 'vm:1');
      const reply = await ask(`${byVm}/100`);
      assert.equal(reply.status, 502);
      assert.equal((reply.body as Row).detail, `garbled: ${apiErrorMessages.malformedEntries({ count: 2 })}`);
    });

    it('queries only the selected clusters', async () => {
      const { request: ask } = startTestServer([managed('up', 'vm:1'), broken('down')]);
      assert.equal((await ask(`${byVm}/100?name=up`)).text, 'null');
      assert.equal((await ask(`${byVm}/100?name=down`)).status, 502);
    });

    it('returns the row if only the status of its cluster failed', async () => {
      const reader = managed('a', 'vm:100');
      reader.results.haStatus = failed('boom');
      const { request: ask } = startTestServer([reader]);
      const row = (await ask(`${byVm}/100`)).body as Row;
      assert.deepEqual([row.sid, row.node], ['vm:100', null]);
    });

    it('does not wait for later clusters once an earlier one has the guest', async () => {
      const slow = new FakeReader('slow', { haResources: never });
      const { request: ask } = startTestServer([managed('a', 'vm:100'), slow]);
      assert.equal(((await ask(`${byVm}/100`)).body as Row).cluster_name, 'a');
    });

    it('returns null for integers outside the VMID range', async () => {
      const { request: ask } = startTestServer([managed('a', 'vm:1')]);
      for (const number of ['0', '-1', '1000000000']) {
        const reply = await ask(`${byVm}/${number}`);
        assert.deepEqual([reply.status, reply.text], [200, 'null'], number);
      }
    });

    for (const bad of ['abc', '1e2', '0x10', '--1', '1.5', '%20']) {
      it(`rejects the ID ${bad} with 422`, async () => {
        const { request: ask } = startTestServer([]);
        const reply = await ask(`${byVm}/${bad}`);
        assert.equal(reply.status, 422);
        const [finding] = (reply.body as { detail: Row[] }).detail;
        assert.deepEqual(Object.keys(finding ?? {}), ['type', 'loc', 'msg']);
        assert.deepEqual(finding?.loc, ['path', 'vmid']);
      });
    }
  });

  describe('single group', () => {
    it('returns the group of the first cluster that has it, or null', async () => {
      const { request: ask } = startTestServer([new FakeReader('edge'), lab()]);
      assert.equal(((await ask('/proxmox/cluster/ha/groups/a')).body as Row).cluster_name, 'lab');
      assert.equal((await ask('/proxmox/cluster/ha/groups/b')).text, 'null');
    });

    it('returns 502 if an unreachable cluster may have it', async () => {
      const { request: ask } = startTestServer([lab(), new FakeReader('down', { haGroups: failed('x') })]);
      assert.equal((await ask('/proxmox/cluster/ha/groups/b')).status, 502);
    });
  });

  describe('slow clusters', () => {
    it('waits one second after the first response, then returns an error row', async () => {
      const hanging = new FakeReader('hanging', { haStatus: never });
      const { request: ask, clock } = startTestServer([hanging, lab()]);
      const pending = ask('/proxmox/cluster/ha/status');
      await reachWait();
      await clock.advance(1_000);
      const rows = (await pending).body as Row[];
      assert.deepEqual(
        rows.map((row) => [row.cluster_name, row.status]),
        [
          ['hanging', `error: ${apiErrorMessages.noResponseYet({ milliseconds: 1_000 })}`],
          ['lab', 'OK'],
          ['lab', 's'],
        ],
      );
    });

    it('waits longer for a cluster that is typically slow', async () => {
      const wan = new FakeReader('wan');
      wan.listTiming = { typicalMs: 1_500, slowFailure: null, inFlightMs: null };
      let answer: (value: ReturnType<typeof read>) => void = () => undefined;
      wan.results.haStatus = new Promise((resolve) => {
        answer = resolve;
      });
      const { request: ask, clock } = startTestServer([wan, lab()]);
      const pending = ask('/proxmox/cluster/ha/status');
      await reachWait();
      await clock.advance(2_500);
      answer(read({ id: 'quorum', type: 'quorum', status: 'OK' }));
      const rows = (await pending).body as Row[];
      assert.deepEqual(
        rows.map((row) => [row.cluster_name, row.status]),
        [
          ['wan', 'OK'],
          ['lab', 'OK'],
          ['lab', 's'],
        ],
      );
    });

    it('waits 400ms for a fast cluster, including the time already in flight', async () => {
      const hanging = new FakeReader('hanging', { haStatus: never });
      const { request: ask, clock } = startTestServer([hanging, lab()]);
      for (const [waitedMs, leftMs] of [
        [0, 400],
        [300, 100],
        [2_000, 0],
      ] as const) {
        const inFlightMs = waitedMs === 0 ? null : waitedMs;
        hanging.listTiming = { typicalMs: 20, slowFailure: null, inFlightMs };
        const pending = ask('/proxmox/cluster/ha/status');
        await reachWait();
        await clock.advance(leftMs);
        const rows = (await pending).body as Row[];
        const openMs = waitedMs + leftMs;
        assert.deepEqual(
          [rows.length, rows[0]?.status],
          [3, `error: ${apiErrorMessages.noResponseYet({ milliseconds: openMs })}`],
        );
      }
    });

    it('does not wait for the retry of a slow failure', async () => {
      const hanging = new FakeReader('hanging', { haStatus: never });
      const slowFailure = fleetError('no answer within 5000 ms');
      hanging.listTiming = { typicalMs: 20, slowFailure, inFlightMs: null };
      const { request: ask, clock } = startTestServer([hanging, lab()]);
      const rows = (await ask('/proxmox/cluster/ha/status')).body as Row[];
      assert.equal(rows[0]?.status, 'error: no answer within 5000 ms');
      assert.deepEqual(hanging.calls, ['haStatus']);
      assert.equal(clock.pendingTimers, 0);
    });

    it('waits for that retry if no other cluster is selected', async () => {
      const back = new FakeReader('back', { haStatus: read({ id: 'quorum', type: 'quorum', status: 'OK' }) });
      back.listTiming = { typicalMs: 20, slowFailure: fleetError('was away'), inFlightMs: null };
      const { request: ask } = startTestServer([back, lab()]);
      const rows = (await ask('/proxmox/cluster/ha/status?name=back')).body as Row[];
      assert.deepEqual(
        rows.map((row) => row.status),
        ['OK'],
      );
    });

    it('does not cut a slow cluster short because another one failed', async () => {
      let answer: (value: ReturnType<typeof read>) => void = () => undefined;
      const slow = new FakeReader('slow', {
        haStatus: new Promise((resolve) => {
          answer = resolve;
        }),
      });
      const { request: ask, clock } = startTestServer([
        new FakeReader('down', { haStatus: failed('refused') }),
        slow,
      ]);
      const pending = ask('/proxmox/cluster/ha/status');
      await reachWait();
      await clock.advance(4_000);
      answer(read({ id: 'quorum', type: 'quorum', status: 'OK' }));
      const rows = (await pending).body as Row[];
      assert.deepEqual(
        rows.map((row) => row.status),
        ['error: refused', 'OK'],
      );
    });

    it('times out on a single cluster before callers do', async () => {
      const { request: ask, clock } = startTestServer([new FakeReader('hanging', { haStatus: never })]);
      const pending = ask('/proxmox/cluster/ha/status');
      await reachWait();
      await clock.advance(9_000);
      const rows = (await pending).body as Row[];
      assert.equal(rows[0]?.status, `error: ${apiErrorMessages.noResponseYet({ milliseconds: 9_000 })}`);
    });

    it('returns the rows of a cluster as soon as it recovers', async () => {
      const back = new FakeReader('back', { haStatus: failed('connection refused') });
      const { request: ask } = startTestServer([back, lab()]);
      const first = (await ask('/proxmox/cluster/ha/status')).body as Row[];
      assert.equal(first[0]?.status, 'error: connection refused');
      back.results.haStatus = read({ id: 'quorum', type: 'quorum', status: 'OK' });
      const second = (await ask('/proxmox/cluster/ha/status')).body as Row[];
      assert.equal(second[0]?.status, 'OK');
    });

    it('returns the known failure after 400ms if all clusters stay unresponsive', async () => {
      const hanging = new FakeReader('hanging', { haStatus: never });
      hanging.pveName = 'never';
      const slowFailure = fleetError('no answer within 5000 ms');
      hanging.listTiming = { typicalMs: 20, slowFailure, inFlightMs: null };
      const { request: ask, clock } = startTestServer([hanging]);
      const pending = ask('/proxmox/cluster/ha/status');
      await reachWait();
      await clock.advance(400);
      const rows = (await pending).body as Row[];
      assert.deepEqual(
        rows.map((row) => [row.cluster_name, row.status]),
        [['hanging', 'error: no answer within 5000 ms']],
      );
      assert.equal(clock.pendingTimers, 0);
    });

    it('logs a warning only when a failure starts', async () => {
      const down = new FakeReader('down', { haStatus: failed('refused') });
      let warnings = 0;
      const { request: ask } = startTestServer([down], {
        logger: {
          ...nullLogger,
          warn: () => {
            warnings += 1;
          },
        },
      });
      await ask('/proxmox/cluster/ha/status');
      await ask('/proxmox/cluster/ha/status');
      assert.equal(warnings, 1);
      down.results.haStatus = read();
      await ask('/proxmox/cluster/ha/status');
      down.results.haStatus = failed('refused');
      await ask('/proxmox/cluster/ha/status');
      assert.equal(warnings, 2);
    });

    it('keeps the lists that a slow cluster has already returned', async () => {
      const half = lab();
      half.results.haRules = never;
      const { request: ask, clock } = startTestServer([half, new FakeReader('edge')]);
      const pending = ask('/proxmox/cluster/ha/summary');
      await reachWait();
      await clock.advance(1_000);
      const summary = (await pending).body as Record<string, Row[]>;
      assert.equal(summary.resources?.length, 2);
      assert.deepEqual(
        summary.errors?.map((error) => [error.cluster_name, error.section]),
        [['lab', 'rules']],
      );
    });

    it('leaves no timer behind', async () => {
      const { request: ask, clock } = startTestServer([lab(), new FakeReader('edge')]);
      await ask('/proxmox/cluster/ha/summary');
      assert.equal(clock.pendingTimers, 0);
    });
  });
});
