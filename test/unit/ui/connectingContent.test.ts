import assert from 'node:assert/strict';
import { toDisposable } from '../../../src/base/lifecycle.ts';
import { openClusterPage } from '../../../src/ui/cluster/clusterPage.ts';
import { clusterPageKey } from '../../../src/ui/cluster/clusterPageKey.ts';
import { openGuestPage } from '../../../src/ui/guest/guestPage.ts';
import { openNodePage } from '../../../src/ui/node/nodePage.ts';
import type { PageController, PageServices } from '../../../src/ui/pages/pageController.ts';
import { openPredictionPage } from '../../../src/ui/prediction/predictionPage.ts';
import { predictionPageKey } from '../../../src/ui/prediction/scenarioKeys.ts';
import { buildError, buildFleet, builtAtMs } from '../../support/fleetBuilders.ts';
import { onlyConnection, openModel } from './support.ts';

const clusterId = 'cluster:c0.prod';
const poller = { snapshot: () => undefined, onDidChange: () => toDisposable(() => undefined) };
const pages: Record<string, (services: PageServices) => PageController | null> = {
  cluster: (services) => openClusterPage(clusterPageKey({ clusterId, tab: 'nodes' }), services),
  node: (services) => openNodePage('node:c0.prod/pve1', services, poller),
  guest: (services) => openGuestPage('guest:c0.prod/101', services, poller),
  'What If': (services) =>
    openPredictionPage(predictionPageKey({ clusterId, nodes: ['pve1'], mode: 'failure' }), services),
};

for (const [name, open] of Object.entries(pages))
  describe(`the ${name} page before its server has responded`, () => {
    it('shows the state of the connection until the data arrives', async () => {
      const fixture = openModel({ c0: null });
      const { model, clock } = fixture;
      const connection = onlyConnection(fixture);
      const page = open({ model, clock, run: async () => {}, copy: async () => {} }) ?? assert.fail();
      const shown = async () => {
        await clock.advance(250);
        const { blocks, banners } = page.build(clock.now());
        return {
          isWaiting: blocks[0]?.id === 'connecting',
          hasFailure: banners.some(({ tone }) => tone === 'fail'),
        };
      };
      connection.setState({ kind: 'connecting', sinceMs: builtAtMs });
      assert.deepEqual(await shown(), { isWaiting: true, hasFailure: false });
      connection.setState({ kind: 'halted', error: buildError({ code: 'unauthorized' }) });
      assert.deepEqual(await shown(), { isWaiting: true, hasFailure: true });
      connection.setRecords(buildFleet());
      connection.setState({ kind: 'live', via: 'stream', intervalMs: 0 });
      assert.deepEqual(await shown(), { isWaiting: false, hasFailure: false });
      page.dispose();
      model.dispose();
    });
  });
