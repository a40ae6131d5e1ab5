import assert from 'node:assert/strict';
import type { NetBoxSnapshot } from '../../../../src/ui/netbox/netboxPoller.ts';
import { netboxRows, parseRowId } from '../../../../src/ui/netbox/netboxRows.ts';
import { netboxViewMessages } from '../../../../src/ui/netbox/netboxViewMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { reportWithAllDifferences } from './pageFixture.ts';
import { buildChange, buildReport, buildState } from './support.ts';

const snapshot = (overrides: Partial<NetBoxSnapshot> = {}): NetBoxSnapshot => ({
  connectionId: 'api',
  connectionName: 'prod-api',
  state: buildState(),
  objects: [],
  driftReport: buildReport(),
  comparedAtMs: 0,
  isComparing: false,
  failure: null,
  ...overrides,
});

const rowsOf = (overrides: Partial<NetBoxSnapshot>) => {
  const [row] = netboxRows([snapshot(overrides)], {
    labelOf: (_connectionId, subject) => subject.slice(subject.indexOf(':') + 1),
    clustersOf: () => ['lab', 'prod'],
  });
  return row ?? assert.fail('no row');
};

describe('the rows of the NetBox view', () => {
  it('list each cluster with its differences', () => {
    const disk = buildChange({
      action: 'create',
      kind: 'disk',
      object: 'web-1 scsi1',
      netboxId: null,
      url: null,
      fields: [],
    });
    const { children, description } = rowsOf({
      driftReport: buildReport({ changes: [buildChange(), disk] }),
    });
    const oneDifference = netboxViewMessages.differences({ count: 1 });
    assert.equal(description, `${oneDifference} · prod-api`);
    assert.deepEqual(
      children.map((row) => `${row.label}: ${row.description}`),
      [`lab: ${netboxViewMessages.inSync()}`, `prod: ${oneDifference}`],
    );
    const [guest] = children[1]?.children ?? [];
    assert.equal(guest?.description, commonMessages.listAndMore({ list: 'memory 4096 → 8192', count: 1 }));
    assert.ok(guest?.tooltip.includes(`disk web-1 scsi1: ${netboxViewMessages.missingInNetBox()}`));
  });

  it('have IDs that identify their subjects', () => {
    const { id, children } = rowsOf({ driftReport: reportWithAllDifferences });
    const prod = children.find(({ label }) => label === 'prod') ?? assert.fail();
    assert.deepEqual(
      [id, prod.id, ...prod.children.map((row) => row.id)].map((each) => parseRowId(each)?.subject),
      [undefined, 'cluster:prod', 'vm:prod/105', 'vm:prod/106', 'vm:prod/107', 'orphan/8'],
    );
    assert.equal(parseRowId(prod.children.at(-1)?.id ?? '')?.connectionId, 'api');
    assert.equal(parseRowId('guest/api/105'), null);
  });

  it('show NetBox as in sync only after a complete and successful comparison', () => {
    const stateFor = (overrides: Partial<NetBoxSnapshot>) => rowsOf(overrides).state;
    assert.equal(
      stateFor({ driftReport: null, comparedAtMs: null })?.code,
      netboxViewMessages.notCompared.code,
    );
    assert.equal(
      stateFor({ failure: 'prod-api cannot be read now.' })?.code,
      netboxViewMessages.unavailable.code,
    );
    const unread = buildReport({ skippedClusters: [{ cluster: 'prod', reason: 'no answer in time' }] });
    assert.equal(stateFor({ driftReport: unread })?.tone, 'unknown');
    assert.equal(rowsOf({ driftReport: unread }).children[1]?.description, netboxViewMessages.notCompared());
    const left = buildReport({
      failed: [{ object: 'web-1', cluster: 'prod', reason: 'disks were not read' }],
    });
    assert.equal(stateFor({ driftReport: left })?.label, netboxViewMessages.cannotSync({ count: 1 }));
    assert.deepEqual(
      rowsOf({ driftReport: left }).children.map(({ description }) => description),
      [netboxViewMessages.inSync(), netboxViewMessages.cannotSync({ count: 1 })],
    );
    assert.match(
      stateFor({})?.label ?? '',
      messagePattern(netboxViewMessages.inSyncAt, { time: /\d\d:\d\d/ }),
    );
  });
});
