import assert from 'node:assert/strict';
import { NetBoxRejectionError } from '../../../../src/aggregator/netbox/netboxClient.ts';
import { BatchWriter, type Body } from '../../../../src/aggregator/netbox/write/batchWriter.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

describe('batches for NetBox', () => {
  /** Writes VMs of alternating types, and returns the batches. */
  async function write(onFirstRequest?: (clock: FakeClock) => Promise<void>) {
    const clock = new FakeClock();
    const batches: (readonly Body[])[] = [];
    const send = async (_method: string, _path: string, objects: readonly object[]) => {
      if (batches.push(objects as readonly Body[]) === 1) await onFirstRequest?.(clock);
      return objects;
    };
    const vms = Array.from({ length: 400 }, (_, index) => ({
      id: index + 1,
      virtual_machine_type: 1 + (index % 2),
    }));
    const results = await new BatchWriter({ send, maxConcurrency: 1 }, clock).send('POST', '/vms/', vms);
    assert.deepEqual(
      results,
      vms.map(({ id }) => id),
    );
    return batches;
  }

  it('lock the types of VMs in one order', async () => {
    const types = (await write()).flat().map((vm) => vm.virtual_machine_type);
    assert.deepEqual(types, types.toSorted());
  });

  it('keep their size after a slow failure', async () => {
    const batches = await write(async (clock) => {
      await clock.advance(40_000);
      throw new NetBoxRejectionError(500, null);
    });
    assert.deepEqual(
      batches.map(({ length }) => length),
      [100, 50, 50, 100, 100, 100],
    );
  });

  it('shrink after a slow request, and grow again', async () => {
    const batches = await write((clock) => clock.advance(40_000));
    assert.deepEqual(
      batches.map(({ length }) => length),
      [100, 25, 50, 100, 100, 25],
    );
  });
});
