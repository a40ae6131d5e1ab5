import assert from 'node:assert/strict';
import { intendedMark } from '../../../../src/contract/model/alarms/intendedAdvisory.ts';
import { removeGuest } from '../../../../src/simulator/world/guestLifecycle.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import {
  deleteBackups,
  deleteStorage,
  runBackups,
  setBackupJob,
  setReachable,
} from '../../../support/alarmLifecycle/steps.ts';

describe('an alarm whose subject is no longer checked', function () {
  this.timeout(120_000);
  let site: Site;
  beforeEach(async () => {
    site = new Site({ nodes: 1, guests: 3, storage: 'local-zfs' });
    await site.start();
    await site.run(140_000);
  });
  afterEach(() => site.dispose());

  const guestPath = '/nodes/sim-n01/qemu/100';
  async function reasonsFor(kind: string): Promise<unknown[]> {
    await site.run(300_000);
    return site.sent.flatMap(({ change, incident, uncheckedBecause, harm }) =>
      change === 'resolved' && incident.alarm.kind === kind
        ? (uncheckedBecause ?? (harm ? 'harm' : 'repaired'))
        : [],
    );
  }

  for (const isRepaired of [false, true]) {
    it(`ends ${isRepaired ? 'with an all-clear once the image is ejected' : 'without one once its guest is stopped'}`, async () => {
      await site.operatorApi.write('PUT', `${guestPath}/config`, { onboot: 0 });
      site.guest(100).config.set('ide2', 'local:iso/gone.iso,media=cdrom');
      await site.refresh();
      await site.run(900_000);
      if (isRepaired)
        await site.operatorApi.write('PUT', `${guestPath}/config`, { ide2: 'none,media=cdrom' });
      else await site.operatorApi.write('POST', `${guestPath}/status/stop`, {});
      assert.deepEqual(await reasonsFor('guestCannotStart'), [isRepaired ? 'repaired' : 'stopped']);
    });
  }

  it('ends without an all-clear once its storage is removed', async () => {
    await perform(site, [setReachable('local-zfs', false)]);
    await site.run(600_000);
    await perform(site, [deleteStorage('local-zfs')]);
    assert.deepEqual(await reasonsFor('storageUnavailable'), ['removed']);
  });

  for (const [fate, reason] of [
    ['is marked as intended', 'intended'],
    ['loses its guest', 'harm'],
    ['is repaired', 'repaired'],
  ] as const)
    it(`ends as ${reason} if an advisory ${fate}`, async () => {
      await perform(site, [setBackupJob({ excludedVmids: [101] }), deleteBackups(101)]);
      await site.refresh();
      await site.run(900_000);
      const mark = intendedMark({ kind: 'noBackup', vmid: 101 });
      if (reason === 'intended') await site.request('POST', '/fleet/clusters/sim/intentionally-off', mark);
      else if (reason === 'harm') removeGuest(site.actualState, site.guest(101));
      else await perform(site, [setBackupJob({ excludedVmids: [] }), runBackups()]);
      assert.deepEqual(await reasonsFor('noBackup'), [reason]);
    });
});
