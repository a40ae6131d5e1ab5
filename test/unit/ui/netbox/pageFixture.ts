import type { NetBoxClient } from '../../../../src/client/netboxClient.ts';
import type { NetBoxReport } from '../../../../src/contract/netbox/netboxReport.ts';
import { openNetBoxPage } from '../../../../src/ui/netbox/netboxPage.ts';
import { NetBoxPoller } from '../../../../src/ui/netbox/netboxPoller.ts';
import type { PageController } from '../../../../src/ui/pages/pageController.ts';
import { buildCluster, buildGuest } from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';
import { buildChange, buildReport, buildState } from './support.ts';

export const objectUrl = 'https://netbox.example.net/virtualization/virtual-machines/9/';

/** A report with one difference of each kind. */
export const reportWithAllDifferences = buildReport({
  changes: [
    buildChange(),
    buildChange({ subject: 'vm:prod/106', object: 'db', action: 'create', url: null }),
  ],
  possibleMatches: [
    {
      name: 'prod/107',
      subject: 'vm:prod/107',
      object: 'old-web',
      netboxId: 9,
      url: objectUrl,
      origin: 'entered by hand',
      blockedCount: 3,
    },
  ],
  orphans: [
    {
      netboxId: 8,
      url: objectUrl,
      cluster: 'prod',
      vmid: 110,
      object: 'scratch',
      status: 'active',
      isMarked: false,
    },
  ],
  sweepCode: 'abcd1234',
  failed: [{ object: 'disk db scsi0', cluster: 'prod', reason: 'size: too large' }],
});

/** A NetBox page backed by a fake server, with the commands that the page has run. */
export interface PageFixture {
  readonly page: PageController;
  readonly poller: NetBoxPoller;
  readonly commands: unknown[][];
  readonly nowMs: number;
  dispose(): void;
}

/** Opens the NetBox page after a first comparison. */
export async function openFixture(difference: () => NetBoxReport): Promise<PageFixture> {
  const { clock, model } = openModel({
    api: { clusters: [buildCluster('prod')], guests: [buildGuest(105, { name: 'web-1' })] },
  });
  const netbox: NetBoxClient = {
    state: async () => buildState(),
    difference: async () => difference(),
    objects: async () => [],
    update: async () => buildState(),
  };
  const poller = new NetBoxPoller({
    clock,
    connections: () => [{ id: 'api', name: 'api', netbox, isLive: true }],
  });
  await poller.refresh();
  await poller.compare('api');
  const commands: unknown[][] = [];
  const page = openNetBoxPage(
    'api',
    {
      model,
      clock,
      run: async (...call) => void commands.push(call),
      copy: async () => undefined,
      openExternal: async (url) => void commands.push(['openExternal', url]),
    },
    poller,
  );
  if (page === null) throw new Error('The NetBox page could not be opened.');
  return {
    page,
    poller,
    commands,
    nowMs: clock.now(),
    dispose() {
      page.dispose();
      poller.dispose();
      model.dispose();
    },
  };
}
