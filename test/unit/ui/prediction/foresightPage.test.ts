import assert from 'node:assert/strict';
import type { ConsolePage } from '../../../../src/ui/pages/consolePage.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { aboutForesight, openForesightPage } from '../../../../src/ui/prediction/foresightPage.ts';
import { buildFleet, buildNode } from '../../../support/fleetBuilders.ts';
import { only, openModel } from '../support.ts';

const clusterId = 'cluster:demo.prod';

describe('the page that foresees', () => {
  let bench: ReturnType<typeof openModel>;
  let copied: string[];
  beforeEach(() => {
    bench = openModel({ demo: buildFleet('prod') });
    copied = [];
  });
  afterEach(() => bench.model.dispose());

  const openAbout = (about: string): ConsolePage | null =>
    openForesightPage(about, {
      model: bench.model,
      clock: bench.clock,
      run: async () => undefined,
      copy: async (text) => void copied.push(text),
    });
  const open = (mode: 'failure' | 'maintenance'): ConsolePage => {
    const page = openAbout(aboutForesight({ clusterId, nodes: ['pve1'], mode }));
    assert.ok(page);
    return page;
  };
  const choose = (page: ConsolePage, value: string) => page.handle({ kind: 'input', name: 'node', value });

  it('adds and takes away nodes that fail, and is about what it shows then', () => {
    const page = open('failure');
    let news = 0;
    page.onDidChange(() => {
      news += 1;
    });
    void choose(page, 'pve2');
    assert.equal(page.about, '["cluster:demo.prod",["pve1","pve2"],"failure"]');
    assert.equal(page.build(0).tab, 'What if pve1, pve2 fail on prod');
    void choose(page, 'pve1');
    assert.equal(page.build(0).subtitle, 'pve2 fails on prod');
    assert.equal(news, 2);
    page.dispose();
  });

  it('asks about one node at a time when it is to be taken out of service', () => {
    const page = open('maintenance');
    void choose(page, 'pve2');
    assert.equal(page.build(0).tab, 'Maintenance pve2 on prod');
    page.dispose();
  });

  it('is answered anew a moment after its cluster changed, however often that was', async () => {
    const page = open('failure');
    let news = 0;
    page.onDidChange(() => {
      news += 1;
    });
    for (const online of [false, true, false]) {
      only(bench).change({ nodes: [buildNode('pve3', { online })] });
      await bench.clock.advance(300);
    }
    await bench.clock.advance(1_000);
    assert.equal(news, 1);
    page.dispose();
  });

  it('copies the answer first, then what becomes of each guest and why', async () => {
    const page = open('failure');
    await page.handle({ kind: 'input', name: 'copy', value: '' });
    const [text = ''] = copied;
    assert.match(text, /^What if: pve1 fails on prod \(.*\)\nQuorum holds /);
    assert.match(text, /\nWhat changes:\n- vm:\d+ .* · pve1 · /);
    assert.match(text, /\nTimeline:\n- pve1 dies\./);
    page.dispose();
  });

  it('says that it knows nothing of a cluster that is not there, and is not opened about nonsense', () => {
    const page = openAbout('["cluster:demo.gone",["pve1"]]');
    assert.match(page === null ? '' : pageText(page.build(0)), /so nothing can be predicted/);
    page?.dispose();
    for (const nonsense of ['', '{}', '["x"]', 'cluster:demo.prod'])
      assert.equal(openAbout(nonsense), null, nonsense);
  });
});
