import assert from 'node:assert/strict';
import { evidenceMessages } from '../../src/domain/alarms/evidence/evidenceMessages.ts';
import { devices, type Site, screenFaults, startSite } from './consoleHarness.ts';

describe('the rows of alarms', () => {
  let site: Site;
  before(async () => {
    site = await startSite();
  });
  afterEach(() => site.closePages());
  after(() => site.stop());
  const world = () => site.service.simulator.world;

  it('shows a kill for memory with its marked line and a chart', async () => {
    const page = await site.visitAs('administrator', 'alarms?id=cluster:server.lab', {
      ...devices.desktop,
      colorScheme: 'dark',
    });
    world().command('lab', (behavior, nowMs) => behavior.killForMemory(110, nowMs));
    const row = page.locator('tr', { hasText: evidenceMessages.showMemory() }).first();
    await row.waitFor();
    const expander = row.locator('.expander[aria-expanded=false]');
    if ((await expander.count()) > 0) await expander.click();
    await page.locator('.row-details mark').waitFor();
    await page.locator('.row-details line-chart canvas').waitFor();
    assert.deepEqual(await screenFaults(page, 'alarm-memory'), []);
  });

  it('lists a halted guest under its full storage', async () => {
    const guest = world().cluster('lab').world.guests.get(101) ?? assert.fail();
    const storage = String(guest.config.get('scsi0')).split(':')[0];
    await site.service.admin(`/storages/${storage}/room`, { freeBytes: 0 });
    guest.status = 'io-error';
    const page = await site.visitAs('administrator', 'alarms');
    const row = page.locator('tr', { has: page.locator('.note', { hasText: 'web-1' }) });
    await row.waitFor();
    assert.deepEqual(await screenFaults(page, 'alarm-causes-collapsed'), []);
    await row.locator('.expander').click();
    await page.locator('.row-details tr', { hasText: 'web-1' }).waitFor();
    assert.deepEqual(await screenFaults(page, 'alarm-causes'), []);
  });
});
