import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { copyJson } from '../../../../src/ui/tree/copyText.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { type GuestGrouping, guestGroupings } from '../../../../src/ui/tree/guestGrouping.ts';
import { emptyFilter } from '../../../../src/ui/tree/treeFilter.ts';
import type { FleetTree } from '../../../../src/ui/tree/treeRow.ts';
import { buildFleet, buildGuest, buildResource } from '../../../support/fleetBuilders.ts';
import { seeded } from '../../../support/randomGuests.ts';
import { only, openModel } from '../support.ts';

const withHa = 'ha:demo.prod/vm:101';

function openTree(records: Partial<FleetRecords> = {}, grouping: GuestGrouping = 'automatic') {
  const bench = openModel({ demo: { ...buildFleet('prod'), ...records } });
  const tree = createFleetTree(bench.model, bench.clock);
  tree.guestGrouping = grouping;
  return { ...bench, tree };
}

/** The branches of resources and guests as they read, unfolded. */
function outline(tree: FleetTree, id = 'cluster:demo.prod', indent = ''): string[] {
  return tree
    .children(id)
    .filter((child) => indent !== '' || /\/(resources|guests)$/.test(child))
    .flatMap((child) => {
      assert.equal(tree.parent(child), id, child);
      const row = tree.row(child);
      return [`${indent}${row?.label} | ${row?.description}`, ...outline(tree, child, `${indent}  `)];
    });
}

describe('a guest with HA in the tree', () => {
  it('stands among the others, with its HA state and menu, once a grouping is chosen', () => {
    const { tree } = openTree();
    const menu = tree.row(withHa)?.contextValue;
    outline(tree);
    tree.guestGrouping = 'node';
    assert.deepEqual(outline(tree), [
      'Guests | 3 · 1 not in HA',
      '  pve1 | 2 guests',
      '    101 guest-101 | HA: started · pve1',
      '    103 guest-103 | running · pve1 · not HA-managed',
      '  pve2 | 1 guest',
      '    102 guest-102 | HA: started · pve2',
    ]);
    assert.equal(tree.row(withHa)?.contextValue, menu);
  });

  it('leaves the others, of which templates are counted apart', () => {
    const template = buildGuest(900, { template: true, status: 'stopped', haManaged: 'notManaged' });
    const { tree } = openTree({ guests: [...buildFleet('prod').guests, template] });
    assert.ok(outline(tree).includes('Guests without HA | 1 · 1 template'), outline(tree).join('\n'));
    tree.guestGrouping = 'none';
    assert.equal(outline(tree)[0], 'Guests | 3 · 1 not in HA · 1 template');
  });

  it('is shown beyond the end of a long list when somebody asks for it, and the rest is one click away', () => {
    const vmids = Array.from({ length: 1_200 }, (_, n) => 1_000 + n);
    const { tree } = openTree({
      guests: vmids.map((vmid) => buildGuest(vmid)),
      resources: vmids.map((vmid) => buildResource(vmid)),
    });
    const [branch, last] = ['cat:demo.prod/resources', 'ha:demo.prod/vm:2199'];
    const more = () => tree.row(tree.children(branch).at(-1) ?? '');
    assert.equal(more()?.label, '… 200 more: narrow the filter');
    assert.deepEqual(more()?.open, { kind: 'command', command: 'proxbox.view.filter', argument: '' });
    assert.ok(!tree.children(branch).includes(last));
    const announced: (string | null)[] = [];
    tree.onDidChange(({ rows }) => announced.push(...rows));
    tree.include(last);
    assert.deepEqual(announced, [branch]);
    assert.equal(tree.children(branch).indexOf(last), 999);
    assert.equal(more()?.label, '… 200 more: narrow the filter');
    tree.filter = { ...emptyFilter, text: 'guest-2150' };
    assert.deepEqual(tree.children(branch), ['ha:demo.prod/vm:2150']);
  });

  it('is found by the id of its guest, and tells of both in its hover and its details', () => {
    const { tree, model } = openTree({ guests: [buildGuest(101, { pool: 'web' })] });
    assert.equal(tree.rowOf('guest:demo.prod/101'), withHa);
    assert.match(tree.tooltip(withHa).markdown, /Request state: started.*Guest: running.*Memory.*Pool: web/s);
    const copied = JSON.parse(copyJson(model, withHa) ?? '');
    assert.deepEqual([copied.sid, copied.guest.pool], ['vm:101', 'web']);
  });

  it('says what HA does not know of it', () => {
    const reads = (guest: object, resource: object = {}): string => {
      const { tree } = openTree({
        guests: [buildGuest(101, guest)],
        resources: [buildResource(101, resource)],
      });
      return `${tree.row(withHa)?.tone}: ${tree.row(withHa)?.description}`;
    };
    const asked = (state: string) => ({ state, requestState: state });
    assert.equal(reads({ lock: 'backup' }), 'held: locked (backup) · started · pve1');
    assert.equal(reads({ status: 'unknown' }), 'unknown: run state unknown · started · pve1');
    assert.equal(reads({ status: 'io-error' }), 'fail: storage error · pve1');
    assert.equal(reads({}, asked('ignored')), 'off: ignored by HA · running · pve1');
    assert.equal(reads({ status: 'stopped' }, asked('disabled')), 'off: disabled · pve1');
    assert.equal(reads({ lock: 'migrate' }, { state: 'migrate' }), 'busy: migrating from pve1');
  });

  it('is a problem, in its branch and under the filter, when its guest is one that HA ignores', () => {
    const { tree } = openTree({
      guests: [buildGuest(101, { status: 'io-error' })],
      resources: [buildResource(101, { state: 'ignored', requestState: 'ignored' })],
    });
    tree.filter = { ...emptyFilter, problemsOnly: true };
    assert.deepEqual(outline(tree), [
      'HA Resources | 1 · 1 storage error',
      '  vm:101 guest-101 | storage error · ignored by HA · pve1',
    ]);
    assert.deepEqual(tree.children('cat:demo.prod/attention'), ['attention:demo.prod/ha/vm:101']);
  });

  it('leaves no empty list behind, and no guest under "without HA" of which that is not known', () => {
    const branches = (guests: FleetRecords['guests'], grouping?: GuestGrouping): string[] =>
      outline(openTree({ guests }, grouping).tree).filter((line) => !line.startsWith(' '));
    assert.deepEqual(branches([buildGuest(101), buildGuest(102)]), ['HA Resources | 2']);
    assert.deepEqual(branches([buildGuest(101), buildGuest(104, { haManaged: 'unknown' })]), [
      'HA Resources | 2',
      'Other Guests | 1 · 1 HA not reported',
    ]);
    assert.deepEqual(branches([buildGuest(101)], 'none'), ['Other HA Resources | 1', 'Guests | 1']);
  });

  for (const grouping of guestGroupings)
    it(`stands once by ${grouping}, whatever comes and goes`, async () => {
      const bench = openTree({}, grouping);
      const random = seeded(16);
      const oneOf = <T>(...choices: T[]): T => choices[Math.floor(random() * choices.length)] as T;
      for (let step = 0; step < 200; step += 1) {
        if (step === 100) bench.tree.filter = { ...emptyFilter, text: 'pve2' };
        outline(bench.tree);
        const [vmid, node] = [oneOf(101, 102, 103), oneOf('pve1', 'pve2')];
        const guest = buildGuest(vmid, {
          node,
          status: oneOf('running', 'paused'),
          lock: oneOf(null, 'backup'),
        });
        const resource = buildResource(vmid, { node, state: oneOf('started', 'ignored', 'error') });
        const [changed, removed] = oneOf<[Partial<FleetRecords>, string[]]>(
          [{ guests: [guest] }, []],
          [{ resources: [resource] }, []],
          [{}, [oneOf(guest.id, resource.id)]],
        );
        only(bench).change(changed, removed, bench.clock.now());
        await bench.clock.advance(260);
        const fresh = createFleetTree(bench.model, bench.clock);
        fresh.guestGrouping = grouping;
        fresh.filter = bench.tree.filter;
        const lines = outline(bench.tree);
        assert.deepEqual(lines, outline(fresh), `step ${step}`);
        const { guest: guests, ha } = bench.model.index('cluster:demo.prod').ids;
        const isThere = [...guests, ...ha].some((id) => id.endsWith(String(vmid)));
        const count = lines.filter((line) => line.includes(`guest-${vmid} |`)).length;
        assert.ok(count === Number(isThere) || (step >= 100 && count === 0), lines.join('\n'));
        fresh.dispose();
      }
    });
});
