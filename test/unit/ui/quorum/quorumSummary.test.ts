import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { shortAlarmLabel } from '../../../../src/domain/alarms/alarmKinds.ts';
import { alarmStatusMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { countedAlarms } from '../../../../src/domain/alarms/alarmProminence.ts';
import { connectivityAlarmMessages } from '../../../../src/domain/alarms/rules/connectivityAlarmMessages.ts';
import { haAlarmMessages } from '../../../../src/domain/alarms/rules/haAlarmMessages.ts';
import { nodeAlarmMessages } from '../../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { failureStateMessages } from '../../../../src/domain/states/failureStateMessages.ts';
import { quorumStateMessages } from '../../../../src/domain/states/quorumStateMessages.ts';
import { marginText } from '../../../../src/domain/states/quorumStates.ts';
import type { ConnectionState } from '../../../../src/domain/store/fleetSource.ts';
import { summaryMessages } from '../../../../src/domain/summary/summaryMessages.ts';
import { summarizeQuorum } from '../../../../src/ui/quorum/quorumSummary.ts';
import { statusBarMessages } from '../../../../src/ui/quorum/statusBarMessages.ts';
import { WatchedCluster } from '../../../support/alarmSimulation/watchedCluster.ts';
import {
  buildCluster,
  buildError,
  buildFencing,
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildResource,
  builtAtMs,
  type ClusterOverrides,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { downPart, offlinePart, statusText, votesOf } from '../../../support/statusTexts.ts';
import { assertIncludes, assertStartsWith, headline } from '../expectedTexts.ts';
import { onlyConnection, openModel } from '../support.ts';

const fleets = (...list: [string, ClusterOverrides?][]) =>
  joinFleets(...list.map(([key, overrides]) => buildFleet(key, overrides)));

async function summarize(
  records: Partial<FleetRecords> | null,
  overrides: { kind?: 'demo' | 'aggregator'; state?: ConnectionState; atMs?: number } = {},
) {
  const fixture = openModel({ server: records }, { kind: overrides.kind ?? 'aggregator' });
  if (overrides.state !== undefined) onlyConnection(fixture).setState(overrides.state);
  await fixture.clock.advance(overrides.atMs ?? 0);
  const summary = summarizeQuorum(fixture.model, fixture.clock.now());
  fixture.model.dispose();
  return summary;
}

const noQuorum: ClusterOverrides = {
  quorum: { state: 'notQuorate', votes: 2, expectedVotes: 5, neededVotes: 3, margin: -1 },
};
const noVoteMargin: ClusterOverrides = { quorum: { votes: 3, expectedVotes: 5, neededVotes: 3, margin: 0 } };
const small: ClusterOverrides = { quorum: { votes: 2, expectedVotes: 2, neededVotes: 2, margin: 0 } };
const waiting = (overrides: Parameters<typeof buildError>[0] = {}): ConnectionState => ({
  kind: 'waiting',
  error: buildError(overrides),
  retryAtMs: builtAtMs + 252_000,
});

const ofServer = (condition: string): string => headline(condition, { cluster: 'server' });

describe('quorum in the status bar', () => {
  const lost = {
    ...buildFleet('prod', { freshness: { intervalMs: 600_000 } }),
    nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs - 42_000)],
  };
  const rows: [string, () => ReturnType<typeof summarize>, string, string][] = [
    [
      'one healthy cluster',
      () => summarize(buildFleet('prod', { quorum: { approximate: false } })),
      statusText('pass', votesOf('prod')),
      'none',
    ],
    ['calculated votes', () => summarize(buildFleet()), statusText('pass', votesOf('prod')), 'none'],
    [
      'a healthy cluster and a standalone host',
      () => summarize(fleets(['prod'], ['edge', { mode: 'standalone', quorum: { state: 'standalone' } }])),
      statusText('pass', votesOf('prod')),
      'none',
    ],
    [
      'several healthy clusters',
      () => summarize(fleets(['prod'], ['lab', { quorum: { margin: 2 } }])),
      `$(pass) ${statusBarMessages.clusterCount({ count: 2 })} · ${statusBarMessages.allQuorate()}`,
      'none',
    ],
    [
      'a demo cluster',
      () => summarize(buildFleet(), { kind: 'demo' }),
      statusText('beaker', votesOf('prod'), statusBarMessages.demo()),
      'none',
    ],
    [
      'a standalone node',
      () => summarize(buildFleet('edge', { mode: 'standalone', quorum: { state: 'standalone' } })),
      statusText('server', 'edge', statusBarMessages.guestsRunning({ count: 3 })),
      'none',
    ],
    [
      'a two-node cluster',
      () => summarize(buildFleet('lab', small)),
      statusText('info', votesOf('lab', 2, 2), marginText(0)),
      'none',
    ],
    [
      'a two-node cluster among others',
      () => summarize(fleets(['prod'], ['lab', small])),
      statusText('info', votesOf('lab', 2, 2), marginText(0)),
      'none',
    ],
    [
      'an unknown margin among others',
      () => summarize(fleets(['prod'], ['lab', { quorum: { votes: null, margin: null } }])),
      statusText('info', statusBarMessages.quorateWithoutVotes({ name: 'lab' }), marginText(null)),
      'none',
    ],
    [
      'a cluster without spare votes',
      () => summarize(fleets(['prod', noVoteMargin], ['lab'])),
      statusText('warning', votesOf('prod', 3, 5), marginText(0)),
      'none',
    ],
    [
      'an offline node',
      () => summarize(lost),
      statusText('debug-disconnect', votesOf('prod'), offlinePart('pve2'), downPart(1)),
      'error',
    ],
    [
      'an offline node a minute later',
      () => summarize(lost, { atMs: 60_000 }),
      statusText('debug-disconnect', votesOf('prod'), offlinePart('pve2'), downPart(1)),
      'error',
    ],
    [
      'failing resources',
      () =>
        summarize({
          ...buildFleet(),
          resources: [101, 102].map((id) => buildResource(id, { state: 'error' })),
        }),
      statusText('error', votesOf('prod'), shortAlarmLabel('resourceError')),
      'error',
    ],
    [
      'no quorum',
      () => summarize(fleets(['prod', noQuorum], ['lab', noVoteMargin], ['edge'])),
      statusText('error', votesOf('prod', 2, 5), shortAlarmLabel('quorumLost')),
      'error',
    ],
    [
      'a network partition',
      () => summarize(fleets(['prod', { quorum: { state: 'split' } }], ['lab'])),
      statusText(
        'error',
        votesOf('prod'),
        quorumAlarmMessages.partitioned(),
        statusBarMessages.guestsUnknownShort(),
      ),
      'error',
    ],
    [
      'unknown quorum',
      () => summarize(fleets(['prod', { quorum: { state: 'unknown' } }], ['lab'])),
      statusText(
        'question',
        votesOf('prod', '?'),
        connectivityAlarmMessages.quorumUnknown(),
        statusBarMessages.guestsUnknownShort(),
      ),
      'error',
    ],
    [
      'stale data',
      () => summarize(buildFleet(), { atMs: 134_000 }),
      statusText(
        'history',
        votesOf('prod', '?'),
        connectivityAlarmMessages.noData(),
        statusBarMessages.guestsUnknown(),
      ),
      'error',
    ],
    [
      'an unreachable server',
      () => summarize(buildFleet(), { state: waiting(), atMs: 134_000 }),
      statusText(
        'debug-disconnect',
        votesOf('prod', '?'),
        connectivityAlarmMessages.aggregatorUnreachable(),
        statusBarMessages.guestsUnknownShort(),
      ),
      'error',
    ],
    [
      'a server that has never responded',
      () => summarize(null, { state: waiting({ sinceMs: builtAtMs - 120_000 }) }),
      statusText('debug-disconnect', ofServer(failureStateMessages.unreachable())),
      'warning',
    ],
    [
      'a rejected key',
      () => summarize(null, { state: { kind: 'halted', error: buildError({ code: 'unauthorized' }) } }),
      statusText('key', ofServer(failureStateMessages.keyRejected())),
      'error',
    ],
    [
      'a rejected token even while the data is fresh',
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
      statusText(
        'key',
        votesOf('prod', '?'),
        failureStateMessages.tokenRejected(),
        statusBarMessages.guestsUnknownShort(),
      ),
      'error',
    ],
    [
      'an expired certificate',
      () => summarize(fleets(['prod', { certificateExpiryMs: builtAtMs - 3_600_000 }])),
      statusText('shield', votesOf('prod'), shortAlarmLabel('certificateExpiry')),
      'error',
    ],
    [
      'a lockout',
      () => summarize(null, { state: waiting({ code: 'lockedOut' }) }),
      statusText(
        'lock',
        ofServer(
          failureStateMessages.withRetryTime({ state: failureStateMessages.lockedOut(), duration: '4m 12s' }),
        ),
      ),
      'warning',
    ],
    [
      'disarmed HA',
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
      statusText('unlock', votesOf('prod'), haAlarmMessages.disarmed()),
      'warning',
    ],
    [
      'the initial load',
      () => summarize(null, { state: { kind: 'connecting', sinceMs: builtAtMs - 9_000 } }),
      `$(loading~spin) ${statusBarMessages.loading({ name: 'server' })}`,
      'none',
    ],
    [
      'an initial load that takes too long',
      () => summarize(null, { state: { kind: 'connecting', sinceMs: builtAtMs - 11_000 } }),
      statusText('debug-disconnect', ofServer(connectivityAlarmMessages.noResponse())),
      'warning',
    ],
  ];
  for (const [title, build, text, background] of rows) {
    it(`shows ${title}`, async () => {
      const summary = await build();
      assert.equal(summary.text, text);
      assert.ok(text.replace(/^\S+ /, '').length < 45);
      assert.equal(summary.background, background);
      assert.equal(summary.visible, true);
    });
  }

  it('shows the votes of a healthy cluster before the failure of another connection', () => {
    const fixture = openModel({ good: buildFleet('prod'), bad: null });
    fixture.connections.bad?.setState({ kind: 'halted', error: buildError({ code: 'unauthorized' }) });
    assert.equal(
      summarizeQuorum(fixture.model, builtAtMs).text,
      statusText('key', votesOf('prod'), headline(failureStateMessages.keyRejected(), { cluster: 'bad' })),
    );
  });

  it('counts the guests on all offline nodes, and no alarm denies them', async () => {
    const { model } = openModel({
      server: { ...lost, nodes: [...lost.nodes, buildOfflineNode('pve9', builtAtMs)] },
    });
    assertIncludes(summarizeQuorum(model, builtAtMs).text, downPart(1));
    assert.deepEqual(
      model.alarms.all().find(({ subject }) => subject === 'pve9')?.impactMessage,
      nodeAlarmMessages.guestsDownElsewhere.message({ count: 1 }),
    );
  });

  it('only counts a crash that is over', async () => {
    const cluster = new WatchedCluster({ ha: 9 });
    await cluster.run(120_000);
    const { model } = cluster.engine;
    const count = (): number => countedAlarms(model.alarms.all()).length;
    const before = count();
    cluster.command((behavior, nowMs) => behavior.killForMemory(cluster.guests[0]?.vmid ?? 0, nowMs));
    await cluster.run(180_000);
    assert.equal(cluster.alarms('guestRestarted').length, 1);
    assert.partialDeepStrictEqual(summarizeQuorum(model, cluster.clock.now()), {
      text: statusText('warning', votesOf('sim'), alarmStatusMessages.warning({ count: before + 1 })),
      background: 'none',
    });
    await cluster.dispose();
  }).timeout(30_000);

  it('is hidden without connections and targets Add Connection', async () => {
    const { model } = openModel({});
    const summary = summarizeQuorum(model, builtAtMs);
    assert.equal(summary.visible, false);
    assert.equal(summary.target.command, 'proxbox.connection.add');
  });

  it('opens the cluster that it shows, or tests the connection', async () => {
    assert.deepEqual((await summarize(fleets(['prod', noQuorum], ['lab']))).target, {
      command: 'proxbox.showAlarms',
      argument: 'cluster:server.prod',
    });
    assert.deepEqual((await summarize(null, { state: waiting() })).target, {
      command: 'proxbox.connection.test',
      argument: 'server',
    });
  });

  it('links to What If in its tooltip', async () => {
    assert.match(
      (await summarize(fleets(['prod', noQuorum]))).tooltipMarkdown,
      new RegExp(
        `\\[${statusBarMessages.whatIf()}\\]\\(command:proxbox\\.cluster\\.whatIf\\?[^ )]*server\\.prod`,
      ),
    );
  });

  it('prioritizes no quorum, partition, stale data, unknown quorum, disarmed HA, then margin', async () => {
    const all: [string, ClusterOverrides][] = [
      ['a-margin', noVoteMargin],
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

  it('keeps its color and headline when an alarm is acknowledged, and shows the comment as text', () => {
    const fixture = openModel({ server: lost });
    const summary = () => summarizeQuorum(fixture.model, fixture.clock.now());
    const first = summary();
    const { alarms } = fixture.model;
    alarms.acknowledgements.add(alarms.all(), 'mira', fixture.clock.now(), { comment: 'PSU [x](command:y)' });
    assert.deepEqual([summary().background, summary().text], ['error', first.text]);
    assertIncludes(summary().accessibleLabel, alarmStatusMessages.acknowledgedCount({ count: 1 }));
    assert.match(summary().tooltipMarkdown, /mira.*PSU/);
    assert.ok(!summary().tooltipMarkdown.includes('[x](command:y)'));
    onlyConnection(fixture).change({ guests: [buildGuest(109, { node: 'pve2' })] });
    assert.deepEqual(
      [summary().background, summary().text],
      ['error', statusText('debug-disconnect', votesOf('prod'), offlinePart('pve2'), downPart(2))],
    );
  });

  it('keeps the color of an acknowledged alarm that has no cluster', () => {
    const fixture = openModel({ server: null });
    onlyConnection(fixture).setState(waiting({ code: 'unauthorized' }));
    fixture.model.alarms.acknowledgements.add(fixture.model.alarms.all(), 'mira', fixture.clock.now());
    const { background, text } = summarizeQuorum(fixture.model, fixture.clock.now());
    assert.equal(background, 'error');
    assert.ok(text.endsWith(alarmStatusMessages.acknowledgedCount({ count: 1 })), text);
  });

  it('keeps its accessible label while only the elapsed time changes', async () => {
    const first = await summarize(lost);
    const later = await summarize(lost, { atMs: 3_000 });
    assert.notEqual(later.tooltipMarkdown, first.tooltipMarkdown);
    assert.equal(later.accessibleLabel, first.accessibleLabel);
  });

  it('reports when it must be updated', async () => {
    assert.equal((await summarize(buildFleet())).nextTickMs, null);
    assert.equal((await summarize(lost)).nextTickMs, 1_000);
  });

  it('escapes icons and links in names', async () => {
    const name = '$(zap) [x](command:rm) | y';
    const records = buildFleet('prod', { ...noQuorum, name });
    const summary = await summarize(joinFleets(records, buildFleet('lab')));
    assert.match(summary.text, /^\$\(error\) \\\$\(zap\)/);
    assert.doesNotMatch(summary.tooltipMarkdown, /\$\(zap\)|\]\(command:rm/);
    const row = summary.tooltipMarkdown.split('\n').find((line) => line.startsWith('| &#36;')) ?? '';
    assert.equal(row.replaceAll('\\|', '').split('|').length, 10);
  });

  it('lists the twelve worst clusters in its tooltip', async () => {
    const many = fleets(
      ...Array.from({ length: 14 }, (_, n): [string, ClusterOverrides?] => [
        `c${n}`,
        n === 13 ? noQuorum : {},
      ]),
    );
    const { tooltipMarkdown } = await summarize(many);
    const rows = tooltipMarkdown.split('\n').filter((row) => row.startsWith('| c'));
    const votes = quorumStateMessages.voteCountWithRequired({
      votes: quorumStateMessages.voteCountOfExpected({ votes: 2, expected: 5 }),
      needed: 3,
    });
    assertStartsWith(
      rows[0]?.replaceAll('\u00a0', ' '),
      `| c13 | $(error)\u2060 ${quorumStateMessages.noQuorum()} | ${votes} | \\-1 |`,
    );
    assert.equal(rows.length, 12);
    assertIncludes(tooltipMarkdown, statusBarMessages.moreHealthyClusters({ count: 2 }));
  });

  it('leaves no tooltip cell empty and keeps short names on one line', async () => {
    const standalone = {
      mode: 'standalone',
      quorum: { state: 'standalone', votes: null, margin: null },
    } as const;
    const { tooltipMarkdown } = await summarize(fleets(['edge-01', standalone], ['lab']));
    const row = tooltipMarkdown.split('\n').find((line) => line.includes('edge')) ?? '';
    assertStartsWith(
      row,
      `| edge\\-\u206001 | $(server)\u2060\u00a0${quorumStateMessages.standalone()} | – | – | – |`,
    );
    assert.doesNotMatch(row, /\| *\|/);
  });

  it('does not count a loading cluster as healthy', async () => {
    const unread = { freshness: { lastSuccessMs: null } };
    const many = fleets(
      ...Array.from({ length: 13 }, (_, n): [string, ClusterOverrides?] => [
        `c${n}`,
        n === 12 ? unread : noQuorum,
      ]),
    );
    assertIncludes(
      (await summarize(many)).tooltipMarkdown,
      `\n${statusBarMessages.moreClusters({ count: 1 })}\n`,
    );
  });

  it("corrects for the server's clock offset in the duration of an outage", async () => {
    const error = buildError({ sinceMs: builtAtMs + 3_600_000 });
    const records = buildFleet('prod', { freshness: { lastSuccessMs: null, consecutiveFailures: 9, error } });
    const fixture = openModel({ server: records });
    onlyConnection(fixture).store.updateServerTime(builtAtMs + 3_720_000, builtAtMs);
    const summary = summarizeQuorum(fixture.model, builtAtMs);
    assertIncludes(summary.tooltipMarkdown, headline(connectivityAlarmMessages.unreachable(), { age: '2m' }));
    assert.deepEqual(
      [summary.text, summary.background],
      [
        statusText(
          'debug-disconnect',
          votesOf('prod', '?'),
          connectivityAlarmMessages.unreachable(),
          statusBarMessages.guestsUnknown(),
        ),
        'error',
      ],
    );
  });

  it('does not show a cluster as healthy while its HA status is incomplete', async () => {
    const unreported = { ...buildFleet('prod'), resources: [buildResource(101, { state: null })] };
    const incomplete = statusText('question', votesOf('prod'), connectivityAlarmMessages.haIncomplete());
    assert.equal((await summarize(unreported)).text, incomplete);
    const failed = (sinceMs: number) =>
      buildFleet('prod', { sections: { haResources: { state: 'failed', error: buildError({ sinceMs }) } } });
    assert.equal((await summarize(failed(builtAtMs - 30_000))).text, incomplete);
    assert.equal(
      (await summarize(failed(builtAtMs - 4_000))).text,
      statusText('question', votesOf('prod'), summaryMessages.unknown()),
    );
    const holes = buildFleet('prod', { sections: { haStatus: { droppedRows: 1 } } });
    assert.equal((await summarize(holes)).text, incomplete);
  });

  it('does not show a cluster as healthy before it has been loaded', async () => {
    const unread = buildCluster('prod', { freshness: { lastSuccessMs: null } });
    const { text } = await summarize({ clusters: [unread] });
    assert.doesNotMatch(text, messagePattern(quorumStateMessages.quorate));
    assert.doesNotMatch(text, /\$\(pass\)/);
  });
});
