import assert from 'node:assert/strict';
import { failureStateMessages } from '../../../src/domain/states/failureStateMessages.ts';
import { alarmViewMessages } from '../../../src/ui/alarms/alarmViewMessages.ts';
import { bannerMessages } from '../../../src/ui/banners/bannerMessages.ts';
import { headerBanners } from '../../../src/ui/banners/headerBanners.ts';
import { openCapacityPage } from '../../../src/ui/capacity/capacityPage.ts';
import { historyPageKey } from '../../../src/ui/history/historyFilter.ts';
import { openHistoryPage } from '../../../src/ui/history/historyPage.ts';
import type { PageController, PageServices } from '../../../src/ui/pages/pageController.ts';
import { buildError, buildFleet, buildStorage, builtAtMs, joinFleets } from '../../support/fleetBuilders.ts';
import { buildSite } from '../../support/overviewFleet.ts';
import { assertIncludes, assertStartsWith, fullStorageHeadline, headline } from './expectedTexts.ts';
import { type ModelFixture, openModel } from './support.ts';

type Open = (cluster: string | null, services: PageServices) => PageController | null;

const pages: Record<string, Open> = {
  capacity: (cluster, services) => openCapacityPage(cluster ?? '', services),
  timeline: (cluster, services) => openHistoryPage(historyPageKey(cluster, null), services),
};

const servicesOf = ({ model, clock }: ModelFixture): PageServices => ({
  model,
  clock,
  run: async () => undefined,
  copy: async () => undefined,
});
const firstLines = (page: PageController): string[] =>
  page.build(builtAtMs).banners.map(({ summary }) => summary);
const full = { storages: [buildStorage('local-lvm', { usedRatio: 1 })] };

for (const [name, open] of Object.entries(pages))
  describe(`alarm banners on the ${name} page`, () => {
    it('appear immediately, and only for the selected cluster', async () => {
      const fixture = openModel({ demo: joinFleets(buildFleet('prod'), buildFleet('lab')) });
      const prod = open('cluster:demo.prod', servicesOf(fixture)) ?? assert.fail();
      const lab = open('cluster:demo.lab', servicesOf(fixture)) ?? assert.fail();
      await fixture.clock.advance(250);
      assert.deepEqual(firstLines(prod), []);
      let changes = 0;
      prod.onDidChange(() => {
        changes += 1;
      });
      fixture.connections.demo?.change(full);
      await fixture.clock.advance(250);
      assert.equal(changes, 1);
      assertIncludes(firstLines(prod)[0], fullStorageHeadline('local-lvm', 'pve1'));
      assert.deepEqual(firstLines(lab), []);
      prod.dispose();
      lab.dispose();
    });

    it('replace the all-clear for all clusters if a server has not reported any cluster', () => {
      const fixture = openModel({ demo: buildFleet('prod'), berlin: null });
      fixture.connections.berlin?.setState({ kind: 'halted', error: buildError({ code: 'unauthorized' }) });
      const page = open(null, servicesOf(fixture)) ?? assert.fail();
      assertStartsWith(
        firstLines(page)[0],
        headline(failureStateMessages.keyRejected(), { cluster: 'berlin' }),
      );
      assert.ok(!firstLines(page).includes(alarmViewMessages.allClear()));
      page.dispose();
    });
  });

describe('the alarm line of a page with a cluster selector', () => {
  it('counts the other warnings, and leaves the explanation to the Alarms page', () => {
    const sites = ['a', 'b', 'c'].map((name) => buildSite(name, { storageRatio: 0.93 }));
    const [line] = headerBanners(openModel({ demo: joinFleets(...sites) }).model, 'all');
    assertIncludes(line?.summary, bannerMessages.withMoreWarnings({ headline: '', count: 2 }));
    assert.equal(line?.reason, null);
  });
});

describe('a page while another server is failing', () => {
  it('reports it for all clusters, but not for one of another server', () => {
    const { model, connections } = openModel({ demo: buildFleet('prod'), berlin: null });
    connections.berlin?.setState({ kind: 'halted', error: buildError({ code: 'unauthorized' }) });
    const isCalm = (selected: string): boolean => headerBanners(model, selected).length === 0;
    assert.deepEqual([isCalm('cluster:demo.prod'), isCalm('all')], [true, false]);
  });
});

describe("alarm banners on a guest's timeline", () => {
  it('omit alarms that do not affect the guest', () => {
    const fixture = openModel({ demo: { ...buildFleet('prod'), ...full } });
    const page =
      openHistoryPage(historyPageKey('cluster:demo.prod', 101), servicesOf(fixture)) ?? assert.fail();
    assert.deepEqual(firstLines(page), []);
    page.dispose();
  });
});
