import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { type FleetErrorCode, fleetErrorCodeSchema } from '../../../../src/contract/model/fleetError.ts';
import type { Banner, Cell, TableRow } from '../../../../src/contract/panels.ts';
import { everyCluster } from '../../../../src/domain/fleet/clusterNames.ts';
import type { ModelConnection } from '../../../../src/domain/fleet/fleetModel.ts';
import { isRefusal } from '../../../../src/domain/states/freshnessStates.ts';
import { stateView } from '../../../../src/domain/states/states.ts';
import {
  buildCluster,
  buildError,
  buildFencing,
  buildFleet,
  buildGroup,
  buildGuest,
  buildLostNode,
  buildLrm,
  buildNode,
  buildResource,
  buildRule,
  builtAtMs,
  type ClusterOverrides,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { type HaStatusChange, ShownHaStatus, type WholeHaStatus } from '../../../support/shownHaStatus.ts';
import { type ModelBench, only, openModel } from '../support.ts';

const prod = 'cluster:demo.prod';

function page(
  records: Partial<FleetRecords>,
  selected = prod,
  over: Partial<ModelConnection> = {},
): WholeHaStatus {
  const { model } = openModel({ demo: records }, over);
  return new ShownHaStatus(model, selected).whole(builtAtMs);
}

/** A banner by the end of its id, or that of an alarm by its beginning. */
function banner(model: WholeHaStatus, part: string): Banner {
  const found = model.header.banners.find(({ id }) => id.endsWith(part) || id.startsWith(`${part} `));
  assert.ok(
    found !== undefined,
    `no banner ${part} in ${model.header.banners.map(({ id }) => id).join(', ')}`,
  );
  return found;
}

const words = (found: Banner): string => [found.what, found.why, found.next].join(' ');
const cell = (row: TableRow | undefined, column: string): Cell | undefined => row?.cells[column];
const row = (model: WholeHaStatus, table: keyof WholeHaStatus['tables'], id: string): TableRow | undefined =>
  model.tables[table].rows.find((candidate) => candidate.id === id);

describe('HA status page', () => {
  it('says in one calm line that nothing is wrong with a healthy cluster', () => {
    const model = page(buildFleet());
    assert.equal(model.header.title, 'HA status of prod');
    assert.deepEqual(
      model.header.banners.map(({ tone, what, why }) => [tone, what, why]),
      [['ok', 'Nothing is failing now.', null]],
    );
    assert.equal(model.header.announcement, '');
    const [group] = model.header.cardGroups;
    assert.deepEqual(group?.mode, { label: 'Cluster', tone: 'ok' });
    assert.deepEqual(
      group?.cards.map(({ id, state }) => `${id}: ${state.label} (${state.tone})`),
      [
        'quorum: quorate 3/3 · can lose 1 (ok)',
        'survival: checking (busy)',
        'stack: armed (ok)',
        'manager: master pve1 (calm)',
        'cluster: Proxmox VE 9.1.4 (calm)',
      ],
    );
    assert.deepEqual(
      model.tables.nodes.rows.map(({ cells }) => [
        cells.node?.text,
        cells.state?.text,
        cells.lrm?.text,
        cells.ha?.text,
      ]),
      [
        ['pve1', 'online · master', 'active', '1'],
        ['pve2', 'online', 'active', '1'],
        ['pve3', 'online', 'active', '0'],
      ],
    );
  });

  it('takes no good word of an LRM whose node is lost', () => {
    const lost = { ...buildLostNode('pve2', builtAtMs), lrm: buildLrm() };
    const model = page({ ...buildFleet(), nodes: [buildNode('pve1'), lost] });
    const { text, tone } = cell(row(model, 'nodes', 'node:demo.prod/pve2'), 'lrm') ?? {};
    assert.deepEqual([text, tone], ['was active', 'unknown']);
  });

  it('reads an absent figure as unknown or not reported, and zero as zero', () => {
    const model = page({
      ...buildFleet(),
      nodes: [buildNode('pve1', { cpuRatio: null, memoryBytes: null, lrm: null })],
      resources: [buildResource(101, { maxRestart: 0, maxRelocate: null, failback: null, node: null })],
    });
    const node = row(model, 'nodes', 'node:demo.prod/pve1');
    assert.deepEqual(
      ['cpu', 'memory', 'lrm'].map((id) => cell(node, id)?.text),
      ['unknown', 'unknown', 'no report'],
    );
    const resource = row(model, 'resources', 'ha:demo.prod/vm:101');
    assert.deepEqual(
      ['restarts', 'moves', 'failback', 'node'].map((id) => cell(resource, id)?.text),
      ['0', 'not reported', 'not reported', 'unknown'],
    );
  });

  it('takes failback from the group where groups decide, and sees none without one', () => {
    const model = page({
      ...buildFleet('prod', { placementModel: 'groups' }),
      groups: [buildGroup('db', { nofailback: true })],
      resources: [
        buildResource(101, { failback: null, group: 'db' }),
        buildResource(102, { failback: null, group: null }),
      ],
    });
    const shown = (sid: string) => cell(row(model, 'resources', `ha:demo.prod/${sid}`), 'failback')?.text;
    assert.deepEqual([shown('vm:101'), shown('vm:102')], ['no', '–']);
  });

  it('says nothing about the watchdog and guests of a lost node', () => {
    const model = page({
      ...buildFleet(),
      nodes: [buildNode('pve1'), buildLostNode('pve2', builtAtMs - 42_000)],
    });
    const lost = row(model, 'nodes', 'node:demo.prod/pve2');
    assert.deepEqual(
      [cell(lost, 'watchdog')?.text, cell(lost, 'guests')?.text, lost?.tone],
      ['unknown', 'unknown', 'fail'],
    );
    assert.equal(banner(model, 'nodeLost')?.sinceMs, builtAtMs - 42_000);
    assert.match(
      words(banner(model, 'nodeLost')),
      /^pve2 lost · 1 guest down What HA does about 1 guest is being calculated\. Check power/,
    );
    assert.equal(model.header.announcement, 'pve2 lost, 1 guest down, prod.');
  });

  it('says of a node that came back that the HA manager has not seen it yet, and does not call it lost', () => {
    const model = page({
      ...buildFleet('prod', { placementModel: 'both' }),
      nodes: [buildNode('pve1'), buildNode('pve2', { haState: 'unknown' })],
    });
    const back = row(model, 'nodes', 'node:demo.prod/pve2');
    assert.deepEqual(
      [cell(back, 'state')?.text, back?.tone, cell(back, 'guests')?.text, cell(back, 'watchdog')?.text],
      ['online, the HA manager has not seen it yet', 'warn', '1', 'armed'],
    );
    assert.equal(model.header.banners.filter(({ id }) => id.includes('lost')).length, 0);
    assert.match(words(banner(model, 'movingToRules')), /because the HA manager has not seen pve2 yet/);
  });

  it('sorts trouble first, then by number', () => {
    const model = page({
      ...buildFleet(),
      resources: [buildResource(1000), buildResource(99), buildResource(500, { state: 'error' })],
    });
    assert.deepEqual(
      model.tables.resources.rows.map(({ id }) => id),
      ['ha:demo.prod/vm:500', 'ha:demo.prod/vm:99', 'ha:demo.prod/vm:1000'],
    );
    assert.deepEqual(
      model.tables.resources.rows.map(({ problem }) => problem),
      [true, false, false],
    );
  });

  it('names limits, differences and conflicts', () => {
    const model = page({
      ...buildFleet(),
      resources: [buildResource(101, { state: 'error', group: 'db' })],
      rules: [buildRule('db-apart', { errors: { resources: ['too few resources'] } })],
    });
    const resource = row(model, 'resources', 'ha:demo.prod/vm:101');
    assert.equal(cell(resource, 'limits')?.text, 'db, db-apart');
    assert.equal(cell(resource, 'wanted')?.text, 'started · differs');
    const rule = row(model, 'rules', 'rule:demo.prod/db-apart');
    assert.deepEqual(
      [cell(rule, 'state')?.text, cell(rule, 'conflict')?.text],
      ['infeasible, not applied', 'resources: too few resources'],
    );
    assert.equal(rule?.cells.strict?.text, '–', 'only a node rule can be strict');
  });

  it('marks every row as last known without quorum, except for whom the answering node reaches', () => {
    const model = page(buildFleet('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } }));
    for (const table of ['nodes', 'resources', 'rules'] as const) {
      assert.match(model.tables[table].notice ?? '', /prod: no quorum, so these rows are last known/);
      for (const { tone, cells } of model.tables[table].rows) {
        assert.equal(tone, table === 'nodes' ? 'fail' : 'unknown');
        assert.match(cells.state?.text ?? '', table === 'nodes' ? /^in the minority, online$/ : /^was /);
      }
    }
    assert.match(words(banner(model, 'quorumLost')), /no quorum 1\/3.*Restore network or power/);
    const tones = model.header.cardGroups[0]?.cards.map(({ state }) => state.tone);
    assert.deepEqual(tones, ['fail', 'unknown', 'unknown', 'unknown', 'calm']);
  });

  it('says what the loss of one node would strand, and leads to the question', () => {
    const { model } = openModel({ demo: buildFleet() });
    const card = () =>
      new ShownHaStatus(model, prod)
        .whole(builtAtMs)
        .header.cardGroups[0]?.cards.find(({ id }) => id === 'survival');
    model.setSurvival(prod, {
      ...stateView('no (pve3: 1 guest stuck)', 'warn', 'warning', 'No.', 'Ask.'),
      badge: 'pve3 strands 1',
      stranded: ['vm:109 gpu: Rule gpu-host allows only pve3.'],
    });
    assert.deepEqual(
      [card()?.state.label, card()?.facts.map(({ value }) => value), card()?.buttons?.[0]?.action],
      ['pve3 strands 1', ['vm:109 gpu: Rule gpu-host allows only pve3.'], { kind: 'whatIf', id: prod }],
    );
    const unreported = stateView('not reported', 'unknown', 'question', 'Disks of vm:103 were not read.');
    model.setSurvival(prod, { ...unreported, badge: 'failover unknown', stranded: [] });
    assert.deepEqual(
      card()?.facts.map(({ value }) => value),
      [unreported.explanation],
    );
  });

  it('has one row of headlines per cluster where it shows several', () => {
    const model = page(joinFleets(buildFleet('prod'), buildFleet('lab')), everyCluster);
    assert.deepEqual(
      model.header.cardGroups.map(({ name, cards }) => [name, cards.map(({ id }) => id).join()]),
      [
        ['lab', 'quorum,attention,survival,stack'],
        ['prod', 'quorum,attention,survival,stack'],
      ],
    );
  });

  it('begins with each lost node, lets the cluster alone warn of disarmed HA, and says nothing twice', () => {
    const model = page({
      ...buildFleet('prod', { fencing: buildFencing({ state: 'disarmed' }) }),
      nodes: [
        buildNode('pve1', { lrm: buildLrm({ state: 'disarmed' }) }),
        buildNode('pve2', { lrm: buildLrm({ state: 'disarmed' }) }),
        buildLostNode('pve3', builtAtMs),
        buildLostNode('pve4', builtAtMs),
      ],
    });
    assert.deepEqual(
      model.header.banners.map(({ what }) => what),
      [
        'pve3 lost · no guest down',
        'pve4 lost · no guest down',
        'prod: HA disarmed · no failover for 2 guests',
      ],
    );
    assert.ok(model.header.cardGroups[0]?.cards.every(({ id }) => id !== 'attention'));
  });

  it('names what hurts only later behind what is wrong now, with the way to each', () => {
    const fleet = buildFleet();
    const paused = { ...fleet, guests: [buildGuest(105, { name: 'debug-vm', status: 'paused' })] };
    const quiet = page(paused).header.banners;
    assert.deepEqual(
      quiet.map(({ what, why }) => `${what} ${why}`),
      ['Nothing is failing now. To keep in mind: debug-vm paused.'],
    );
    const lost = page({ ...paused, nodes: [buildNode('pve1'), buildLostNode('pve3', builtAtMs)] });
    assert.deepEqual(
      lost.header.banners.map(({ what }) => what),
      ['pve3 lost · no guest down', 'To keep in mind:'],
    );
    for (const [button] of [quiet[0]?.buttons ?? [], lost.header.banners[1]?.buttons ?? []])
      assert.deepEqual(button, { label: 'Open Guest', action: { kind: 'open', id: 'guest:demo.prod/105' } });
  });

  it('words empty tables by their cause', () => {
    const empty = (over: ClusterOverrides) => page({ clusters: [buildCluster('prod', over)] }).tables;
    const tables = empty({});
    assert.equal(
      tables.resources.empty,
      'No HA resources on prod. If a node dies, its guests stay stopped until somebody starts them.',
    );
    assert.equal(tables.rules.empty, 'No HA rules.');
    assert.equal(tables.groups.empty, 'Groups were moved to rules on this cluster.');
    assert.equal(empty({ sections: { haGroups: { state: 'read' } } }).groups.empty, 'No HA groups.');
    assert.equal(
      empty({ sections: { haRules: { state: 'notOffered' } } }).rules.empty,
      'HA rules: not offered by this server.',
    );
    assert.equal(
      empty({ sections: { haResources: { state: 'failed' } } }).resources.empty,
      'HA resources could not be read on prod.',
    );
    assert.equal(
      empty({ sections: { haResources: { state: 'never' } } }).resources.empty,
      'Nothing has been read here yet.',
    );
  });

  it('shows all clusters with a column and a card row each', () => {
    const { model } = openModel({
      demo: joinFleets(buildFleet('prod'), buildFleet('lab')),
      other: buildFleet('prod'),
    });
    const shown = new ShownHaStatus(model, everyCluster);
    const all = shown.whole(builtAtMs);
    assert.deepEqual(
      shown.page.build(builtAtMs).choices?.[0]?.options.map(({ label }) => label),
      ['All clusters', 'lab', 'prod (demo)', 'prod (other)'],
    );
    assert.deepEqual(
      all.tables.resources.columns.slice(0, 2).map(({ id }) => id),
      ['resource', 'cluster'],
    );
    assert.equal(all.header.cardGroups.length, 3);
    const ids = all.tables.resources.rows.map(({ id }) => id);
    assert.equal(new Set(ids).size, 6);
    const single = new ShownHaStatus(model, prod).whole(builtAtMs);
    assert.ok(!single.tables.resources.columns.some(({ id }) => id === 'cluster'));
    assert.equal(single.tables.resources.rows.length, 2);
  });

  it('shows hostile names as text', () => {
    const name = '<img src=x onerror=alert(1)> \u202e';
    const model = page({
      ...buildFleet('prod', { name }),
      resources: [buildResource(101, { name, comment: name })],
      groups: [buildGroup('g', { comment: name })],
    });
    assert.doesNotMatch(JSON.stringify(model), /\u202e/);
  });
});

describe('banners of the HA status page', () => {
  const cases: [FleetErrorCode, RegExp, string[]][] = [
    ['timeout', /no answer in time on 10\.0\.0\.11:8006/i, ['test']],
    ['plainToTlsPort', /port 8006 expects HTTPS, the connection is set to HTTP/i, ['enableHttps', 'edit']],
    ['tlsToPlainPort', /port 8006 does not speak HTTPS/i, ['disableHttps', 'edit']],
    ['tlsUntrusted', /the certificate is not trusted/i, ['reviewCertificate', 'disableVerify']],
    ['tlsFingerprintMismatch', /not the pinned one.*The key was not sent/i, ['reviewCertificate']],
    ['unauthorized', /rejects this key/i, ['updateKey']],
    ['lockedOut', /locked after too many wrong keys.*Free again in 4 min 12 s/i, ['updateKey']],
    ['rateLimited', /too many requests.*Reading goes on in 4 min 12 s/i, []],
    ['notOffered', /version 0\.1\.0 has no route GET \/proxmox\/cluster\/ha\/summary.*0\.0\.11/i, ['test']],
  ];
  for (const [code, text, verbs] of cases) {
    it(`tells ${code} of the server`, () => {
      const bench = openModel({ demo: buildFleet() });
      const error = buildError({ code, sinceMs: builtAtMs - 60_000 });
      only(bench).setState({ kind: 'waiting', error, retryAtMs: builtAtMs + 252_000 });
      const view = new ShownHaStatus(bench.model, prod).whole(builtAtMs);
      const shown = banner(view, isRefusal(code) ? 'connection' : 'unreachable');
      assert.match(words(shown), text);
      assert.deepEqual(
        shown.buttons.flatMap(({ action }) => (action.kind === 'connection' ? action.verb : [])),
        verbs,
      );
    });
  }

  for (const code of fleetErrorCodeSchema.unwrap().options) {
    it(`tells ${code} of a cluster that is not read any more`, () => {
      const error = buildError({ code: code as FleetErrorCode });
      const model = page(buildFleet('prod', { freshness: { error, consecutiveFailures: 3 } }));
      const shown = banner(model, isRefusal(code as FleetErrorCode) ? 'connection' : 'unreachable');
      assert.match(shown.what, /^prod: .+ · state of 3 guests unknown$/);
      assert.notEqual(shown.next, null);
      assert.ok(shown.buttons.length <= 3 && shown.buttons.some(({ label }) => label === 'Acknowledge'));
      assert.notEqual(shown.tone, 'ok');
    });
  }

  it('names what a too old server lacks', () => {
    const bench = openModel({ demo: buildFleet() });
    only(bench).capabilities = { version: '0.0.10', fleet: false, ha: false };
    const shown = banner(new ShownHaStatus(bench.model, prod).whole(builtAtMs), '/tooOld');
    assert.match(
      words(shown),
      /version 0\.0\.10 has no HA routes\. GET \/proxmox\/cluster\/ha\/summary is missing.*0\.0\.11 or later/,
    );
  });

  it('keeps lasting notes quiet and last', () => {
    const model = page(buildFleet('prod', { quorum: { state: 'split' } }), prod, {
      kind: 'demo',
      tls: 'notVerified',
    });
    assert.deepEqual(
      model.header.banners.map(({ tone }) => tone),
      ['fail', 'warn', 'calm'],
    );
    assert.match(banner(model, '/demo').what, /^Demo data/);
    assert.match(page(buildFleet(), prod, { tls: 'plain' }).header.banners[1]?.what ?? '', /not encrypted/);
    assert.equal(page(buildFleet(), prod, { tls: 'pinned' }).header.banners.length, 1);
  });

  it('tells a disarmed stack with its time', () => {
    const sinceMs = builtAtMs - 12 * 60_000;
    const shown = banner(
      page(
        buildFleet('prod', { fencing: buildFencing({ state: 'disarmed', resourceMode: 'ignore', sinceMs }) }),
      ),
      'haOff',
    );
    assert.deepEqual([shown.sinceMs, shown.tone], [sinceMs, 'warn']);
    assert.match(words(shown), /HA does not restart it/);
  });

  it('says why the move of groups to rules is stuck', () => {
    const model = page({
      ...buildFleet('prod', { placementModel: 'both' }),
      nodes: [
        buildNode('pve1'),
        buildNode('pve2', { lrm: buildLrm({ state: 'maintenance' }) }),
        buildLostNode('pve3', builtAtMs),
      ],
    });
    assert.match(words(banner(model, '/movingToRules')), /pve2 is in maintenance, pve3 is not online/);
  });

  it('lists both sides of a split view', () => {
    const views = [
      { endpoint: 'a', node: 'pve1', quorate: true, atMs: null, error: null },
      { endpoint: 'b', node: 'pve5', quorate: false, atMs: null, error: null },
    ];
    const model = page(buildFleet('prod', { quorum: { state: 'split', views } }));
    assert.match(words(banner(model, 'splitView')), /pve5 is up without quorum; the side of pve1 has it/);
  });

  it('tells old data, duplicates, rows left out and parts that fail', () => {
    const { clock, model } = openModel({ demo: buildFleet() });
    clock.sleep(120_000);
    const stale = new ShownHaStatus(model, prod).whole(clock.now());
    assert.equal(banner(stale, 'unreachable').sinceMs, builtAtMs);
    assert.match(
      words(banner(page(buildFleet('prod', { duplicateOf: 'lab' })), '/duplicate')),
      /same cluster as lab/,
    );
    assert.match(
      words(banner(page(buildFleet('prod', { sections: { haRules: { droppedRows: 2 } } })), '/droppedRows')),
      /2 rows could not be understood/,
    );
    const error = buildError({ code: 'forbidden' });
    const partly = page(
      buildFleet('prod', {
        sections: { haRules: { state: 'failed', error }, qdevice: { state: 'failed', error } },
      }),
    );
    assert.match(
      words(banner(partly, '/forbidden')),
      /may not read this part.*HA rules, the quorum device|may not read this part.*Missing: HA rules, the quorum device/,
    );
    assert.match(partly.tables.rules.notice ?? '', /Showing what was last known/);
  });
});

describe('patches of the HA status page', () => {
  async function openView(
    records: Partial<FleetRecords>,
    selected = prod,
  ): Promise<ModelBench & { view: ShownHaStatus; next: () => Promise<HaStatusChange | null> }> {
    const bench = openModel({ demo: records });
    await bench.clock.advance(300);
    const view = new ShownHaStatus(bench.model, selected);
    view.whole(bench.clock.now());
    let last: HaStatusChange | null = null;
    bench.model.onDidChange(() => {
      last = view.next(bench.clock.now());
    });
    return {
      ...bench,
      view,
      next: async () => {
        await bench.clock.advance(250);
        return last;
      },
    };
  }

  it('hold only rows that read differently', async () => {
    const bench = await openView(buildFleet());
    only(bench).change({
      resources: [
        buildResource(101, { state: 'migrate' }),
        buildResource(102, { node: 'pve2', rawStatus: 'x' }),
      ],
    });
    const patch = await bench.next();
    assert.deepEqual(Object.keys(patch?.tables ?? {}), ['resources']);
    assert.deepEqual(
      patch?.tables.resources?.upserted.map(({ id }) => id),
      ['ha:demo.prod/vm:101'],
    );
  });

  it('are none when the page would look the same', async () => {
    const bench = await openView(buildFleet());
    only(bench).change({ resources: [buildResource(101, { rawStatus: 'x' })] });
    assert.equal(await bench.next(), null);
    only(bench).change(buildFleet('lab'));
    const patch = await bench.next();
    assert.deepEqual(Object.keys(patch?.tables ?? {}), [], 'another cluster only joins the picker');
    assert.equal(bench.view.page.build(0).choices?.[0]?.options.length, 3);
  });

  it('name rows that are gone', async () => {
    const bench = await openView(buildFleet());
    only(bench).change({}, ['ha:prod/vm:101']);
    assert.deepEqual((await bench.next())?.tables.resources?.removed, ['ha:demo.prod/vm:101']);
  });

  it('reach every row when quorum is lost', async () => {
    const bench = await openView(buildFleet());
    only(bench).change({ clusters: [buildCluster('prod', { quorum: { state: 'notQuorate', margin: -1 } })] });
    const patch = await bench.next();
    assert.equal(patch?.tables.nodes?.upserted.length, 3);
    assert.equal(patch?.tables.resources?.upserted.length, 2);
    assert.match(patch?.tables.rules?.notice ?? '', /no quorum/);
  });

  it('start over for another cluster', async () => {
    const bench = await openView(joinFleets(buildFleet('prod'), buildFleet('lab')));
    bench.view.page.turnTo?.('cluster:demo.lab');
    const model = bench.view.whole(bench.clock.now());
    assert.ok(model.tables.nodes.rows.every(({ id }) => id.startsWith('node:demo.lab/')));
    only(bench).change({ resources: [buildResource(101, { state: 'error' })] });
    const patch = await bench.next();
    assert.equal(patch?.tables.resources, undefined);
  });
});

describe('a long table of the HA status page', () => {
  const many = (count: number, first = 100) =>
    Array.from({ length: count }, (_unused, index) => buildResource(first + index));
  const idsOf = (rows: readonly TableRow[] = []): string[] => rows.map(({ id }) => id);

  it('comes in parts, trouble first, and says how many rows are still to come', () => {
    const { model } = openModel({
      demo: { ...buildFleet(), resources: [...many(2_500), buildResource(9_000, { state: 'error' })] },
    });
    const view = new ShownHaStatus(model, prod);
    const first = view.whole(builtAtMs);
    const { rows, awaited } = first.tables.resources;
    assert.equal(rows[0]?.id, 'ha:demo.prod/vm:9000');
    assert.equal(rows[1]?.id, 'ha:demo.prod/vm:100');
    assert.ok(first.more && rows.length < 500, 'the first message is short');
    assert.equal(rows.length + (awaited ?? 0), 2_501);
    const parts = view.rest(builtAtMs).map(({ tables }) => tables.resources);
    assert.equal(parts.at(-1)?.awaited, undefined);
    const all = [...idsOf(rows), ...parts.flatMap((part) => idsOf(part?.upserted))];
    assert.deepEqual([all.length, new Set(all).size], [2_501, 2_501]);
  });

  it('never shows a record that went while its row was still to come', async () => {
    const bench = openModel({ demo: { ...buildFleet(), resources: many(1_000) } });
    const view = new ShownHaStatus(bench.model, prod);
    view.whole(builtAtMs);
    const reported: (string | undefined)[] = [];
    bench.model.onDidChange(() => {
      const patch = view.next(bench.clock.now());
      reported.push(...idsOf(patch?.tables.resources?.upserted));
    });
    only(bench).change({}, ['ha:prod/vm:1099']);
    await bench.clock.advance(250);
    reported.push(...view.rest(builtAtMs).flatMap(({ tables }) => idsOf(tables.resources?.upserted)));
    assert.ok(reported.includes('ha:demo.prod/vm:1098'));
    assert.ok(!reported.includes('ha:demo.prod/vm:1099'));
  });

  it('tells at once that quorum is lost, and of every row that it is last known', async () => {
    const bench = openModel({ demo: { ...buildFleet(), resources: many(2_500) } });
    const view = new ShownHaStatus(bench.model, prod);
    view.whole(builtAtMs);
    view.rest(builtAtMs);
    const patches: (HaStatusChange | null)[] = [];
    bench.model.onDidChange(() => patches.push(view.next(bench.clock.now())));
    only(bench).change({ clusters: [buildCluster('prod', { quorum: { state: 'notQuorate', margin: -1 } })] });
    await bench.clock.advance(250);
    const [patch] = patches;
    assert.match(patch?.tables.resources?.notice ?? '', /no quorum, so these rows are last known/);
    assert.equal(patch?.tables.resources?.awaited, undefined, 'the page has all rows already');
    assert.equal(patch?.more, true);
    const rows = [...patches, ...view.rest(builtAtMs)].flatMap(
      (each) => each?.tables.resources?.upserted ?? [],
    );
    assert.equal(new Set(idsOf(rows)).size, 2_500);
    for (const { cells } of rows) assert.match(cells.state?.text ?? '', /^was /);
  });
});
