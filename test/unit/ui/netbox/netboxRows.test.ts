import assert from 'node:assert/strict';
import type { NetBoxPicture } from '../../../../src/ui/netbox/netboxPoller.ts';
import { netboxRows, targetOfRow } from '../../../../src/ui/netbox/netboxRows.ts';
import { differenceOfAllKinds } from './pageBench.ts';
import { changeOf, reportOf, stateOf } from './support.ts';

const picture = (over: Partial<NetBoxPicture> = {}): NetBoxPicture => ({
  connectionId: 'api',
  connectionName: 'prod-api',
  state: stateOf(),
  objects: [],
  difference: reportOf(),
  comparedAtMs: 0,
  isComparing: false,
  failure: null,
  ...over,
});

const rowsOf = (over: Partial<NetBoxPicture>) => {
  const [row] = netboxRows([picture(over)], {
    labelOf: (_connectionId, subject) => subject.slice(subject.indexOf(':') + 1),
    clustersOf: () => ['lab', 'prod'],
  });
  return row ?? assert.fail('no row');
};

describe('rows of the view NetBox', () => {
  it('name each cluster, and below it what differs with both values', () => {
    const disk = changeOf({
      action: 'create',
      kind: 'disk',
      object: 'web-1 scsi1',
      netboxId: null,
      url: null,
      fields: [],
    });
    const { children, description } = rowsOf({ difference: reportOf({ changes: [changeOf(), disk] }) });
    assert.equal(description, '1 differs · prod-api');
    assert.deepEqual(
      children.map(({ label, description: reported }) => `${label}: ${reported}`),
      ['lab: as in Proxmox', 'prod: 1 differs'],
    );
    const [guest] = children[1]?.children ?? [];
    assert.equal(guest?.description, 'memory 4096 → 8192 · 1 more');
    assert.match(guest?.tooltip ?? '', /disk web-1 scsi1: not in NetBox/);
  });

  it('stand for what they name', () => {
    const { id, children } = rowsOf({ difference: differenceOfAllKinds });
    const prod = children.find(({ label }) => label === 'prod') ?? assert.fail();
    assert.deepEqual(
      [id, prod.id, ...prod.children.map((row) => row.id)].map((each) => targetOfRow(each)?.subject),
      [undefined, 'cluster:prod', 'vm:prod/105', 'vm:prod/106', 'vm:prod/107', 'gone/8'],
    );
    assert.equal(targetOfRow(prod.children.at(-1)?.id ?? '')?.connectionId, 'api');
    assert.equal(targetOfRow('guest/api/105'), null);
  });

  it('never call a NetBox as in Proxmox that was not compared, whole, just now', () => {
    const stateWords = (over: Partial<NetBoxPicture>) => rowsOf(over).state;
    assert.equal(stateWords({ difference: null, comparedAtMs: null })?.label, 'not compared');
    assert.equal(stateWords({ failure: 'prod-api cannot be read now.' })?.label, 'not readable');
    const unread = reportOf({ unreadClusters: [{ cluster: 'prod', why: 'no answer in time' }] });
    assert.equal(stateWords({ difference: unread })?.tone, 'unknown');
    assert.equal(rowsOf({ difference: unread }).children[1]?.description, 'not compared');
    const left = reportOf({ failed: [{ object: 'web-1', cluster: 'prod', why: 'disks were not read' }] });
    assert.equal(stateWords({ difference: left })?.label, '1 cannot be written');
    assert.deepEqual(
      rowsOf({ difference: left }).children.map(({ description }) => description),
      ['as in Proxmox', '1 cannot be written'],
    );
    assert.match(stateWords({})?.label ?? '', /^as in Proxmox at \d\d:\d\d$/);
  });
});
