import assert from 'node:assert/strict';
import { guestBackupJobSchema } from '../../../../src/contract/model/storage/backupCoverage.ts';
import { backupStatusSchema } from '../../../../src/contract/model/storage/backupStatus.ts';
import { jobButtons } from '../../../../src/ui/backups/jobButtons.ts';
import { buildCluster } from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

describe("the buttons below a cluster's backup jobs", () => {
  it('back up exactly the guests of an enabled job with its storage and mode, and enable a disabled job', () => {
    const backups = backupStatusSchema.parse({
      jobs: [
        { id: 'nightly', state: 'ok', storage: 'pbs', mode: 'stop', guestCount: 2 },
        { id: 'partlyLoaded', state: 'ok', storage: 'nas', guestCount: 2 },
        { id: 'weekly', state: 'disabled', storage: 'nas', uncoveredVmids: [] },
        { id: 'empty', state: 'notRun', storage: 'nas' },
      ],
    });
    const { model } = openModel({ c0: { clusters: [buildCluster('prod', { backups })] } });
    const entry = model.clusterEntry('cluster:c0.prod') ?? assert.fail('no cluster');
    const guest = (vmid: number, ...ids: string[]) => ({
      vmid,
      jobs: ids.map((id) => guestBackupJobSchema.parse({ id, state: 'ok' })),
    });
    const guests = [guest(100, 'nightly'), guest(101, 'nightly', 'weekly'), guest(102, 'partlyLoaded')];
    const idsOf = (...vmids: number[]) => vmids.map((vmid) => model.guestId(entry.id, vmid));
    assert.deepEqual(jobButtons(model, entry, guests), []);
    model.setPermissions('c0', {
      connectionName: 'c0',
      clusterNameOf: String,
      supportsChanges: true,
      me: {
        permissions: [],
        writes_enabled: true,
        writable_clusters: [],
        guarded_actions: ['delete_volumes'],
      },
    });
    assert.deepEqual(
      jobButtons(model, entry, guests).map(({ action }) => action),
      [
        {
          kind: 'operate',
          operation: 'backup',
          ids: idsOf(100, 101),
          options: { job: 'nightly', storage: 'pbs', mode: 'stop', at_limit: 'exceed' },
        },
        { kind: 'operate', operation: 'enable_backup_job', ids: idsOf(101), options: { job: 'weekly' } },
      ],
    );
  });
});
