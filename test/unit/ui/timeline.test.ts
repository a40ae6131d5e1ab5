import assert from 'node:assert/strict';
import { formatDay } from '../../../src/base/formatTime.ts';
import { ClientError, fleetError } from '../../../src/client/clientError.ts';
import type { EventsQuery } from '../../../src/client/historyClient.ts';
import { type HistoryEntry, historyKinds } from '../../../src/contract/model/history.ts';
import type { Choice, Strip, StripSegment } from '../../../src/contract/pages/page.ts';
import type { Banner, TableModel } from '../../../src/contract/pages/pageElements.ts';
import { allClusters } from '../../../src/domain/fleet/clusterNames.ts';
import { guestStateMessages } from '../../../src/domain/states/guestStateMessages.ts';
import { haResourceStateMessages } from '../../../src/domain/states/haResourceStateMessages.ts';
import { resourceStateByName } from '../../../src/domain/states/haResourceStates.ts';
import { haStackStateMessages } from '../../../src/domain/states/haStackStateMessages.ts';
import { stateMessages } from '../../../src/domain/states/stateMessages.ts';
import { taskNameMessages } from '../../../src/domain/text/taskNameMessages.ts';
import { guestTaskMessages } from '../../../src/ui/changes/guestTaskMessages.ts';
import { runStateMessages } from '../../../src/ui/changes/runStateMessages.ts';
import { changeText, eventRow, stateAfter, subjectText } from '../../../src/ui/history/eventRows.ts';
import { eventTable, type HistoryInput } from '../../../src/ui/history/eventTable.ts';
import { feedSources } from '../../../src/ui/history/feedSources.ts';
import { historyContent } from '../../../src/ui/history/historyContent.ts';
import { HistoryFeed } from '../../../src/ui/history/historyFeed.ts';
import { type HistoryFilter, rangeMs, timeRangeOf } from '../../../src/ui/history/historyFilter.ts';
import { historyPageMessages } from '../../../src/ui/history/historyPageMessages.ts';
import { recordedStateMessages } from '../../../src/ui/history/recordedStateMessages.ts';
import {
  gapSpans,
  type StripInput,
  stripText,
  subjectIntervals,
  toSegments,
} from '../../../src/ui/history/strips.ts';
import { axisTicks, formatTimestamp } from '../../../src/ui/history/timeText.ts';
import { DiffedTable } from '../../../src/ui/table/diffedTable.ts';
import {
  buildEvent,
  buildEvents,
  buildFleet,
  buildGuest,
  buildOfflineNode,
  builtAtMs,
} from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { guestEvent, haEvent, type ModelFixture, onlyConnection, openModel } from './support.ts';

const minute = 60_000;
const ago = (minutes: number): number => builtAtMs - minutes * minute;

const defaultFilter: HistoryFilter = {
  cluster: 'cluster:demo.prod',
  guest: null,
  kinds: historyKinds,
  range: 'hour',
};

interface PageParts {
  readonly strips: readonly Strip[];
  readonly table: TableModel;
  readonly guests: readonly Choice[];
  readonly banners: readonly Banner[];
}

/** Extracts the parts of the page that these tests check. */
function pagePartsOf(input: HistoryInput): PageParts {
  const events = new DiffedTable(() => eventTable(input));
  const { blocks, choices = [], banners } = historyContent(input, events);
  const parts = blocks.flatMap((block) => (block.kind === 'section' ? block.blocks : []));
  return {
    strips: parts.flatMap((block) => (block.kind === 'strips' ? block.strips : [])),
    table: events.fullTable(),
    guests: choices.find(({ name }) => name === 'guest')?.options ?? [],
    banners,
  };
}

/** Returns the page after its events have been loaded. */
async function pageOf(fixture: ModelFixture, filter: HistoryFilter = defaultFilter): Promise<PageParts> {
  const { model } = fixture;
  const feed = new HistoryFeed(feedSources(model, filter), () => timeRangeOf(filter, builtAtMs).fromMs);
  await feed.refresh();
  return pagePartsOf({ model, filter, snapshot: feed.snapshot(), nowMs: builtAtMs });
}

function fixtureWith(
  events: readonly HistoryEntry[],
  overrides: Parameters<typeof buildEvents>[1] = {},
): ModelFixture {
  const fixture = openModel({ demo: buildFleet('prod') });
  onlyConnection(fixture).timeline = async () => buildEvents(events, overrides);
  return fixture;
}

const summarize = (segments: readonly StripSegment[]): string[] =>
  segments.map(
    ({ label, fromMs, toMs }) => `${label} ${(builtAtMs - fromMs) / minute}-${(builtAtMs - toMs) / minute}`,
  );
const online = recordedStateMessages.online();
const offline = recordedStateMessages.offline();
const unknown = recordedStateMessages.unknown();
const armed = haStackStateMessages.armed();
const quorumLabel = historyPageMessages.quorum();
const onNode = (state: string, node: string): string => recordedStateMessages.onNode({ state, node });
const runningOn = (node: string): string => onNode(guestStateMessages.running(), node);
const downWith = (node: string): string => recordedStateMessages.downNodeOffline({ node });
const timestamp = /.*\d\d:\d\d:\d\d/;

describe('a guest that was destroyed', () => {
  const ofGuest = (vmid: number, minutes: number, overrides: Partial<HistoryEntry>): HistoryEntry =>
    buildEvent({
      id: `${vmid}/${minutes}`,
      kind: 'guest',
      subject: `guest:${vmid}`,
      vmid,
      name: null,
      atMs: ago(minutes),
      from: 'stopped',
      to: 'removed',
      ...overrides,
    });

  it('keeps its name in rows and strips, even if its VMID has been reused', async () => {
    const task = { kind: 'task', subject: 'task:x', from: null, to: 'ok', detail: 'qmdestroy' } as const;
    const { table, strips } = await pageOf(
      fixtureWith([
        ofGuest(900, 5, {}),
        ofGuest(900, 15, { from: 'running', to: 'stopped', name: 'old-db' }),
        ofGuest(103, 30, { name: 'old-web' }),
        ofGuest(103, 40, task),
      ]),
    );
    assert.deepEqual([...new Set(table.rows.map(({ groups }) => groups?.subject))].sort(), [
      'old-db (VMID 900)',
      'old-web (VMID 103)',
    ]);
    assert.ok(strips.some(({ label }) => label === 'old-db (VMID 900)'));
  });
});

describe('the timeline of a cluster that is not connected', () => {
  it('does not claim that there were no events', async () => {
    assert.equal((await pageOf(fixtureWith([]))).table.emptyText, historyPageMessages.noEvents());
    const { table } = await pageOf(fixtureWith([]), { ...defaultFilter, cluster: 'cluster:removed.prod' });
    assert.equal(table.emptyText, historyPageMessages.noCluster());
  });
});

describe('event descriptions', () => {
  const changeOf = (overrides: Partial<HistoryEntry>): string => changeText(buildEvent(overrides));

  it('name the previous and the new state', () => {
    assert.equal(changeOf({}), `${online} → ${offline}`);
    assert.equal(
      changeOf({ kind: 'fencing', from: 'offline', to: 'fence' }),
      `${offline} → ${recordedStateMessages.fencing()}`,
    );
    assert.equal(
      changeOf({ kind: 'quorum', subject: 'quorum', from: 'quorate', to: 'notQuorate' }),
      `${recordedStateMessages.quorate()} → ${recordedStateMessages.noQuorum()}`,
    );
    assert.equal(
      changeOf({
        kind: 'service',
        subject: 'vm:101',
        from: 'fence',
        fromNode: 'pve3',
        to: 'started',
        node: 'pve1',
      }),
      `${onNode(haResourceStateMessages.awaitingFencing(), 'pve3')} → ${onNode(haResourceStateMessages.started(), 'pve1')}`,
    );
    assert.equal(
      changeOf({
        kind: 'master',
        subject: 'master',
        from: 'active',
        fromNode: 'pve1',
        to: 'active',
        node: 'pve2',
      }),
      ['pve1', 'pve2'].map((node) => recordedStateMessages.master({ node })).join(' → '),
    );
    assert.equal(
      changeOf({ kind: 'guest', subject: 'guest:104', from: null, to: 'stopped', node: 'pve1' }),
      historyPageMessages.newState({ state: onNode(guestStateMessages.stopped(), 'pve1') }),
    );
    assert.equal(
      changeOf({
        kind: 'service',
        subject: 'vm:101',
        to: 'removed',
        from: 'started',
        fromNode: 'pve1',
        node: null,
      }),
      `${onNode(haResourceStateMessages.started(), 'pve1')} → ${recordedStateMessages.removedFromHa()}`,
    );
    assert.equal(
      changeOf({ kind: 'arming', subject: 'arming', from: 'armed', to: 'disarmed' }),
      `${armed} → ${haStackStateMessages.disarmed()}`,
    );
    assert.equal(
      changeOf({ kind: 'service', subject: 'wanted:vm:101', from: 'started', to: 'disabled', node: null }),
      ['started', 'disabled'].map((state) => recordedStateMessages.requested({ state })).join(' → '),
    );
    assert.equal(
      changeOf({ kind: 'node', subject: 'lrm:pve3', from: 'active', to: 'restarting' }),
      [haStackStateMessages.lrmActive(), haStackStateMessages.lrmRestartingShort()]
        .map((state) => recordedStateMessages.lrm({ state }))
        .join(' → '),
    );
  });

  it('do not present missing data as a state of the cluster', () => {
    assert.equal(
      changeOf({ kind: 'reading', subject: 'reading', from: 'read', to: 'lost' }),
      recordedStateMessages.noResponse(),
    );
    assert.equal(
      changeOf({ kind: 'reading', subject: 'reading', from: null, to: 'read' }),
      recordedStateMessages.recordingStarted(),
    );
    assert.equal(
      changeOf({ from: 'online', to: 'unseen' }),
      `${online} → ${recordedStateMessages.unreachable()}`,
    );
    assert.match(changeOf({ from: 'online', to: 'xyz' }), /xyz/);
    assert.match(changeOf({ kind: 'unknown', subject: 'weather', from: 'sun', to: 'rain' }), /rain/);
  });

  it("give a task's name and result", () => {
    const task = { kind: 'task', subject: 'task:UPID', from: null, vmid: 101, detail: 'qmigrate' } as const;
    const migrate = taskNameMessages.migrate();
    const changeOf = (event: Partial<HistoryEntry>): string =>
      `${changeText(buildEvent(event))}: ${stateAfter(buildEvent(event)).label}`;
    assert.equal(
      changeOf({ ...task, to: 'OK', endMs: builtAtMs }),
      `${migrate}: ${runStateMessages.completed()}`,
    );
    assert.equal(changeOf({ ...task, to: null }), `${migrate}: ${runStateMessages.running()}`);
    assert.equal(
      changeOf({ ...task, to: null, endMs: builtAtMs }),
      `${migrate}: ${runStateMessages.outcomeUnknown()}`,
    );
    assert.equal(
      changeOf({ ...task, to: 'no such node', endMs: builtAtMs }),
      `${migrate}: ${guestTaskMessages.failed({ error: 'no such node' })}`,
    );
    assert.equal(
      subjectText(buildEvent({ ...task, to: null }), (vmid) => ({ kind: 'lxc', vmid, name: 'db' })),
      'db (CT 101)',
    );
  });

  it('say when a change may have occurred long before it was detected', () => {
    const row = eventRow(buildEvent({ atMs: builtAtMs, afterMs: ago(10) }), {
      id: 'x',
      clusterName: 'prod',
      nowMs: builtAtMs,
      guestOf: () => undefined,
      open: null,
      recordId: null,
      menuTags: '',
      isUnexpected: false,
      parentId: null,
    });
    assert.match(
      row.cells.details?.text ?? '',
      messagePattern(historyPageMessages.notBefore, { time: timestamp }),
    );
  });
});

describe('strips', () => {
  const segmentsOf = (input: StripInput) => toSegments(subjectIntervals(input), input);
  const window = { fromMs: ago(60), toMs: builtAtMs };
  const segments = (events: readonly HistoryEntry[], overrides: Partial<StripInput> = {}): string[] =>
    summarize(
      segmentsOf({
        window,
        events,
        current: { kind: 'node', subject: 'node:pve3', state: 'online', node: 'pve3' },
        completeFromMs: 0,
        gaps: [],
        ...overrides,
      }),
    );

  it('show the states before, between and after events', () => {
    assert.deepEqual(segments([]), [`${online} 60-0`]);
    assert.deepEqual(
      segments([buildEvent({ atMs: ago(40) }), buildEvent({ atMs: ago(30), from: 'offline', to: 'online' })]),
      [`${online} 60-40`, `${offline} 40-30`, `${online} 30-0`],
    );
  });

  it('leave out times in which the subject did not exist', () => {
    assert.deepEqual(
      segments([
        buildEvent({ atMs: ago(40), from: null, to: 'online' }),
        buildEvent({ atMs: ago(10), from: 'online', to: 'removed' }),
      ]),
      [`${online} 40-10`],
    );
  });

  it('are unknown where data is missing or the time of a change is uncertain', () => {
    assert.deepEqual(segments([], { current: null }), [`${stateMessages.notReported()} 60-0`]);
    assert.deepEqual(segments([], { completeFromMs: ago(20) }), [
      `${recordedStateMessages.notRecorded()} 60-20`,
      `${online} 20-0`,
    ]);
    assert.deepEqual(segments([], { gaps: [{ fromMs: ago(30), toMs: ago(20) }] }), [
      `${online} 60-30`,
      `${unknown} 30-20`,
      `${online} 20-0`,
    ]);
    assert.deepEqual(segments([buildEvent({ atMs: ago(20), afterMs: ago(30) })]), [
      `${online} 60-30`,
      `${recordedStateMessages.changedAtUnknownTime()} 30-20`,
      `${offline} 20-0`,
    ]);
  });

  it('derive their gaps from the connection events', () => {
    const reading = (minutes: number, from: string | null, to: string): HistoryEntry =>
      buildEvent({ kind: 'reading', subject: 'reading', atMs: ago(minutes), afterMs: null, from, to });
    const spans = (...events: HistoryEntry[]): number[][] =>
      gapSpans(events, window).map(({ fromMs, toMs }) => [
        (builtAtMs - fromMs) / minute,
        (builtAtMs - toMs) / minute,
      ]);
    assert.deepEqual(spans(reading(50, null, 'read')), []);
    assert.deepEqual(spans(reading(50, 'read', 'lost'), reading(40, 'lost', 'read')), [[50, 40]]);
    assert.deepEqual(spans(reading(40, 'lost', 'read'), reading(10, 'read', 'paused')), [
      [60, 40],
      [10, 0],
    ]);
  });

  it('have a description for screen readers', () => {
    const list = segmentsOf({
      window,
      events: [buildEvent({ atMs: ago(40) }), buildEvent({ atMs: ago(30), from: 'offline', to: 'online' })],
      current: null,
      completeFromMs: 0,
      gaps: [],
    });
    const until = (state: string, minutes: number) =>
      historyPageMessages.stateUntil({ state, time: formatTimestamp(ago(minutes), builtAtMs) });
    assert.equal(
      stripText('pve3', list, builtAtMs),
      `pve3: ${until(online, 40)}, ${until(offline, 30)}, ${historyPageMessages.finalState({ state: online })}`,
    );
    assert.equal(stripText('pve3', [], builtAtMs), historyPageMessages.stripEmpty({ subject: 'pve3' }));
  });

  it('have an axis with a few round ticks', () => {
    for (const range of Object.values(rangeMs)) {
      const marks = axisTicks(builtAtMs - range, builtAtMs);
      assert.ok(marks.length >= 3 && marks.length <= 9, `${range}: ${marks.length}`);
    }
  });
});

describe('the axis across a daylight saving time change', () => {
  const before = process.env.TZ;
  afterEach(() => {
    if (before === undefined) delete process.env.TZ;
    else process.env.TZ = before;
  });

  it('marks each day once', () => {
    process.env.TZ = 'Europe/Berlin';
    const marks = axisTicks(Date.UTC(2026, 2, 25, 12), Date.UTC(2026, 3, 1, 12));
    assert.deepEqual(
      marks.map(({ label }) => label),
      ['03-26', '03-27', '03-28', '03-29', '03-30', '03-31', '04-01'].map((day) =>
        formatDay(Date.parse(`2026-${day}T12:00Z`)),
      ),
    );
  });
});

describe('timeline page', () => {
  it('has strips for the cluster, each node and each guest with events', async () => {
    const fixture = fixtureWith([
      buildEvent({ atMs: ago(30) }),
      buildEvent({
        kind: 'service',
        subject: 'vm:101',
        vmid: 101,
        name: 'db-01',
        atMs: ago(20),
        from: 'started',
        to: 'error',
      }),
    ]);
    const page = await pageOf(fixture);
    assert.deepEqual(
      page.strips.map(({ label }) => label),
      [
        quorumLabel,
        historyPageMessages.haManager(),
        historyPageMessages.haStack(),
        'pve1',
        'pve2',
        'pve3',
        'guest-101 (VM 101)',
      ],
    );
    assert.deepEqual(summarize(page.strips.find(({ label }) => label === 'pve3')?.segments ?? []), [
      `${online} 60-30`,
      `${offline} 30-0`,
    ]);
    assert.equal(page.table.rows.length, 2);
    assert.deepEqual(
      page.guests.map(({ value, label }) => [value, label]),
      [
        ['', historyPageMessages.allGuests()],
        ...['pve1', 'pve2', 'pve3'].map((node) => [`node:${node}`, node]),
        ['101', 'db-01 (VMID 101)'],
      ],
    );
    assert.deepEqual(page.table.rows[0]?.open, { kind: 'open', id: 'cluster:demo.prod', tab: 'ha' });
    assert.deepEqual(page.table.rows[1]?.open, { kind: 'open', id: 'guest:demo.prod/101' });
  });

  it('shows guests as unknown while their node is offline or the cluster has no quorum', async () => {
    const quorum = { kind: 'quorum', subject: 'quorum', node: null, fromNode: null } as const;
    const fixture = fixtureWith([
      buildEvent({
        kind: 'guest',
        subject: 'guest:103',
        vmid: 103,
        atMs: ago(50),
        from: 'stopped',
        to: 'running',
      }),
      buildEvent({ atMs: ago(40) }),
      buildEvent({ atMs: ago(30), from: 'offline', to: 'online' }),
      buildEvent({ ...quorum, atMs: ago(20), from: 'quorate', to: 'notQuorate' }),
      buildEvent({ ...quorum, atMs: ago(10), from: 'notQuorate', to: 'quorate' }),
    ]);
    const page = await pageOf(fixture);
    const of = (title: string): string[] =>
      summarize(page.strips.find(({ label }) => label === title)?.segments ?? []);
    assert.deepEqual(of('guest-103 (VM 103)'), [
      `${onNode(guestStateMessages.stopped(), 'pve3')} 60-50`,
      `${runningOn('pve3')} 50-40`,
      `${unknown} 40-30`,
      `${runningOn('pve3')} 30-20`,
      `${unknown} 20-10`,
      `${runningOn('pve3')} 10-0`,
    ]);
    assert.deepEqual(of(historyPageMessages.haStack()), [
      `${armed} 60-20`,
      `${unknown} 20-10`,
      `${armed} 10-0`,
    ]);
  });

  describe('when a node goes offline', () => {
    const stripOf = async (fixture: ModelFixture, label: string): Promise<string[]> =>
      summarize((await pageOf(fixture)).strips.find((strip) => strip.label === label)?.segments ?? []);

    it('shows one strip for a recovered guest, with the outage starting at the failure', async () => {
      const fixture = fixtureWith([
        buildEvent({ atMs: ago(40) }),
        guestEvent(40, 'running', 'nodeLost'),
        haEvent(38, 'started', 'fence'),
        haEvent(36, 'fence', 'recovery'),
        guestEvent(35, 'nodeLost', 'stopped', 'pve3', 'pve1'),
        haEvent(34, 'recovery', 'started', 'pve3', 'pve1'),
        guestEvent(33.9, 'stopped', 'running', 'pve1'),
      ]);
      const page = await pageOf(fixture);
      const strips = page.strips.filter(({ label }) => label.includes('101'));
      assert.equal(strips.length, 1);
      assert.deepEqual(summarize(strips[0]?.segments ?? []), [
        `${runningOn('pve3')} 60-40`,
        `${downWith('pve3')} 40-38`,
        `${onNode(haResourceStateMessages.awaitingFencing(), 'pve3')} 38-36`,
        `${resourceStateByName('recovery', null).label} 36-34`,
        `${haResourceStateMessages.justStarted()} 34-33.9`,
        `${runningOn('pve1')} 33.9-0`,
      ]);
      assert.deepEqual(
        strips[0]?.segments.map(({ tone }) => tone),
        ['neutral', 'fail', 'fail', 'fail', 'busy', 'neutral'],
      );
    });

    it('shows guests that have been down since before the time range', async () => {
      const fixture = fixtureWith([]);
      onlyConnection(fixture).change({ nodes: [buildOfflineNode('pve1', ago(90))] });
      assert.deepEqual(await stripOf(fixture, 'guest-103 (VM 103)'), [`${downWith('pve1')} 60-0`]);
      assert.deepEqual(await stripOf(fixture, 'guest-101 (VM 101)'), [`${downWith('pve1')} 60-0`]);
    });
  });

  it('tags each row with the hidden and disabled items of its context menu', async () => {
    const fixture = fixtureWith([guestEvent(5, 'running', 'stopped')]);
    const menu = async () => (await pageOf(fixture)).table.rows[0]?.menuTags?.split(' ') ?? [];
    assert.deepEqual(await menu(), ['start', 'resume', 'add_to_ha', 'unlock', 'recover']);
    onlyConnection(fixture).change({
      guests: [buildGuest(101, { status: 'stopped', haManaged: 'notManaged', lock: 'backup' })],
    });
    const tags = await menu();
    // A stopped guest cannot be shut down, and a locked one cannot be started.
    for (const changeOf of ['shutdown', 'disabled_start', 'reason_locked'])
      assert.ok(tags.includes(changeOf), changeOf);
    assert.ok(!tags.includes('unlock') && !tags.includes('start'));
  });

  it("links each row's context menu to its record, unless the record no longer exists", async () => {
    const about = async (overrides: Partial<HistoryEntry>): Promise<string | null | undefined> => {
      const page = await pageOf(fixtureWith([buildEvent({ id: 'one', atMs: ago(5), ...overrides })]));
      return page.table.rows[0]?.recordId;
    };
    const service = { kind: 'service', vmid: 101 } as const;
    assert.equal(await about({ ...service, subject: 'wanted:vm:101' }), 'ha:demo.prod/vm:101');
    assert.equal(await about({ ...service, subject: 'vm:999', vmid: 999 }), null);
    assert.equal(await about({ kind: 'guest', subject: 'guest:101', vmid: 101 }), 'guest:demo.prod/101');
    assert.equal(await about({ kind: 'node', subject: 'lrm:pve1', node: 'pve1' }), 'node:demo.prod/pve1');
    assert.equal(await about({ kind: 'quorum', subject: 'quorum', node: null }), 'cluster:demo.prod');
  });

  it('applies the kind filter to the table but not to the strips', async () => {
    const fixture = fixtureWith([
      buildEvent({ atMs: ago(30) }),
      buildEvent({ kind: 'unknown', subject: 'weather', atMs: ago(5) }),
    ]);
    assert.equal((await pageOf(fixture)).table.rows.length, 2, 'kinds from a newer server are shown too');
    const page = await pageOf(fixture, { ...defaultFilter, kinds: ['task'] });
    assert.equal(page.table.rows.length, 0);
    assert.equal(page.strips.find(({ label }) => label === 'pve3')?.segments.length, 2);
  });

  it('queries the events of a guest and the cluster events that explain them', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    const queries: EventsQuery[] = [];
    onlyConnection(fixture).timeline = async (query) => {
      queries.push(query);
      return buildEvents([]);
    };
    const page = await pageOf(fixture, { ...defaultFilter, guest: 101 });
    assert.deepEqual(
      queries.map(({ cluster, vmid, kinds }) => [cluster, vmid, kinds]),
      [
        ['prod', 101, undefined],
        ['prod', undefined, ['quorum', 'node', 'fencing', 'reading']],
      ],
    );
    assert.deepEqual(
      page.strips.map(({ label }) => label),
      [quorumLabel, 'guest-101 (VM 101)'],
    );
  });

  it('merges several servers and prefixes the cluster names', async () => {
    const fixture = openModel({ a: buildFleet('prod'), b: buildFleet('lab') });
    const [a, b] = Object.values(fixture.connections);
    assert.ok(a && b);
    a.timeline = async () => buildEvents([buildEvent({ atMs: ago(10) })]);
    b.timeline = async () =>
      buildEvents([buildEvent({ atMs: ago(20), cluster: 'lab' })], {
        recordingStarts: [{ cluster: 'lab', sinceMs: 0 }],
      });
    const page = await pageOf(fixture, { ...defaultFilter, cluster: allClusters });
    assert.deepEqual(
      page.table.rows.map(({ cells }) => cells.cluster?.text),
      ['lab', 'prod'],
    );
    assert.deepEqual(
      page.strips.map(({ label }) => label),
      [`lab: ${quorumLabel}`, 'lab: pve3', `prod: ${quorumLabel}`, 'prod: pve3'],
    );
  });

  it('keeps the loaded events and shows a banner when a refresh fails', async () => {
    const fixture = fixtureWith([buildEvent({ atMs: ago(30) })]);
    const feed = new HistoryFeed(feedSources(fixture.model, defaultFilter), () => ago(60));
    await feed.refresh();
    onlyConnection(fixture).timeline = () =>
      Promise.reject(new ClientError(fleetError('timeout', 'no answer')));
    await feed.refresh();
    const page = pagePartsOf({
      model: fixture.model,
      filter: defaultFilter,
      snapshot: feed.snapshot(),
      nowMs: builtAtMs,
    });
    assert.equal(page.table.rows.length, 1);
    assert.match(
      page.banners.at(-1)?.summary ?? '',
      messagePattern(historyPageMessages.loadFailed, { connection: 'demo' }),
    );
  });

  it('reports a server without a timeline and shows all states as unknown', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    onlyConnection(fixture).timeline = () =>
      Promise.reject(new ClientError(fleetError('unsupported', 'Not Found')));
    const page = await pageOf(fixture);
    assert.match(
      page.banners.at(-1)?.summary ?? '',
      messagePattern(historyPageMessages.notSupported, { connection: 'demo' }),
    );
    for (const { segments } of page.strips) assert.ok(segments.every(({ tone }) => tone === 'unknown'));
  });

  it("shows the server's notice", async () => {
    const fixture = fixtureWith([], { persistence: 'memory', caveat: 'This server has no store.' });
    assert.match((await pageOf(fixture)).banners.at(-1)?.summary ?? '', /demo: This server has no store\./);
  });

  it('shows the time since the connection was lost as unknown', async () => {
    const fixture = fixtureWith([]);
    const connection = onlyConnection(fixture);
    await fixture.clock.advance(10 * minute);
    connection.setState({
      kind: 'waiting',
      error: fleetError('timeout', 'no answer'),
      retryAtMs: fixture.clock.now() + 1_000,
    });
    await fixture.clock.advance(10_000);
    const feed = new HistoryFeed(feedSources(fixture.model, defaultFilter), () => ago(60));
    await feed.refresh();
    const page = pagePartsOf({
      model: fixture.model,
      filter: defaultFilter,
      snapshot: feed.snapshot(),
      nowMs: fixture.clock.now(),
    });
    assert.equal(page.strips[0]?.segments.at(-1)?.tone, 'unknown');
  });
});

describe('a timeline with two queries to one server', () => {
  it('reports the failure of one query although the other succeeds later', async () => {
    const fixture = fixtureWith([]);
    const [source] = feedSources(fixture.model, defaultFilter);
    assert.ok(source);
    onlyConnection(fixture).timeline = async ({ vmid }) => {
      if (vmid === 101) throw new ClientError(fleetError('timeout', 'no response'));
      await new Promise(setImmediate);
      return buildEvents([]);
    };
    const feed = new HistoryFeed([{ ...source, queries: [{ vmid: 101 }, {}] }], () => ago(60));
    await feed.refresh();
    assert.equal(feed.snapshot().errors.get('demo')?.code, 'timeout');
  });
});

describe('loading events in pages', () => {
  const event = (index: number): HistoryEntry =>
    buildEvent({ id: `e${index}`, atMs: ago(60) + index * 1_000 });
  const all = Array.from({ length: 25 }, (_, index) => event(index)).reverse();

  function paged(fixture: ModelFixture): EventsQuery[] {
    const queries: EventsQuery[] = [];
    onlyConnection(fixture).timeline = async (query) => {
      queries.push(query);
      const from = query.before === undefined ? 0 : Number(query.before);
      const events = all.filter(({ atMs }) => atMs >= (query.sinceMs ?? 0)).slice(from, from + 10);
      return buildEvents(events, { next: from + 10 < all.length ? String(from + 10) : null });
    };
    return queries;
  }

  it('loads older pages on demand, without gaps or duplicates', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    const queries = paged(fixture);
    const feed = new HistoryFeed(feedSources(fixture.model, defaultFilter), () => ago(60));
    await feed.refresh();
    assert.equal(feed.snapshot().events.length, 10);
    assert.equal(feed.snapshot().hasMore, true);
    assert.equal(feed.snapshot().completeFromMs.get('demo'), event(15).atMs);
    await Promise.all([feed.loadOlder(), feed.loadOlder()]);
    assert.equal(feed.snapshot().events.length, 25);
    assert.equal(feed.snapshot().hasMore, false);
    assert.equal(feed.snapshot().completeFromMs.get('demo'), ago(60));
    assert.deepEqual(
      queries.map(({ before }) => before),
      [undefined, '10', '20'],
    );
    assert.deepEqual(
      feed.snapshot().events.map(({ event: { id } }) => id),
      [...all].reverse().map(({ id }) => id),
    );
  });

  it('reloads recent events with an overlap, and updates a task that has ended', async () => {
    const fixture = openModel({ demo: buildFleet('prod') });
    const task = buildEvent({ kind: 'task', id: 't', subject: 'task:U', atMs: ago(5), to: null });
    onlyConnection(fixture).timeline = async () => buildEvents([task]);
    const feed = new HistoryFeed(feedSources(fixture.model, defaultFilter), () => ago(60));
    await feed.refresh();
    let sinceMs = 0;
    onlyConnection(fixture).timeline = async (query) => {
      sinceMs = query.sinceMs ?? 0;
      return buildEvents([{ ...task, to: 'OK', endMs: builtAtMs }]);
    };
    await feed.refresh();
    assert.equal(sinceMs, ago(15));
    assert.deepEqual(
      feed.snapshot().events.map(({ event: { to } }) => to),
      ['OK'],
    );
  });
});
