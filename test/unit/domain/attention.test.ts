import assert from 'node:assert/strict';
import type { Guest } from '../../../src/contract/model/guests/guest.ts';
import { testCopyTag } from '../../../src/contract/model/guests/testCopy.ts';
import { guestCoverageSchema } from '../../../src/contract/model/storage/backupCoverage.ts';
import { type Dismissal, listItems } from '../../../src/domain/attention/attentionItem.ts';
import { attentionMessages } from '../../../src/domain/attention/attentionMessages.ts';
import { type AttentionEvidence, findAttention } from '../../../src/domain/attention/findAttention.ts';
import { buildFleet, buildGuest, builtAtMs } from '../../support/fleetBuilders.ts';
import { openModel } from '../ui/support.ts';

const dayMs = 86_400_000;
const withBackup = (vmid: number, state: 'usable' | 'none' | 'unknown', fields: Partial<Guest> = {}) =>
  buildGuest(vmid, { backup: { state, reason: null }, ...fields });
const details = (vmid: number, fields: object = {}) =>
  guestCoverageSchema.parse({
    cluster: 'prod',
    vmid,
    state: 'ok',
    snapshots: [],
    excludedDisks: [],
    ...fields,
  });
const storage = (name: string, daysLeft: number | null) =>
  ({ cluster: 'prod', name, node: null, trend: 'growing', bytesPerDay: 1, daysLeft, reason: null }) as const;

async function check(guests: Guest[], evidence: Partial<AttentionEvidence>) {
  const { model } = openModel({ demo: { ...buildFleet('prod'), guests } });
  try {
    const entry = model.clusterEntry('cluster:demo.prod') ?? assert.fail();
    return findAttention(
      model,
      entry,
      { forecasts: [], coverage: [], updates: undefined, ...evidence },
      builtAtMs,
    );
  } finally {
    model.dispose();
  }
}

const listed = ({ items }: Awaited<ReturnType<typeof check>>, dismissals: Dismissal[] = []) =>
  listItems(
    items.map((item) => ({ ...item, cluster: 'prod' })),
    dismissals,
    builtAtMs,
  );

describe('what needs attention', () => {
  it('lists the storage that fills first, then guests without a backup, then the lesser items', async () => {
    const snapshots = [
      { name: 'old', takenAtMs: builtAtMs - 40 * dayMs },
      { name: 'pre-patch', takenAtMs: builtAtMs, removeAfter: '2020-01-01' },
    ];
    const result = await check(
      [withBackup(101, 'usable'), withBackup(102, 'none'), withBackup(900, 'none', { template: true })],
      {
        forecasts: [storage('late', 30), storage('far', 31), storage('soon', 3), storage('never', null)],
        coverage: [
          details(101, { snapshots, excludedDisks: [{ key: 'scsi1', volume: 'a:b' }] }),
          details(102),
          details(900),
        ],
      },
    );
    assert.deepEqual(
      listed(result).map(({ id, vmids }) => [id, ...vmids].join(' ')),
      [
        'storageFilling:soon',
        'storageFilling:late',
        'noBackup 102',
        'excludedDisks 101',
        'expiredSnapshots:pre-patch 101',
        'oldSnapshots 101',
      ],
    );
  });

  it('lists the copy of a test restore as a leftover, and expects no backup of it', async () => {
    const result = await check([withBackup(901, 'none', { tags: [testCopyTag] })], {});
    assert.deepEqual(
      listed(result).map(({ id, vmids }) => [id, ...vmids]),
      [['testCopies', 901]],
    );
  });

  it('says what it could not check', async () => {
    const forecasts = [{ ...storage('new', null), trend: 'tooLittleHistory' } as const];
    const { items, notChecked } = await check([withBackup(101, 'unknown')], { forecasts });
    assert.deepEqual(items, []);
    assert.deepEqual(notChecked, [
      attentionMessages.storagesNotChecked({ names: 'new' }),
      attentionMessages.backupsNotChecked({ count: 1 }),
      attentionMessages.toleranceNotChecked(),
      attentionMessages.rebootsNotChecked({ names: 'pve1, pve2, pve3', count: 3 }),
      attentionMessages.guestsNotChecked({ count: 1 }),
    ]);
  });

  it('keeps an item dismissed until it gets worse or the dismissal expires', async () => {
    const dismiss = (id: string, subjects: string[], untilMs = builtAtMs + 1): Dismissal => ({
      cluster: 'prod',
      id,
      subjects,
      by: 'mira',
      untilMs,
    });
    const isDismissed = async (vmids: number[], daysLeft: number, untilMs?: number) => {
      const result = await check(
        vmids.map((vmid) => withBackup(vmid, 'none')),
        { forecasts: [storage('ceph', daysLeft)] },
      );
      const dismissals = [
        dismiss('noBackup', ['101', '102'], untilMs),
        dismiss('storageFilling:ceph', [], untilMs),
      ];
      return listed(result, dismissals).flatMap(({ kind, dismissed }) => (dismissed === null ? [] : kind));
    };
    assert.deepEqual(await isDismissed([101], 8), ['storageFilling', 'noBackup']);
    assert.deepEqual(await isDismissed([101, 103], 7), []);
    assert.deepEqual(await isDismissed([101], 8, builtAtMs), []);
  });
});
