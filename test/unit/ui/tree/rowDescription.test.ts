import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import { withNameFirst } from '../../../../src/contract/guestName.ts';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { shortAlarmLabel } from '../../../../src/domain/alarms/alarmKinds.ts';
import { staticHeadline } from '../../../../src/domain/alarms/alarmText.ts';
import { escapeMarkdown } from '../../../../src/ui/text/markdown.ts';
import { createFleetTree } from '../../../../src/ui/tree/fleetTree.ts';
import { descriptionWidth, fitDescription, fitGuestRow } from '../../../../src/ui/tree/rowDescription.ts';
import { treeMessages } from '../../../../src/ui/tree/treeMessages.ts';
import type { FleetTree, TreeRow } from '../../../../src/ui/tree/treeRow.ts';
import {
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildStorage,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { assertIncludes, assertStartsWith, facts } from '../expectedTexts.ts';
import { openModel } from '../support.ts';

const clusterId = 'cluster:demo.prod';

function openTree(records: Partial<FleetRecords>) {
  const { model, clock } = openModel({ demo: { ...buildFleet('prod'), ...records } });
  return { model, tree: createFleetTree(model, clock) };
}

function allRows(tree: FleetTree, id: string | null = null): TreeRow[] {
  return tree
    .children(id)
    .flatMap((child) => [tree.row(child) ?? assert.fail(child), ...allRows(tree, child)]);
}

const offline = (name: string) => buildOfflineNode(name, builtAtMs - 42_000);
const storages = [
  buildStorage('local-lvm', { usedRatio: 1 }),
  buildStorage('nas', { node: null, unresponsiveNodes: ['pve2', 'pve3'] }),
];

const incidents: Readonly<Record<string, Partial<FleetRecords>>> = {
  'storages are full and unavailable': { storages },
  'a guest is paused by an I/O error': { guests: [buildGuest(101, { status: 'io-error' })] },
  'two nodes are being fenced': {
    nodes: [buildNode('pve1'), offline('pve2'), { ...offline('pve3'), haState: 'fence' }],
    resources: [buildResource(102, { node: 'pve3', state: 'fence' })],
  },
  'quorum is lost': buildFleet('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } }),
  'a certificate has expired': buildFleet('prod', {
    certificateExpiryMs: builtAtMs - 1,
    certificateNode: 'pve2',
  }),
};

describe('the description of a tree row', () => {
  it('omits optional facts first, then the last ones, and then shortens the first', () => {
    const parts = [
      { text: '12', isOptional: true },
      { text: 'aaaaaa', shorterTexts: ['bbbb', 'cc'] },
      null,
      'dd',
    ];
    assert.deepEqual(
      [16, 15, 10, 5, 3, 1].map((width) => fitDescription(parts, width)),
      [facts('12', 'aaaaaa', 'dd'), facts('aaaaaa', 'dd'), 'aaaaaa', 'bbbb', 'cc', 'cc'],
    );
  });

  for (const [title, records] of Object.entries(incidents))
    it(`fits the side bar when ${title}, and leaves the headline to the tooltip and screen readers`, async () => {
      const { model, tree } = openTree(records);
      const tooLong = allRows(tree).filter(
        ({ id, label, description, badgeLetter }) =>
          description.length > descriptionWidth(id, label, badgeLetter !== null),
      );
      assert.deepEqual(
        tooLong.map(({ label, description }) => `${label} ${description}`),
        [],
      );
      const alarm = model.alarms.forCluster(clusterId)[0] ?? assert.fail();
      assertIncludes(
        (await tree.tooltip(clusterId)).markdown,
        escapeMarkdown(withNameFirst(staticHeadline(alarm))),
      );
      assertIncludes(tree.row(clusterId)?.accessibleLabel, alarm.condition);
    });

  it('leaves the number of alarms to the badge when it shortens a headline', () => {
    const row = openTree({ storages }).tree.row(clusterId);
    assert.deepEqual(
      [row?.description, row?.alarmCount],
      [shortAlarmLabel('storageFull', { percent: '100%' }), 2],
    );
  });

  it('gives up the quorum and the node count for a node in maintenance', () => {
    const nodes = [buildNode('pve1'), buildNode('pve2'), buildNode('pve3', { haState: 'maintenance' })];
    assert.equal(
      openTree({ nodes }).tree.row(clusterId)?.description,
      treeMessages.nodesInMaintenance({ count: 1 }),
    );
  });

  it("leads with a category's worst problem, and lists the others in the tooltip", async () => {
    const { tree } = openTree({ storages });
    const { id, description, fullDescription, accessibleLabel } =
      tree.row('cat:demo.prod/storages') ?? assert.fail();
    const [, worst = '', other = ''] = fullDescription.split(' · ');
    assertStartsWith(description, worst);
    assertIncludes((await tree.tooltip(id)).markdown, other);
    assertIncludes(accessibleLabel, other);
  });

  it("shortens a guest's name only if that is needed to show its state", () => {
    const row = (name: string) => fitGuestRow({ kind: 'qemu', vmid: 101, name }, ['Down', 'HA']);
    assert.deepEqual(row('web-1'), { description: 'Down · HA' });
    assert.deepEqual(row('ci-runner-1'), { description: 'Down' });
    assert.deepEqual(row('customer-portal-staging-02'), {
      description: 'Down',
      shortLabel: 'custom…-02 (VM 101)',
    });
  });
});
