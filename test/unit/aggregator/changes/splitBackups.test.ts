import assert from 'node:assert/strict';
import {
  maxReadsPerVmid,
  splitBackups,
} from '../../../../src/aggregator/changes/facts/backupOwners/splitBackups.ts';
import type { ListedBackup } from '../../../../src/contract/operate/restore.ts';

/** Splits daily backups. Each letter is a guest, newest first, and `?` is unreadable. */
async function split(history: string, { vmidCount = 10, isThorough = false, hasNotes = false } = {}) {
  const backups = [...history].map(
    (guest, index): ListedBackup => ({
      volume: `${guest}${index}`,
      storage: 'nas',
      node: null,
      vmid: 100,
      kind: 'lxc',
      taken_at: (100 - index) * 86_400,
      size_bytes: 1_000,
      notes: hasNotes ? guest : null,
      verification: null,
      verdict: 'usable',
    }),
  );
  let reads = 0;
  const series = await splitBackups(backups, {
    maxReads: maxReadsPerVmid(vmidCount),
    isThorough,
    async identityIn({ volume: [name = ''] }) {
      reads += 1;
      return name === '?' ? null : { name, uuid: null, createdAtSeconds: null, macs: [name] };
    },
  });
  return { reads, newest: series.map((guest) => guest.backups[0]?.volume) };
}

describe('splitting the backups of a VMID', () => {
  it('reads three of the 30 backups of one guest', async () => {
    assert.deepEqual(await split('a'.repeat(30)), { reads: 3, newest: ['a0'] });
  });

  it('finds the last backup of an earlier guest within the limit for 1,000 guests', async () => {
    for (let count = 1; count < 30; count += 1) {
      const result = await split('a'.repeat(count).padEnd(30, 'b'), { vmidCount: 1_000 });
      assert.deepEqual(result, { reads: 10, newest: ['a0', `b${count}`] });
    }
  });

  it('finds the newest backups of guests that take turns', async () => {
    assert.deepEqual((await split('aabaaaaaacaaaab')).newest, ['a0', 'b2', 'c9']);
  });

  it('finds a guest between the samples by its notes, or by a thorough search', async () => {
    for (const options of [{ hasNotes: true }, { isThorough: true }])
      assert.deepEqual((await split('aaaabaaa', options)).newest, ['a0', 'b4']);
  });

  it('looks past unreadable backups, and keeps them listed', async () => {
    assert.deepEqual((await split('?aabb?')).newest, ['?0', 'b3']);
    assert.deepEqual((await split('???')).newest, ['?0']);
  });
});
