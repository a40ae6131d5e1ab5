import assert from 'node:assert/strict';
import type { FleetRecords } from '../../src/contract/model/fleet.ts';
import { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { FindingsMonitor } from '../../src/domain/prediction/findingsMonitor.ts';
import { checkMessages } from '../../src/ha/checks/checkMessages.ts';
import { notCheckedMessages } from '../../src/ha/checks/dataGapMessages.ts';
import { haDocumentMessages } from '../../src/ui/checks/haDocumentMessages.ts';
import { haTableMessages } from '../../src/ui/haStatus/haTableMessages.ts';
import { inOrder, startsWith } from '../support/expectedTexts.ts';
import { FakeClock } from '../support/fakeClock.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildNodeRule,
  builtAtMs,
  FakeConnection,
} from '../support/fleetBuilders.ts';
import { HaStatusHarness } from '../support/haStatusHarness.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<img src=x onerror="window.hacked=1">';
const misplacedTitle = checkMessages.outsideStrictNodesTitle({ sid: 'vm:101', node: 'pve1' });

/** A cluster with an HA resource that could not be parsed. */
const faulty: Partial<FleetRecords> = {
  ...buildFleet(),
  clusters: [buildCluster('prod', { sections: { haResources: { droppedRows: 1 } } })],
};
const broken: Partial<FleetRecords> = {
  ...buildFleet(),
  guests: [buildGuest(101), buildGuest(102, { node: 'pve2' }), buildGuest(300, { haManaged: 'notManaged' })],
  rules: [
    buildNodeRule('database-servers', ['pve2', 'pve3'], ['vm:101']),
    buildNodeRule(hostile, ['pve9', 'pve2'], ['vm:102']),
  ],
};

describe('findings on the HA status page in a browser', () => {
  let shown: PageHarness;
  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());

  /** Shows the page for these records and returns the text of its findings section. */
  async function show(records: Partial<FleetRecords>, isChecked = true): Promise<string> {
    const clock = new FakeClock(builtAtMs);
    const model = new FleetModel(clock);
    const connection = new FakeConnection(records);
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const watch = isChecked ? new FindingsMonitor(model, clock, () => 1_800_000) : null;
    await clock.advance(2_500);
    await shown.post(new HaStatusHarness(model, 'cluster:c0.prod').send(clock.now()));
    watch?.dispose();
    model.dispose();
    return shown.page.locator('#findings').innerText();
  }

  it('are listed by severity, with a count and next steps', async () => {
    await show(broken);
    assert.match(
      await shown.page.locator('#findings h2').innerText(),
      startsWith(`${haTableMessages.findings()} `, /\d+/),
    );
    const severities = await shown.page.locator('#findings tbody tr td:nth-of-type(1)').allInnerTexts();
    const order = [
      haDocumentMessages.severityError(),
      haDocumentMessages.severityUnknown(),
      haDocumentMessages.severityWarning(),
      haDocumentMessages.severityInformation(),
    ];
    const ranks = severities.map((severity) => order.indexOf(severity.trim()));
    assert.ok(!ranks.includes(-1), severities.join());
    assert.deepEqual(ranks.toSorted(), ranks, severities.join());
    const first = await shown.page.locator('#findings tbody tr', { hasText: misplacedTitle }).innerText();
    assert.match(first, inOrder(misplacedTitle, checkMessages.checkMigrationStep()));
  });

  it('link to the affected guest', async () => {
    await show(broken);
    await shown.page.getByText(misplacedTitle).click();
    const sent = (await shown.sent()) as { action?: unknown }[];
    assert.deepEqual(sent.at(-1)?.action, { kind: 'open', id: 'guest:c0.prod/101' });
  });

  it('show names with markup as text', async () => {
    assert.match(await show(broken), /<img src=x/);
    assert.equal(await shown.page.locator('#findings img').count(), 0);
    assert.equal(await shown.page.evaluate('window.hacked'), undefined);
  });

  it('are reported as none only after all data was loaded and checked', async () => {
    const fleet = buildFleet();
    const faultless = { ...fleet, guests: fleet.guests.filter(({ haManaged }) => haManaged === 'managed') };
    assert.match(await show(faultless), messagePattern(haTableMessages.noFindings));
    assert.match(await show(faultless, false), messagePattern(haTableMessages.notChecked));
    const text = await show(faulty);
    assert.match(text, messagePattern(notCheckedMessages.partlyCheckedTitle));
    assert.match(text, messagePattern(haDocumentMessages.severityUnknown));
    assert.doesNotMatch(text, messagePattern(haTableMessages.noFindings));
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`are accessible in ${theme} at every width`, async () => {
      await shown.page.setViewportSize({ width: 1280, height: 800 });
      await show(broken);
      await assertLayoutAndAccessibility(shown, 'findings', theme);
    });
});
