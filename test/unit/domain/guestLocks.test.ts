import assert from 'node:assert/strict';
import { guestLabel } from '../../../src/contract/guestName.ts';
import { guestAlarmMessages } from '../../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { describeLocks } from '../../../src/domain/alarms/rules/guestLocks.ts';
import { buildGuest } from '../../support/fleetBuilders.ts';

describe('the advice for the lock of a migration', () => {
  const describeLock = (status: 'running' | 'stopped') =>
    describeLocks(
      { guest: () => buildGuest(101, { lock: 'migrate', status }), nodeId: (_cluster, name) => name },
      '',
      [''],
    );
  const adviceFor = (status: 'running' | 'stopped') => describeLock(status)?.nextStep ?? '';

  it('offers the command only if the lock should go', () => {
    assert.deepEqual(describeLock('stopped')?.actions, []);
    assert.deepEqual(
      describeLock('running')?.actions.map(({ action }) => action.kind === 'nodeCommand' && action.command),
      ['qm unlock 101'],
    );
  });

  it('is to keep it on a stopped guest, which may have moved to another cluster', () => {
    assert.equal(
      adviceFor('stopped'),
      guestAlarmMessages.checkMigration({ guest: guestLabel(buildGuest(101)) }),
    );
  });

  it('is to remove it from a guest that still runs', () => {
    assert.match(adviceFor('running'), /qm unlock 101/);
  });
});
