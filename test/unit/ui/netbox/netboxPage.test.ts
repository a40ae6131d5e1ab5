import assert from 'node:assert/strict';
import type { NetBoxReport } from '../../../../src/contract/netbox/netboxReport.ts';
import { netboxViewMessages } from '../../../../src/ui/netbox/netboxViewMessages.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { objectUrl, openFixture, type PageFixture, reportWithAllDifferences } from './pageFixture.ts';
import { buildReport } from './support.ts';

describe('the NetBox page', () => {
  let fixture: PageFixture;
  let difference: NetBoxReport;

  beforeEach(async () => {
    difference = reportWithAllDifferences;
    fixture = await openFixture(() => difference);
  });
  afterEach(() => fixture.dispose());

  const content = () => fixture.page.build(fixture.nowMs);
  const press = (name: string, value = '') => fixture.page.handle({ kind: 'input', name, value });

  it('lists missing and changed objects, possible matches, orphans and failures', () => {
    const text = pageText(content());
    assert.ok(text.includes(`prod: ${netboxViewMessages.differences({ count: 4 })}`));
    assert.match(text, /web-1 \(VM 105\) · memory 4096 → 8192/);
    assert.ok(text.includes(`prod/106 · ${netboxViewMessages.missingInNetBox()}`));
    const question = netboxViewMessages.matchExplanation({ name: 'prod/107', origin: 'entered by hand' });
    assert.ok(text.includes(`old-web · ${question} ${netboxViewMessages.dependentObjects({ count: 3 })}`));
    assert.match(text, /scratch \(VMID 110\) · active/);
    assert.match(text, /disk db scsi0: size: too large/);
  });

  it('updates everything, or only the selection', async () => {
    await press('update');
    await press('choose', 'vm:prod/105');
    assert.equal(content().buttons[0]?.label, netboxViewMessages.updateSelected({ count: 1 }));
    await press('update');
    assert.deepEqual(fixture.commands, [
      ['proxbox.netbox.update', { connectionId: 'api', subjects: [] }],
      ['proxbox.netbox.update', { connectionId: 'api', subjects: ['vm:prod/105'] }],
    ]);
  });

  it('opens only URLs that the server reported', async () => {
    await press('open', 'https://elsewhere.example.net/');
    assert.deepEqual(fixture.commands, []);
    await press('open', objectUrl);
    assert.deepEqual(fixture.commands, [['openExternal', objectUrl]]);
  });

  it('disables the update if there are no differences', async () => {
    difference = buildReport();
    await fixture.poller.compare('api');
    assert.equal(content().buttons[0]?.disabledReason, netboxViewMessages.noDifferences());
    assert.ok(pageText(content()).includes(`prod: ${netboxViewMessages.inSync()}`));
  });
});
