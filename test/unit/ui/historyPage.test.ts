import assert from 'node:assert/strict';
import type { EventsQuery } from '../../../src/client/historyClient.ts';
import { historyKinds } from '../../../src/contract/model/history.ts';
import { historyPageKey, parsePageKey, timeRangeOf } from '../../../src/ui/history/historyFilter.ts';
import { openHistoryPage } from '../../../src/ui/history/historyPage.ts';
import { historyPageMessages } from '../../../src/ui/history/historyPageMessages.ts';
import type { PageController } from '../../../src/ui/pages/pageController.ts';
import { commonMessages } from '../../../src/ui/text/commonMessages.ts';
import { settle } from '../../support/fakeClock.ts';
import { buildEvent, buildEvents, buildFleet, builtAtMs } from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { type ModelFixture, onlyConnection, openModel } from './support.ts';

describe('an open timeline page', () => {
  let fixture: ModelFixture;
  let page: PageController;
  let requestCount: number;
  let commands: string[];
  beforeEach(() => {
    fixture = openModel({ demo: buildFleet('prod') });
    requestCount = 0;
    commands = [];
    onlyConnection(fixture).timeline = async () => {
      requestCount += 1;
      return buildEvents([buildEvent({ atMs: builtAtMs - 60_000 })]);
    };
    const opened = openHistoryPage(historyPageKey('cluster:demo.prod', null), {
      model: fixture.model,
      clock: fixture.clock,
      run: async (command) => void commands.push(command),
      copy: async () => undefined,
    });
    assert.ok(opened);
    page = opened;
  });
  afterEach(() => {
    page.dispose();
    fixture.model.dispose();
  });

  const choose = (name: string, value: string) => page.handle({ kind: 'input', name, value });
  const chosen = () => parsePageKey(page.pageKey) ?? assert.fail();

  it("selects a guest's cluster together with the guest", () => {
    void choose('guest', '101@cluster:demo.lab');
    assert.equal(chosen().cluster, 'cluster:demo.lab');
    assert.equal(chosen().guest, 101);
  });

  it('polls every few seconds while visible, and not while hidden', async () => {
    assert.equal(requestCount, 0);
    page.setVisible?.(true);
    await settle();
    assert.equal(requestCount, 1);
    await fixture.clock.advance(5_000);
    await settle();
    assert.equal(requestCount, 2);
    page.setVisible?.(false);
    await fixture.clock.advance(60_000);
    await settle();
    assert.equal(requestCount, 2);
  });

  for (const [recordedMinutes, drawnMinutes] of [
    [1, 2],
    [20, 20],
    [90, 60],
  ] as const)
    it(`draws ${drawnMinutes} minutes of the last hour if ${recordedMinutes} were recorded`, async () => {
      const recorded = [{ cluster: 'prod', sinceMs: builtAtMs - recordedMinutes * 60_000 }];
      onlyConnection(fixture).timeline = async () => buildEvents([], { recordingStarts: recorded });
      void choose('range', 'hour');
      await settle();
      const parts = page
        .build(builtAtMs)
        .blocks.flatMap((block) => (block.kind === 'section' ? block.blocks : []));
      const strips = parts.find((block) => block.kind === 'strips');
      assert.equal(strips?.fromMs, builtAtMs - drawnMinutes * 60_000);
      assert.equal(
        messagePattern(historyPageMessages.recordingStartedAt).test(JSON.stringify(parts)),
        recordedMinutes < 60,
      );
    });

  it('stores the current filter in its page key', () => {
    void choose('range', 'week');
    void choose('guest', '101');
    assert.deepEqual([chosen().range, chosen().guest], ['week', 101]);
    void choose('kind', 'task');
    assert.ok(!chosen().kinds.includes('task'));
    void choose('kind', 'task');
    assert.ok(chosen().kinds.includes('task'));
    void choose('cluster', 'all');
    assert.deepEqual([chosen().cluster, chosen().guest], ['all', null]);
    void choose('range', 'century');
    assert.equal(chosen().range, 'week');
  });

  it('delegates the export to a command', async () => {
    await choose('export', '');
    assert.deepEqual(commands, ['proxbox.cluster.exportTimeline']);
  });

  const table = () => {
    const block = page.build(builtAtMs).blocks.find(({ kind }) => kind === 'liveTable');
    return block?.kind === 'liveTable' ? block.source.fullTable() : assert.fail();
  };
  const change = { kind: 'config', vmid: 101, from: null, to: null, result: 'succeeded' } as const;

  it('shows who changed a setting, with its old and new value, and names no user that was not recorded', async () => {
    const settings = [{ key: 'memory', before: '4096', after: '8192' }];
    onlyConnection(fixture).timeline = async () =>
      buildEvents([
        buildEvent({
          ...change,
          subject: 'a',
          atMs: builtAtMs - 3,
          settings,
          user: 'root@pam',
          actor: 'mira',
        }),
        buildEvent({ ...change, subject: 'b', atMs: builtAtMs - 2, settings }),
        buildEvent({ ...change, subject: 'c', settings: [{ key: 'cores', after: '4' }], user: 'dba@pve' }),
      ]);
    page.setVisible?.(true);
    await settle();
    assert.deepEqual(
      table().rows.map(({ cells }) => [cells.who?.text, cells.change?.text]),
      [
        ['mira via root@pam', 'memory 4 GiB → 8 GiB'],
        [commonMessages.unknown(), 'memory 4 GiB → 8 GiB'],
        ['dba@pve', historyPageMessages.settingSet({ key: 'cores', value: '4' })],
      ],
    );
  });

  it('asks the server for a person, a node and whole local days', async () => {
    const queries: EventsQuery[] = [];
    onlyConnection(fixture).timeline = async (query) => {
      queries.push(query);
      return buildEvents([]);
    };
    for (const [name, value] of Object.entries({ person: 'mira', guest: 'node:pve2', range: 'dates' }))
      void choose(name, value);
    void choose('to', '2020-03-02');
    void choose('from', '2020-03-01');
    void choose('from', 'yesterday');
    await settle();
    assert.deepEqual(queries.at(-1), {
      cluster: 'prod',
      node: 'pve2',
      person: 'mira',
      limit: 1_000,
      sinceMs: new Date(2020, 2, 1).getTime(),
      untilMs: new Date(2020, 2, 3).getTime() - 1,
    });
  });

  it('does not report the absence of failures while the tasks of a node are missing', async () => {
    const gaps = [{ cluster: 'prod', reason: 'tasks' as const, message: 'pve3 is offline.' }];
    onlyConnection(fixture).timeline = async () => buildEvents([], { gaps });
    void choose('result', 'failed');
    await settle();
    assert.equal(table().emptyText, historyPageMessages.noFailuresIncomplete());
    assert.match(page.build(builtAtMs).banners.at(-1)?.summary ?? '', /pve3 is offline/);
  });

  it('accepts the keys of the pages that it replaced', () => {
    assert.deepEqual(parsePageKey('["node:demo.prod/pve2","week"]'), {
      cluster: 'cluster:demo.prod',
      node: 'pve2',
      guest: null,
      kinds: historyKinds,
      range: 'week',
      isFailedOnly: true,
    });
    const timelineKey = { cluster: 'all', guest: null, kinds: historyKinds.slice(0, 10), range: 'hour' };
    assert.deepEqual(parsePageKey(JSON.stringify(timelineKey))?.kinds, historyKinds);
    assert.equal(parsePageKey('')?.cluster, 'all');
  });

  it('starts last night on the previous evening', () => {
    const at = (day: number, hour: number) => new Date(2026, 0, day, hour).getTime();
    const starts = [3, 20, 23].map((hour) => timeRangeOf({ range: 'night' }, at(8, hour)).fromMs);
    assert.deepEqual(starts, [at(7, 18), at(7, 18), at(8, 18)]);
  });
});
