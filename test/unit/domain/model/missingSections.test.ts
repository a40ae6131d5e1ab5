import assert from 'node:assert/strict';
import type { Section, SectionName } from '../../../../src/contract/model/cluster.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { nodeStateMessages } from '../../../../src/domain/states/nodeStateMessages.ts';
import { placementStateMessages } from '../../../../src/domain/states/placementStateMessages.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { dataGapMessages } from '../../../../src/ha/checks/dataGapMessages.ts';
import { haTableMessages } from '../../../../src/ui/haStatus/haTableMessages.ts';
import { clusterLabelMessages } from '../../../../src/ui/text/clusterLabelMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { treeMessages } from '../../../../src/ui/tree/treeMessages.ts';
import {
  buildDelta,
  buildError,
  buildFleet,
  buildNode,
  buildOfflineNode,
  buildResource,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { HaStatusHarness } from '../../../support/haStatusHarness.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { openModel } from '../../ui/support.ts';

const failed: Partial<Section> = { state: 'failed', error: buildError({ code: 'httpError' }) };

function show(
  sections: Partial<Record<SectionName, Partial<Section>>>,
  overrides: Partial<FleetRecords> = {},
) {
  const fixture = openModel({ server: { ...buildFleet('prod', { sections }), ...overrides } });
  const { model, clock } = fixture;
  const [entry] = model.clusters();
  assert.ok(entry !== undefined);
  const page = new HaStatusHarness(model, entry.id).fullContent(builtAtMs);
  const tree = createFleetTree(model, clock);
  const attention = page.header.health;
  assert.ok(attention !== undefined);
  /** Returns the label of the first row under a category. */
  const notes = (name: string): string | undefined => {
    const branch = tree.children(entry.id).find((id) => id.startsWith('cat:') && id.endsWith(`/${name}`));
    assert.ok(branch !== undefined, name);
    const [first] = tree.children(branch);
    return first === undefined ? undefined : tree.row(first)?.label;
  };
  return { model, page, attention, root: tree.row(entry.id), entry, notes };
}

describe('sections that are missing or incomplete', () => {
  it('cause no warning when all were loaded', () => {
    const { attention, root } = show({});
    assert.equal(attention.tone, 'ok');
    assert.equal(root?.tone, 'ok');
  });

  const requiredSections: SectionName[] = [
    'status',
    'haStatus',
    'haResources',
    'haRules',
    'haGroups',
    'resources',
  ];
  for (const name of requiredSections) {
    for (const [how, section] of [
      ['failing', failed],
      ['with unparsable rows', { droppedRows: 2 }],
      ['not loaded yet', { state: 'notLoaded' }],
    ] as const) {
      it(`prevent an all-clear: ${name} ${how}`, () => {
        const { attention, root } = show({ [name]: section });
        assert.equal(attention.tone, 'unknown', attention.label);
        if (name !== 'resources') assert.equal(root?.tone, 'unknown');
      });
    }
  }

  it('are mentioned next to known problems', () => {
    const { attention } = show({ haRules: failed }, { resources: [buildResource(101, { state: 'error' })] });
    assert.equal(attention.tone, 'fail');
    assert.match(
      attention.explanation,
      messagePattern(dataGapMessages.sectionFailed, { section: dataGapMessages.haRulesSection() }),
    );
  });

  it('mark only their own records as last known', () => {
    const { model, page } = show({ haRules: failed, resources: failed });
    const rule = page.tables.rules.rows[0];
    assert.deepEqual(
      [rule?.cells.state?.text, rule?.tone],
      [stateMessages.lastKnown({ state: placementStateMessages.active() }), 'unknown'],
    );
    assert.equal(page.tables.nodes.rows[0]?.tone, 'neutral');
    assert.equal(model.state('guest:server.prod/101')?.tone, 'unknown');
  });

  it('do not hide a problem that another section still reports', () => {
    const { model } = show(
      { haStatus: failed, haResources: failed },
      { nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs - 42_000)] },
    );
    assert.equal(model.state('node:server.prod/pve1')?.tone, 'unknown');
    assert.equal(model.state('node:server.prod/pve2')?.tone, 'fail');
  });
});

describe('a list in which no row could be parsed', () => {
  const empty = { resources: [], rules: [], guests: [] };
  const dropped = { droppedRows: 3 };
  const droppedNote = messagePattern(treeMessages.categoryDroppedRows, { count: 3 });
  const droppedNotice = haTableMessages.rowsDropped({ count: 3, cluster: 'prod' });

  it('is not described as empty', () => {
    const reported = show({ haResources: dropped, haRules: dropped, resources: dropped }, empty);
    assert.equal(reported.page.tables.resources.emptyText, droppedNotice);
    assert.equal(reported.page.tables.rules.emptyText, droppedNotice);
    for (const name of ['resources', 'rules', 'guests'])
      assert.match(reported.notes(name) ?? '', droppedNote, name);
    const stack = reported.page.header.cards.find(({ id }) => id === 'stack');
    assert.deepEqual(
      stack?.facts.map(({ label, value }) => [label, value]),
      [
        [clusterLabelMessages.haResources(), commonMessages.unknown()],
        [clusterLabelMessages.rules(), commonMessages.unknown()],
      ],
    );
  });

  it('is not described as empty if the HA status had unparsable rows', () => {
    const reported = show({ haStatus: dropped }, empty);
    assert.equal(reported.page.tables.resources.emptyText, droppedNotice);
    assert.match(reported.notes('resources') ?? '', droppedNote);
    assert.equal(reported.page.tables.rules.emptyText, haTableMessages.noRules());
  });

  it('is distinguished from a list that really is empty', () => {
    const reported = show({}, empty);
    assert.equal(reported.page.tables.resources, undefined);
    assert.equal(reported.notes('guests'), treeMessages.noGuests());
  });
});

describe('a node without an LRM row', () => {
  const silent = { nodes: ['pve1', 'pve2', 'pve3'].map((name) => buildNode(name, { lrm: null })) };

  it('has an unknown state while HA is in use', () => {
    const { attention, page } = show({}, silent);
    const label = nodeStateMessages.noLrmStatus();
    assert.equal(attention.tone, 'unknown');
    assert.deepEqual(
      page.tables.nodes.rows.map(({ cells }) => cells.state?.text),
      [haTableMessages.masterState({ state: label }), label, label],
    );
  });

  it('is online if the server reports no LRM status at all', () => {
    const { model } = show({ haStatus: { state: 'unsupported' } }, silent);
    assert.equal(model.state('node:server.prod/pve1')?.code, nodeStateMessages.online.code);
  });
});

describe('a record whose latest version could not be parsed', () => {
  it('is marked as stale, including a cluster record', () => {
    const { model, connections } = openModel({ server: buildFleet('prod') });
    const store = connections.server?.store;
    assert.ok(store !== undefined);
    const { position } = store;
    assert.ok(position !== null);
    const next = (seq: number, unreadable: string[]): boolean =>
      store.applyDelta(
        buildDelta(seq, {}, [], { epoch: position.epoch, serverTimeMs: builtAtMs }),
        builtAtMs,
        unreadable,
      );
    assert.ok(next(position.seq + 1, ['node:prod/pve2']));
    assert.equal(model.state('node:server.prod/pve2')?.tone, 'unknown');
    assert.equal(model.state('node:server.prod/pve1')?.tone, 'neutral');
    assert.ok(next(position.seq + 2, ['cluster:prod']));
    assert.equal(model.context('cluster:server.prod', builtAtMs)?.staleReason, 'stale');
    assert.notEqual(model.context('cluster:server.prod', builtAtMs)?.quorum.tone, 'ok');
  });
});
