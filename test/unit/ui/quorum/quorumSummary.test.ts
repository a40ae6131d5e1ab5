import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import type { ConnectionState } from '../../../../src/domain/store/fleetSource.ts';
import { summarizeQuorum } from '../../../../src/ui/quorum/quorumSummary.ts';
import {
  buildCluster,
  buildError,
  buildFencing,
  buildFleet,
  buildGuest,
  buildLostNode,
  buildNode,
  buildResource,
  builtAtMs,
  type ClusterOverrides,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { only, openModel } from '../support.ts';

const fleets = (...list: [string, ClusterOverrides?][]) =>
  joinFleets(...list.map(([key, over]) => buildFleet(key, over)));

async function summarize(
  records: Partial<FleetRecords> | null,
  over: { kind?: 'demo' | 'aggregator'; state?: ConnectionState; atMs?: number } = {},
) {
  const bench = openModel({ server: records }, { kind: over.kind ?? 'aggregator' });
  if (over.state !== undefined) only(bench).setState(over.state);
  await bench.clock.advance(over.atMs ?? 0);
  const summary = summarizeQuorum(bench.model, bench.clock.now());
  bench.model.dispose();
  return summary;
}

const noQuorum: ClusterOverrides = {
  quorum: { state: 'notQuorate', votes: 2, expectedVotes: 5, neededVotes: 3, margin: -1 },
};
const marginGone: ClusterOverrides = { quorum: { votes: 3, expectedVotes: 5, neededVotes: 3, margin: 0 } };
const small: ClusterOverrides = { quorum: { votes: 2, expectedVotes: 2, neededVotes: 2, margin: 0 } };
const waiting = (over: Parameters<typeof buildError>[0] = {}): ConnectionState => ({
  kind: 'waiting',
  error: buildError(over),
  retryAtMs: builtAtMs + 252_000,
});

describe('quorum in the status bar', () => {
  const lost = {
    ...buildFleet('prod', { freshness: { intervalMs: 600_000 } }),
    nodes: [buildNode('pve1'), buildLostNode('pve2', builtAtMs - 42_000)],
  };
  const rows: [string, () => ReturnType<typeof summarize>, string, string][] = [
    [
      'one good cluster',
      () => summarize(buildFleet('prod', { quorum: { approximate: false } })),
      '$(pass) quorate 3/3 · can lose 1',
      'none',
    ],
    ['worked out votes', () => summarize(buildFleet()), '$(pass) quorate 3/3 · can lose 1', 'none'],
    [
      'several good ones',
      () => summarize(fleets(['prod'], ['lab', { quorum: { margin: 2 } }])),
      '$(pass) 2 clusters · prod can lose 1',
      'none',
    ],
    [
      'demo',
      () => summarize(buildFleet(), { kind: 'demo' }),
      '$(beaker) demo · quorate 3/3 · can lose 1',
      'none',
    ],
    [
      'a lone node',
      () => summarize(buildFleet('edge', { mode: 'standalone', quorum: { state: 'standalone' } })),
      '$(server) edge standalone',
      'none',
    ],
    [
      'small by design',
      () => summarize(buildFleet('lab', small)),
      '$(info) quorate 2/2 · can lose none',
      'none',
    ],
    [
      'small by design among others',
      () => summarize(fleets(['prod'], ['lab', small])),
      '$(info) 2 clusters · lab can lose none',
      'none',
    ],
    [
      'an untold margin among others',
      () => summarize(fleets(['prod'], ['lab', { quorum: { votes: null, margin: null } }])),
      '$(info) 2 clusters · lab margin not reported',
      'none',
    ],
    [
      'margin gone',
      () => summarize(fleets(['prod', marginGone], ['lab'])),
      '$(warning) prod: can lose no more votes · 3 of 5 present',
      'warning',
    ],
    [
      'a lost node',
      () => summarize(lost),
      '$(debug-disconnect) pve2 lost 42 s · 1 guest down: guest-102',
      'error',
    ],
    [
      'a lost node a minute later',
      () => summarize(lost, { atMs: 60_000 }),
      '$(debug-disconnect) pve2 lost 1 min 42 s · 1 guest down: guest-102',
      'error',
    ],
    [
      'failing resources',
      () =>
        summarize({
          ...buildFleet(),
          resources: [101, 102].map((id) => buildResource(id, { state: 'error' })),
        }),
      '$(error) guest-101, guest-102 in error · HA gave up',
      'error',
    ],
    [
      'no quorum',
      () => summarize(fleets(['prod', noQuorum], ['lab', marginGone], ['edge'])),
      '$(error) prod: no quorum 2/5 · 3 guests at risk · 1 more alarm',
      'error',
    ],
    [
      'split view',
      () => summarize(fleets(['prod', { quorum: { state: 'split' } }], ['lab'])),
      '$(error) prod: network split',
      'error',
    ],
    [
      'unknown',
      () => summarize(fleets(['prod', { quorum: { state: 'unknown' } }], ['lab'])),
      '$(question) prod: quorum unknown · state of 3 guests unknown',
      'error',
    ],
    [
      'unknown for long',
      () =>
        summarize(
          buildFleet('prod', {
            quorum: { state: 'unknown' },
            sections: { status: { state: 'failed', error: buildError({ sinceMs: builtAtMs - 61_000 }) } },
          }),
        ),
      '$(question) prod: quorum unknown 1 min 1 s · state of 3 guests unknown',
      'error',
    ],
    [
      'stale',
      () => summarize(buildFleet(), { atMs: 134_000 }),
      '$(history) prod: no data 2 min 14 s · state of 3 guests unknown',
      'error',
    ],
    [
      'a server without answer',
      () => summarize(buildFleet(), { state: waiting(), atMs: 134_000 }),
      '$(debug-disconnect) prod: no answer 2 min 14 s · state of 3 guests unknown',
      'error',
    ],
    [
      'a server that never answered',
      () => summarize(null, { state: waiting({ sinceMs: builtAtMs - 120_000 }) }),
      '$(debug-disconnect) server: no answer 2 min · its clusters are not watched',
      'warning',
    ],
    [
      'a refused key',
      () => summarize(null, { state: { kind: 'halted', error: buildError({ code: 'unauthorized' }) } }),
      '$(key) server: key refused · its clusters are not watched',
      'error',
    ],
    [
      'a token that Proxmox refuses from now on, however fresh the data is',
      () =>
        summarize(
          buildFleet('prod', {
            freshness: {
              ...buildFleet().clusters[0]?.freshness,
              consecutiveFailures: 1,
              error: buildError({ code: 'unauthorized' }),
            },
          }),
        ),
      '$(key) prod: key refused · state of 3 guests unknown',
      'error',
    ],
    [
      'a certificate that has expired',
      () => summarize(fleets(['prod', { certificateEndMs: builtAtMs - 3_600_000 }])),
      '$(shield) certificate of pve1 expired 1 h ago · clients refuse it',
      'error',
    ],
    [
      'a lockout',
      () => summarize(null, { state: waiting({ code: 'lockedOut' }) }),
      '$(lock) server: locked out 4 min 12 s · its clusters are not watched',
      'warning',
    ],
    [
      'disarmed',
      () =>
        summarize(
          buildFleet('prod', {
            fencing: buildFencing({
              state: 'disarmed',
              resourceMode: 'freeze',
              sinceMs: builtAtMs - 12 * 60_000,
            }),
          }),
        ),
      '$(unlock) prod: HA disarmed 12 min · no failover for 2 guests',
      'warning',
    ],
    [
      'first read',
      () => summarize(null, { state: { kind: 'connecting', sinceMs: builtAtMs - 9_000 } }),
      '$(loading~spin) Reading server…',
      'none',
    ],
    [
      'first read that takes too long',
      () => summarize(null, { state: { kind: 'connecting', sinceMs: builtAtMs - 11_000 } }),
      '$(debug-disconnect) server: no answer 11 s',
      'warning',
    ],
  ];
  for (const [title, build, text, background] of rows) {
    it(`shows ${title}`, async () => {
      const summary = await build();
      assert.equal(summary.text, text);
      assert.equal(summary.background, background);
      assert.equal(summary.visible, true);
    });
  }

  it('hides without connections and leads to adding one', async () => {
    const { model } = openModel({});
    const summary = summarizeQuorum(model, builtAtMs);
    assert.equal(summary.visible, false);
    assert.equal(summary.target.command, 'proxbox.connection.add');
  });

  it('leads to the cluster it shows, or to testing the connection', async () => {
    assert.deepEqual((await summarize(fleets(['prod', noQuorum], ['lab']))).target, {
      command: 'proxbox.cluster.openHaStatus',
      argument: 'cluster:server.prod',
    });
    assert.deepEqual((await summarize(null, { state: waiting() })).target, {
      command: 'proxbox.connection.test',
      argument: 'server',
    });
  });

  it('leads from its hover to what the loss of a node would mean', async () => {
    assert.match(
      (await summarize(fleets(['prod', noQuorum]))).tooltipMarkdown,
      /\[What If\]\(command:proxbox\.cluster\.whatIf\?[^ )]*server\.prod/,
    );
  });

  it('orders trouble: no quorum, split, out of sight, disarmed, margin', async () => {
    const all: [string, ClusterOverrides][] = [
      ['a-margin', marginGone],
      ['b-disarmed', { fencing: buildFencing({ state: 'disarmed' }) }],
      ['c-stale', { freshness: { consecutiveFailures: 2 } }],
      ['d-unknown', { quorum: { state: 'unknown' } }],
      ['e-split', { quorum: { state: 'split' } }],
      ['f-none', noQuorum],
    ];
    const seen: string[] = [];
    for (let left = [...all]; left.length > 0; ) {
      const { argument } = (await summarize(fleets(...left))).target;
      const key = argument?.slice('cluster:server.'.length) ?? '';
      seen.push(key);
      left = left.filter(([name]) => name !== key);
    }
    assert.deepEqual(seen, ['f-none', 'e-split', 'c-stale', 'd-unknown', 'b-disarmed', 'a-margin']);
  });

  it('drops the background once acknowledged, until more guests suffer, and names who did it', async () => {
    const bench = openModel({ server: lost });
    const summary = () => summarizeQuorum(bench.model, bench.clock.now());
    const first = summary();
    bench.model.alarms.acknowledgements.add(bench.model.alarms.all(), 'mira', bench.clock.now());
    assert.deepEqual(
      [first.background, summary().background, summary().text],
      ['error', 'none', first.text.replace('$(debug-disconnect)', '$(bell-slash) acknowledged ·')],
    );
    assert.match(summary().tooltipMarkdown, /acknowledged by mira/);
    only(bench).change({ guests: [buildGuest(109, { node: 'pve2' })] });
    assert.deepEqual(
      [summary().background, summary().text],
      ['error', '$(debug-disconnect) pve2 lost 42 s · 2 guests down: guest-102, guest-109'],
    );
  });

  it('counts what is acknowledged behind a lesser alarm that is not', () => {
    const expiring = fleets(['lab', { certificateEndMs: builtAtMs + 3_600_000 }]);
    const { model, clock } = openModel({ server: lost, other: expiring });
    model.alarms.acknowledgements.add(model.alarms.all().slice(0, 1), 'mira', clock.now());
    const { text, accessibleLabel } = summarizeQuorum(model, clock.now());
    assert.match(text, /certificate .* · 1 acknowledged$/);
    assert.match(accessibleLabel, / 1 acknowledged\.$/);
  });

  it('shows that an alarm is acknowledged, also one without a background or without a cluster', () => {
    const expiring = fleets(['prod', { certificateEndMs: builtAtMs + 3_600_000 }]);
    for (const [records, background] of [
      [expiring, 'none'],
      [null, 'error'],
    ] as const) {
      const bench = openModel({ server: records });
      if (records === null) only(bench).setState(waiting({ code: 'unauthorized' }));
      const summary = () => summarizeQuorum(bench.model, bench.clock.now());
      assert.equal(summary().background, background);
      bench.model.alarms.acknowledgements.add(bench.model.alarms.all(), 'mira', bench.clock.now());
      assert.match(`${summary().background} ${summary().text}`, /^none \$\(bell-slash\) acknowledged · \w/);
      assert.match(summary().accessibleLabel, /^Proxbox: acknowledged, /);
    }
  });

  it('reads the same to those who listen while only numbers tick', async () => {
    const [first, later] = [await summarize(lost), await summarize(lost, { atMs: 3_000 })];
    assert.notEqual(later.text, first.text);
    assert.equal(later.accessibleLabel, first.accessibleLabel);
  });

  it('says when it wants to be drawn again', async () => {
    assert.equal((await summarize(buildFleet())).nextTickMs, null);
    assert.equal((await summarize(lost)).nextTickMs, 1_000);
  });

  it('cannot be made to draw an icon or a link by a name', async () => {
    const name = '$(zap) [x](command:rm) | y';
    const records = buildFleet('prod', { ...noQuorum, name });
    const summary = await summarize(joinFleets(records, buildFleet('lab')));
    assert.match(summary.text, /^\$\(error\) \\\$\(zap\)/);
    assert.doesNotMatch(summary.tooltipMarkdown, /\$\(zap\)|\]\(command:rm/);
    const row = summary.tooltipMarkdown.split('\n').find((line) => line.startsWith('| &#36;')) ?? '';
    assert.equal(row.replaceAll('\\|', '').split('|').length, 10);
  });

  it('lists the worst twelve in its hover', async () => {
    const many = fleets(
      ...Array.from({ length: 14 }, (_, n): [string, ClusterOverrides?] => [
        `c${n}`,
        n === 13 ? noQuorum : {},
      ]),
    );
    const { tooltipMarkdown } = await summarize(many);
    const rows = tooltipMarkdown.split('\n').filter((row) => row.startsWith('| c'));
    assert.match(rows[0] ?? '', /^\| c13 \| \$\(error\)\u2060\sno\squorum \| 2\sof\s5, need\s3 \| \\-1 \|/);
    assert.equal(rows.length, 12);
    assert.ok(tooltipMarkdown.includes('and 2 more, all well.'));
  });

  it('leaves no cell of its hover empty, and cuts no short name in two', async () => {
    const standalone = {
      mode: 'standalone',
      quorum: { state: 'standalone', votes: null, margin: null },
    } as const;
    const { tooltipMarkdown } = await summarize(fleets(['edge-01', standalone], ['lab']));
    const row = tooltipMarkdown.split('\n').find((line) => line.includes('edge')) ?? '';
    assert.match(row, /^\| edge\\-\u206001 \| \$\(server\)\u2060\u00a0standalone \| – \| – \| – \|/);
    assert.doesNotMatch(row, /\| *\|/);
  });

  it('does not count what is still being read among those that are well', async () => {
    const unread = { freshness: { lastSuccessMs: null } };
    const many = fleets(
      ...Array.from({ length: 13 }, (_, n): [string, ClusterOverrides?] => [
        `c${n}`,
        n === 12 ? unread : noQuorum,
      ]),
    );
    assert.match((await summarize(many)).tooltipMarkdown, /^and 1 more\.$/m);
  });

  it('counts how long a cluster was never read on its own clock, not on that of the server', async () => {
    const error = buildError({ sinceMs: builtAtMs + 3_600_000 });
    const records = buildFleet('prod', { freshness: { lastSuccessMs: null, consecutiveFailures: 9, error } });
    const bench = openModel({ server: records });
    only(bench).store.noteServerTime(builtAtMs + 3_720_000, builtAtMs);
    const summary = summarizeQuorum(bench.model, builtAtMs);
    assert.deepEqual(
      [summary.text, summary.background],
      ['$(debug-disconnect) prod: no answer 2 min · state of 3 guests unknown', 'error'],
    );
  });

  it('does not call a cluster well while nobody tells how its HA resources or nodes are', async () => {
    const unreported = { ...buildFleet('prod'), resources: [buildResource(101, { state: null })] };
    assert.equal((await summarize(unreported)).text, '$(question) prod: HA partly unknown · 1 HA resource');
    const failed = (sinceMs: number) =>
      buildFleet('prod', { sections: { haResources: { state: 'failed', error: buildError({ sinceMs }) } } });
    assert.match((await summarize(failed(builtAtMs - 30_000))).text, /HA partly unknown$/);
    assert.match((await summarize(failed(builtAtMs - 4_000))).text, /can lose 1$/);
    const holes = buildFleet('prod', { sections: { haStatus: { droppedRows: 1 } } });
    assert.match((await summarize(holes)).text, /HA partly unknown$/);
  });

  it('never says good over data of a cluster nobody has read', async () => {
    const unread = buildCluster('prod', { freshness: { lastSuccessMs: null } });
    assert.doesNotMatch((await summarize({ clusters: [unread] })).text, /quorate|pass/);
  });
});
