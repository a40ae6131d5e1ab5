import assert from 'node:assert/strict';
import { createFleetCollector } from '../../../../src/aggregator/collect/fleetCollector.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { toListResult } from '../../../support/listResults.ts';
import { createReader, FakeProxmox } from './harness.ts';

const minuteMs = 60_000;

/** Creates a collector, with helpers for the privileges of its first cluster. */
async function watched(count = 1) {
  const clock = new FakeClock();
  const proxmoxes = Array.from({ length: count }, () => new FakeProxmox());
  const collector = createFleetCollector({
    readers: proxmoxes.map((proxmox, index) => createReader([proxmox], clock, `x${index}`)),
    clock,
    logger: nullLogger,
    random: () => 0.5,
    pollIntervalMs: 5_000,
  });
  const [first] = proxmoxes;
  assert.ok(first);
  const grant = (privileges: Record<string, 1>): void => {
    const paths = ['/', '/vms', '/nodes', '/storage', '/pool'];
    Object.assign(first.lists, {
      '/access/permissions': Object.fromEntries(paths.map((path) => [path, privileges])),
    });
  };
  const missing = () =>
    collector.snapshot().clusters[0]?.missingReadPrivileges?.map(({ part }) => part) ?? null;
  const callsOf = (path: string): number => first.calls.filter((call) => call === path).length;
  return { clock, collector, first, give: grant, missing, callsOf };
}

const auditor = { 'VM.Audit': 1, 'Sys.Audit': 1, 'Datastore.Audit': 1, 'Pool.Audit': 1 } as const;

describe("a credential's privileges", () => {
  it('are read in the first round and then every few minutes', async () => {
    const { clock, collector, give: grant, missing, callsOf } = await watched();
    const { 'VM.Audit': _, ...blind } = auditor;
    grant(auditor);
    await collector.refresh();
    assert.deepEqual(missing(), []);
    collector.watch();
    grant(blind);
    await clock.advance(minuteMs);
    assert.deepEqual(missing(), []);
    await clock.advance(3 * minuteMs);
    assert.deepEqual(missing(), ['guests']);
    await clock.advance(56 * minuteMs);
    const calls = callsOf('/access/permissions');
    assert.ok(calls >= 15 && calls <= 22, `${calls} calls in an hour`);
    assert.ok(callsOf('/nodes/n1/certificates/info') <= 3);
  });

  it('are read again on refresh', async () => {
    const { collector, give: grant, missing } = await watched();
    grant({ ...auditor });
    await collector.refresh();
    grant({ 'Sys.Audit': 1 } as Record<string, 1>);
    await collector.refresh();
    assert.deepEqual(missing(), ['guests', 'storages', 'pools']);
  });

  it('are unknown if they cannot be read', async () => {
    const { collector, missing } = await watched();
    await collector.refresh();
    assert.equal(missing(), null);
  });

  it("leave backup results unknown if other users' tasks are hidden", async () => {
    const { collector, give: grant, first } = await watched();
    const failed = () => collector.snapshot().clusters[0]?.failedBackups;
    const read = async (): Promise<void> => {
      collector.recordTasks('x0', toListResult('tasks', []));
      await collector.refresh();
    };
    grant({ 'VM.Audit': 1 });
    await collector.refresh();
    await read();
    assert.equal(failed(), null);
    Object.assign(first.lists, { '/access/permissions': { '/': auditor } });
    await collector.refresh();
    await read();
    assert.deepEqual(failed(), []);
  });
});

describe('certificate expiration', () => {
  const info = (clock: FakeClock, leftDays: number) => ({
    '/nodes/n1/certificates/info': [
      { filename: 'pve-ssl.pem', notafter: clock.now() / 1000 + leftDays * 24 * 3_600 },
    ],
  });

  it('is rechecked soon after expiring, so that a renewal is noticed', async () => {
    const { clock, collector, first, give: grant } = await watched();
    const leftDays = () =>
      Math.round(
        ((collector.snapshot().clusters[0]?.certificateExpiryMs ?? 0) - clock.now()) / minuteMs / 60 / 24,
      );
    grant(auditor);
    Object.assign(first.lists, info(clock, -3));
    collector.watch();
    await clock.advance(minuteMs);
    assert.equal(leftDays(), -3);
    Object.assign(first.lists, info(clock, 700));
    await clock.advance(2 * minuteMs);
    assert.equal(leftDays(), 700);
    Object.assign(first.lists, info(clock, 5));
    await clock.advance(2 * minuteMs);
    assert.equal(leftDays(), 700);
    await collector.refresh();
    assert.equal(leftDays(), 5);
  });

  it('reports the node whose certificate expires first', async () => {
    const { clock, collector, first, give: grant } = await watched();
    grant(auditor);
    const nodes = ['n1', 'n2', 'n3'].map((node) => ({ node, status: node === 'n3' ? 'offline' : 'online' }));
    Object.assign(first.lists, info(clock, 700), { '/nodes': nodes });
    const [file] = info(clock, 2)['/nodes/n1/certificates/info'];
    Object.assign(first.lists, { '/nodes/n2/certificates/info': [file], '/nodes/n3/certificates/info': [] });
    await collector.refresh();
    await collector.refresh();
    const [cluster] = collector.snapshot().clusters;
    assert.equal(cluster?.certificateNode, 'n2');
    assert.equal(cluster?.certificateExpiryMs, clock.now() + 2 * 24 * 60 * minuteMs);
    assert.ok(!first.calls.includes('/nodes/n3/certificates/info'), 'offline nodes are skipped');
  });
});
