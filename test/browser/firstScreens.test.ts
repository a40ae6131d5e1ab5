import assert from 'node:assert/strict';
import type { Browser, Page } from 'playwright-core';
import { launchBrowser } from '../../scripts/lib/browser.ts';
import { advisoryFixMessages } from '../../src/domain/alarms/advisories/advisoryMessages.ts';
import { operationLabelMessages } from '../../src/domain/text/operationLabelMessages.ts';
import type { ClusterSpec } from '../../src/simulator/world/clusterSpec.ts';
import { withoutFaults } from '../../src/simulator/world/defaultWorld/withoutFaults.ts';
import { defaultClusterSpecs } from '../../src/simulator/world/defaultWorld.ts';
import { generateClusterSpecs } from '../../src/simulator/world/generatedClusters.ts';
import { rightsMessages } from '../../src/ui/access/rightsMessages.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { updateMessages } from '../../src/ui/updates/updateMessages.ts';
import {
  type IntentService,
  type IntentServiceOptions,
  people,
  startIntentService,
} from '../service/intentHarness.ts';
import { homeNodeSpec } from '../support/homeNode.ts';
import { devices, screenFaults } from './consoleHarness.ts';

describe('the first screen', () => {
  let browser: Browser;
  let service: IntentService;
  beforeEach(async () => {
    browser = await launchBrowser();
  });
  afterEach(async () => {
    await browser.close();
    await service.stop();
  });

  async function open(specs: readonly ClusterSpec[], options: IntentServiceOptions = {}): Promise<Page> {
    service = await startIntentService({ specs: specs.map(withoutFaults), ...options });
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    page.setDefaultTimeout(90_000);
    await page.goto(`${service.urls[0]}/ui/`);
    await page.locator('input[type=password]').fill(people.mira);
    await page.keyboard.press('Enter');
    await page.locator('#attention').waitFor();
    return page;
  }

  async function assertUsable(page: Page, name: string): Promise<void> {
    const faults = await screenFaults(page, name);
    await page.setViewportSize(devices.phone.viewport);
    assert.deepEqual([...faults, ...(await screenFaults(page, name))], []);
  }

  it('of one node lists its guests with their disk usage and uptime, and says nothing about clusters', async () => {
    const page = await open([homeNodeSpec()]);
    const row = page.locator('tr[data-id$="/200"]');
    await row.locator('[data-column=disk]', { hasText: /\d%/ }).waitFor();
    await row.locator('[data-column=uptime]', { hasText: /\d[smhd]/ }).waitFor();
    await page.locator('#attention tbody tr').first().waitFor();
    const box = await page.locator('tr[data-index="17"]').boundingBox();
    const text = await page.locator('main').innerText();
    const links = await page.locator('.sidebar a:not(.nav-heading ~ a)').all();
    const addresses = await Promise.all(links.map((link) => link.getAttribute('href')));
    assert.equal(addresses.length, 4, addresses.join());
    await assertUsable(page, 'one-node');
    assert.ok(box !== null && box.y + box.height <= 900, `The 18th guest is at ${box?.y} px.`);
    assert.match(text, /local-zfs/);
    assert.doesNotMatch(text, /cluster|quorum|vote|ceph|\bHA\b/i);
  });

  it('with a token for watching says once that backups are not checked, and offers access', async () => {
    const page = await open([homeNodeSpec()], { access: 'watch' });
    const offer = page.locator('#totals a', { hasText: rightsMessages.getAccess() });
    await offer.waitFor();
    await page.locator('tr[data-id$="/200"]').waitFor();
    assert.equal(await page.locator('[data-column=backup]').count(), 0);
    assert.ok((await page.locator('#totals').innerText()).includes(commonMessages.unknown()));
    await assertUsable(page, 'watch-only');
    await offer.click();
    await page.getByRole('dialog').getByText('VM.Backup').first().waitFor();
  });

  it('of one node leads to its updates, and keeps the addresses of the pages that it replaces', async () => {
    const page = await open([homeNodeSpec()]);
    await page.locator('.head-actions').getByRole('button', { name: updateMessages.title() }).click();
    await page.waitForURL(/\/ui\/updates/);
    for (const [address, content] of [
      ['guests', 'tr[data-id$="/200"]'],
      ['alarms', '.row-actions'],
    ] as const) {
      await page.goto(`${service.urls[0]}/ui/${address}`);
      await page.locator(content).first().waitFor();
      assert.equal(new URL(page.url()).pathname, `/ui/${address}`);
    }
  });

  it('of thirty clusters starts with the one in trouble, also in the sidebar and the top bar', async () => {
    const clusterNames = Array.from({ length: 30 }, (_, index) => `site-${index + 1}`);
    const page = await open(
      generateClusterSpecs({ clusterNames, nodes: 3, guests: 3, ha: 0, releases: ['9.2'] }),
    );
    await service.admin(`/nodes/${service.simulator.clusters[27]?.nodes[2]}/power`, { on: false }, 'site-28');
    await page.locator('#clusters tbody tr:first-child', { hasText: 'site-28' }).waitFor();
    await page.locator('.nav-heading + a', { hasText: 'site-28' }).waitFor();
    await page.locator('.fleet-status', { hasText: 'site-28 2/3' }).waitFor();
    await assertUsable(page, 'thirty-clusters');
  });

  it('of three clusters has their maps, and leads to what fills a storage', async () => {
    const page = await open(defaultClusterSpecs(false));
    const row = page.locator('#attention tr', { hasText: operationLabelMessages.freeSpace() });
    await row.waitFor();
    assert.equal(await page.locator('#maps .map').count(), 2);
    await assertUsable(page, 'three-clusters');
    await page.setViewportSize(devices.desktop.viewport);
    await row.locator('[aria-haspopup]').click();
    await page.getByRole('menuitem', { name: advisoryFixMessages.showStorage() }).click();
    await page.locator('#space tbody tr', { hasText: 'db-01' }).waitFor();
    await assertUsable(page, 'storage-usage');
  });
});
