import assert from 'node:assert/strict';
import { ClientError } from '../../../../src/client/clientError.ts';
import { staticHeadline } from '../../../../src/domain/alarms/alarmText.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { openAlarmsPage } from '../../../../src/ui/alarms/alarmsPage.ts';
import { alarmViewMessages as messages } from '../../../../src/ui/alarms/alarmViewMessages.ts';
import { alarmBanners } from '../../../../src/ui/banners/alarmBanners.ts';
import { bannerMessages } from '../../../../src/ui/banners/bannerMessages.ts';
import { lineText } from '../../../../src/ui/pages/pageText.ts';
import { suppressionRows } from '../../../../src/ui/silences/suppressionRows.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { readCeph } from '../../../support/fakeCeph.ts';
import { settle } from '../../../support/fakeClock.ts';
import { buildError, builtAtMs, joinFleets } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { buildBackups, buildSite } from '../../../support/overviewFleet.ts';
import { onlyConnection, openModel } from '../support.ts';
import { actionsIn, openListPage } from './support.ts';

const uncovered = { backups: buildBackups({ uncoveredCount: 1, uncoveredVmids: [100] }) };
const incidents = joinFleets(
  buildSite('lab', { storageRatio: 0.93, cluster: uncovered }),
  buildSite('prod', { nodeCount: 5, hasOfflineNode: true }),
);

function openAlarms(pageKey = '', fixture = openModel({ c0: incidents })) {
  return { ...fixture, ...openListPage(openAlarmsPage, fixture, pageKey) };
}

describe('the active alarms on the Alarms page', () => {
  it('are listed in one table, most severe first', () => {
    const view = openAlarms();
    assert.deepEqual(view.column(messages.severity()), [
      messages.critical(),
      messages.warning(),
      messages.info(),
    ]);
    assert.deepEqual(view.column(commonMessages.cluster()), ['prod', 'lab', 'lab']);
    assert.deepEqual(actionsIn(view.lists()[0]?.rows[0]?.cells[2]), [
      { kind: 'open', id: 'node:c0.prod/pve2' },
    ]);
  });

  for (const [title, storageRatio, clusters] of [
    ['are grouped by cluster within a severity', 0.99, 'aabb'],
    ['list no warning above a critical alarm', 0.93, 'abab'],
  ] as const)
    it(title, () => {
      const sites = ['a', 'b'].map((key) =>
        buildSite(key, { nodeCount: 5, hasOfflineNode: true, storageRatio }),
      );
      const view = openAlarms('', openModel({ c0: joinFleets(...sites) }));
      assert.deepEqual(view.column(commonMessages.cluster()), [...clusters]);
    });

  it('expand to the guests, the next step and the actions', async () => {
    const view = openAlarms();
    const expander = () => view.lists()[0]?.rows[0]?.expander;
    assert.ok(expander()?.details === null);
    await view.click(expander()?.action);
    const [facts, buttons] = expander()?.details ?? [];
    assert.ok(facts?.kind === 'facts' && buttons?.kind === 'buttons');
    const lines = new Map(facts.facts.map((fact) => [fact.label, 'line' in fact ? fact.line : fact.value]));
    assert.deepEqual(
      actionsIn(lines.get(commonMessages.guests())),
      [101, 106, 111].map((vmid) => ({ kind: 'open', id: `guest:c0.prod/${vmid}` })),
    );
    assert.equal(lineText(lines.get(messages.nextStep()) ?? ''), stateMessages.checkPowerAndNetwork());
    const [actions] = view.lists()[0]?.rows[0]?.cells.at(-1) ?? [];
    const menu = typeof actions === 'object' && 'menu' in actions ? actions.menu.groups.flat() : [];
    assert.deepEqual(menu.find(({ label }) => label === messages.recentChanges())?.action, {
      kind: 'timeline',
      id: 'node:c0.prod/pve2',
      vmids: [101, 106, 111],
    });
    await view.click(buttons.buttons.at(-1)?.action);
    assert.deepEqual(view.commands, [['proxbox.alarm.silence', { alarm: 'nodeLost node:c0.prod/pve2' }]]);
  });

  it('keep their place and name the user when they are acknowledged', async () => {
    const view = openAlarms();
    view.model.alarms.acknowledgements.add(view.model.alarms.all().slice(0, 1), 'mira', builtAtMs);
    assert.equal(view.column(messages.acknowledgment())[0], messages.silencedBy({ user: 'mira' }));
    await view.input('acknowledged', 'false');
    assert.deepEqual(view.column(commonMessages.cluster()), ['lab', 'lab']);
  });

  for (const [name, value, severities] of [
    ['severity', 'warning', [messages.warning()]],
    ['cluster', 'cluster:c0.lab', [messages.warning(), messages.info()]],
    ['filter', 'PROD guest-106', [messages.critical()]],
  ] as const)
    it(`can be limited by the ${name} control`, async () => {
      const view = openAlarms();
      await view.input(name, value);
      assert.deepEqual(view.column(messages.severity()), severities);
      await view.input('clear');
      assert.equal(view.column(messages.severity()).length, 3);
    });

  it('show no all-clear if a filter hides them, or if the data is incomplete', async () => {
    const filtered = openAlarms();
    await filtered.input('filter', 'nothing');
    assert.ok(filtered.text().includes(messages.noMatch()));
    const loading = openModel({ c0: buildSite('prod'), c1: null });
    loading.connections.c1?.setState({ kind: 'connecting', sinceMs: builtAtMs });
    for (const view of [
      filtered,
      openAlarms('', loading),
      openAlarms('cluster:c0.gone'),
      openAlarms('', openModel({})),
    ])
      assert.ok(!view.text().includes(messages.allClear()));
    assert.ok(openAlarms('cluster:c0.prod', loading).text().includes(messages.allClear()));
  });

  for (const [recordId, count] of [
    [null, 2],
    ['storage:c0.lab/local-lvm@pve1', 1],
  ] as const)
    it(`are the ones that the line on the page of ${recordId ?? 'a cluster'} links to`, () => {
      const fixture = openModel({ c0: incidents });
      const lab = fixture.model.clusters().filter(({ id }) => id === 'cluster:c0.lab');
      const [line, ...others] = alarmBanners(fixture.model, lab, recordId);
      const [link] = line?.buttons ?? [];
      assert.deepEqual(
        [line?.tone, link?.label, others],
        ['warn', bannerMessages.showAlarms({ count: 1 }), []],
      );
      assert.ok(link?.action.kind === 'alarms');
      const rows = openAlarms(link.action.id, fixture).lists()[0]?.rows;
      assert.equal(rows?.length, count);
      assert.ok(rows[0]?.expander?.details);
    });
});

describe('the history on the Alarms page', () => {
  const pastAlarm = (summary: string, minutesAgo: number) => ({
    id: 'nodeLost node:prod/pve2',
    kind: 'nodeLost',
    severity: 'critical',
    cluster: 'prod',
    subject: 'pve2',
    summary,
    guests: [],
    sinceMs: builtAtMs - minutesAgo * 60_000,
    endedMs: minutesAgo === 0 ? null : builtAtMs - (minutesAgo - 7) * 60_000,
  });

  it('is read only while its tab is shown, one page at a time', async () => {
    const view = openAlarms('cluster:c0.prod');
    const queries: Readonly<Record<string, string>>[] = [];
    onlyConnection(view).responder = (path, query) => {
      if (path.endsWith('/history')) queries.push(query);
      return query.before === undefined
        ? { persistence: 'store', alarms: [pastAlarm('newer', 0)], next: '5' }
        : { persistence: 'store', alarms: [pastAlarm('older', 60)], next: null };
    };
    await view.input('tab', 'history');
    await settle();
    assert.partialDeepStrictEqual(queries, [{ cluster: 'prod', since: String(builtAtMs - 7 * 86_400_000) }]);
    assert.ok(view.text().includes(messages.historyTruncated()));
    await view.input('more');
    await settle();
    assert.deepEqual(view.column(messages.summary()).slice(1), ['older']);
    assert.deepEqual(view.column(commonMessages.state()), [messages.stateActive(), messages.ended()]);
    assert.equal(view.column(messages.duration())[1], '7m');
    await view.input('tab', 'active');
    queries.length = 0;
    await view.clock.advance(60_000);
    assert.deepEqual(queries, []);
  });

  async function openHistory(...alarms: readonly object[]) {
    const view = openAlarms('cluster:c0.prod');
    onlyConnection(view).responder = () => ({ persistence: 'store', alarms, next: null });
    await view.input('tab', 'history');
    await settle();
    return view;
  }

  it('shows an active alarm as it is now, and its worst state in the details', async () => {
    const view = await openHistory(pastAlarm('worst', 0));
    const active = view.model.alarms.all().find(({ kind }) => kind === 'nodeLost');
    assert.ok(active);
    assert.deepEqual(view.lists()[0]?.rows[0]?.cells[3], [
      staticHeadline(active),
      { note: messages.nextStepLine({ step: active.nextStep }) },
    ]);
    await view.click(view.lists()[0]?.rows[0]?.expander?.action);
    const [details] = view.lists()[0]?.rows[0]?.expander?.details ?? [];
    assert.ok(details?.kind === 'facts');
    assert.deepEqual(details.facts[1], { label: messages.peakSummary(), line: 'worst' });
  });

  it('shows an inactive alarm without a confirmed end as neither active nor ended', async () => {
    const view = await openHistory({ ...pastAlarm('degraded', 0), id: 'cephDegraded cluster:prod' });
    assert.deepEqual(view.column(commonMessages.state()), [messages.unresolved()]);
  });

  it('says that Ceph is still unhealthy while the alarm of an offline node covers it', async () => {
    const view = await openHistory({
      ...pastAlarm('degraded', 0),
      id: 'cephDegraded cluster:prod',
      kind: 'cephDegraded',
    });
    const isUnhealthy = () => view.text().includes(messages.cephUnresolved());
    assert.equal(isUnhealthy(), false);
    const nodes = ['pve1', 'pve2', 'pve3', 'pve4', 'pve5'];
    const osds = nodes.map((node) => `rack ${node} ssd`);
    const ceph = await readCeph({
      nodes,
      monitors: nodes,
      osds,
      pools: [{ name: 'vms', size: 4 }],
      down: [1],
    });
    onlyConnection(view).change({
      clusters: buildSite('prod', { nodeCount: 5, hasOfflineNode: true, cluster: { ceph } }).clusters,
    });
    assert.equal(isUnhealthy(), true);
  });

  it('names the servers that lack it or fail, and does not claim that there were no alarms', async () => {
    const view = openAlarms('', openModel({ old: buildSite('a'), down: buildSite('b') }));
    for (const [id, code] of [
      ['old', 'unsupported'],
      ['down', 'timeout'],
    ] as const)
      (view.connections[id] ?? assert.fail()).responder = () => {
        throw new ClientError(buildError({ code }));
      };
    await view.input('tab', 'history');
    await settle();
    assert.ok(view.text().includes(messages.historyUnsupported({ connection: 'old' })));
    assert.match(view.text(), messagePattern(messages.historyFailed, { connection: 'down' }));
    assert.ok(!view.text().includes(messages.noHistory()));
  });
});

describe('the silences on the Alarms page', () => {
  it('can be removed unless the configuration file sets them', async () => {
    const note = { by: 'mira', atMs: builtAtMs, comment: 'RAM upgrade', expiresAtMs: null };
    const cluster = {
      silences: [
        { ...note, id: 's1', node: 'pve3', vmid: null, storage: null, kind: null, startsAtMs: builtAtMs },
      ],
      intentionallyOff: [{ ...note, type: 'node', name: 'pve9', by: null, atMs: null } as const],
    };
    const view = openAlarms('', openModel({ c0: buildSite('prod', { cluster }) }));
    await view.input('tab', 'silences');
    const [silence, mark] = view.lists()[0]?.rows.map(({ cells }) => actionsIn(cells.at(-1))) ?? [];
    assert.deepEqual(mark, []);
    await view.click(silence?.[0]);
    const suppression = suppressionRows(view.model, null, builtAtMs)[0]?.id;
    assert.deepEqual(view.commands, [['proxbox.alarm.manageSilences', { suppression }]]);
  });
});
