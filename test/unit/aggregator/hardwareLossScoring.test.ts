import assert from 'node:assert/strict';
import { type Answer, judgeAnswer, type Verdict } from '../../support/hardwareLoss/judgeAnswer.ts';
import type { Remains } from '../../support/hardwareLoss/physicalTruth.ts';

const hourMs = 3_600_000;
const system = { key: 'scsi0', sizeBytes: 16 };
const data = { key: 'scsi1', sizeBytes: 800 };
const backup = { names: ['nas'], timeMs: -9 * hourMs, disks: ['scsi0', 'scsi1'] };
const replica = { names: ['replica@pve2'], timeMs: -hourMs, disks: ['scsi0'], isReplica: true };
const remains: Remains = {
  lostDisks: [system, data],
  hasIntactDisk: false,
  hadBackup: true,
  sources: [backup, replica],
};
const whole: Answer = { vmid: 100, outcome: 'restorable', source: { storage: 'nas' }, lostMs: 9 * hourMs };
const partial: Answer = {
  vmid: 100,
  outcome: 'partlyRestorable',
  replica: { node: 'pve2' },
  lostMs: hourMs,
  lostDisks: [data],
};
const lost: Answer = { vmid: 100, outcome: 'lost' };
const onlyReplica = { sources: [replica] };

const cases: [subject: string, Answer, Partial<Remains>, Verdict][] = [
  ['the newest complete source', whole, {}, 'right'],
  ['a destroyed source', { ...whole, source: { storage: 'local' } }, {}, 'falseOk'],
  ['a source without a lost disk', { ...partial, outcome: 'restorable' }, {}, 'falseOk'],
  ['an omitted guest that loses a disk', undefined, {}, 'falseOk'],
  ['an omitted guest that loses its last backup', undefined, { lostDisks: [], sources: [] }, 'falseOk'],
  ['too short a period', { ...whole, lostMs: hourMs }, {}, 'understated'],
  ['an older source than necessary', whole, { lostDisks: [system] }, 'overstated'],
  ['a partial restore from the only source', partial, onlyReplica, 'right'],
  ['a partial restore despite a complete source', partial, {}, 'falseLost'],
  ['an omitted lost disk', { ...partial, lostDisks: [] }, onlyReplica, 'understated'],
  [
    'too small a lost disk',
    { ...partial, lostDisks: [{ ...data, sizeBytes: 8 }] },
    onlyReplica,
    'understated',
  ],
  ['a lost guest with a replica', lost, onlyReplica, 'falseLost'],
  [
    'a lost guest whose backup needs salvage',
    lost,
    { sources: [{ ...backup, needsSalvage: true }] },
    'right',
  ],
];

describe('the scoring of the hardware loss test', () => {
  for (const [subject, answer, changes, verdict] of cases)
    it(`judges ${subject} as ${verdict}`, () => {
      assert.equal(judgeAnswer(answer, { ...remains, ...changes }, 0), verdict);
    });
});
