import assert from 'node:assert/strict';
import { formatDayAndTime } from '../../../../src/base/formatTime.ts';
import type { DataLoss } from '../../../../src/contract/model/storage/dataLoss.ts';
import { replicaFailoverMessages as messages } from '../../../../src/domain/alarms/rules/replicaFailoverMessages.ts';
import { dataLossMessages } from '../../../../src/domain/backups/dataLossMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { replayFixture } from '../../../support/recordings/replayFixture.ts';

/*
 * Recorded on two nodes of Proxmox VE 9.2 with a QDevice. node2 loses power after 80s, and returns after 520s. Of its HA
 * guests, CT 202 and CT 204 have a replica, CT 203 has none, and VM 102 got a second disk 30s before the failure.
 * After 630s, 102 and 203 are moved back by hand, and replication overwrites the old volumes of the other two.
 */
describe('a recording of a real failover', function () {
  this.timeout(120_000);
  let result: Awaited<ReturnType<typeof replayFixture<DataLoss>>>;
  before(async () => {
    const url = '/fleet/clusters/cluster1/data-loss?node=node2';
    result = await replayFixture('failover', { 450: url, 590: url });
  });
  const alarmAt = (seconds: number, kind: string) =>
    result.moments.get(seconds)?.alarms.find((alarm) => alarm.kind === kind);
  const vmidsAt = (seconds: number, kind: string) => alarmAt(seconds, kind)?.guests.map(({ vmid }) => vmid);

  it('gives the time of the replica in the first message', () => {
    const time = formatDayAndTime(Date.parse('2027-01-01T08:20:00Z'));
    assert.match(
      result.firstSent('nodeLost')?.explanation ?? '',
      messagePattern(messages.willUseReplica, { time }),
    );
  });

  it('reports the newer data until it is overwritten, and then its loss', () => {
    assert.deepEqual(vmidsAt(400, 'replicaFailover'), [202, 204]);
    assert.deepEqual(vmidsAt(600, 'replicaFailover'), [202, 204]);
    assert.equal(vmidsAt(600, 'failoverDataLost'), undefined);
    assert.deepEqual(vmidsAt(710, 'failoverDataLost'), [202, 204]);
  });

  it('shows the guests with a missing disk as down, and names the node that has it', () => {
    assert.partialDeepStrictEqual(result.moments.get(400)?.guests, {
      102: 'down',
      202: 'running',
      203: 'down',
      204: 'running',
    });
    for (const volume of ['local-zfs:vm-102-disk-1', 'local-zfs:subvol-203-disk-0'])
      assert.match(
        alarmAt(600, 'resourceError')?.explanation ?? '',
        messagePattern(messages.stranded, { volume, nodes: 'node2' }),
      );
  });

  it('counts those disks on the old node, also after its return, and claims no backup of them', () => {
    const lost = result.responses.map(({ guests }) => guests.filter(({ outcome }) => outcome === 'lost'));
    assert.deepEqual(
      lost.map((guests) => guests.map(({ vmid }) => vmid)),
      [
        [102, 203],
        [102, 203],
      ],
    );
    assert.ok(lost.flat().every(({ notes }) => !notes.includes(dataLossMessages.allCopiesLost())));
  });

  it('announces no crash during the repair', () => {
    assert.equal(result.firstSent('guestStopped'), undefined);
  });
});

/* On the same nodes, the job of HA guest 204 is removed and CT 205 is deleted. Two jobs fail, and all is repaired at the end. */
describe('a recording of real replication faults', function () {
  this.timeout(120_000);
  let result: Awaited<ReturnType<typeof replayFixture>>;
  before(async () => {
    result = await replayFixture('replication-faults');
  });

  it('quotes the cause of each failing job instead of its shell command', () => {
    // The target had just booted, so its refused connection is reported later than the full pool.
    const update =
      result.sent.find(({ change }) => change === 'worsened') ?? assert.fail('no second message');
    const { explanation } = update.incident.alarm;
    assert.match(explanation, /out of space/);
    assert.match(explanation, /port 22: Connection refused/);
    assert.doesNotMatch(explanation, /exit code/);
  });

  it('warns of the removed job of an HA guest, but not of the job of a deleted guest', () => {
    assert.deepEqual(
      result.firstSent('replicationRemoved')?.guests.map(({ vmid }) => vmid),
      [204],
    );
  });

  it('has no replication alarm after the repair', () => {
    assert.ok(!result.alarms.some(({ kind }) => kind.startsWith('replication')));
  });
});
