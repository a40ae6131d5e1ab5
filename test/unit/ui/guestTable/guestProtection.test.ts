import assert from 'node:assert/strict';
import { ClientError } from '../../../../src/client/clientError.ts';
import type { GuestCoverage } from '../../../../src/contract/model/storage/backupCoverage.ts';
import { backupAccessLink } from '../../../../src/ui/access/accessButton.ts';
import { guestTableMessages as messages } from '../../../../src/ui/guestTable/guestTableMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import {
  buildCluster,
  buildError,
  builtAtMs,
  type ClusterOverrides,
} from '../../../support/fleetBuilders.ts';
import {
  buildBackupStorage,
  buildGuestFleet,
  buildSnapshotEntry,
  dayMs,
  neverBackedUp,
  serveGuestDetails,
} from '../../../support/guestFleet.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { buildBackups } from '../../../support/overviewFleet.ts';
import { onlyConnection, openModel } from '../support.ts';
import { TableFixture } from './support.ts';

const lastWeek = builtAtMs - 7 * dayMs;
const coverage: Record<number, Partial<GuestCoverage>> = {
  100: { snapshots: [buildSnapshotEntry('old', 31), buildSnapshotEntry('new', 1)] },
  101: { ...neverBackedUp, snapshots: [buildSnapshotEntry('older', 90)] },
  102: { ...neverBackedUp, storages: [buildBackupStorage('notVisible')], snapshots: null },
  103: {
    state: 'notRun',
    lastSuccessMs: null,
    storages: [buildBackupStorage(0), buildBackupStorage('unknown')],
  },
  104: { lastSuccessMs: lastWeek, storages: [buildBackupStorage(0, lastWeek)] },
  105: {
    lastSuccessMs: lastWeek,
    storages: [buildBackupStorage('notVisible', lastWeek)],
    snapshots: [buildSnapshotEntry('recent', 29)],
  },
};

function open(overrides: ClusterOverrides = {}) {
  const fixture = openModel({
    c: { ...buildGuestFleet('prod', 6), clusters: [buildCluster('prod', overrides)] },
  });
  const connection = onlyConnection(fixture);
  serveGuestDetails(connection, (vmid) => coverage[vmid]);
  return { connection, shown: new TableFixture(fixture) };
}

describe('backups and snapshots in the guest table', () => {
  it('list a guest as having no backup only if every storage was listed', async () => {
    const { shown } = open();
    await shown.send('preset', 'noBackup');
    assert.deepEqual([shown.vmids, shown.grid.emptyText], [[], messages.noKnownMatches()]);
    assert.deepEqual((await shown.settle()).vmids, [101, 104]);
    const [[text, , link] = []] = shown.grid.notices;
    assert.equal(text, messages.backupsUnknown({ count: 3 }));
    assert.ok(typeof link === 'object' && 'link' in link && link.action.kind === 'input');
    await shown.table.handle(link.action);
    assert.deepEqual(shown.vmids.toSorted(), [102, 103, 105]);
  });

  it('list no guest as having no backup while storages are hidden', async () => {
    const { shown } = open({
      missingReadPrivileges: [
        { part: 'storages', extent: 'some', privilege: 'Datastore.Audit', path: '/storage' },
      ],
    });
    await shown.send('preset', 'noBackup');
    assert.deepEqual((await shown.settle()).vmids, []);
  });

  it('list no guest as having no backup before the server has read the cluster', async () => {
    const { shown, connection } = open();
    connection.responder = () => ({
      serverTimeMs: builtAtMs,
      clusters: [{ cluster: 'prod', unknown: ['The cluster has not been read.'] }],
      guests: [{ cluster: 'prod', vmid: 100, ...neverBackedUp }],
    });
    await shown.send('preset', 'noBackup');
    assert.deepEqual((await shown.settle()).vmids, []);
  });

  it('list the guests in no job even if their backups are not visible', async () => {
    const { shown } = open();
    await shown.send('preset', 'noBackupJob');
    assert.deepEqual((await shown.settle()).vmids, [101, 102]);
  });

  for (const [title, job, hasColumn] of [
    ['are one offer instead of a column if the token may not list any', 'ok', false],
    ['keep their column for a failed job, which needs no privilege to see', 'failed', true],
  ] as const)
    it(title, async () => {
      const fleet = buildGuestFleet('prod', 6);
      const fixture = openModel({
        c: {
          ...fleet,
          clusters: [buildCluster('prod', { backups: buildBackups({ uncheckedCount: 6 }) })],
          guests: fleet.guests.map((guest) => ({ ...guest, backup: { state: 'notVisible', reason: null } })),
        },
      });
      serveGuestDetails(onlyConnection(fixture), (vmid) => (vmid === 101 ? { state: job } : undefined));
      const shown = await new TableFixture(fixture).settle();
      const showsBackups = () => shown.grid.columns.some(({ id }) => id === 'backup');
      assert.equal(showsBackups(), hasColumn);
      assert.deepEqual(shown.grid.notices, [
        [messages.backupsHidden(), ' ', backupAccessLink('cluster:c.prod')],
      ]);
      await shown.send('preset', 'noBackup');
      assert.ok(showsBackups());
    });

  it('sort guests without a backup first and unknown ones last', async () => {
    const { shown } = open();
    await shown.send('sort', 'backup');
    assert.deepEqual((await shown.settle()).vmids, [101, 104, 105, 100, 102, 103]);
  });

  it('list old snapshots oldest first, and count the guests that were not read', async () => {
    const { shown } = open();
    await shown.send('preset', 'oldSnapshots');
    assert.deepEqual((await shown.settle()).vmids, [101, 100]);
    assert.equal(shown.grid.notices[0]?.[0], messages.snapshotsUnknown({ count: 1 }));
  });

  it('are unknown with a server that does not report them', async () => {
    const { shown, connection } = open();
    connection.responder = () => {
      throw new ClientError(buildError({ code: 'unsupported' }));
    };
    await shown.settle();
    for (const column of ['backup', 'address'])
      assert.ok(shown.cell(100, column).includes(commonMessages.unknown()), column);
    assert.deepEqual(shown.grid.notices, [
      messages.backupsNotSupported({ connection: 'c' }),
      messages.addressesNotSupported({ connection: 'c' }),
    ]);
    await shown.send('sort', 'snapshot');
    await shown.settle();
    assert.ok(shown.cell(100, 'snapshot').includes(commonMessages.unknown()));
  });

  it('stay after a failed update, with a notice until the next one succeeds', async () => {
    const { shown, connection } = open();
    await shown.send('preset', 'noBackupJob');
    await shown.settle();
    const { responder } = connection;
    connection.responder = () => {
      throw new ClientError(buildError());
    };
    shown.table.refresh();
    assert.deepEqual((await shown.settle()).vmids, [101, 102]);
    assert.match(shown.grid.notices.join(), messagePattern(messages.backupsFailed));
    connection.responder = responder;
    assert.doesNotMatch(
      (await shown.settle(15_000)).grid.notices.join(),
      messagePattern(messages.backupsFailed),
    );
  });
});
