import assert from 'node:assert/strict';
import { openClusterPage } from '../../src/ui/cluster/clusterPage.ts';
import { type ClusterTab, clusterPageKey } from '../../src/ui/cluster/clusterPageKey.ts';
import { buildDegradedFleet } from '../support/degradedCluster.ts';
import { buildNode, buildOfflineNode, builtAtMs } from '../support/fleetBuilders.ts';
import { openModel } from '../unit/ui/support.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName } from './support/pageHarness.ts';

const longName = `データベース-${'größe'.repeat(12)}`;

describe('the cluster page in a browser', () => {
  let shown: PageHarness;
  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());

  const show = async (tab: ClusterTab): Promise<void> => {
    const nodes = [
      buildNode('pve10'),
      buildOfflineNode('pve3', builtAtMs),
      buildNode('pve2'),
      buildNode('pve1'),
    ];
    const { model, clock } = openModel({
      demo: { ...buildDegradedFleet({ name: longName }, longName), nodes },
    });
    const services = { model, clock, run: async () => undefined, copy: async () => undefined };
    const page = openClusterPage(clusterPageKey({ clusterId: 'cluster:demo.prod', tab }), services);
    assert.ok(page);
    await shown.show(page.build(builtAtMs), builtAtMs);
    page.dispose();
  };

  it('lists nodes by name, even if one is offline', async () => {
    await show('nodes');
    assert.deepEqual(await shown.page.locator('.map-title a').allInnerTexts(), [
      'pve1',
      'pve2',
      'pve3',
      'pve10',
    ]);
  });

  it('links a local storage to its node', async () => {
    await show('storage');
    await shown.page.locator('#storages tbody td a').first().click();
    assert.deepEqual((await shown.sent()).at(-1), {
      type: 'action',
      action: { kind: 'open', id: 'node:demo.prod/pve1' },
    });
  });

  const cases: readonly (readonly [ClusterTab, ThemeName])[] = [
    ['nodes', 'light'],
    ['nodes', 'highContrast'],
    ['storage', 'dark'],
    ['backups', 'highContrastLight'],
  ];
  for (const [tab, theme] of cases)
    it(`has an accessible ${tab} tab in ${theme} at every width`, async () => {
      await show(tab);
      await assertLayoutAndAccessibility(shown, `cluster-${tab}`, theme);
      assert.deepEqual(shown.errors, []);
    });
});
