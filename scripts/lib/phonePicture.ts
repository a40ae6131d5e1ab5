import { build } from '../../esbuild.mjs';
import { devices, startSite } from '../../test/browser/consoleHarness.ts';

/** Returns a picture of three pages of the browser console on a phone, during an outage. */
export async function phonePicture(): Promise<Buffer> {
  // The aggregator serves the console from `dist`, which a fresh clone lacks.
  await build();
  // In real time, all three pages show the same stage of the failover.
  const site = await startSite([], 1);
  try {
    const page = await site.visitAs('administrator', '', devices.phone);
    await page.locator('#attention tbody tr').first().waitFor();
    await site.service.admin('/nodes/px-04/power', { on: false }, 'prod');
    await page.locator('#attention tr.edge-fail').first().waitFor();
    const screens = [await page.screenshot()];
    await page.locator('.tab-bar a[href*="guests"]').tap();
    await page.locator('tr[data-id].edge-fail').first().waitFor();
    screens.push(await page.screenshot());
    await page.goto(site.url('cluster?id=nodes+cluster:server.prod'));
    await page.locator('.map-node.edge-fail').evaluate((card) => card.scrollIntoView({ block: 'center' }));
    screens.push(await page.screenshot());
    const sheet = await site.newPage();
    const images = screens.map((png) => `<img src="data:image/png;base64,${png.toString('base64')}">`);
    await sheet.setContent(
      `<div style="display:inline-flex;gap:16px;padding:16px;background:#151e2c">${images.join('')}</div>`,
    );
    return await sheet.locator('div').screenshot();
  } finally {
    await site.stop();
  }
}
