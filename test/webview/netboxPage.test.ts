import assert from 'node:assert/strict';
import { netboxViewMessages } from '../../src/ui/netbox/netboxViewMessages.ts';
import { openFixture, type PageFixture, reportWithAllDifferences } from '../unit/ui/netbox/pageFixture.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<img src=x onerror="window.hacked=1">';

describe('NetBox differences page in a browser', () => {
  let shown: PageHarness;
  let fixture: PageFixture;

  before(async () => {
    shown = await openPage();
    fixture = await openFixture(() => ({
      ...reportWithAllDifferences,
      notes: [hostile],
      failed: [{ object: hostile, cluster: null, reason: hostile }],
    }));
  });
  after(async () => {
    fixture.dispose();
    await shown.close();
  });

  it('sends the selected object and the object to adopt', async () => {
    await shown.show(fixture.page.build(fixture.nowMs), fixture.nowMs);
    const row = shown.page.getByRole('row', { name: /web-1 \(\w+ 105\)/ });
    await row.getByText(netboxViewMessages.select()).click();
    const last = async () => (await shown.sent()).at(-1);
    assert.deepEqual(await last(), {
      type: 'action',
      action: { kind: 'input', name: 'choose', value: 'vm:prod/105' },
    });
    await shown.page.getByText(netboxViewMessages.adopt()).click();
    assert.deepEqual(await last(), {
      type: 'action',
      action: { kind: 'input', name: 'adopt', value: 'vm:prod/107' },
    });
    assert.deepEqual(shown.errors, []);
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`is accessible in ${theme} at every width`, async () => {
      await shown.show(fixture.page.build(fixture.nowMs), fixture.nowMs);
      await assertLayoutAndAccessibility(shown, 'netbox', theme);
    });
});
