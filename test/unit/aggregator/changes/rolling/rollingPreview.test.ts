import assert from 'node:assert/strict';
import { preflightMessages } from '../../../../../src/aggregator/changes/checks/feasibility/preflightMessages.ts';
import {
  gateMessages,
  previewMessages,
} from '../../../../../src/aggregator/changes/workflows/rolling/rollingMessages.ts';
import type { RollingMessage } from '../../../../../src/contract/rolling/rollingPreview.ts';
import { cephMessages } from '../../../../../src/ha/ceph/cephMessages.ts';
import { parseNics } from '../../../../../src/pve/guestConfig.ts';
import { RollingRig } from '../../../../support/rollingSimulation/rollingRig.ts';
import { actorNamed } from '../fakeCluster.ts';

const codesOf = (messages: readonly RollingMessage[]): string[] => [
  ...new Set(messages.map(({ code }) => code)),
];
const stuckVm = { vmid: 102, node: 'n2', iso: 'local:iso/virtio-win-0.1.271.iso' };

describe('the preview of a rolling update', () => {
  it('shows the order, the downtime of each guest, quorum and Ceph, and changes nothing', async () => {
    const rig = await RollingRig.start({
      hasCeph: true,
      guests: [
        { vmid: 100, node: 'n2', ha: { state: 'started' } },
        { vmid: 101, node: 'n2', type: 'lxc' },
        stuckVm,
      ],
    });
    const preview = await rig.preview({ mode: 'update' });
    assert.deepEqual(preview.blockers, []);
    assert.deepEqual(
      preview.nodes.map(({ node, ceph, quorum }) => [node, ceph, quorum]),
      ['n2', 'n3', 'n1'].map((node) => [
        node,
        'available',
        { remains_quorate: true, votes_after: 2, needed_votes: 2 },
      ]),
    );
    assert.deepEqual(
      preview.nodes[0]?.guests.map(({ vmid, action, downtime }) => `${vmid} ${action} ${downtime}`).sort(),
      ['100 migrate none', '101 migrate restart', '102 shutdown reboot'],
    );
    assert.deepEqual(preview.shutdown_vmids, [102]);
    assert.deepEqual(rig.writes, []);
  });

  it("refuses to shut down the aggregator's own guest, but not to migrate it", async () => {
    const rig = await RollingRig.start({ guests: [{ vmid: 100, node: 'n2' }, stuckVm] });
    const blockersIn = async (vmid: number) => {
      const net0 = rig.cluster.actualState.guests.get(vmid)?.config.get('net0');
      rig.localMacAddresses = parseNics({ net0 }).flatMap(({ mac }) => mac ?? []);
      return codesOf((await rig.preview()).blockers);
    };
    assert.deepEqual(await blockersIn(102), [preflightMessages.ownGuest.code]);
    assert.deepEqual(await blockersIn(100), []);
  });

  it('refuses a single node', async () => {
    const rig = await RollingRig.start({ nodes: 1 });
    assert.deepEqual(codesOf((await rig.preview()).blockers), [previewMessages.singleNode.code]);
  });

  it('refuses two nodes, unless a quorum device is connected', async () => {
    const rig = await RollingRig.start({ nodes: 2 });
    const refused = await rig.preview();
    assert.deepEqual(codesOf(refused.blockers), [previewMessages.twoNodes.code]);
    await assert.rejects(rig.startPreview(refused), { reason: 'rolling_update_blocked' });
    rig.cluster.command((world, nowMs) => world.setQdevice('connected', nowMs));
    assert.deepEqual((await rig.preview()).blockers, []);
    rig.cluster.command((world, nowMs) => world.setQdevice('disconnected', nowMs));
    assert.deepEqual(codesOf((await rig.preview()).blockers), [
      previewMessages.quorumDeviceDisconnected.code,
    ]);
  });

  it('refuses a Ceph pool that needs every node', async () => {
    const rig = await RollingRig.start({ hasCeph: true, spec: { ceph: { size: 2, minSize: 2 } } });
    const { blockers, nodes } = await rig.preview();
    assert.deepEqual([codesOf(blockers), nodes[0]?.ceph], [[cephMessages.waitForCeph.code], 'blocked']);
  });

  it('refuses while the health of Ceph is unknown', async () => {
    const rig = await RollingRig.start({ hasCeph: true });
    rig.ceph.areManagersStopped = true;
    const { blockers, nodes } = await rig.preview();
    assert.deepEqual([blockers[0]?.code, nodes[0]?.ceph], [gateMessages.cephUnknown.code, 'unknown']);
  });

  it('names each privilege that the token lacks', async () => {
    const rig = await RollingRig.start({
      guests: [{ vmid: 100, node: 'n1' }],
      permissions: [{ path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit', 'VM.Migrate'] }],
    });
    const { blockers } = await rig.preview();
    assert.deepEqual(
      blockers.map(({ code, params }) => [code, params.privileges]),
      [[preflightMessages.privilegeMissing.code, 'Sys.PowerMgmt']],
    );
  });

  it('rejects an unknown or repeated node', async () => {
    const rig = await RollingRig.start();
    await assert.rejects(rig.preview({ nodes: ['n9'] }), { reason: 'node_unknown' });
    await assert.rejects(rig.preview({ nodes: ['n1', 'n1'] }), { reason: 'duplicate_node' });
  });
});

describe('starting a rolling update', () => {
  it('requires consent for every shutdown, write access, both permissions and a current preview', async () => {
    const rig = await RollingRig.start({ guests: [stuckVm] });
    const preview = await rig.preview();
    await assert.rejects(rig.startPreview(preview, 'a', []), { reason: 'shutdown_consent_required' });
    const request = { run_uuid: 'a', cluster: 'sim', preview_id: preview.preview_id, allow_shutdown: [102] };
    await assert.rejects(rig.service.start(actorNamed('eve', ['operate_nodes']), request), {
      reason: 'permission_missing',
    });
    rig.writesEnabled = false;
    await assert.rejects(rig.startPreview(preview), { reason: 'writes_disabled' });
    rig.writesEnabled = true;
    rig.cluster.clock.shiftWallClock(31 * 60_000);
    await assert.rejects(rig.startPreview(preview), { reason: 'preview_expired' });
    assert.deepEqual(rig.writes, []);
  });

  it('checks the gates again', async () => {
    const rig = await RollingRig.start({ hasCeph: true });
    const preview = await rig.preview();
    rig.ceph.stoppedMonitors = ['n3'];
    await assert.rejects(rig.startPreview(preview), { reason: 'rolling_update_blocked' });
  });

  it('accepts one of two simultaneous runs on two aggregators, and a repeated request', async () => {
    const rig = await RollingRig.start();
    const { preview_id } = await rig.preview();
    const services = [rig.service, rig.startProcess()];
    const start = (index: number) =>
      services[index]?.start(rig.operator, { run_uuid: `run-${index}`, cluster: 'sim', preview_id });
    const results = await rig.settle(Promise.allSettled([start(0), start(1)]));
    const outcomes = results.map((result) =>
      result.status === 'fulfilled' ? 'started' : result.reason.reason,
    );
    assert.deepEqual([...outcomes].sort(), ['rolling_update_active', 'started']);
    const winner = outcomes.indexOf('started');
    assert.equal((await start(winner))?.run_uuid, `run-${winner}`);
    const second = await rig.preview();
    assert.deepEqual([second.active_run_uuid, second.can_start], [`run-${winner}`, false]);
  });
});
