import assert from 'node:assert/strict';
import { type Advisory, advisory } from '../../../src/domain/alarms/advisories/advisory.ts';
import type { Alarm } from '../../../src/domain/alarms/alarm.ts';
import { listProblems } from '../../../src/domain/alarms/listProblems.ts';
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
    /** Raises these advisories, and returns their alarms that the views list. */
    const advise = (...list: (Pick<Advisory, 'kind'> & Partial<Advisory>)[]) => {
      const message = { code: '', params: {}, text: '' };
      const items = list.map((fields) => advisory({ message, ...fields }));
      model.setAdvisoryChecks(entry.id, { items, notChecked: [], isLoading: false });
      return model.alarms.all().filter((alarm) => items.some(({ id }) => id === alarm.advisory?.id));
    };
    return { model, find, outage, warning, advise };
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
      const alarms = listProblems(model, [outage, warning({ kind: 'cephDegraded', ...fields })]);
      assert.equal(alarms.length, count);
      assert.equal(alarms.flatMap(({ alarm, effects }) => [alarm, ...effects]).length, 2);
    });

  it('keeps a warning that is not acknowledged out of the row of an acknowledged outage', () => {
    const { model, outage, warning } = open();
    const acknowledged = { by: 'mira', atMs: 60_000, comment: null, expiresAtMs: null };
    const rowCount = (fields: Partial<Alarm>) =>
      listProblems(model, [{ ...outage, acknowledged }, warning({ kind: 'storageUnavailable', ...fields })])
        .length;
    assert.deepEqual([{}, { sinceMs: 120_000 }, { sinceMs: 120_000, acknowledged }].map(rowCount), [2, 2, 1]);
  });

  it('files a failed backup under the alarm of its backup server', () => {
    const { model, warning } = open();
    const effect = warning({ kind: 'backupFailed' });
    const alarm = warning({ id: 'server', kind: 'aggregator', clusterId: null, explains: [effect.id] });
    assert.deepEqual(listProblems(model, [effect, alarm]), [{ alarm, effects: [effect] }]);
  });

  it('omits the loss of failure tolerance during an outage, which the API still reports', () => {
    const { model, outage, advise } = open();
    const listed = advise({ kind: 'failureTolerance' }, { kind: 'noBackup' });
    assert.deepEqual(
      listed.map(({ kind }) => kind),
      ['noBackup'],
    );
    assert.ok(model.alarms.raised(outage.clusterId ?? '').some(({ kind }) => kind === 'failureTolerance'));
  });

  it("files a storage's forecast under the warning about its usage", () => {
    const { model, find, advise } = open();
    const effects = advise({ kind: 'storageFilling', storage: 'local-lvm', nodes: ['pve1'] });
    const alarm = find('storageFull');
    assert.equal(effects.length, 1);
    assert.deepEqual(listProblems(model, [alarm, ...effects]), [{ alarm, effects }]);
  });

  it('omits the forecast only of the storage that is already full', () => {
    const { model, find, advise } = open(0.97);
    const { name, node } = model.storage(find('storageFull').recordId) ?? assert.fail();
    const forecasts = [name, 'other'].map(
      (storage) =>
        ({ kind: 'storageFilling', id: storage, storage, nodes: node === null ? [] : [node] }) as const,
    );
    assert.deepEqual(
      advise(...forecasts).map((alarm) => alarm.advisory?.id),
      ['other'],
    );
  });
});
