import assert from 'node:assert/strict';
import { outageMessages } from '../../../../src/aggregator/changes/checks/guards/nodes/outageMessages.ts';
import { delay } from '../../../../src/base/clock.ts';
import type { OutageRisk } from '../../../../src/contract/model/nodeOutage.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { RollingRig } from '../../../support/rollingSimulation/rollingRig.ts';

const reboot = (node: string, accepted?: string[]) =>
  ({ operation: 'reboot_node', node, ...(accepted && { options: { accept_risks: accepted } }) }) as const;
const migrate = (vmid: number, target: string) =>
  ({ operation: 'migrate', vmid, options: { target } }) as const;
const risksOf = ({ risks }: { risks?: OutageRisk[] | undefined }) =>
  risks?.map(({ kind, certain }) => (certain ? kind : `${kind}?`));
const slowShutdown = { shutdownDelayMs: 2_000, stopAllMs: 20_000 };

async function withOsdsDownOnN3(): Promise<RollingRig> {
  const rig = await RollingRig.start({ hasCeph: true });
  for (const osd of rig.ceph.osds) osd.isStopped = osd.node === 'n3';
  return rig;
}

describe('a reboot or shutdown of a node', () => {
  it('is refused if it would block Ceph, before any poll has seen the fault', async () => {
    const rig = await withOsdsDownOnN3();
    const check = await rig.second.check(reboot('n2'));
    const result = await rig.second.run({ operation: 'shut_down_node', node: 'n2' });
    assert.deepEqual([check.verdict, risksOf(check)], ['refused', ['ceph_io']]);
    assert.deepEqual([result.reason, risksOf(result), rig.writes], ['risk_not_accepted', ['ceph_io'], []]);
    assert.deepEqual(risksOf(await rig.second.check(reboot('n3'))), []);
  });

  it('is refused unless that very risk is accepted', async () => {
    const rig = await withOsdsDownOnN3();
    for (const accepted of [[], ['quorum', 'migration', 'ceph_health']])
      assert.equal((await rig.second.run(reboot('n2', accepted))).reason, 'risk_not_accepted');
    assert.deepEqual(rig.writes, []);
    await assert.rejects(rig.second.start(reboot('n2', ['everything'])), { reason: 'options_invalid' });
    const result = await rig.second.run(reboot('n2', ['ceph_io']));
    assert.deepEqual([result.status, risksOf(result)], ['succeeded', ['ceph_io']]);
    assert.ok(result.message?.includes(result.risks?.[0]?.text ?? assert.fail()));
  });

  it('can shut down a whole cluster on purpose', async () => {
    const rig = await RollingRig.start({ hasCeph: true });
    for (const node of rig.cluster.nodes) {
      await rig.second.start({
        operation: 'shut_down_node',
        node,
        options: { accept_risks: ['quorum', 'ceph_io'] },
      });
      await rig.cluster.run(25_000);
    }
    assert.deepEqual(
      rig.cluster.nodes.map((node) => rig.node(node).power),
      ['off', 'off', 'off'],
    );
  });

  it('needs no acceptance on a standalone node', async () => {
    const rig = await RollingRig.start({ nodes: 1 });
    assert.equal((await rig.second.run(reboot('n1'))).status, 'succeeded');
  });

  it('counts a node that is shutting down as offline until it has booted', async () => {
    const rig = await RollingRig.start({ timings: slowShutdown });
    rig.rebootDirectly('n3');
    await rig.cluster.clock.advance(3_000);
    assert.deepEqual(risksOf(await rig.second.check(reboot('n2'))), ['quorum']);
    await rig.cluster.run(45_000);
    assert.deepEqual(risksOf(await rig.second.check(reboot('n2'))), []);
  });

  it('does not rely on a node that has crashed but is still listed as online', async () => {
    const rig = await RollingRig.start();
    rig.cluster.command((world, nowMs) => world.setNodePower('n3', false, nowMs));
    assert.deepEqual(risksOf(await rig.second.check(reboot('n2'))), ['quorum?', 'migration?']);
  });

  it('is refused while the state of Ceph is unknown', async () => {
    const rig = await RollingRig.start({ hasCeph: true });
    rig.ceph.areManagersStopped = true;
    assert.deepEqual(risksOf(await rig.second.run(reboot('n2'))), ['ceph_io?']);
    rig.ceph.areManagersStopped = false;
    rig.ceph.checks = [{ code: 'NEW_CHECK', severity: 'HEALTH_WARN', message: 'something new' }];
    assert.deepEqual([risksOf(await rig.second.run(reboot('n2'))), rig.writes], [['ceph_health?'], []]);
  });

  for (const [nodes, tolerated] of [
    [3, 1],
    [5, 2],
  ] as const)
    it(`sends ${tolerated} of ${nodes} simultaneous requests`, async () => {
      const rig = await RollingRig.start({ nodes, timings: slowShutdown });
      await Promise.all(rig.cluster.nodes.map((node) => rig.second.start(reboot(node))));
      await rig.settle(rig.second.intent.allSettled());
      assert.equal(rig.reboots.length, tolerated);
    });

  it('is refused during a migration to or from the node', async () => {
    const rig = await RollingRig.start({ guests: [{ vmid: 100, node: 'n1' }] });
    rig.cluster.command((world, nowMs) => world.migrateGuest(100, 'n2', nowMs));
    await rig.cluster.clock.advance(1_000);
    const risks = [];
    for (const node of rig.cluster.nodes) risks.push(risksOf(await rig.second.check(reboot(node))));
    assert.deepEqual(risks, [['migration'], ['migration'], []]);
  });

  it('is not sent together with a simultaneous migration to the node', async () => {
    const rig = await RollingRig.start({ guests: [{ vmid: 100, node: 'n1' }], timings: slowShutdown });
    await Promise.all([rig.second.start(reboot('n2')), rig.second.start(migrate(100, 'n2'))]);
    await rig.settle(rig.second.intent.allSettled());
    assert.equal(rig.writes.length, 1);
  });

  it('is not sent if the store delays it after its check', async () => {
    const rig = await RollingRig.start();
    const begin = rig.journal.begin.bind(rig.journal);
    rig.journal.begin = async (entry) => {
      if (entry.action === 'operate_reboot_node') await delay(rig.cluster.clock, 15_000);
      return begin(entry);
    };
    assert.deepEqual([(await rig.second.run(reboot('n2'))).reason, rig.writes], ['not_sent', []]);
  });

  it('names the stopped guests that it will start or move', async () => {
    const rig = await RollingRig.start({
      spec: { shutdownPolicy: 'failover' },
      guests: [
        { vmid: 100, node: 'n2', status: 'stopped', onboot: true },
        { vmid: 101, node: 'n2', status: 'stopped' },
        { vmid: 102, node: 'n2', status: 'stopped', onboot: true, ha: { state: 'stopped' } },
      ],
    });
    const [starts = '', moves = ''] = (await rig.second.check(reboot('n2'))).notes ?? [];
    assert.match(starts, messagePattern(outageMessages.startAtBoot, { guests: 'VM 100 (g100)' }));
    assert.match(moves, messagePattern(outageMessages.stoppedGuestsFailOver, { guests: 'VM 102 (g102)' }));
  });
});
