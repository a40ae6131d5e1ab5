import assert from 'node:assert/strict';
import { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { FakeClock } from '../support/fakeClock.ts';
import {
  buildCluster,
  buildGuest,
  buildLostNode,
  buildNode,
  buildResource,
  builtAtMs,
  FakeConnection,
} from '../support/fleetBuilders.ts';
import { ShownHaStatus } from '../support/shownHaStatus.ts';
import { assertLooksGood } from './support/looks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<b>pve3</b>';

describe('countdowns on the HA status page', function () {
  this.timeout(60_000);
  let shown: PageHarness;
  let model: FleetModel;

  /** The page as of some seconds after pve2 was lost; a node whose loss nobody saw is lost 30 s longer. */
  const showAt = async (seconds: number): Promise<void> => {
    const nowMs = builtAtMs + seconds * 1000;
    await shown.post(new ShownHaStatus(model, 'cluster:c0.prod').send(nowMs));
  };
  const row = (name: string) => shown.page.locator(`#nodes tr[data-id="node:c0.prod/${name}"]`);

  before(async () => {
    model = new FleetModel(new FakeClock(builtAtMs));
    const connection = new FakeConnection({
      clusters: [buildCluster('prod', { freshness: { intervalMs: 600_000 } })],
      nodes: [
        buildNode('pve1'),
        buildLostNode('pve2', builtAtMs),
        buildLostNode(hostile, builtAtMs - 30_000, { lastOnlineMs: null }),
        buildLostNode('pve4', builtAtMs),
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

  it('stand behind the state of a lost node, and say "at most" where the moment was not seen', async () => {
    await showAt(5);
    assert.match(await row('pve2').innerText(), /lost · fence in 5\d s/);
    assert.match(await row(hostile).innerText(), /fence in at most 2\d s/);
    assert.match(await row('pve4').innerText(), /lost(?! ·| \d)/);
  });

  it('stand below every alarm that fails, whose guests lead to their pages', async () => {
    await showAt(5);
    const wrong = shown.page.getByRole('region', { name: 'What is wrong' });
    const news = await wrong.locator('.edge-fail strong').allInnerTexts();
    assert.equal(news.length, 3);
    assert.match(news.join('|'), /pve4 lost \d s · 1 guest down/);
    await wrong.getByRole('link', { name: '300 guest-300' }).click();
    assert.deepEqual(await shown.page.evaluate('sentMessages.at(-1).action'), {
      kind: 'open',
      id: 'guest:c0.prod/300',
    });
  });

  it('tick by themselves, become due instead of negative, and say so once to those who listen', async () => {
    await showAt(58);
    await row('pve2').getByText('fence in 1 s').waitFor();
    await row('pve2')
      .getByText(/earliest recovery in about 5\d s/)
      .waitFor();
    await showAt(118);
    await row('pve2').getByText('recovery is due').waitFor();
    await shown.page.locator('#marks', { hasText: 'pve2: recovery is due.' }).waitFor({ state: 'attached' });
    await showAt(4_000);
    await row('pve2').getByText('recovery is due').waitFor();
  });

  it('fit on a narrow page and have no accessibility fault', async () => {
    await showAt(42);
    for (const theme of Object.keys(themes) as ThemeName[]) await assertLooksGood(shown, 'countdowns', theme);
    assert.deepEqual(shown.faults, []);
  });
});
