import assert from 'node:assert/strict';
import { countdownMessages } from '../../src/contract/pages/countdownMessages.ts';
import { alarmMessages } from '../../src/domain/alarms/alarmMessages.ts';
import { nodeAlarmMessages } from '../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { recoveryMessages } from '../../src/domain/alarms/rules/recoveryMessages.ts';
import { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { nodeStateMessages } from '../../src/domain/states/nodeStateMessages.ts';
import { webviewMessages } from '../../webview/webviewMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { FakeClock } from '../support/fakeClock.ts';
import {
  buildCluster,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildResource,
  builtAtMs,
  FakeConnection,
} from '../support/fleetBuilders.ts';
import { HaStatusHarness } from '../support/haStatusHarness.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<b>pve3</b>';

describe('countdowns on the HA status page', () => {
  let shown: PageHarness;
  let model: FleetModel;

  /**
   * Shows the page some seconds after pve2 went offline. Another node, whose failure was not observed, has been
   * offline 30s longer.
   */
  const showAt = async (seconds: number): Promise<void> => {
    const nowMs = builtAtMs + seconds * 1000;
    await shown.post(new HaStatusHarness(model, 'cluster:c0.prod').send(nowMs));
    for (const summary of await shown.page.locator('#nodes details:not([open]) > summary').all())
      await summary.click();
    await row('pve2').waitFor();
  };
  const row = (name: string) => shown.page.locator(`#nodes tr[data-id="node:c0.prod/${name}"]`);

  before(async () => {
    model = new FleetModel(new FakeClock(builtAtMs));
    const connection = new FakeConnection({
      clusters: [buildCluster('prod', { freshness: { intervalMs: 600_000 } })],
      nodes: [
        buildNode('pve1'),
        buildOfflineNode('pve2', builtAtMs),
        buildOfflineNode(hostile, builtAtMs - 30_000, { lastOnlineMs: null }),
        buildOfflineNode('pve4', builtAtMs),
      ],
      guests: [buildGuest(300, { node: 'pve4', haManaged: 'notManaged' })],
      resources: [buildResource(101, { node: 'pve2' }), buildResource(102, { node: hostile })],
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    shown = await openPage();
  });
  after(async () => {
    await shown.close();
    model.dispose();
  });

  it('follow the state of an offline node, as an upper bound if the failure was not observed', async () => {
    await showAt(5);
    assert.match(
      await row('pve2').innerText(),
      inOrder(
        nodeStateMessages.offline(),
        messagePattern(countdownMessages.exact, { event: recoveryMessages.fencing(), duration: /5\ds/ }),
      ),
    );
    assert.match(
      await row(hostile).innerText(),
      messagePattern(countdownMessages.atMost, { event: recoveryMessages.fencing(), duration: /2\ds/ }),
    );
    assert.match(await row('pve4').innerText(), messagePattern(nodeStateMessages.offline));
    assert.equal(await row('pve4').getByRole('timer').count(), 0);
  });

  it('appear below the alarm line, which links to the Alarms page', async () => {
    await showAt(5);
    const alarms = shown.page.getByRole('region', { name: webviewMessages.messages() });
    const headlines = await alarms.locator('.edge-fail strong').allInnerTexts();
    assert.equal(headlines.length, 1);
    assert.match(
      headlines.join('|'),
      messagePattern(alarmMessages.withImpact, {
        headline: messagePattern(alarmMessages.withAge, {
          condition: new RegExp(`.+ ${nodeAlarmMessages.offline()}`),
          age: /.+/,
        }),
        impact: alarmMessages.guestsDown({ count: 1 }),
      }),
    );
    await alarms.getByRole('link').click();
    assert.deepEqual(await shown.page.evaluate('sentMessages.at(-1).action'), {
      kind: 'alarms',
      id: 'cluster:c0.prod',
    });
  });

  it('count down, stop at due, and announce it once to screen readers', async () => {
    // With a running clock, a slow machine would miss the one second that shows "1s".
    await shown.page.evaluate('window.nowMs = Date.now(); Date.now = () => window.nowMs; undefined');
    const advance = (seconds: number) => shown.page.evaluate(`window.nowMs += ${seconds * 1000}`);
    await showAt(58);
    await advance(1);
    await row('pve2')
      .getByText(countdownMessages.exact({ event: recoveryMessages.fencing(), duration: '1s' }))
      .waitFor();
    await advance(3);
    await row('pve2')
      .getByText(
        messagePattern(countdownMessages.approximate, {
          event: recoveryMessages.earliestRecovery(),
          duration: /5\ds/,
        }),
      )
      .waitFor();
    await showAt(118);
    await advance(3);
    await row('pve2').getByText(recoveryMessages.recoveryDue()).waitFor();
    await shown.page
      .locator('#milestones', { hasText: `pve2: ${recoveryMessages.recoveryDue()}.` })
      .waitFor({ state: 'attached' });
    await showAt(4_000);
    await row('pve2').getByText(recoveryMessages.recoveryDue()).waitFor();
  });

  it('fit on a narrow page and have no accessibility violations', async () => {
    await showAt(42);
    for (const theme of Object.keys(themes) as ThemeName[])
      await assertLayoutAndAccessibility(shown, 'countdowns', theme);
    assert.deepEqual(shown.errors, []);
  });
});
