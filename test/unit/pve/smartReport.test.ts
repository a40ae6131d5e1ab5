import assert from 'node:assert/strict';
import { findDefect, parseSmartReport } from '../../../src/pve/smartReport.ts';
import { lifeLeftOf } from '../../../src/pve/ssdWear.ts';

const attribute = (name: string, value: number, raw: number | string, threshold = 0) => ({
  name,
  value,
  raw: String(raw),
  threshold,
});

describe('the wear of a SATA SSD', () => {
  const erased = (count: number) => attribute('Average_Erase_Count', 100, count);
  for (const [title, attributes, expected] of [
    ['counts down', [attribute('Wear_Leveling_Count', 4, 1448)], 4],
    ['counts up on a new disk', [attribute('SSD_Life_Left', 2, 98), erased(20)], 98],
    ['has the same figures on a heavily used disk', [attribute('SSD_Life_Left', 2, 98), erased(980)], 2],
    ['could count either way', [attribute('SSD_Life_Left', 2, 98)], null],
    ['counts down to a threshold', [attribute('Percent_Lifetime_Remain', 2, 98, 1)], 2],
    ['is negative in both values', [attribute('Percent_Lifetime_Remain', 247, 2 ** 32 - 9)], 0],
    ['is negative in a 48-bit field', [attribute('SSD_Life_Left', 200, 2 ** 48 - 56)], 0],
    ['starts at 200', [attribute('Media_Wearout_Indicator', 200, 0)], null],
    ['has wrapped around', [attribute('Percent_Lifetime_Remain', 249, 107, 1)], 0],
    ['is not a percentage', [attribute('Wear_Leveling_Count', 188, 734463525119, 100)], null],
    ['is an unrelated counter', [attribute('Media_Wearout_Indicator', 0, 2473)], null],
    ['is packed into the raw value', [attribute('Media_Wearout_Indicator', 1, '0x011700280117')], 99],
    ['changes only its raw value', [attribute('Remaining_Lifetime_Perc', 100, 4), erased(2900)], 4],
    ['is zero on a new disk', [attribute('SSD_Life_Left', 0, 0), erased(30)], null],
  ] as const)
    it(`is ${expected === null ? 'unknown' : `${expected}% left`} if its attribute ${title}`, () => {
      assert.equal(lifeLeftOf({ wearout: attributes[0].value, size: null }, attributes), expected);
    });
});

describe('the defects of a disk', () => {
  it('are unknown if smartctl returned no data', () => {
    for (const type of [undefined, 'ata', 'text'])
      assert.equal(parseSmartReport({ health: 'PASSED', type }), null);
  });

  for (const [title, row, isHardDisk, kind] of [
    [
      'many reallocated sectors of a hard disk',
      attribute('Reallocated_Sector_Ct', 100, 1200),
      true,
      'reallocatedSectors',
    ],
    ['a few reallocated sectors', attribute('Reallocated_Sector_Ct', 100, 8), true, undefined],
    ['one retired block of an SSD', attribute('Reallocated_Sector_Ct', 100, 4096), false, undefined],
    [
      'an SSD that is low on spare blocks',
      attribute('Reallocated_Sector_Ct', 32, 775),
      false,
      'reallocatedSectors',
    ],
    ['an impossible count', attribute('Current_Pending_Sector', 100, 1684300900), false, undefined],
  ] as const)
    it(`${kind === undefined ? 'exclude' : 'include'} ${title}`, () => {
      assert.equal(findDefect({ type: 'ata', text: null, attributes: [row] }, isHardDisk)?.kind, kind);
    });

  for (const [title, other, rating, kind] of [
    ['the sectors of a hard disk behind USB', attribute('Seek_Error_Rate', 80, 0), 98, 'reallocatedSectors'],
    [
      'failed reads of an SSD that is losing blocks',
      attribute('Uncorrectable_Error_Cnt', 99, 1500),
      90,
      'mediaErrors',
    ],
    [
      'failed reads that the rating does not confirm',
      attribute('Uncorrectable_Error_Cnt', 99, 1500),
      100,
      undefined,
    ],
  ] as const)
    it(`${kind === undefined ? 'exclude' : 'include'} ${title}`, () => {
      const attributes = [attribute('Reallocated_Sector_Ct', rating, 105), other];
      assert.equal(findDefect({ type: 'ata', text: null, attributes }, false)?.kind, kind);
    });

  it('include repeated media errors of an NVMe disk', () => {
    const defectOf = (count: string) =>
      findDefect(
        {
          type: 'text',
          text: `Media and Data Integrity Errors:    ${count}\nError Information Log Entries: 77\n`,
        },
        false,
      );
    assert.deepEqual(defectOf('1,878'), { kind: 'mediaErrors', count: 1878 });
    assert.equal(defectOf('1'), null);
  });
});
