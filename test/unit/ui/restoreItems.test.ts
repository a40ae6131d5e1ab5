import assert from 'node:assert/strict';
import { requestBackupSchema } from '../../../src/contract/intent/approvalRequest.ts';
import { planFindingSchema } from '../../../src/contract/intent/plan.ts';
import { listedBackupSchema } from '../../../src/contract/operate/restore.ts';
import { overwriteWarning } from '../../../src/ui/changes/restoreImpact.ts';
import { restoreImpactMessages } from '../../../src/ui/changes/restoreRequestMessages.ts';
import { findingNotice } from '../../../src/ui/flows/forms/intentPlan.ts';
import { backupRows } from '../../../src/ui/restore/backupItems.ts';
import { restoreViewMessages } from '../../../src/ui/restore/restoreViewMessages.ts';

const backupOf = (vmid: number, fields: object = {}) =>
  listedBackupSchema.parse({
    volume: `nas:backup/${vmid}`,
    storage: 'nas',
    kind: 'qemu',
    vmid,
    taken_at: 0,
    ...fields,
  });

describe('the lists of Restore Backup', () => {
  it('mark deleted guests, keep notes as text, and end with the reasons why backups may be missing', () => {
    const backups = [backupOf(200, { notes: '$(bug)' }), backupOf(100)];
    const list = { backups, omitted: 2, problems: [{ code: 'backups_hidden', message: 'Hidden.' }] };
    const rows = backupRows(list, (vmid) => (vmid === 100 ? { kind: 'qemu', name: 'web' } : undefined), 0);
    assert.deepEqual(
      rows.map(({ value }) => value),
      [{ backup: backups[1] }, { backup: backups[0] }, 'older', { problem: 'Hidden.' }],
    );
    assert.deepEqual(
      rows.slice(0, 2).map(({ description }) => description?.includes(restoreViewMessages.deletedGuest())),
      [false, true],
    );
    assert.ok(rows[1]?.detail?.endsWith('\\$(bug)'));
  });

  it('block a restore whose finding has an unknown verdict', () => {
    const toneOf = (verdict: string) =>
      findingNotice(planFindingSchema.parse({ code: 'c', verdict, message: 'M.' }), undefined).tone;
    assert.deepEqual(['permitted', 'warning', 'blocked', 'newer'].map(toneOf), [
      'neutral',
      'warn',
      'fail',
      'fail',
    ]);
  });
});

describe('the warning of a request to overwrite a guest', () => {
  it('starts with a backup of another guest, and says that the disks are deleted first', () => {
    const backup = requestBackupSchema.parse({
      volume: 'v',
      taken_at: 0,
      guest_name: 'old',
      is_from_different_guest: true,
    });
    assert.equal(
      overwriteWarning(backup, 3 * 3_600_000),
      [
        restoreImpactMessages.otherNamedGuest({ name: 'old' }),
        restoreImpactMessages.loss({ age: '3h' }),
        restoreImpactMessages.deletesFirst(),
      ].join(' '),
    );
  });
});
