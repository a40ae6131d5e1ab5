import assert from 'node:assert/strict';
import type { PageController } from '../../../src/ui/pages/pageController.ts';
import { openTimelinePage, timelinePageKey } from '../../../src/ui/timeline/timelinePage.ts';
import { timelinePageMessages } from '../../../src/ui/timeline/timelinePageMessages.ts';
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
    const opened = openTimelinePage(timelinePageKey('cluster:demo.prod', null), {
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
  const chosen = () => JSON.parse(page.pageKey) as Record<string, unknown>;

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
      page.setVisible?.(true);
      await settle();
      const parts = page
        .build(builtAtMs)
        .blocks.flatMap((block) => (block.kind === 'section' ? block.blocks : []));
      const strips = parts.find((block) => block.kind === 'strips');
      assert.equal(strips?.fromMs, builtAtMs - drawnMinutes * 60_000);
      assert.equal(
        messagePattern(timelinePageMessages.recordingStartedAt).test(JSON.stringify(parts)),
        recordedMinutes < 60,
      );
    });

  it('stores the current filter in its page key', () => {
    void choose('range', 'week');
    void choose('guest', '101');
    assert.deepEqual([chosen().range, chosen().guest], ['week', 101]);
    void choose('kind', 'task');
    assert.ok(!(chosen().kinds as string[]).includes('task'));
    void choose('kind', 'task');
    assert.ok((chosen().kinds as string[]).includes('task'));
    void choose('cluster', 'all');
    assert.deepEqual([chosen().cluster, chosen().guest], ['all', null]);
    void choose('range', 'century');
    assert.equal(chosen().range, 'week');
  });

  it('delegates export and refresh to commands', async () => {
    await choose('export', '');
    await choose('refresh', '');
    assert.deepEqual(commands, ['proxbox.cluster.exportTimeline', 'proxbox.view.refresh']);
  });
});
