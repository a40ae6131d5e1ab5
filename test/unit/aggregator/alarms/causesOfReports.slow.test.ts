import assert from 'node:assert/strict';
import { type FieldDescription, playFieldReport } from '../../../support/recordings/playFieldReport.ts';
import { itWith, referenceData } from '../../../support/referenceData.ts';

const folder = referenceData('findings/0.8.0/field/');
const it = itWith(folder);

/** Returns the cause and the remedies of each kind of alarm at the end of a report. A premature remedy has a `!`. */
async function play(name: string, vary?: (description: FieldDescription) => unknown) {
  let rows: Record<string, { cause: string | undefined; remedies: string[] }> = {};
  const { sent } = await playFieldReport(
    name,
    ({ alarms }) => {
      const all = alarms.all();
      rows = Object.fromEntries(
        all.map((alarm) => [
          alarm.kind,
          {
            cause: all.find(({ id }) => id === alarms.causeOf(alarm))?.kind,
            remedies: (alarm.remedies ?? []).map(
              ({ type, verb, vmids, command, advice }) =>
                `${verb ?? command?.split(' ')[type === 'command' ? 0 : 1]}${vmids.map((vmid) => ` ${vmid}`).join('')}${verb && advice ? '!' : ''}`,
            ),
          },
        ]),
      );
    },
    folder,
    vary,
  );
  return { rows, sent: sent.map(({ incident }) => incident.alarm) };
}

const addStep = (step: object) => (description: FieldDescription) =>
  Object.assign(description, { steps: [{ atS: 90, ...step }] });

describe('the causes and the first fixes of publicly reported failures', function () {
  this.timeout(60_000);

  it('files the guests of a full pool under it, and frees space before they start', async () => {
    const { rows, sent } = await play('pool-full');
    assert.deepEqual(rows.guestHalted, { cause: 'storageFull', remedies: ['free-space', 'resume 100!'] });
    assert.deepEqual(rows.guestStopped, { cause: 'storageFull', remedies: ['free-space', 'start 101!'] });
    assert.deepEqual(sent.map(({ kind }) => kind).sort(), ['guestHalted', 'guestStopped', 'storageFull']);
    assert.ok(sent.every((alarm) => !('explainedBy' in alarm)));
  });

  it('does not blame a critical pool that still has room', async () => {
    const { rows } = await play('pool-full', ({ storages }) =>
      Object.assign(storages.tank ?? {}, { usedBytes: 0.96 * 1_073_741_824_000 }),
    );
    assert.ok(rows.storageFull);
    assert.deepEqual(rows.guestStopped, { cause: undefined, remedies: ['start 101'] });
  });

  it('does not blame a full pool for a VM that has stopped', async () => {
    const { rows } = await play('pool-full', addStep({ guests: { 100: { status: 'stopped' } } }));
    assert.deepEqual([rows.guestStopped?.cause, 'storageFull' in rows], [undefined, true]);
  });

  it('keeps an alarm apart if one of its guests is on another storage, and starts only that guest', async () => {
    const { rows } = await play('pool-full', (description) => {
      description.storages.fast = { type: 'lvmthin', vgname: 'pve', thinpool: 'data' };
      Object.assign(description.guests, {
        102: { type: 'lxc', config: { rootfs: 'fast:vm-102-disk-0,size=8G' } },
      });
      addStep({ guests: { 101: { status: 'stopped' }, 102: { status: 'stopped' } } })(description);
    });
    assert.deepEqual(rows.guestStopped, { cause: undefined, remedies: ['start 102'] });
  });

  it('files a failed backup under its full storage', async () => {
    const { rows } = await play('backup-storage-full');
    assert.deepEqual(rows.backupFailed, { cause: 'storageFull', remedies: ['free-space', 'backup 100!'] });
  });

  it('unlocks a guest before its failed backup is repeated', async () => {
    const { rows } = await play('long-error', ({ guests }) =>
      Object.assign(guests[100] ?? {}, { lock: 'backup' }),
    );
    assert.deepEqual(rows.backupFailed?.remedies, ['pct', 'backup 100!']);
  });

  it('repeats a failed backup first if nothing speaks against it', async () => {
    const { rows } = await play('long-error');
    assert.deepEqual(rows.backupFailed, { cause: undefined, remedies: ['backup 100'] });
  });

  it('files missing backups under their lost mount', async () => {
    assert.equal((await play('mount-lost')).rows.backupMissing?.cause, 'storageNotMounted');
  });

  it('does not send the user to look for a storage error that it quotes', async () => {
    assert.deepEqual((await play('mount-killed')).rows.storageUnavailable?.remedies, ['mount', 'pvesm']);
  });

  it('files a storage under the stopped guest that serves it, and starts that guest first', async () => {
    const { rows } = await play(
      'nas-in-a-guest',
      addStep({
        guests: { 100: { status: 'stopped' } },
        storages: { tank: { inactiveOn: ['pve1', 'pve2', 'pve3'] } },
      }),
    );
    assert.deepEqual(
      [rows.storageUnavailable?.cause, rows.storageUnavailable?.remedies[0]],
      ['guestStopped', 'start 100'],
    );
  });
});
