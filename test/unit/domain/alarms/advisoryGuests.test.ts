import assert from 'node:assert/strict';
import { withoutFutileRemedies } from '../../../../src/domain/alarms/futileRemedies.ts';
import { vmidOf } from '../../../../src/domain/alarms/guestNames.ts';
import { buildGuest, buildNode, buildOfflineNode } from '../../../support/fleetBuilders.ts';
import { fleet, openAlarmFixture } from './support.ts';

const missing = { state: 'none', health: 'missing', reason: null } as const;
const saved = { state: 'ok', health: 'ok', reason: null } as const;
const guest = (vmid: number, fields = {}) =>
  buildGuest(vmid, {
    name: `app-${vmid}`,
    haManaged: 'notManaged',
    haState: null,
    backup: missing,
    ...fields,
  });

describe('the guests of an advisory', () => {
  let fixture: Awaited<ReturnType<typeof openAlarmFixture>>;
  const find = (kind = 'noBackup') =>
    fixture.model.alarms.raised(fixture.clusterId).find((alarm) => alarm.kind === kind);
  const vmids = (kind?: string) => find(kind)?.guests.map(({ id }) => vmidOf(id));

  beforeEach(async () => {
    const guests = [guest(101), guest(102, { node: 'pve3' }), guest(103, { backup: saved })];
    fixture = await openAlarmFixture({ ...fleet(), resources: [], guests });
  });
  afterEach(() => fixture.close());

  it('follow a change of their backups alone', async () => {
    assert.deepEqual(vmids(), [101, 102]);
    await fixture.change({}, { guests: [guest(101, { backup: saved }), guest(103)] });
    assert.deepEqual(vmids(), [102, 103]);
  });

  it('follow a change of their tags alone', async () => {
    assert.equal(find('testCopies'), undefined);
    await fixture.change({}, { guests: [guest(101, { tags: ['proxbox-test-restore'] })] });
    assert.deepEqual([vmids(), vmids('testCopies')], [[102], [101]]);
  });

  it('follow a creation and a deletion', async () => {
    await fixture.change({}, { guests: [guest(104)] });
    assert.deepEqual(vmids(), [101, 102, 104]);
    await fixture.change({}, {}, ['guest:prod/101']);
    assert.deepEqual(vmids(), [102, 104]);
  });

  it('have their current name and type', async () => {
    await fixture.change({}, { guests: [guest(101, { name: 'shop' })] });
    assert.equal(find()?.guests[0]?.label, 'VM 101 (shop)');
    await fixture.change({}, { guests: [guest(101, { name: 'shop', kind: 'lxc' })] });
    assert.equal(find()?.guests[0]?.label, 'CT 101 (shop)');
  });

  it('are not offered a backup while their node is offline', async () => {
    const offered = () => {
      const entry = fixture.model.clusterEntry(fixture.clusterId);
      const alarm = find();
      assert.ok(entry && alarm);
      const action = withoutFutileRemedies(fixture.model, entry, alarm, []).actions[0]?.action;
      return action?.kind === 'operate' && action.operation === 'backup' ? action.ids.map(vmidOf) : null;
    };
    assert.deepEqual(offered(), [101, 102]);
    await fixture.change({}, { nodes: [buildOfflineNode('pve3', fixture.clock.now())] });
    assert.deepEqual(offered(), [101]);
    await fixture.change({}, { nodes: [buildNode('pve3')] });
    assert.deepEqual(offered(), [101, 102]);
  });
});
