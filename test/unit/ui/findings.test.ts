import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../src/contract/model/fleet.ts';
import type { TableRow } from '../../../src/contract/pages/pageElements.ts';
import { FindingsMonitor } from '../../../src/domain/prediction/findingsMonitor.ts';
import { checkMessages } from '../../../src/ha/checks/checkMessages.ts';
import { formatNames } from '../../../src/ha/checks/formatNames.ts';
import { haDocumentMessages } from '../../../src/ui/checks/haDocumentMessages.ts';
import { haTableMessages } from '../../../src/ui/haStatus/haTableMessages.ts';
import {
  buildCluster,
  buildFencing,
  buildFleet,
  buildGuest,
  buildNodeRule,
  buildResource,
  buildRule,
  builtAtMs,
  joinFleets,
} from '../../support/fleetBuilders.ts';
import { HaStatusHarness } from '../../support/haStatusHarness.ts';
import { onlyConnection, openModel } from './support.ts';

const prod = 'cluster:demo.prod';

/** Returns the small fleet without its unmanaged guest, so that it has no findings. */
const healthyFleet = (key = 'prod'): FleetRecords => {
  const fleet = buildFleet(key);
  return { ...fleet, guests: fleet.guests.filter(({ haManaged }) => haManaged === 'managed') };
};
const outside = buildNodeRule('db', ['pve2', 'pve3'], ['vm:101']);

async function startWatch(records: Partial<FleetRecords>, limitMs = 1_800_000) {
  const fixture = openModel({ demo: records });
  // Let the model emit its initial change before the watch starts.
  await fixture.clock.advance(300);
  const watch = new FindingsMonitor(fixture.model, fixture.clock, () => limitMs);
  const checks: string[] = [];
  watch.onDidCheck((id) => checks.push(id));
  await fixture.clock.advance(2_500);
  const codes = (id = prod): string[] | undefined => fixture.model.findings(id)?.map(({ code }) => code);
  /** Advances the clock while the server keeps polling, so that the data does not become stale. */
  const advance = async (ms: number, records: Partial<FleetRecords> = {}): Promise<void> => {
    for (let left = ms; left > 0; left -= 5_000) {
      const nowMs = fixture.clock.now();
      const clusters = records.clusters ?? [
        buildCluster('prod', { freshness: { lastSuccessMs: nowMs, lastAttemptMs: nowMs } }),
      ];
      onlyConnection(fixture).change(
        {
          clusters: clusters.map((cluster) => ({
            ...cluster,
            freshness: { ...cluster.freshness, lastSuccessMs: nowMs, lastAttemptMs: nowMs },
          })),
        },
        [],
        nowMs,
      );
      await fixture.clock.advance(Math.min(left, 5_000));
    }
  };
  const close = (): void => {
    watch.dispose();
    fixture.model.dispose();
    assert.equal(fixture.clock.pendingTimers, 0);
  };
  return { ...fixture, watch, checks, codes, advance, close };
}

describe('watching for findings', () => {
  it('checks a cluster after it settles, and again only after a relevant change', async () => {
    const { checks, codes, close, ...fixture } = await startWatch(
      joinFleets(healthyFleet('prod'), healthyFleet('lab')),
    );
    assert.deepEqual(codes(), []);
    assert.deepEqual([...checks].sort(), ['cluster:demo.lab', prod]);
    checks.length = 0;
    onlyConnection(fixture).change({ guests: [buildGuest(101, { cpuRatio: 0.9, memoryBytes: 5 })] });
    await fixture.clock.advance(3_000);
    assert.deepEqual(checks, [], 'a change in load triggers no check');
    onlyConnection(fixture).change({ rules: [outside] });
    onlyConnection(fixture).change({ guests: [buildGuest(102, { node: 'pve3' })] });
    await fixture.clock.advance(3_000);
    assert.deepEqual(checks, [prod], 'a burst of changes triggers one check');
    onlyConnection(fixture).change({}, ['rule:prod/db-apart']);
    await fixture.clock.advance(3_000);
    assert.equal(checks.length, 2, 'a removal triggers a check');
    close();
  });

  it('clears the findings as soon as the data is stale', async () => {
    const { codes, close, ...fixture } = await startWatch({ ...healthyFleet(), rules: [outside] });
    assert.deepEqual(codes(), ['outside-strict-nodes']);
    onlyConnection(fixture).change({ clusters: [buildCluster('prod', { quorum: { state: 'notQuorate' } })] });
    assert.equal(codes(), undefined, 'the old findings are cleared immediately');
    await fixture.clock.advance(300);
    assert.deepEqual(codes(), ['not-checked']);
    close();
  });

  it('reports a disarmed stack after the time limit, without any other change', async () => {
    const disarmed = buildCluster('prod', {
      fencing: buildFencing({ state: 'disarmed', sinceMs: builtAtMs }),
    });
    const { codes, advance, close } = await startWatch({ ...healthyFleet(), clusters: [disarmed] }, 60_000);
    assert.deepEqual(codes(), []);
    await advance(50_000, { clusters: [disarmed] });
    assert.deepEqual(codes(), []);
    await advance(10_000, { clusters: [disarmed] });
    assert.deepEqual(codes(), ['disarmed-too-long']);
    close();
  });

  it('reports a resource that is not on its best node only after a minute without moves', async () => {
    const rule = { ...outside, strict: false };
    const fixture = await startWatch({ ...healthyFleet(), rules: [rule] });
    assert.deepEqual(fixture.codes(), []);
    await fixture.advance(40_000);
    onlyConnection(fixture).change({ resources: [buildResource(102, { node: 'pve2', state: 'migrate' })] });
    await fixture.advance(40_000);
    assert.deepEqual(fixture.codes(), []);
    onlyConnection(fixture).change({ resources: [buildResource(102, { node: 'pve2' })] });
    await fixture.advance(50_000);
    assert.deepEqual(fixture.codes(), []);
    await fixture.advance(20_000);
    assert.deepEqual(fixture.codes(), ['not-on-best-node']);
    fixture.close();
  });

  it('drops the findings of a removed cluster', async () => {
    const { codes, close, model, ...fixture } = await startWatch({ ...healthyFleet(), rules: [outside] });
    model.setConnections([]);
    await fixture.clock.advance(3_000);
    assert.equal(codes(), undefined);
    close();
  });
});

describe('findings on the HA status page', () => {
  const textOf = ({ cells }: TableRow): (string | undefined)[] =>
    ['finding', 'severity', 'next', 'affects'].map((id) => cells[id]?.text);

  it('are reported as absent only after a check', async () => {
    const { model } = openModel({ demo: healthyFleet() });
    assert.equal(
      new HaStatusHarness(model, prod).fullContent(builtAtMs).tables.findings.emptyText,
      haTableMessages.notChecked(),
    );
    const fixture = await startWatch(healthyFleet());
    const { findings } = new HaStatusHarness(fixture.model, prod).fullContent(builtAtMs).tables;
    assert.deepEqual([findings.rows.length, findings.emptyText], [0, haTableMessages.noFindings()]);
    fixture.close();
  });

  it('are sorted by severity, each with a next step and a link', async () => {
    const fixture = await startWatch({
      ...healthyFleet(),
      rules: [outside, buildRule('gone', { affinity: 'positive', resources: ['vm:102', 'vm:999'] })],
      guests: [...healthyFleet().guests, buildGuest(300, { haManaged: 'notManaged' })],
    });
    const { rows, title } = new HaStatusHarness(fixture.model, prod).fullContent(builtAtMs).tables.findings;
    assert.equal(title, haTableMessages.findings());
    assert.deepEqual(
      rows.map(({ tone }) => tone),
      ['warn', 'warn', 'neutral'],
    );
    const [first] = rows.filter(({ id }) => id.includes('outside'));
    assert.ok(first);
    assert.deepEqual(textOf(first), [
      checkMessages.outsideStrictNodesTitle({ sid: 'vm:101', node: 'pve1' }),
      haDocumentMessages.severityWarning(),
      checkMessages.checkMigrationStep(),
      formatNames(['vm:101', 'db']),
    ]);
    assert.deepEqual(first.open, { kind: 'open', id: 'guest:demo.prod/101' });
    const [missing] = rows.filter(({ id }) => id.includes('unknown-guest'));
    assert.deepEqual(missing?.open, { kind: 'reveal', id: 'rule:demo.prod/gone' });
    fixture.close();
  });

  it('are patched when they change and removed when the data is stale', async () => {
    const fixture = await startWatch(joinFleets(healthyFleet('prod'), healthyFleet('lab')));
    const view = new HaStatusHarness(fixture.model, prod);
    view.fullContent(builtAtMs);
    const patches: { upserted: number; removed: number; empty: string }[] = [];
    fixture.model.onDidChange(() => {
      const findings = view.next(fixture.clock.now())?.tables.findings;
      if (findings !== undefined)
        patches.push({
          upserted: findings.upserted.length,
          removed: findings.removed.length,
          empty: findings.emptyText,
        });
    });
    onlyConnection(fixture).change({ rules: [outside] });
    await fixture.clock.advance(3_000);
    assert.deepEqual(patches, [{ upserted: 1, removed: 0, empty: haTableMessages.noFindings() }]);
    onlyConnection(fixture).change({ clusters: [buildCluster('prod', { quorum: { state: 'notQuorate' } })] });
    await fixture.clock.advance(3_000);
    assert.deepEqual(patches.slice(1), [
      { upserted: 0, removed: 1, empty: haTableMessages.notChecked() },
      { upserted: 1, removed: 0, empty: haTableMessages.noFindings() },
    ]);
    fixture.close();
  });
});
