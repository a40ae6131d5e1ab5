import assert from 'node:assert/strict';
import { createRandom } from '../../../../../src/simulator/world/random.ts';
import { rotation, sampleOf } from '../../../../support/testRun.ts';
import { type ReplayMode, replay } from '../../../../support/vmidSequences/replay.ts';
import { isUndecidable } from '../../../../support/vmidSequences/walk.ts';
import { type EventName, sequenceAt, variants } from '../../../../support/vmidSequences/world.ts';

const modes: readonly ReplayMode[] = ['watches', 'restarts', 'misses', 'newStore'];

describe('sequences of events under one VMID, with a whole aggregator', function () {
  this.timeout(60_000);

  /** What took a lost guest's backups on real hosts. */
  const clones: readonly (readonly EventName[])[] = [
    ['reinstall', 'clone'],
    ['reinstall', 'cloneLookalike'],
    ['delete', 'cloneLookalike'],
  ];
  for (const variant of sampleOf(variants.slice(0, 3), 3))
    for (const mode of ['watches', 'misses', 'newStore'] as const)
      for (const names of clones)
        it(`counts no backup for the clone in ${names} (${Object.values(variant)}, ${mode})`, async () => {
          const { usableCount, harmfulCount, hasAlarm, isExposed } = await replay(variant, mode, names);
          assert.deepEqual(
            { usableCount, harmfulCount, hasAlarm },
            { usableCount: 0, harmfulCount: 0, hasAlarm: isExposed },
          );
        });

  for (const variant of variants.slice(0, 2))
    for (const mode of ['watches', 'misses'] as const)
      it(`counts the backup after a reinstallation only if a surviving disk has a date (${Object.values(variant)}, ${mode})`, async () => {
        const { usableCount, harmfulCount, hasAlarm } = await replay(variant, mode, [
          'reinstall',
          'copyConfigBack',
        ]);
        const expected = {
          usableCount: Number(variant.datesDisks),
          harmfulCount: 0,
          hasAlarm: !variant.datesDisks,
        };
        assert.deepEqual({ usableCount, harmfulCount, hasAlarm }, expected);
      });

  for (const variant of variants.filter(({ uids }) => uids === 'fromStart'))
    for (const [names, count] of [
      [['reinstall', 'copyConfigBack'], 1],
      [['reinstall', 'cloneLookalike', 'reinstall', 'copyConfigBack'], 0],
      // Both are clones of one template, so they also have the same creation time.
      [['delete', 'cloneLookalike', 'reinstall', 'copyConfigBack'], 0],
      [['otherHostBacksUp', 'restoreNewest'], 1],
    ] as const)
      it(`counts ${count} backups by the uid after ${names} (${variant.kind})`, async () => {
        const { usableCount, countsOther, harmfulCount } = await replay(variant, 'newStore', names);
        assert.deepEqual([usableCount, countsOther, harmfulCount], [count, false, 0]);
      });

  it('keeps the backups from before an upgrade with their guest', async () => {
    const variant = variants.find(({ uids }) => uids === 'afterUpgrade') ?? assert.fail();
    const { usableCount, hasAlarm } = await replay(variant, 'restarts', ['upgrade', 'rename', 'backUp']);
    assert.deepEqual({ usableCount, hasAlarm }, { usableCount: 2, hasAlarm: false });
  });

  it('does not take an unnamed clone for the guest that an earlier restore gave new IDs', async () => {
    const variant =
      variants.find((each) => String(Object.values(each)) === 'lxc,false,false,OK') ?? assert.fail();
    const { usableCount } = await replay(variant, 'misses', [
      'restoreUnique',
      'loseInFailedRestore',
      'clone',
    ]);
    assert.equal(usableCount, 0);
  });

  const random = createRandom(rotation ?? 0);
  for (const variant of variants)
    for (const mode of modes)
      for (const length of rotation === null ? [2, 3, 4, 4, 5, 5, 5, 5] : sampleOf([4, 5], 2)) {
        const number = random.between(0, 2 ** 30);
        it(`follows sequence ${number} of ${length} events (${Object.values(variant)}, ${mode})`, async () => {
          let names = sequenceAt(variant, number, length);
          for (let next = number + 1; await isUndecidable(variant, names); next += 1)
            names = sequenceAt(variant, next, length);
          const result = await replay(variant, mode, names);
          const { countsOther, usableCount, ownCount, harmfulCount } = result;
          assert.ok(
            !countsOther && usableCount <= ownCount && harmfulCount === 0,
            JSON.stringify({ names, ...result }),
          );
        });
      }
});
