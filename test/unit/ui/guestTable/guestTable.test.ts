import assert from 'node:assert/strict';
import { toRouteRequest } from '../../../../src/contract/http/routeCall.ts';
import { meSchema } from '../../../../src/contract/intent/identity.ts';
import type { Guest } from '../../../../src/contract/model/guests/guest.ts';
import { healthChecksSchema } from '../../../../src/contract/model/healthChecks.ts';
import { GuestExport } from '../../../../src/ui/guestTable/guestExport.ts';
import { openGuestsPage } from '../../../../src/ui/guestTable/guestsPage.ts';
import { guestTableMessages as messages } from '../../../../src/ui/guestTable/guestTableMessages.ts';
import { ClusterRowCache } from '../../../../src/ui/overview/clusterRowCache.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import {
  buildError,
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  builtAtMs,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { buildGuestFleet, serveGuestDetails } from '../../../support/guestFleet.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { searchFleet } from '../../../support/searchFleet.ts';
import { onlyConnection, openModel } from '../support.ts';
import { TableFixture } from './support.ts';

const guest = (vmid: number, overrides: Partial<Guest> = {}): Guest =>
  buildGuest(vmid, { haManaged: 'notManaged', haState: null, ...overrides });

const guests = [
  guest(101, { name: 'web-10', cpuRatio: 0.5, memoryBytes: 3e9, tags: ['Web'], node: 'pve2' }),
  guest(102, { name: 'Web-9', cpuRatio: 0.9, memoryBytes: 1e9, tags: ['edge'], pool: 'dmz', node: 'pve3' }),
  guest(103, { name: 'db', status: 'stopped', cpuRatio: 0, kind: 'lxc' }),
  guest(104, { name: 'älter', cpuRatio: 0.1, memoryBytes: 2e9, status: 'paused' }),
  guest(1000, { name: 'base', template: true, status: 'stopped' }),
];

async function open(list = guests) {
  const fixture = openModel({ c: { ...buildFleet(), resources: [], rules: [], guests: list } });
  const connection = onlyConnection(fixture);
  serveGuestDetails(connection);
  return { ...fixture, fixture, connection, shown: await new TableFixture(fixture).settle() };
}

describe('the guest table', () => {
  it('marks a running guest that has an alarm, as the tree does', async () => {
    const fullFilesystems = [{ vmid: 101, mountPoint: '/', usedRatio: 0.99, isCritical: true }];
    const fixture = openModel({
      c: buildFleet('prod', { checks: healthChecksSchema.parse({ fullFilesystems }) }),
    });
    serveGuestDetails(onlyConnection(fixture));
    const shown = await new TableFixture(fixture).settle();
    assert.deepEqual(
      shown.grid.rows.map(({ tone }) => tone),
      ['fail', 'neutral', 'neutral'],
    );
    assert.match(shown.cell(101, 'status'), /99%/);
  });

  for (const [column, first, second] of [
    ['name', [104, 1000, 103, 102, 101], [101, 102, 103, 1000, 104]],
    ['status', [104, 101, 102, 103, 1000], [1000, 103, 101, 102, 104]],
    ['node', [103, 104, 1000, 101, 102], [102, 101, 103, 104, 1000]],
    ['cpu', [102, 101, 104, 103, 1000], [104, 101, 102, 103, 1000]],
    ['memory', [101, 104, 102, 103, 1000], [102, 104, 101, 103, 1000]],
    ['address', [101, 102, 103, 1000, 104], [104, 1000, 103, 102, 101]],
    ['tags', [102, 101, 103, 104, 1000], [101, 102, 103, 104, 1000]],
  ] as const)
    it(`sorts by ${column} in both directions with missing values last, then by VMID again`, async () => {
      const { shown } = await open();
      for (const expected of [first, second, [101, 102, 103, 104, 1000]]) {
        await shown.send('sort', column);
        assert.deepEqual(shown.vmids, expected);
      }
    });

  it('lists the guests that are down first, until the user sorts', async () => {
    const nodes = [buildNode('pve1'), buildNode('pve2'), buildOfflineNode('pve3', builtAtMs)];
    const list = [guest(101), guest(102, { node: 'pve2' }), guest(103, { node: 'pve3' })];
    const fixture = openModel({ c: { ...buildFleet(), resources: [], rules: [], nodes, guests: list } });
    const shown = await new TableFixture(fixture).settle();
    assert.deepEqual(shown.vmids, [103, 101, 102]);
    await shown.send('sort', 'node');
    assert.deepEqual(shown.vmids, [101, 102, 103]);
  });

  it('finds the same guests as the search', async () => {
    const { shown, model } = await open();
    for (const query of [
      'WEB',
      'tag:web',
      'pool:dmz',
      'node:pve1 !db',
      'is:stopped',
      'is:ct',
      'is:template',
      'state:paus',
      'is:problem',
      'vm:102',
      'cluster:pr',
      'cluster:x',
      '"web-1',
    ]) {
      await shown.send('filter', query);
      const hits = searchFleet(model, `is:guest ${query}`, builtAtMs).hits.map(({ id }) => id);
      assert.deepEqual(shown.grid.rows.map(({ id }) => id).sort(), hits.sort(), query);
    }
  });

  it('filters by IP and MAC address', async () => {
    const { shown } = await open();
    for (const query of ['10.20.4.56', 'BC:24:11:00:00:66']) {
      await shown.send('filter', query);
      assert.deepEqual(shown.vmids, [102], query);
    }
  });

  it('follows guests that enter and leave the scope of a node', async () => {
    const { fixture, connection } = await open();
    const shown = await new TableFixture(fixture, { clusterId: 'cluster:c.prod', node: 'pve1' }).settle();
    assert.ok(shown.grid.columns.every(({ id }) => id !== 'node' && id !== 'cluster'));
    connection.change({ guests: [guest(101), guest(103, { node: 'pve2' })] }, ['guest:prod/104']);
    assert.deepEqual((await shown.settle()).vmids, [101, 1000]);
  });

  it('lists the guests of an offline node as down, without their last usage', async () => {
    const { shown, connection } = await open();
    await shown.send('preset', 'down');
    assert.equal(shown.grid.emptyText, messages.noneDown());
    connection.change({ nodes: [buildOfflineNode('pve3', builtAtMs)] });
    assert.deepEqual((await shown.settle()).vmids, [102]);
    assert.equal(shown.grid.rows[0]?.tone, 'fail');
    assert.ok(shown.cell(102, 'cpu').includes(commonMessages.unknown()));
  });

  it('gives no all-clear while a cluster is stale or hides guests', async () => {
    for (const overrides of [
      { freshness: { error: buildError(), consecutiveFailures: 9, lastSuccessMs: builtAtMs - 600_000 } },
      {
        missingReadPrivileges: [
          { part: 'guests', extent: 'all', privilege: 'VM.Audit', path: '/vms' } as const,
        ],
      },
    ]) {
      const { shown, connection } = await open();
      await shown.send('preset', 'down');
      connection.change({ clusters: buildFleet('prod', overrides).clusters });
      const { emptyText, notices } = (await shown.settle()).grid;
      assert.equal(emptyText, messages.noKnownMatches());
      assert.match(String(notices.at(-1)), messagePattern(messages.clusterNotice, { cluster: 'prod' }));
    }
  });

  it('counts and lists the guests that may be down because their state is unknown', async () => {
    const { shown, connection } = await open();
    await shown.send('preset', 'down');
    assert.deepEqual(shown.grid.notices, []);
    const freshness = { error: buildError(), consecutiveFailures: 9, lastSuccessMs: builtAtMs - 600_000 };
    connection.change({ clusters: buildFleet('prod', { freshness }).clusters });
    const [count, , link] = (await shown.settle()).grid.notices[0] ?? [];
    assert.equal(count, messages.statesUnknown({ count: 4 }));
    assert.ok(typeof link === 'object' && 'action' in link && link.action?.kind === 'input');
    await shown.table.handle(link.action);
    assert.deepEqual(shown.vmids, [101, 102, 103, 104]);
  });

  it('lists a stopped HA guest of a cluster without quorum as down, as the Overview counts it', async () => {
    const fixture = openModel({
      c: {
        ...buildFleet('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } }),
        nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs), buildOfflineNode('pve3', builtAtMs)],
        guests: [buildGuest(101, { status: 'stopped' }), buildGuest(102, { node: 'pve2' }), guest(103)],
      },
    });
    const shown = await new TableFixture(fixture).settle();
    await shown.send('preset', 'down');
    assert.deepEqual(shown.vmids, [101, 102]);
    assert.equal(shown.grid.notices[0]?.[0], messages.statesUnknown({ count: 1 }));
    await shown.send('preset', 'all');
    await shown.send('filter', 'is:down');
    assert.deepEqual(shown.vmids, [101]);
    assert.equal(shown.grid.notices[0]?.[0], messages.statesUnknown({ count: 2 }));
    const [row] = new ClusterRowCache(fixture.model, fixture.clock).rows();
    assert.deepEqual([row?.downCount, row?.mayBeDownCount, row?.uncounted.guests], [1, 1, 1]);
  });

  it('offers a backup next to the guests that lack one', async () => {
    const { shown } = await open();
    const shouldOfferBackup = () =>
      shown.toolbar.buttons.some(({ action }) => action.kind === 'operate' && action.operation === 'backup');
    assert.equal(shouldOfferBackup(), false);
    await shown.send('preset', 'noBackup');
    assert.equal(shouldOfferBackup(), true);
  });

  it('holds the order under the pointer, but appends new matches', async () => {
    const { shown, connection } = await open();
    await shown.send('preset', 'topCpu');
    await shown.send('freezeOrder', 'true');
    connection.change({ guests: [guest(101, { cpuRatio: 1 }), guest(105, { cpuRatio: 0.95 })] });
    assert.deepEqual((await shown.settle()).vmids, [102, 101, 105]);
    assert.match(shown.cell(101, 'cpu'), /100%/);
    await shown.send('freezeOrder', 'false');
    assert.deepEqual(shown.vmids, [101, 105, 102]);
  });

  it('runs an operation on the selected guests that allow it, and never on hidden ones', async () => {
    const { shown } = await open();
    const [start, shutDown] = [0, 1].map((index) => () => shown.toolbar.buttons[index]);
    assert.equal(start?.()?.disabledReason, messages.selectGuests());
    await shown.send('selectRange', '0,3');
    await shown.send('selectRange', '0,2');
    assert.deepEqual(start?.()?.action, {
      kind: 'operate',
      operation: 'start',
      ids: [101, 102, 103].map((vmid) => `guest:c.prod/${vmid}`),
    });
    assert.match(start?.()?.label ?? '', messagePattern(messages.partialOperation, { count: 1, total: 3 }));
    await shown.send('filter', 'web-9');
    await shown.send('filter', '');
    assert.deepEqual(shutDown?.()?.action, {
      kind: 'operate',
      operation: 'shutdown',
      ids: ['guest:c.prod/102'],
    });
    assert.equal(typeof start?.()?.disabledReason, 'string');
  });

  it('does not offer to start running guests on a read-only cluster', async () => {
    const { shown, model } = await open();
    const me = meSchema.parse({ permissions: ['operate_guests'], writes_enabled: false });
    model.setPermissions('c', {
      me,
      supportsChanges: true,
      connectionName: 'c',
      clusterNameOf: (key) => key,
    });
    await shown.send('selectRange', '0,2');
    assert.deepEqual(shown.toolbar.buttons[0]?.action, {
      kind: 'operate',
      operation: 'start',
      ids: [101, 102, 103].map((vmid) => `guest:c.prod/${vmid}`),
    });
  });

  it('ignores invalid inputs', async () => {
    const { shown } = await open();
    const before = shown.grid;
    for (const control of ['scroll', 'selectRange', 'toggle', 'sort', 'preset', 'constructor'])
      for (const value of ['', '-1,5', 'NaN,1', '__proto__', '999999999,999999999'])
        await shown.send(control, value);
    assert.deepEqual(shown.grid, before);
  });

  it('exports the matching rows in their order, with formulas as text', async () => {
    const { shown } = await open([
      guest(1, { name: '=1+1', tags: ['@a'] }),
      guest(2, { name: ' -2,"б"', cpuRatio: 1 }),
      guest(3, { status: 'stopped' }),
    ]);
    await shown.send('preset', 'topCpu');
    await shown.send('export');
    const [request] = shown.commandArguments;
    assert.ok(request instanceof GuestExport);
    const [header = '', second = '', first = '', ...rest] = (await request.read('csv')).split('\r\n');
    assert.ok(header.startsWith('\ufeffcluster,vmid,name,'));
    assert.ok(second.startsWith(`"prod",2,"' -2,""б""",`), second);
    assert.ok(first.includes(`"'=1+1"`) && first.includes(`"10.20.1.3","'@a"`), first);
    assert.deepEqual(rest, ['']);
    assert.equal(JSON.parse(await request.read('json'))[1].name, '=1+1');
  });

  it('counts templates separately from guests', async () => {
    const fixture = openModel({ c: { ...buildFleet(), resources: [], rules: [], guests } });
    serveGuestDetails(onlyConnection(fixture));
    const shown = await new TableFixture(fixture).settle();
    assert.equal(shown.toolbar.status, messages.countWithTemplates({ count: 4, templates: 1 }));
  });

  it('sends only the rows in view of a large fleet, and reads details only where they are needed', async () => {
    const fixture = openModel({
      c: joinFleets(...['a', 'b', 'c'].map((key) => buildGuestFleet(key, 1_700))),
    });
    const requests = serveGuestDetails(onlyConnection(fixture));
    const shown = new TableFixture(fixture);
    assert.equal(shown.toolbar.status, messages.loading());
    assert.equal(shown.vmids[0], 100);
    assert.equal((await shown.settle()).grid.rowCount, 5_100);
    assert.deepEqual(requests.sort(), ['backups a', 'guest-addresses a']);
    await shown.send('scroll', '5090,1000');
    assert.deepEqual([shown.grid.firstRow, shown.grid.rows.length], [4_900, 200]);
    await shown.send('selectAll', 'true');
    assert.match(shown.toolbar.buttons[0]?.disabledReason ?? '', messagePattern(messages.tooManySelected));
    assert.ok(!requests.includes('backups b'));
    await shown.send('preset', 'noBackup');
    assert.equal((await shown.settle()).grid.emptyText, messages.allBackedUp());
    shown.table.setVisible(false);
    requests.length = 0;
    await fixture.clock.advance(120_000);
    assert.deepEqual(requests, []);
  });

  for (const [moment, waitMs] of [
    ['while it loads', 0],
    ['once it has loaded', 1_000],
  ] as const)
    it(`shows a large fleet in the last order that was chosen ${moment}, even under the pointer`, async () => {
      const fixture = openModel({ c: buildGuestFleet('a', 3_500) });
      const connection = onlyConnection(fixture);
      const shown = new TableFixture(fixture);
      assert.equal(shown.vmids[0], 100);
      if (waitMs > 0) await shown.settle(waitMs);
      await shown.send('freezeOrder', 'true');
      const [busiest] = connection.store.recordsOf('a', 'guests').filter(({ vmid }) => vmid === 2_000);
      assert.ok(busiest);
      await shown.send('sort', 'name');
      await shown.send('sort', 'cpu');
      if (waitMs === 0) connection.change({ guests: [{ ...busiest, cpuRatio: 1 }] }, [], fixture.clock.now());
      await shown.settle();
      const usage = new Map(
        connection.store.recordsOf('a', 'guests').map((each) => [each.vmid, each.cpuRatio]),
      );
      const shownUsage = shown.vmids.map((vmid) => usage.get(vmid) ?? 0);
      assert.equal(shown.grid.rowCount, 3_500);
      assert.equal(shownUsage[0], waitMs === 0 ? 1 : 0.99);
      assert.deepEqual(
        shownUsage,
        shownUsage.toSorted((a, b) => b - a),
      );
    });

  it("reads the other details while one cluster's backups do not arrive", async () => {
    const fixture = openModel({ c: joinFleets(...['a', 'b', 'c'].map((key) => buildGuestFleet(key, 2))) });
    const connection = onlyConnection(fixture);
    const requests = serveGuestDetails(connection);
    const read = connection.read.bind(connection);
    connection.read = (route, options = {}) =>
      toRouteRequest(route, options).query.cluster === 'a' ? new Promise(() => {}) : read(route, options);
    await new TableFixture(fixture).settle();
    assert.deepEqual(requests.sort(), [
      ...['backups b', 'backups c'],
      ...['guest-addresses a', 'guest-addresses b', 'guest-addresses c'],
    ]);
  });

  it('restores the page with its cluster, preset, filter and order', async () => {
    const { model, clock } = await open();
    const services = { model, clock, run: async () => {}, copy: async () => {} };
    const page = openGuestsPage('not JSON', services);
    for (const [name, value] of [
      ['guests.preset', 'topCpu'],
      ['guests.filter', 'web'],
      ['guests.sort', 'node'],
      ['cluster', 'cluster:c.prod'],
    ] as const)
      await page.handle({ kind: 'input', name, value });
    const content = page.build(builtAtMs);
    assert.deepEqual(
      content.blocks.flatMap((block) => (block.kind === 'grid' ? block.rows.map(({ id }) => id) : [])),
      ['guest:c.prod/101', 'guest:c.prod/102'],
    );
    assert.deepEqual(openGuestsPage(page.pageKey, services).build(builtAtMs), content);
  });
});
