import assert from 'node:assert/strict';
import { fleetSnapshotSchema } from '../../../src/contract/model/fleet.ts';
import { freeBytesOf } from '../../../src/contract/model/storage/storageRisk.ts';
import { optionChoicesSchema } from '../../../src/contract/operate/optionChoices.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import { worldOf } from '../operations/proxmoxCallCases.ts';

describe('a storage whose file system reserves most of its unused space', () => {
  const availableBytes = 512 * 2 ** 20;
  let service: IntentService;
  before(async () => {
    service = await startIntentService();
    const { volumes } = worldOf(service, 'lab');
    (volumes.storage('nas') ?? assert.fail()).reservedBytes =
      volumes.freeBytes('pve1', 'nas') - availableBytes;
    await enableWrites(service);
  });
  after(() => service.stop());

  it('is offered with its available space', async () => {
    const { body } = await service.request(
      'mira',
      'GET',
      '/operate/clusters/lab/guests/150/choices/backup/storage',
    );
    const { choices } = parseResponse(optionChoicesSchema, body);
    assert.match(choices.find(({ value }) => value === 'nas')?.detail ?? '', /512 MiB/);
  });

  it('takes no new disk', async () => {
    const diffs = [
      {
        op: 'create',
        kind: 'qemu',
        payload: { vmid: 777, node: 'pve1', name: 'new', storage: 'nas', disk_gb: 8 },
      },
    ];
    const { body } = await service.request('mira', 'POST', '/intent/plan', { cluster: 'lab', diffs });
    assert.match(JSON.stringify(body), /"storage_full"/);
  });

  it('has almost no free space in the fleet', async () => {
    await service.request('mira', 'GET', '/fleet/alarms');
    const storage = await eventually(
      async () => {
        const { storages } = parseResponse(
          fleetSnapshotSchema,
          (await service.request('mira', 'GET', '/fleet')).body,
        );
        return storages.find(({ id }) => id === 'storage:lab/nas');
      },
      (found) => found?.reservedBytes !== undefined,
    );
    assert.ok(storage?.maxBytes);
    assert.ok((freeBytesOf(storage) ?? Number.NaN) < storage.maxBytes / 100);
  });
});
