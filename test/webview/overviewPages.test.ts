import assert from 'node:assert/strict';
import type { FleetRecords } from '../../src/contract/model/fleet.ts';
import { PredictionMonitor } from '../../src/domain/prediction/predictionMonitor.ts';
import { openAlarmsPage } from '../../src/ui/alarms/alarmsPage.ts';
import { columnIds } from '../../src/ui/overview/clusterTable.ts';
import { openOverviewPage } from '../../src/ui/overview/overviewPage.ts';
import { joinFleets } from '../support/fleetBuilders.ts';
import { buildBackups, buildCeph, buildSite } from '../support/overviewFleet.ts';
import { openListPage } from '../unit/ui/alarms/support.ts';
import { type ModelFixture, openModel } from '../unit/ui/support.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const longName = `<img src=x onerror=alert(1)> 東京データセンター ${'überlang'.repeat(8)}`;

/** Eighteen clusters with an offline node, degraded Ceph and a full storage. */
function eighteenClusters(uncoveredVmids = [100, 101]): FleetRecords {
  const backups = buildBackups({ uncoveredCount: uncoveredVmids.length, uncoveredVmids });
  return joinFleets(
    buildSite('prod', { nodeCount: 5, guestCount: 20, hasOfflineNode: true }),
    buildSite('fra-2', { nodeCount: 7, cluster: { ceph: buildCeph(2) } }),
    buildSite('ci', { storageRatio: 0.93, cpuRatio: 0.64 }),
    buildSite('tokyo', { cluster: { name: longName, backups } }),
    ...Array.from({ length: 14 }, (_, index) =>
      buildSite(`site-${index + 1}`, {
        nodeCount: 3 + (index % 6),
        cpuRatio: 0.1 + index / 25,
        storageRatio: 0.7 - index / 30,
        cluster: { ceph: index % 2 === 0 ? buildCeph() : null },
      }),
    ),
  );
}

describe('the Overview and the Alarms page in a browser', () => {
  let shown: PageHarness;
  let fixture: ModelFixture;
  async function openPredicted(records: FleetRecords): Promise<ModelFixture> {
    const opened = openModel({ c0: records });
    const predictions = new PredictionMonitor(opened.model, opened.clock);
    await opened.clock.advance(10_000);
    predictions.dispose();
    return opened;
  }
  before(async () => {
    shown = await openPage();
    fixture = await openPredicted(eighteenClusters());
  });
  after(() => shown.close());
  const show = (view: ReturnType<typeof openListPage>) => shown.show(view.content(), fixture.clock.now());
  const fitsWidth = () =>
    shown.page.evaluate(() => document.documentElement.scrollWidth <= window.innerWidth);

  it('fit 18 clusters and three alarms into the editor area of a 1440 × 900 window', async () => {
    await shown.page.setViewportSize({ width: 1084, height: 790 });
    // Guests without a backup job would be a fourth problem.
    await show(openListPage(openOverviewPage, await openPredicted(eighteenClusters([]))));
    const bottoms = await shown.page
      .locator('#clusters tbody tr')
      .evaluateAll((rows) => rows.map((row) => row.getBoundingClientRect().bottom));
    assert.equal(await shown.page.locator('#attention tbody tr').count(), 3);
    assert.equal(bottoms.filter((bottom) => bottom <= 790).length, 18, bottoms.join());
  });

  it('keep the names of clusters readable at every width, without scrolling sideways', async () => {
    await show(openListPage(openOverviewPage, fixture));
    for (const width of [1090, 1040, 940, 910, 680, 600]) {
      await shown.page.setViewportSize({ width, height: 790 });
      const cutOff = await shown.page
        .locator('#clusters tbody th')
        .evaluateAll((cells) => cells.filter((cell) => cell.scrollWidth > cell.clientWidth).length);
      assert.deepEqual([cutOff, await fitsWidth()], [1, true], `at ${width} px`);
    }
    assert.equal(await shown.page.locator('img').count(), 0);
  });

  it('keep the long names of critical clusters within the page at 600 px', async () => {
    const sites = Array.from({ length: 12 }, (_, index) =>
      buildSite(`site-${index}`, { hasOfflineNode: true, cluster: { name: `${index} ${longName}` } }),
    );
    await shown.page.setViewportSize({ width: 600, height: 790 });
    await show(openListPage(openOverviewPage, openModel({ c0: joinFleets(...sites) })));
    assert.equal(await fitsWidth(), true);
  });

  it('show every column in the editor area of a 1280 px window', async () => {
    await shown.page.setViewportSize({ width: 920, height: 790 });
    await show(openListPage(openOverviewPage, fixture));
    assert.equal(await shown.page.locator('#clusters thead th:visible').count(), columnIds.length);
  });

  it('show each alarm on one line, and what follows an outage on a second', async () => {
    await shown.page.setViewportSize({ width: 920, height: 790 });
    await show(openListPage(openAlarmsPage, fixture));
    const heights = await shown.page
      .locator('.previews tbody tr')
      .evaluateAll((rows) => rows.map((row) => row.clientHeight));
    const [outage = 0, ...others] = heights;
    assert.ok(outage < 50 && others.length > 2 && others.every((height) => height < 30), heights.join());
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`are accessible in the ${theme} theme`, async () => {
      await show(openListPage(openOverviewPage, fixture));
      await assertLayoutAndAccessibility(shown, 'overview', theme);
      const alarms = openListPage(openAlarmsPage, fixture);
      await alarms.click(alarms.lists()[0]?.rows[0]?.expander?.action);
      await show(alarms);
      await assertLayoutAndAccessibility(shown, 'alarms', theme);
      assert.deepEqual(shown.errors, []);
    });
});
