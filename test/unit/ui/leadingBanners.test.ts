import assert from 'node:assert/strict';
import { openCapacityPage } from '../../../src/ui/capacity/capacityPage.ts';
import { haStatusHeader } from '../../../src/ui/haStatus/haStatusHeader.ts';
import type { ConsolePage, PageSurroundings } from '../../../src/ui/pages/consolePage.ts';
import { aboutFailedTasks, openTasksPage } from '../../../src/ui/tasks/tasksPage.ts';
import { aboutTimeline, openTimelinePage } from '../../../src/ui/timeline/timelinePage.ts';
import { buildError, buildFleet, buildStorage, builtAtMs, joinFleets } from '../../support/fleetBuilders.ts';
import { type ModelBench, openModel } from './support.ts';

type Open = (cluster: string | null, surroundings: PageSurroundings) => ConsolePage | null;

const pages: Record<string, Open> = {
  capacity: (cluster, surroundings) => openCapacityPage(cluster ?? '', surroundings),
  'failed tasks': (cluster, surroundings) => openTasksPage(aboutFailedTasks(cluster), surroundings),
  timeline: (cluster, surroundings) => openTimelinePage(aboutTimeline(cluster, null), surroundings),
};

const surroundingsOf = ({ model, clock }: ModelBench): PageSurroundings => ({
  model,
  clock,
  run: async () => undefined,
  copy: async () => undefined,
});
const firstLines = (page: ConsolePage): string[] => page.build(builtAtMs).banners.map(({ what }) => what);
const full = { storages: [buildStorage('local-lvm', { usedRatio: 1 })] };

for (const [name, open] of Object.entries(pages))
  describe(`what is wrong on the page of ${name}`, () => {
    it('comes as soon as it is known, and only for the chosen cluster', async () => {
      const bench = openModel({ demo: joinFleets(buildFleet('prod'), buildFleet('lab')) });
      const prod = open('cluster:demo.prod', surroundingsOf(bench)) ?? assert.fail();
      const lab = open('cluster:demo.lab', surroundingsOf(bench)) ?? assert.fail();
      await bench.clock.advance(250);
      assert.deepEqual(firstLines(prod), ['Nothing is failing now.']);
      let changes = 0;
      prod.onDidChange(() => {
        changes += 1;
      });
      bench.connections.demo?.change(full);
      await bench.clock.advance(250);
      assert.equal(changes, 1);
      assert.match(firstLines(prod)[0] ?? '', /^storage local-lvm on pve1 100 % full/);
      assert.deepEqual(firstLines(lab), ['Nothing is failing now.']);
      prod.dispose();
      lab.dispose();
    });

    it('names a server that has reported no cluster, where all are chosen, and does not call that well', () => {
      const bench = openModel({ demo: buildFleet('prod'), berlin: null });
      bench.connections.berlin?.setState({ kind: 'halted', error: buildError({ code: 'unauthorized' }) });
      const page = open(null, surroundingsOf(bench)) ?? assert.fail();
      assert.match(firstLines(page)[0] ?? '', /^berlin: key refused/);
      assert.ok(!firstLines(page).includes('Nothing is failing now.'));
      page.dispose();
    });
  });

describe('what is wrong on the HA page beside a server that does not answer', () => {
  it('is nothing for one cluster, but not for all', () => {
    const { model, connections } = openModel({ demo: buildFleet('prod'), berlin: null });
    connections.berlin?.setState({ kind: 'halted', error: buildError({ code: 'unauthorized' }) });
    const isCalm = (selected: string): boolean =>
      haStatusHeader(model, selected, builtAtMs).banners.some(({ tone }) => tone === 'ok');
    assert.deepEqual([isCalm('cluster:demo.prod'), isCalm('all')], [true, false]);
  });
});

describe('what is wrong on the timeline of one guest', () => {
  it('leaves out the trouble of others', () => {
    const bench = openModel({ demo: { ...buildFleet('prod'), ...full } });
    const page =
      openTimelinePage(aboutTimeline('cluster:demo.prod', 101), surroundingsOf(bench)) ?? assert.fail();
    assert.deepEqual(firstLines(page), []);
    page.dispose();
  });
});
