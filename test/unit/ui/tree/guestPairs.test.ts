import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { guestStateMessages } from '../../../../src/domain/states/guestStateMessages.ts';
import { haResourceStateMessages } from '../../../../src/domain/states/haResourceStateMessages.ts';
import { labelAfterCount } from '../../../../src/domain/states/labelAfterCount.ts';
import { haFieldMessages } from '../../../../src/ui/haStatus/haFieldMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { jsonForClipboard } from '../../../../src/ui/tree/copyText.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { type GuestGrouping, guestGroupings } from '../../../../src/ui/tree/guestGrouping.ts';
import { emptyFilter } from '../../../../src/ui/tree/treeFilter.ts';
import { treeMessages } from '../../../../src/ui/tree/treeMessages.ts';
import type { FleetTree } from '../../../../src/ui/tree/treeRow.ts';
import { treeTooltipMessages } from '../../../../src/ui/tree/treeTooltipMessages.ts';
import { buildFleet, buildGuest, buildResource } from '../../../support/fleetBuilders.ts';
import { createSeededRandom } from '../../../support/randomGuests.ts';
import { assertIncludes } from '../expectedTexts.ts';
import { onlyConnection, openModel } from '../support.ts';

const withHa = 'ha:demo.prod/vm:101';
const ignored = haResourceStateMessages.ignored();
const running = guestStateMessages.running();
const ioError = guestStateMessages.ioError();
const runningWithHa = `${running} · ${treeMessages.haManaged()}`;
const oneTemplate = treeMessages.templateCount({ count: 1 });
const moreRows = treeMessages.moreRows({ count: 200 });

function openTree(records: Partial<FleetRecords> = {}, grouping: GuestGrouping = 'automatic') {
  const fixture = openModel({ demo: { ...buildFleet('prod'), ...records } });
  const tree = createFleetTree(fixture.model, fixture.clock);
  tree.guestGrouping = grouping;
  return { ...fixture, tree };
}

/** Returns the expanded HA Resources and Guests branches as indented lines. */
function outline(tree: FleetTree, id = 'cluster:demo.prod', indent = ''): string[] {
  return tree
    .children(id)
    .filter((child) => indent !== '' || /\/(resources|guests)$/.test(child))
    .flatMap((child) => {
      assert.equal(tree.parent(child), id, child);
      const row = tree.row(child);
      return [`${indent}${row?.label} | ${row?.fullDescription}`, ...outline(tree, child, `${indent}  `)];
    });
}

const everything = (tree: FleetTree): string[] => outline(tree, 'cluster:demo.prod', ' ');

describe('a guest with HA in the tree', () => {
  it('is listed among the other guests, with its HA state and menu, when a grouping is selected', () => {
    const { tree } = openTree();
    const menu = tree.row(withHa)?.contextValue;
    outline(tree);
    tree.guestGrouping = 'node';
    assert.deepEqual(outline(tree), [
      `${treeMessages.guests()} | 3`,
      `  pve1 | ${commonMessages.guestCount({ count: 2 })}`,
      `    guest-101 (VM 101) | ${runningWithHa} · pve1`,
      `    guest-103 (VM 103) | ${running} · pve1`,
      `  pve2 | ${commonMessages.guestCount({ count: 1 })}`,
      `    guest-102 (VM 102) | ${runningWithHa} · pve2`,
    ]);
    assert.equal(tree.row(withHa)?.contextValue, menu);
  });

  it('is counted among the guests, and templates are not', () => {
    const template = buildGuest(900, { template: true, status: 'stopped', haManaged: 'notManaged' });
    const { tree } = openTree({ guests: [...buildFleet('prod').guests, template] });
    tree.guestGrouping = 'none';
    assert.equal(outline(tree)[0], `${treeMessages.guests()} | 3 · ${oneTemplate}`);
  });

  it('can be revealed beyond the limit of a truncated branch', () => {
    const vmids = Array.from({ length: 1_200 }, (_, n) => 1_000 + n);
    const { tree } = openTree({
      guests: vmids.map((vmid) => buildGuest(vmid)),
      resources: vmids.map((vmid) => buildResource(vmid)),
    });
    const branch = 'cat:demo.prod/resources';
    const last = 'ha:demo.prod/vm:2199';
    const more = () => tree.row(tree.children(branch).at(-1) ?? '');
    assert.equal(more()?.label, moreRows);
    assert.deepEqual(more()?.open, { kind: 'command', command: 'proxbox.view.filter', argument: '' });
    assert.ok(!tree.children(branch).includes(last));
    const changedIds: (string | null)[] = [];
    tree.onDidChange(({ rows }) => changedIds.push(...rows));
    tree.pinRow(last);
    assert.deepEqual(changedIds, [branch]);
    assert.equal(tree.children(branch).indexOf(last), 999);
    assert.equal(more()?.label, moreRows);
    tree.filter = { ...emptyFilter, text: 'guest-2150' };
    assert.deepEqual(tree.children(branch), ['ha:demo.prod/vm:2150']);
  });

  it('is found by its guest id and shows both records in its tooltip and JSON', async () => {
    const { tree, model } = openTree({ guests: [buildGuest(101, { pool: 'web' })] });
    assert.equal(tree.rowOf('guest:demo.prod/101'), 'guest:demo.prod/101');
    const { markdown } = await tree.tooltip('guest:demo.prod/101');
    tree.guestGrouping = 'none';
    assert.equal(tree.rowOf('guest:demo.prod/101'), withHa);
    for (const line of [
      `${haFieldMessages.requestState()}: started`,
      `${commonMessages.guest()}: ${running}`,
      `${commonMessages.memory()}: `,
      `${treeTooltipMessages.pool()}: web`,
    ])
      assertIncludes(markdown, `- ${line}`);
    const copied = JSON.parse(jsonForClipboard(model, withHa) ?? '');
    assert.deepEqual([copied.sid, copied.guest.pool], ['vm:101', 'web']);
  });

  it("adds the guest's state if the HA state does not convey it", () => {
    const reads = (guest: object, resource: object = {}): string => {
      const { tree } = openTree({
        guests: [buildGuest(101, guest)],
        resources: [buildResource(101, resource)],
      });
      return `${tree.row(withHa)?.tone}: ${tree.row(withHa)?.fullDescription}`;
    };
    const inState = (state: string) => ({ state, requestState: state });
    assert.equal(
      reads({ lock: 'backup' }),
      `notice: ${guestStateMessages.locked({ lock: 'backup' })} · pve1`,
    );
    assert.equal(reads({ status: 'unknown' }), `unknown: ${guestStateMessages.unknown()} · pve1`);
    assert.equal(reads({ status: 'io-error' }), `fail: ${ioError} · pve1`);
    assert.equal(reads({}, inState('ignored')), `off: ${ignored} · ${running} · pve1`);
    assert.equal(
      reads({ status: 'stopped' }, inState('disabled')),
      `off: ${haResourceStateMessages.disabled()} · pve1`,
    );
    assert.equal(
      reads({ lock: 'migrate' }, { state: 'migrate' }),
      `busy: ${haResourceStateMessages.migratingFromNode({ node: 'pve1' })}`,
    );
  });

  it("counts as a problem if HA ignores it and its guest's state is a problem", () => {
    const { tree } = openTree({
      guests: [buildGuest(101, { status: 'io-error' })],
      resources: [buildResource(101, { state: 'ignored', requestState: 'ignored' })],
    });
    tree.filter = { ...emptyFilter, problemsOnly: true };
    assert.deepEqual(outline(tree), [
      `${treeMessages.haResources()} | 1 · 1 ${labelAfterCount({ shortLabel: ioError })}`,
      `  guest-101 (VM 101) | ${ioError} · ${ignored} · pve1`,
    ]);
    assert.deepEqual(tree.children('node:demo.prod/pve1'), ['guest:demo.prod/101']);
  });

  it('leaves no empty category', () => {
    const branches = (guests: FleetRecords['guests'], grouping?: GuestGrouping): string[] =>
      outline(openTree({ guests }, grouping).tree).filter((line) => !line.startsWith(' '));
    assert.deepEqual(branches([buildGuest(101), buildGuest(102)]), [`${treeMessages.haResources()} | 2`]);
    assert.deepEqual(branches([buildGuest(101)], 'none'), [
      `${treeMessages.otherHaResources()} | 1`,
      `${treeMessages.guests()} | 1`,
    ]);
  });

  for (const grouping of guestGroupings)
    it(`stays consistent in the "${grouping}" grouping as records are added and removed`, async () => {
      const fixture = openTree({}, grouping);
      const random = createSeededRandom(16);
      const oneOf = <T>(...choices: T[]): T => choices[Math.floor(random() * choices.length)] as T;
      for (let step = 0; step < 200; step += 1) {
        if (step === 100) fixture.tree.filter = { ...emptyFilter, text: 'pve2' };
        everything(fixture.tree);
        const vmid = oneOf(101, 102, 103);
        const node = oneOf('pve1', 'pve2');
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
        onlyConnection(fixture).change(changed, removed, fixture.clock.now());
        await fixture.clock.advance(260);
        const fresh = createFleetTree(fixture.model, fixture.clock);
        fresh.guestGrouping = grouping;
        fresh.filter = fixture.tree.filter;
        const lines = everything(fixture.tree);
        assert.deepEqual(lines, everything(fresh), `step ${step}`);
        const { guest: guests, ha } = fixture.model.index('cluster:demo.prod').ids;
        const records = [...guests, ...ha].filter((id) => id.endsWith(String(vmid))).length;
        // Under its node, a guest has a row of its own besides that of its HA resource.
        const expected = grouping === 'automatic' ? records : Math.min(records, 1);
        const count = lines.filter((line) => line.includes(`(VM ${vmid}) |`)).length;
        assert.ok(count === expected || (step >= 100 && count === 0), lines.join('\n'));
        fresh.dispose();
      }
    });
});
