import assert from 'node:assert/strict';
import {
  ForbiddenChangeError,
  sendChange,
} from '../../../../src/aggregator/changes/execution/guestCalls/sendChange.ts';
import type { ClusterApi } from '../../../../src/aggregator/changes/facts/clusterAccess.ts';

describe("the removal of a clone's cloud-init drive", () => {
  const own = 'nas:140/vm-140-cloudinit.qcow2,media=cdrom';
  const api = { write: async () => 'sent' } as unknown as ClusterApi;
  const send = (ide2: string, params: Record<string, string> = { delete: 'ide2', digest: 'abc' }) =>
    sendChange(api, {
      method: 'PUT',
      path: '/nodes/pve1/qemu/140/config',
      params,
      existingConfig: { ide2 },
      completes: 'cloudInitDrive',
    });

  it('is sent only for that drive alone, with a digest', async () => {
    assert.equal(await send(own), 'sent');
    await assert.rejects(send('local-zfs:vm-140-disk-0,size=8G'), ForbiddenChangeError);
    await assert.rejects(send('local-zfs:vm-9000-cloudinit,media=cdrom'), ForbiddenChangeError);
    await assert.rejects(send(own, { delete: 'ide2' }), ForbiddenChangeError);
    await assert.rejects(send(own, { delete: 'ide2,scsi0', digest: 'abc' }), ForbiddenChangeError);
  });
});
