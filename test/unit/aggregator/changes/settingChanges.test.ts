import assert from 'node:assert/strict';
import { settingChanges } from '../../../../src/aggregator/changes/workflows/approvals/actions/settingChanges.ts';

describe('the settings that a rollback or an overwrite brings back', () => {
  it('are an outage if the guest loses a disk or a network, but not for another option', () => {
    const nic = (options: string) => `virtio=BC:24:11:00:00:01,bridge=vmbr0,${options}`;
    const current = {
      net0: nic('tag=20'),
      net1: nic('tag=1'),
      net2: nic('rate=5'),
      scsi1: 'nas:vm-1-disk-1,size=1G',
    };
    const restored = { net0: nic('tag=10'), net2: nic('rate=9') };
    assert.deepEqual(
      settingChanges(current, restored).map(({ finding }) => finding?.rank),
      ['outage', 'outage', 'information', 'outage'],
    );
  });
});
