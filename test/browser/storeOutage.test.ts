import assert from 'node:assert/strict';
import { launchBrowser } from '../../scripts/lib/browser.ts';
import { startSignInService } from '../service/access/signInHarness.ts';
import { serviceKey } from '../service/harness.ts';
import { startPostgres } from '../support/postgresServer.ts';

describe('the browser console while PostgreSQL is down', function () {
  this.timeout(180_000);

  it('survives a reload, and lets a key sign in and see a new alarm', async () => {
    const postgres = await startPostgres();
    const service = await startSignInService({
      store: { postgres: await postgres.createDatabase() },
      pollIntervalMs: 1_000,
    });
    const browser = await launchBrowser();
    try {
      service.provider.users.set('mira', { groups: ['operator'] });
      const person = await browser.newPage();
      const keyHolder = await browser.newPage();
      for (const page of [person, keyHolder]) page.setDefaultTimeout(60_000);
      await person.goto(`${service.url}/ui/`);
      await person.getByRole('link', { name: service.provider.config.name }).click();
      await person.getByLabel('User name').fill('mira');
      await person.keyboard.press('Enter');
      await person.locator('.top-bar').waitFor();

      await postgres.down('fast');
      const node = service.powerOffNode('ours');
      await person.reload();
      await keyHolder.goto(`${service.url}/ui/`);
      await keyHolder.locator('input').fill(serviceKey);
      await keyHolder.keyboard.press('Enter');
      for (const page of [person, keyHolder]) {
        await page.locator('main').getByText(node).first().waitFor();
        assert.equal(await page.locator('.sign-in').count(), 0);
      }
    } finally {
      await browser.close();
      await service.stop();
      await postgres.stop();
    }
  });
});
