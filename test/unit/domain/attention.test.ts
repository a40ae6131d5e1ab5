import assert from 'node:assert/strict';
import type { Dismissal } from '../../../src/contract/model/alarms/acknowledgement.ts';
import type { Guest } from '../../../src/contract/model/guests/guest.ts';
import { testCopyTag } from '../../../src/contract/model/guests/testCopy.ts';
import { guestCoverageSchema } from '../../../src/contract/model/storage/backupCoverage.ts';
import { narrowAdvisory } from '../../../src/domain/alarms/advisories/advisoryAlarms.ts';
import { advisoryMessages } from '../../../src/domain/alarms/advisories/advisoryMessages.ts';
import {
  attentionItems,
  describeGaps,
  listItems,
} from '../../../src/domain/alarms/advisories/attentionItems.ts';
import { type AdvisoryEvidence, checkEvidence } from '../../../src/domain/alarms/advisories/checkEvidence.ts';
import { buildFleet, buildGuest, builtAtMs } from '../../support/fleetBuilders.ts';
import { vmLabel } from '../../support/guestLabels.ts';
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

async function check(guests: Guest[], evidence: Partial<AdvisoryEvidence>) {
  const { model } = openModel({ demo: { ...buildFleet('prod'), guests } });
  const entry = model.clusterEntry('cluster:demo.prod') ?? assert.fail();
  const result = checkEvidence(
    model,
    entry,
    { forecasts: [], coverage: [], updates: undefined, ...evidence },
    builtAtMs,
  );
  model.setAdvisoryChecks(entry.id, { ...result, isLoading: false });
  return { model, entry };
}

const listed = ({ model, entry }: Awaited<ReturnType<typeof check>>, dismissals: Dismissal[] = []) =>
  listItems(attentionItems(model, entry, dismissals, builtAtMs));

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

  it("names and fixes only one guest on that guest's page", async () => {
    const excludedDisks = [{ key: 'scsi1', volume: 'a:b' }];
    const { model } = await check([withBackup(101, 'usable'), withBackup(102, 'usable')], {
      coverage: [details(101, { excludedDisks }), details(102, { excludedDisks })],
    });
    const alarm = model.alarms.all().find(({ kind }) => kind === 'excludedDisks') ?? assert.fail();
    const narrowed = narrowAdvisory(model, alarm, 'guest:demo.prod/102') ?? assert.fail();
    assert.deepEqual(narrowed.params, { guests: vmLabel(102, 'guest-102'), count: 1 });
    assert.equal(narrowed.advisory?.detail, null);
    assert.partialDeepStrictEqual(narrowed.actions[0]?.action, { ids: ['guest:demo.prod/102'] });
    assert.equal(narrowAdvisory(model, alarm, 'node:demo.prod/pve1'), undefined);
  });

  it('says what it could not check', async () => {
    const forecasts = [{ ...storage('new', null), trend: 'tooLittleHistory' } as const];
    const result = await check([withBackup(101, 'unknown')], { forecasts });
    assert.deepEqual(listed(result), []);
    assert.deepEqual(
      describeGaps(result.model, [result.entry]).notChecked.map(({ reason }) => reason),
      [
        advisoryMessages.backupsNotChecked({ count: 1 }),
        advisoryMessages.toleranceNotChecked(),
        advisoryMessages.storagesNotChecked({ names: 'new' }),
        advisoryMessages.rebootsNotChecked({ names: 'pve1, pve2, pve3', count: 3 }),
        advisoryMessages.guestsNotChecked({ count: 1 }),
      ],
    );
  });

  it('keeps an item dismissed until it gets worse or the dismissal expires', async () => {
    const dismiss = (id: string, subjects: string[], untilMs = builtAtMs + 1): Dismissal => ({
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
