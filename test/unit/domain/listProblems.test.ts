import assert from 'node:assert/strict';
import type { AttentionItem } from '../../../src/contract/attentionRoutes.ts';
import type { Alarm } from '../../../src/domain/alarms/alarm.ts';
import { foundItem } from '../../../src/domain/attention/attentionItem.ts';
import { listProblems } from '../../../src/domain/attention/listProblems.ts';
import { buildSite } from '../../support/overviewFleet.ts';
import { openModel } from '../ui/support.ts';

describe('the list of problems', () => {
  function open(storageRatio = 0.93) {
    const { model } = openModel({ c0: buildSite('a', { hasOfflineNode: true, storageRatio }) });
    const entry = model.clusters()[0] ?? assert.fail();
    const find = (kind: string) =>
      model.alarms.all().find((alarm) => alarm.kind === kind) ?? assert.fail(kind);
    const outage: Alarm = { ...find('nodeLost'), sinceMs: 0 };
    const warning = (fields: Partial<Alarm>): Alarm => ({
      ...outage,
      id: 'warning',
      tone: 'warn',
      ...fields,
    });
    const item = (kind: AttentionItem['kind'], fields: Partial<AttentionItem> = {}) => ({
      entry,
      item: {
        ...foundItem({ kind, severity: 'warning', text: '' }),
        cluster: 'a',
        dismissed: null,
        ...fields,
      },
    });
    return { model, find, outage, warning, item };
  }

  const cases: [string, Partial<Alarm>, number][] = [
    ['a side effect that started with it', {}, 1],
    ['an older warning', { sinceMs: -600_000 }, 2],
    ['a much later warning', { sinceMs: 3_600_000 }, 2],
    ['a warning of unknown age', { sinceMs: null }, 2],
    ['a critical side effect', { tone: 'fail' }, 2],
    ['a warning in another cluster', { clusterId: 'cluster:c0.b' }, 2],
    ['an unrelated warning', { kind: 'diskFailing' }, 2],
    ['the loss of another node', { kind: 'nodeLost' }, 2],
  ];
  for (const [name, fields, count] of cases)
    it(`${count === 1 ? 'merges' : 'separates'} an outage and ${name}`, () => {
      const { model, outage, warning } = open();
      const { alarms } = listProblems(model, [outage, warning({ kind: 'cephDegraded', ...fields })], []);
      assert.equal(alarms.length, count);
      assert.equal(alarms.flatMap(({ alarm, effects }) => [alarm, ...effects]).length, 2);
    });

  it('separates an acknowledged outage and a warning that started after the acknowledgment', () => {
    const { model, outage, warning } = open();
    const acknowledged = { by: 'mira', atMs: 60_000, comment: null, expiresAtMs: null };
    const rowCount = (fields: Partial<Alarm>) =>
      listProblems(
        model,
        [{ ...outage, acknowledged }, warning({ kind: 'storageUnavailable', ...fields })],
        [],
      ).alarms.length;
    assert.deepEqual([{}, { sinceMs: 120_000 }, { sinceMs: 120_000, acknowledged }].map(rowCount), [1, 2, 1]);
  });

  it('files a failed backup under the alarm of its backup server', () => {
    const { model, warning } = open();
    const effect = warning({ kind: 'backupFailed' });
    const alarm = warning({ id: 'server', kind: 'aggregator', clusterId: null, explains: [effect.id] });
    assert.deepEqual(listProblems(model, [effect, alarm], []).alarms, [
      { alarm, effects: [effect], items: [] },
    ]);
  });

  it('files the loss of failure tolerance under the outage', () => {
    const { model, outage, item } = open();
    const { alarms, items } = listProblems(model, [outage], [item('failureTolerance'), item('noBackup')]);
    assert.deepEqual([alarms[0]?.items, items], [[item('failureTolerance').item], [item('noBackup')]]);
  });

  it("files a storage's forecast under the warning about its usage", () => {
    const { model, find, item } = open();
    const forecast = item('storageFilling', { storage: 'local-lvm', nodes: ['pve1'] });
    const { alarms, items } = listProblems(model, [find('storageFull')], [forecast]);
    assert.deepEqual([alarms[0]?.items, items], [[forecast.item], []]);
  });

  it('omits the forecast only of the storage that is already full', () => {
    const { model, find, item } = open(0.97);
    const { name, node } = model.storage(find('storageFull').recordId) ?? assert.fail();
    const forecasts = [name, 'other'].map((storage) =>
      item('storageFilling', { storage, nodes: node === null ? [] : [node] }),
    );
    assert.deepEqual(listProblems(model, [], forecasts).items, forecasts.slice(1));
  });
});
