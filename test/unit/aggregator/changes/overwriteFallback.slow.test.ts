import assert from 'node:assert/strict';
import type { Finding } from '../../../../src/contract/operate/finding.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { watchSite } from '../../../support/recovery/recover.ts';

const gib = 1024 ** 3;

describe('the backup that precedes an overwrite from a Backup Server', function () {
  this.timeout(60_000);
  let site: Site;
  afterEach(() => site.dispose());

  for (const [freeBytes, code] of [
    [500 * gib, 'overwrite.backsUpFirst'],
    [2 * gib, 'overwrite.unproven'],
  ] as const)
    it(`is ${code === 'overwrite.unproven' ? 'not made without room' : 'made'} on another storage`, async () => {
      site = new Site({ nodes: 1, guests: 2, storage: 'local-lvm' });
      for (const key of site.config.apiKeys ?? []) key.permissions?.push('intent_delete_vm');
      Object.assign(site.storage('local'), { totalBytes: 900 * gib });
      for (const [name, bytes] of [
        ['local', freeBytes],
        ['local-lvm', gib],
      ] as const) {
        const { usedBytes, totalBytes } = site.storage(name);
        for (const key of usedBytes.keys()) usedBytes.set(key, totalBytes - bytes);
      }
      await site.operatorApi.write('POST', '/nodes/sim-n01/vzdump', { vmid: 100, storage: 'pbs', remove: 0 });
      await watchSite(site);
      const backup = site.actualState.volumes
        .listByStorage('', 'pbs')
        .findLast(({ vmid }) => vmid === 100)?.volid;
      const request = { action: 'restore', backup, vmid: 100, node: 'sim-n01', kind: 'qemu', cluster: 'sim' };
      const { id } = await site.request<{ id: number }>('POST', '/intent/deletion-requests', request);
      const { ranked_findings: findings } = await site.request<{ ranked_findings: Finding[] }>(
        'GET',
        `/intent/deletion-requests/${id}/comparison`,
      );
      const finding = findings.find((each) => each.code === code) ?? assert.fail(JSON.stringify(findings));
      assert.notEqual(finding.params?.storage, 'pbs');
    });
});
