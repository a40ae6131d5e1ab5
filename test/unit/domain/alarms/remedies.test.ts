import assert from 'node:assert/strict';
import { guestOperationNames } from '../../../../src/contract/operate/guest/guestOperations.ts';
import type { Alarm } from '../../../../src/domain/alarms/alarm.ts';
import { describeRemedies } from '../../../../src/domain/alarms/remedies.ts';
import { operationButton } from '../../../../src/domain/text/operationButtons.ts';
import type { Finding, FindingCode } from '../../../../src/ha/checks/finding.ts';
import { alarmButtons } from '../../../../src/ui/alarms/alarmList.ts';
import { inapplicableReason } from '../../../../src/ui/operations/operationChecks.ts';
import { buildGuest, buildNode, buildNodeRule, buildResource } from '../../../support/fleetBuilders.ts';
import { fleet, openAlarmFixture } from './support.ts';

describe('actions of a guest alarm', () => {
  for (const [status, operation] of [
    ['paused', 'resume'],
    ['io-error', 'resume'],
    ['internal-error', 'stop'],
    ['guest-panicked', 'stop'],
    ['stopped', 'start'],
  ])
    it(`offer an operation that is allowed for a guest with status ${status}`, async () => {
      const fixture = await openAlarmFixture({ ...fleet(), resources: [] });
      const guest = buildGuest(105, { status, name: 'ci-runner', haManaged: 'notManaged', haState: null });
      await fixture.change(
        { unexpectedStops: [{ vmid: 105, sinceMs: fixture.clock.now() }] },
        { guests: [guest] },
      );
      await fixture.clock.advance(25_000);
      const actionsOf = fixture
        .alarms()
        .filter(({ guests }) => guests.some(({ label }) => label === 'VM 105 (ci-runner)'))
        .flatMap(({ actions }) => actions)
        .flatMap(({ action }) => (action.kind === 'operate' ? action.operation : []));
      assert.deepEqual(actionsOf, [operation]);
      const verb = guestOperationNames.find((item) => item === operation);
      assert.ok(verb);
      assert.equal(inapplicableReason(verb, guest), null);
      fixture.close();
    });
});

describe('actions of an alarm', () => {
  const actionsOf = (alarm: Alarm | undefined) =>
    alarm?.actions.flatMap(({ action }) =>
      action.kind === 'operate' ? [`${action.operation} ${action.ids.join(' ')}`] : [action.kind],
    );

  it('migrate guests off a node that is out of memory', async () => {
    const fixture = await openAlarmFixture();
    for (let at = 0; at < 30; at += 1) {
      await fixture.change({}, { nodes: [buildNode('pve2', { memoryBytes: 97 * 2 ** 30 })] });
      await fixture.clock.advance(9_000);
    }
    const node = 'node:c0.prod/pve2';
    const [alarm] = fixture.alarms();
    assert.equal(alarm?.kind, 'nodeExhausted');
    assert.deepEqual(actionsOf(alarm), [`migrate ${node}`, 'drain', 'nodeCommand']);

    const buttons = () =>
      alarmButtons(fixture.model, alarm).map(({ disabledReason, needsAccess }) => [
        disabledReason,
        needsAccess,
      ]);
    const me = { permissions: [], writes_enabled: true, writable_clusters: [] };
    fixture.model.setPermissions('c0', {
      connectionName: 'Office',
      clusterNameOf: (key: string) => key,
      supportsChanges: true,
      me,
    });
    assert.deepEqual(buttons().slice(0, 2), [
      [null, true],
      [null, true],
    ]);
    fixture.close();
  });

  it('wake the nodes whose votes are missing', async () => {
    const fixture = await openAlarmFixture();
    const away = ['pve2', 'pve3'].map((name) => buildNode(name, { online: false, status: 'offline' }));
    await fixture.change({ quorum: { state: 'notQuorate', votes: 1 } }, { nodes: away });
    const [alarm] = fixture.alarms();
    assert.equal(alarm?.kind, 'quorumLost');
    assert.deepEqual(actionsOf(alarm), ['wake_node node:c0.prod/pve2 node:c0.prod/pve3', 'nodeCommand']);
    fixture.close();
  });

  it('change the rule that leaves a guest without an eligible node', async () => {
    const fixture = await openAlarmFixture();
    const rules = [buildNodeRule('dongle', ['pve3'], ['vm:102'])];
    const stuck = buildResource(102, { state: 'recovery', node: 'pve1', stateSinceMs: 0 });
    await fixture.change({}, { rules, resources: [stuck] });
    const alarm = fixture.alarms().find(({ kind }) => kind === 'resourceStuck');
    assert.deepEqual(actionsOf(alarm), ['open', 'change_ha_rule rule:c0.prod/dongle', 'nodeCommand']);
    fixture.close();
  });

  it('name a proxbox command for each change to HA, and none for root', async () => {
    const fixture = await openAlarmFixture();
    const nodeRule = buildNodeRule('dongle', ['pve3'], ['vm:102']);
    const apart = { ...buildNodeRule('apart', [], ['vm:102', 'vm:103']), kind: 'resourceAffinity' } as const;
    await fixture.change({}, { rules: [nodeRule, apart] });
    const entry = fixture.model.clusterEntry(fixture.clusterId) ?? assert.fail();
    for (const [operation, id, line] of [
      ['arm_ha', entry.id, 'arm-ha --cluster prod'],
      ['set_ha_state', 'guest:c0.prod/102', 'set-ha-state --cluster prod 102 --state started'],
      ['migrate_with_ha', 'guest:c0.prod/102', 'migrate-with-ha --cluster prod 102 --target TARGET'],
      ['change_ha_resource', 'guest:c0.prod/102', 'change-ha-resource --cluster prod 102 --group GROUP'],
      ['change_ha_group', 'group:c0.prod/front', 'change-ha-group --cluster prod front --nodes NODES'],
      ['change_ha_rule', 'rule:c0.prod/dongle', 'change-ha-rule --cluster prod dongle --nodes NODES'],
      ['change_ha_rule', 'rule:c0.prod/apart', 'change-ha-rule --cluster prod apart --resources RESOURCES'],
    ] as const) {
      const remedies = describeRemedies(entry, [operationButton(operation, [id])]);
      assert.deepEqual(
        remedies.map(({ command }) => command),
        [`proxbox ${line}`],
      );
    }
    fixture.close();
  });

  it('fix a finding with the matching operation', async () => {
    const fixture = await openAlarmFixture();
    await fixture.change({}, { rules: [buildNodeRule('dongle', ['pve3', 'pve9'], ['vm:102'])] });
    const found = (code: FindingCode, subjects: Partial<Finding['subjects']>): Finding => ({
      id: code,
      code,
      params: {},
      severity: 'warning',
      title: code,
      explanation: '',
      nextStep: '',
      subjects: { sids: [], nodes: [], rules: [], groups: [], ...subjects },
    });
    fixture.model.setFindings(fixture.clusterId, [
      found('negative-affinity-violated', { sids: ['vm:102', 'vm:103'], rules: ['dongle'] }),
      found('unknown-node', { rules: ['dongle'] }),
      found('unknown-group', { sids: ['vm:104'], groups: ['gone'] }),
    ]);
    const alarms = fixture.alarms().filter(({ kind }) => kind === 'finding');
    assert.deepEqual(Object.fromEntries(alarms.map((alarm) => [alarm.code, actionsOf(alarm)])), {
      'negative-affinity-violated': ['migrate_with_ha guest:c0.prod/103'],
      'unknown-node': ['change_ha_rule rule:c0.prod/dongle'],
      'unknown-group': ['change_ha_resource guest:c0.prod/104'],
    });
    fixture.close();
  });
});
