import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { ClientError, fleetError } from '../../../src/client/clientError.ts';
import { attentionRoutes } from '../../../src/contract/alarms/attentionRoutes.ts';
import { queryRoutes } from '../../../src/contract/fleet/queryRoutes.ts';
import { routes } from '../../../src/contract/fleet/routes.ts';
import type { RouteCaller } from '../../../src/contract/http/routeCall.ts';
import { advisoryMessages } from '../../../src/domain/alarms/advisories/advisoryMessages.ts';
import { clusterHealth } from '../../../src/domain/summary/clusterHealth.ts';
import { summaryMessages } from '../../../src/domain/summary/summaryMessages.ts';
import { installUpdates, publishUpdates } from '../../../src/simulator/world/packages.ts';
import { createSnapshot } from '../../../src/simulator/world/snapshots.ts';
import { alarmViewMessages } from '../../../src/ui/alarms/alarmViewMessages.ts';
import { runPageAction } from '../../../src/ui/flows/pageAction.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { pickClusterId } from '../../../src/ui/flows/pickCluster.ts';
import type { Host } from '../../../src/ui/host/host.ts';
import { pageText } from '../../../src/ui/pages/pageText.ts';
import { silenceUiMessages } from '../../../src/ui/silences/silenceUiMessages.ts';
import { suppressionRows } from '../../../src/ui/silences/suppressionRows.ts';
import { createFleetTree } from '../../../src/ui/tree/fleetTree.ts';
import { openFlows } from '../../support/flows/flowHarness.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

describe('what needs attention, through the aggregator', () => {
  let service: IntentService;
  let mira: Awaited<ReturnType<typeof openFlows>>;
  before(async () => {
    service = await startIntentService({ clusters: ['lab', 'prod'] });
    const node = service.simulator.world.cluster('lab').world.nodes.get('pve2') ?? assert.fail();
    publishUpdates(node.packages, { withKernel: true });
    installUpdates(node.packages);
    mira = await openFlows(service, 'aggregator');
  });
  after(async () => {
    mira.dispose();
    await service.stop();
  });

  const read = () =>
    eventually(
      () => mira.server.intent.call(attentionRoutes.attention),
      ({ isLoading, items }) => !isLoading && items.some(({ kind }) => kind === 'storageFilling'),
    );

  it('gives no all-clear before the first forecast', async () => {
    const { model } = mira.context;
    const id = 'cluster:main.prod';
    const seen = new Set<string>();
    await mira.until(() =>
      seen.add(clusterHealth(model, id, model.context(id) ?? assert.fail()).health).has('needsAttention'),
    );
    assert.ok(!seen.has('ok'));
  });

  it("offers a disk to delete on the demo's filling storage", async () => {
    const { text } = await service.request(
      'mira',
      'GET',
      '/intent/clusters/prod/storages/ceph-vm/reclaimable',
    );
    assert.equal(JSON.parse(text).volumes.length, 1, text);
  });

  it('shows the summary in the list of clusters', async () => {
    const descriptions: (string | undefined)[] = [];
    const host: Host = {
      ...mira.context.host,
      pick: async (items) => void descriptions.push(...items.map(({ description }) => description)),
    };
    await read();
    await pickClusterId({ ...mira.context, host }, undefined, '');
    assert.ok(descriptions.includes(summaryMessages.needsAttention()), descriptions.join());
  });

  it('counts a filling storage in the summary, before the list has been requested', async () => {
    const { model, clock } = mira.context;
    const id = 'cluster:main.prod';
    await eventually(
      () => mira.server.intent.call(queryRoutes.summary, { query: { cluster: 'prod' } }),
      ({ clusters }) => clusters[0]?.health === 'needsAttention',
    );
    await mira.until(() =>
      clusterHealth(model, id, model.context(id) ?? assert.fail()).explanation.includes('ceph-vm'),
    );
    const tree = createFleetTree(model, clock);
    const tone = tree.row(id)?.tone;
    tree.dispose();
    assert.equal(tone, 'warn');
  });

  it('gives the same forecast in the list, for the Capacity page and for the storage', async () => {
    const { call } = mira.server.intent;
    const [first] = (await read()).items;
    assert.partialDeepStrictEqual(first, { cluster: 'prod', kind: 'storageFilling', storage: 'ceph-vm' });
    const { storages } = await call(attentionRoutes.storageForecasts, { query: { cluster: 'prod' } });
    const days = storages.find(({ name }) => name === 'ceph-vm')?.daysLeft;
    assert.ok(first?.text.includes(` ${days} `), first?.text);
    const params = { cluster: 'prod', storage: 'ceph-vm' };
    assert.equal(
      (await call(routes.storageDetail, { params, query: { timeframe: 'hour' } })).forecast?.daysLeft,
      days,
    );
  });

  it('leads from a guest to its open request, or else to the guest', async () => {
    const open = async () => {
      await runPageAction(mira.context, { kind: 'request', id: 'guest:main.lab/150' });
      return mira.shown.pages.at(-1);
    };
    assert.equal(await open(), 'proxbox.guest');
    await enableWrites(service);
    const diffs = [{ op: 'delete', kind: 'qemu', payload: { vmid: 150 } }];
    await service.request('mira', 'POST', '/intent/apply?cluster=lab', { run_uuid: 'deletion', diffs });
    assert.equal(await open(), 'proxbox.deletion');
  });

  it('lets a user dismiss a row for everyone on the Overview, and restore it', async () => {
    const rebootItem = async () =>
      (await read()).items.find(({ kind, cluster }) => kind === 'rebootPending' && cluster === 'lab');
    const item = (await rebootItem()) ?? assert.fail();
    assert.deepEqual(item.nodes, ['pve2']);
    const text = `${item.text} pve2`;
    const page = createPage(mira.context, 'proxbox.overview', '') ?? assert.fail();
    const shown = () => pageText(page.build(Date.now()));
    const alarm = { alarm: 'rebootPending cluster:main.lab' };
    try {
      page.setVisible?.(true);
      await page.handle({ kind: 'input', name: 'problems.expand', value: '' });
      await mira.until(() => shown().includes(text));
      assert.ok(
        JSON.stringify(page.build(Date.now())).includes(
          JSON.stringify({ kind: 'rollingReboot', id: 'cluster:main.lab', nodes: ['pve2'] }),
        ),
      );
      await mira.run('alarm.silence', alarm, silenceUiMessages.occurrenceScope(), '90');
      await mira.until(() => shown().includes(alarmViewMessages.silencedBy({ user: 'mira' })));
      const { by, untilMs = 0 } = (await rebootItem())?.dismissed ?? {};
      assert.deepEqual([by, Math.round((untilMs - Date.now()) / 86_400_000)], ['mira', 90]);
      assert.deepEqual(
        suppressionRows(mira.context.model, null, Date.now()).map(({ target }) => target.type),
        ['dismissal'],
      );
      await mira.run('alarm.manageSilences', alarm, 'remove');
      await mira.until(() => !shown().includes(alarmViewMessages.silencedBy({ user: 'mira' })));
      assert.equal((await rebootItem())?.dismissed, null);
    } finally {
      page.dispose();
    }
  });

  describe('with an expired snapshot', () => {
    before(async () => {
      const guest = service.simulator.world.cluster('lab').world.guests.get(103) ?? assert.fail();
      createSnapshot(guest, 'forgotten', {
        takenAtSeconds: 1_000,
        description: 'Remove after 2020-01-01.',
        includesMemory: false,
      });
      await mira.server.intent.call(routes.fleetBackups, { query: { cluster: 'lab', vmid: 103 } });
    });

    const expiredText = advisoryMessages.expiredSnapshots({ count: '1', name: 'forgotten' }).slice(0, -1);
    const onOverview = async (test: (hasExpiredSnapshot: () => boolean) => Promise<unknown>) => {
      const page = createPage(mira.context, 'proxbox.overview', '') ?? assert.fail();
      page.setVisible?.(true);
      await page.handle({ kind: 'input', name: 'problems.expand', value: '' });
      await test(() => pageText(page.build(Date.now())).includes(expiredText)).finally(() => page.dispose());
    };

    it('shows the rows of a server that reports no advisories, and does not know the parameter for cached results', async () => {
      const { connection } = mira.server;
      const call = connection.read;
      const reject: RouteCaller = (route, options) =>
        JSON.stringify(options ?? {}).includes('"cached"')
          ? Promise.reject(new ClientError(fleetError('httpError', 'Unrecognized key', { httpStatus: 422 })))
          : call(route, options);
      const { store } = connection;
      const alarmsOf = store.alarmsOf.bind(store);
      const older = [
        mock.getter(connection, 'capabilities', () => ({ version: '0.6.0', fleet: true, ha: true })),
        mock.method(connection, 'read', reject),
        mock.method(store, 'alarmsOf', (key: string | null) => {
          const { advisories: _advisories, ...update } = alarmsOf(key) ?? {};
          return 'alarms' in update ? update : undefined;
        }),
      ];
      await onOverview((isShown) => mira.until(isShown)).finally(() => {
        for (const method of older) method.mock.restore();
      });
    });

    it('removes a snapshot from an open Overview when its deletion has finished', async () => {
      await enableWrites(service);
      await mira.context.poller.refresh();
      await onOverview(async (isShown) => {
        await mira.until(isShown);
        await mira.run('guest.deleteSnapshot', { id: 'guest:main.lab/103', snapshot: 'forgotten' }, 'yes');
        // The page alone would also pass a minute later, through the task list.
        const { items } = await eventually(
          () => mira.server.intent.call(attentionRoutes.attention, { query: { cached: 'true' } }),
          ({ isLoading }) => !isLoading,
        );
        assert.ok(!items.some(({ cluster, kind }) => cluster === 'lab' && kind === 'expiredSnapshots'));
        await mira.until(() => !isShown());
      });
    });
  });

  it('shows only their own rows on the pages of a guest and a node', async () => {
    const guest = service.simulator.world.cluster('prod').world.guests.get(1001) ?? assert.fail();
    guest.config.set('scsi5', 'ceph-vm:vm-1001-disk-5,backup=0,size=8G');
    await mira.server.connection.refresh();
    const { items } = await eventually(read, (found) =>
      found.items.some(({ vmids }) => vmids.includes(1001)),
    );
    const ofGuest = items.find(({ vmids }) => vmids.includes(1001)) ?? assert.fail();
    const ofNode =
      items.find(({ kind, cluster }) => kind === 'rebootPending' && cluster === 'lab') ?? assert.fail();
    assert.ok(ofGuest.text.startsWith('VM 1001 (web-1)'));
    const rowText = ({ text }: { text: string }) =>
      text.slice(0, -1).replace('VM 1001 (web-1)', 'web-1 (VM 1001)');
    for (const [type, id, own, other] of [
      ['proxbox.guest', `guest:main.${ofGuest.cluster}/${ofGuest.vmids[0]}`, ofGuest, ofNode],
      ['proxbox.node', 'node:main.lab/pve2', ofNode, ofGuest],
    ] as const) {
      const page = createPage(mira.context, type, id) ?? assert.fail();
      const shown = () => pageText(page.build(Date.now()));
      try {
        page.setVisible?.(true);
        await mira.until(() => shown().includes(rowText(own)));
        assert.ok(!shown().includes(rowText(other)));
      } finally {
        page.dispose();
      }
    }
  });

  it('refuses to dismiss an item that does not exist', async () => {
    const { status } = await service.request('mira', 'POST', '/fleet/clusters/lab/attention/dismissals', {
      id: 'other',
    });
    assert.equal(status, 404);
  });
});
