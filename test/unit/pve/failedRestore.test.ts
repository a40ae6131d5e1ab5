import assert from 'node:assert/strict';
import { isCauseLine, judgeFailedRestore } from '../../../src/pve/commandFailure.ts';

const ending = [
  "temporary volume 'local:109/vm-109-disk-0.raw' successfully removed",
  'error before or during data restore, some or all disks were not completely restored. VM 109 state is NOT cleaned up.',
  "TASK ERROR: command 'set -o pipefail && zstd -q -d -c a.vma.zst | vma extract -v' failed: exit code 133",
];

describe('the log of a failed restore', () => {
  for (const [expected, ...lines] of [
    ['damaged', 'vma: restore failed - read short extent (72 bytes)'],
    ['damaged', 'vma: restore failed - detected missing cluster 512 for stream drive-ide0'],
    ['damaged', 'restore failed: Failed to parse chunk 0d12f983 - Data blob has wrong CRC checksum.'],
    [
      'damaged',
      'restore failed: reading file "/main/.chunks/0d12/0d12f983" failed: No such file or directory',
    ],
    [
      'damaged',
      "restore failed: unable to read fixed index 'drive-scsi0.img.fidx' - got unknown magic number",
    ],
    ['damaged', "Error: unable to read dynamic index 'root.pxar.didx' - got unexpected file size"],
    ['damaged', "restore failed: wrong size for file 'drive-scsi0.img.fidx' (34359738368 != 4194304)"],
    ['damaged', 'restore failed: detected chunk with wrong length (4194304 != 512)'],
    ['damaged', 'Error: unable to parse raw blob - wrong magic'],
    ['damaged', 'Error: unable to parse backup manifest json - expected value at line 1 column 1'],
    ['doubtful', "restore failed: unable to read fixed index 'a.img.fidx' - Input/output error (os error 5)"],
    ['doubtful', 'restore failed: error 17'],
    [null, 'vma: restore failed - blk_pwrite to drive-ide0 failed (-28)'],
    [null, 'tar: ./usr/bin/checksum: Cannot write: No space left on device'],
    [null, 'Error: missing key - manifest was created with key f8:ba:15:3d:f4:3d:d9:89'],
    [null, 'restore failed: connection reset', 'unexpected end of file'],
    [null, '/bin/bash: line 1: 11289 Killed zstd', 'vma: restore failed - short vma extent (1 < 2)'],
  ] as const)
    it(`leaves the backup ${expected ?? 'as it was'} after "${lines[0]}"`, () => {
      assert.equal(judgeFailedRestore([...lines, ...ending]), expected);
    });

  it('says nothing about a backup that was never read', () => {
    assert.equal(judgeFailedRestore(["TASK ERROR: storage 'shared' does not exist"]), null);
  });

  it('has no cause in the lines that follow every failure', () => {
    assert.deepEqual(ending.filter(isCauseLine), []);
  });
});
