import assert from 'node:assert/strict';
import { guestOperationNames } from '../../../../src/contract/operate/guest/guestVerbs.ts';
import type { Alarm } from '../../../../src/domain/alarms/alarm.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { operationLabelMessages } from '../../../../src/domain/text/operationLabelMessages.ts';
import type { Finding, FindingCode } from '../../../../src/ha/checks/finding.ts';
import { alarmBanners } from '../../../../src/ui/banners/alarmBanners.ts';
import { availabilityMessages } from '../../../../src/ui/operations/availabilityMessages.ts';
import { inapplicableReason } from '../../../../src/ui/operations/operateGate.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { buildGuest, buildNode, buildNodeRule, buildResource } from '../../../support/fleetBuilders.ts';
import { fleet, openAlarms } from './support.ts';

describe('actions of a guest alarm', () => {
  for (const [status, mends] of [
    ['paused', 'resume'],
    ['io-error', 'resume'],
    ['internal-error', 'stop'],
    ['stopped', 'start'],
  ])
    it(`offer an operation that is allowed for a guest with status ${status}`, async () => {
      const bench = await openAlarms({ ...fleet(), resources: [] });
      const guest = buildGuest(105, { status, name: 'ci-runner', haManaged: 'notManaged', haState: null });
      await bench.change({ unaskedStops: [{ vmid: 105, sinceMs: bench.clock.now() }] }, { guests: [guest] });
      const offered = bench
        .alarms()
        .filter(({ guests }) => guests.some(({ label }) => label === '105 ci-runner'))
        .flatMap(({ actions }) => actions)
        .flatMap(({ action }) => (action.kind === 'operate' ? action.verb : []));
      assert.deepEqual(offered, [mends]);
      const verb = guestOperationNames.find((one) => one === mends);
      assert.ok(verb);
      assert.equal(inapplicableReason(verb, guest), null);
      bench.close();
    });
});

describe('actions of an alarm', () => {
  const offered = (alarm: Alarm | undefined) =>
    alarm?.actions.flatMap(({ action }) =>
      action.kind === 'operate' ? [`${action.verb} ${action.ids.join(' ')}`] : [action.kind],
    );

  it('migrate guests off a node that is out of memory', async () => {
    const bench = await openAlarms();
    for (let at = 0; at < 30; at += 1) {
      await bench.change({}, { nodes: [buildNode('pve2', { memoryBytes: 97 * 2 ** 30 })] });
      await bench.clock.advance(9_000);
    }
    const node = 'node:c0.prod/pve2';
    const [alarm] = bench.alarms();
    assert.equal(alarm?.kind, 'nodeExhausted');
    assert.deepEqual(offered(alarm), [`migrate ${node}`, 'drain']);

    const buttons = () =>
      alarmBanners(bench.model, bench.model.clusters())[0]?.buttons.map(({ label, off }) => [label, off]);
    const me = { permissions: [], writes_enabled: true, writable_clusters: [] };
    bench.model.setPermissions('c0', {
      connectionName: 'Office',
      nameCluster: (key: string) => key,
      isOffered: true,
      me,
    });
    const why = availabilityMessages.missingPermission({
      connection: 'Office',
      permission: 'operate_guests',
    });
    assert.deepEqual(buttons(), [
      [commonMessages.acknowledge(), undefined],
      [alarmMessages.migrateGuest(), why],
      [operationLabelMessages.drainNode(), why],
    ]);
    bench.close();
  });

  it('wake the nodes whose votes are missing', async () => {
    const bench = await openAlarms();
    const away = ['pve2', 'pve3'].map((name) => buildNode(name, { online: false, status: 'offline' }));
    await bench.change({ quorum: { state: 'notQuorate', votes: 1 } }, { nodes: away });
    const [alarm] = bench.alarms();
    assert.equal(alarm?.kind, 'quorumLost');
    assert.deepEqual(offered(alarm), ['wake_node node:c0.prod/pve2 node:c0.prod/pve3']);
    bench.close();
  });

  it('change the rule that leaves a guest without an eligible node', async () => {
    const bench = await openAlarms();
    const rules = [buildNodeRule('dongle', ['pve3'], ['vm:102'])];
    const stuck = buildResource(102, { state: 'recovery', node: 'pve1', stateSinceMs: 0 });
    await bench.change({}, { rules, resources: [stuck] });
    const alarm = bench.alarms().find(({ kind }) => kind === 'resourceStuck');
    assert.deepEqual(offered(alarm), ['open', 'change_ha_rule rule:c0.prod/dongle']);
    bench.close();
  });

  it('fix a finding with the matching operation', async () => {
    const bench = await openAlarms();
    await bench.change({}, { rules: [buildNodeRule('dongle', ['pve3', 'pve9'], ['vm:102'])] });
    const found = (code: FindingCode, subjects: Partial<Finding['subjects']>): Finding => ({
      ...{ id: code, code, params: {}, severity: 'warning', title: code, explanation: '', nextStep: '' },
      subjects: { sids: [], nodes: [], rules: [], groups: [], ...subjects },
    });
    bench.model.setFindings(bench.clusterId, [
      found('apart-together', { sids: ['vm:102', 'vm:103'], rules: ['dongle'] }),
      found('unknown-node', { rules: ['dongle'] }),
      found('unknown-group', { sids: ['vm:104'], groups: ['gone'] }),
    ]);
    const alarms = bench.alarms().filter(({ kind }) => kind === 'finding');
    assert.deepEqual(Object.fromEntries(alarms.map((alarm) => [alarm.code, offered(alarm)])), {
      'apart-together': ['migrate_with_ha guest:c0.prod/103'],
      'unknown-node': ['change_ha_rule rule:c0.prod/dongle'],
      'unknown-group': ['change_ha_resource guest:c0.prod/104'],
    });
    bench.close();
  });
});
