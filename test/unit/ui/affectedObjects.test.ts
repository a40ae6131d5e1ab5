import assert from 'node:assert/strict';
import {
  downGuestMessages,
  downResourceMessages,
} from '../../../src/domain/effective/displayedStateMessages.ts';
import { PredictionMonitor } from '../../../src/domain/prediction/predictionMonitor.ts';
import { storageTable } from '../../../src/ui/capacity/capacityTables.ts';
import { tableRow } from '../../../src/ui/haStatus/haTables.ts';
import { nodeStatusMarkers } from '../../../src/ui/overview/nodeMarkers.ts';
import { createFleetTree } from '../../../src/ui/tree/fleetTree.ts';
import { type FakeLayout, httpError, readCeph } from '../../support/fakeCeph.ts';
import {
  buildCluster,
  buildFleet,
  buildOfflineNode,
  buildStorage,
  builtAtMs,
} from '../../support/fleetBuilders.ts';
import { HaStatusHarness } from '../../support/haStatusHarness.ts';
import { nodePageFleet, showNodePage } from '../../support/nodePageHarness.ts';
import { showUpdatesPage } from '../../support/updatePageHarness.ts';
import { assertIncludes } from './expectedTexts.ts';
import { TableFixture } from './guestTable/support.ts';
import { onlyConnection, openModel } from './support.ts';

describe('a storage on Ceph', () => {
  const storages = [buildStorage('ceph', { node: null, type: 'rbd' }), buildStorage('local-lvm')];
  const open = async (layout: FakeLayout) =>
    openModel({ demo: { ...buildFleet('prod', { ceph: await readCeph(layout) }), storages } });

  const cases: [title: string, layout: FakeLayout, tone: string][] = [
    ['healthy', {}, 'ok'],
    ['degraded', { down: [2] }, 'warn'],
    ['blocked', { checks: { OSDMAP_FLAGS: { message: 'pauserd,pausewr flag(s) set' } } }, 'fail'],
    ['not responding', { responses: { '/status': httpError(500, 'got timeout') } }, 'unknown'],
  ];
  for (const [title, layout, tone] of cases)
    it(`has the tone ${tone} while Ceph is ${title}`, async () => {
      const { model } = await open(layout);
      const { rows } = storageTable(model, model.clusters(), false);
      assert.deepEqual(
        rows.map(({ cells }) => cells.state?.tone),
        [tone, 'ok'],
      );
    });

  it('follows the health of Ceph in the tree', async () => {
    const fixture = await open({});
    const tree = createFleetTree(fixture.model, fixture.clock);
    const id = storageTable(fixture.model, fixture.model.clusters(), false).rows[0]?.id ?? '';
    assert.equal(tree.row(id)?.tone, 'neutral');
    onlyConnection(fixture).change({
      clusters: [buildCluster('prod', { ceph: await readCeph({ down: [2] }) })],
    });
    await fixture.clock.advance(1_000);
    assert.equal(tree.row(id)?.tone, 'warn');
    tree.dispose();
  });
});

describe('a node with a degraded ZFS pool', () => {
  const tonesOf = async (records: Parameters<typeof showNodePage>[0]) => {
    const { content, model } = await showNodePage(records);
    const { state, tabs } = content();
    const [first] = state;
    return {
      header: typeof first === 'object' && 'state' in first ? first.state.tone : null,
      tabs: tabs?.options.flatMap(({ value, tone }) => (tone === undefined ? [] : value)),
      row: tableRow(model, 'nodes', 'node:demo.prod/pve1', model.clusters()[0] ?? assert.fail())?.tone,
      square: nodeStatusMarkers(model, 'cluster:demo.prod')[0]?.tone,
    };
  };

  it('is marked in its header, on its Disks tab, in the table of nodes and in the Overview', async () => {
    assert.deepEqual(await tonesOf({ ...nodePageFleet(), storages: [] }), {
      header: 'warn',
      tabs: ['disks'],
      row: 'warn',
      square: 'warn',
    });
    assert.deepEqual(await tonesOf(buildFleet()), { header: 'ok', tabs: [], row: 'neutral', square: 'ok' });
  });
});

describe('an offline node', () => {
  it('is a failure in the table of updates', async () => {
    const { content, connection, clock } = await showUpdatesPage();
    connection.change({ nodes: [buildOfflineNode('pve2', builtAtMs)] });
    await clock.advance(1_000);
    const table = content().blocks.at(-1);
    assert.ok(table?.kind === 'liveTable');
    const row = table.source.fullTable().rows[1];
    assert.deepEqual(
      [row?.tone, row?.cells.updates?.tone, row?.cells.reboot?.tone],
      ['fail', 'fail', 'unknown'],
    );
  });

  it('shows its HA guests as down, and then their predicted restart', async () => {
    const fixture = openModel({ demo: buildFleet() });
    const { model, clock } = fixture;
    const guests = await new TableFixture(fixture).settle();
    const haTab = new HaStatusHarness(model, 'cluster:demo.prod');
    const haCell = () => haTab.fullContent(clock.now()).tables.resources.rows[0]?.cells.state;
    onlyConnection(fixture).change({ nodes: [buildOfflineNode('pve2', builtAtMs)] });
    await guests.settle();
    assert.deepEqual([haCell()?.text, haCell()?.tone], [downGuestMessages.down(), 'fail']);
    assertIncludes(guests.cell(102, 'ha'), downGuestMessages.down.code);
    const monitor = new PredictionMonitor(model, clock);
    await guests.settle(3_000);
    assert.deepEqual([haCell()?.text, haCell()?.tone], [downResourceMessages.restartPending(), 'fail']);
    assertIncludes(guests.cell(102, 'ha'), downResourceMessages.restartPending.code);
    monitor.dispose();
  });
});
