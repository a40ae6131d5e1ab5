import assert from 'node:assert/strict';
import { confirmationMessages as messages } from '../../../../src/aggregator/changes/workflows/approvals/confirmations/confirmationMessages.ts';
import { guestRecoveryMessages } from '../../../../src/aggregator/changes/workflows/recovery/guestRecoveryMessages.ts';
import { guestLabel } from '../../../../src/contract/guestName.ts';
import type { ApprovalRequest } from '../../../../src/contract/intent/approvalRequest.ts';
import type { ConfirmationPreview } from '../../../../src/contract/intent/guestConfirmation.ts';
import type { FleetAlarm } from '../../../../src/contract/model/alarms/fleetAlarm.ts';
import type { FleetBackups } from '../../../../src/contract/model/storage/backupCoverage.ts';
import { confirmGuestMessages } from '../../../../src/domain/alarms/rules/confirmGuestMessages.ts';
import { backupVerdictMessages } from '../../../../src/domain/states/backupVerdictMessages.ts';
import { targetOf } from '../../../../src/ui/flows/approvals/requestExecution.ts';
import { executeDeletion, requestsPath, startDeletion } from '../../../support/alarmLifecycle/freeSpace.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { previewRetention } from '../../../support/alarmLifecycle/retention.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { dayMs, hourMs } from '../../../support/alarmLifecycle/steps.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { planFor, watchSite } from '../../../support/recovery/recover.ts';
import { revoke } from '../../../support/refusals/withholdings.ts';

describe('the confirmation of a guest', () => {
  const vmid = 300;
  const body = { cluster: 'sim', vmid };
  const path = '/intent/guest-confirmations';
  let site: Site;
  let admin: ReturnType<typeof guestLives>;
  afterEach(() => site.dispose());

  /** ZFS reports no time for a disk, so nothing can prove that a guest has survived. */
  async function open(kind: 'qemu' | 'lxc', backupCount = 2): Promise<void> {
    site = new Site({ nodes: 1, guests: 0, storage: 'local-zfs' });
    admin = guestLives(site, site, 'local-zfs');
    await admin.create(kind, vmid, 'wiki');
    for (let count = 0; count < backupCount; count += 1) await admin.backUp(vmid);
    site.actualState.backupJobs = [
      { id: 'all', storage: 'pbs', nextRunMs: site.clock.now() + dayMs, retention: 'keep-last=2' },
    ];
  }
  async function look() {
    await site.run(70_000);
    const { guests } = await site.request<FleetBackups>('GET', '/fleet/backups');
    return guests.find((row) => row.vmid === vmid);
  }
  async function watch(): Promise<void> {
    await watchSite(site);
    await look();
  }
  /** Removes the guest without a task, and returns a function that copies it back by hand. */
  async function lose(): Promise<() => Promise<void>> {
    const state = site.actualState;
    const guest = site.guest(vmid);
    const disks = state.volumes.listByGuest(vmid).filter(({ backup }) => !backup);
    admin.lose(vmid);
    await look();
    await look();
    return async () => {
      for (const disk of disks) state.volumes.put(disk);
      state.guests.set(vmid, guest);
      state.store.guestNodes.set(vmid, site.node(0).name);
      state.revision += 1;
      await look();
      await look();
    };
  }
  const loseAndCopyBack = async () => (await lose())();
  async function openCopiedBack(kind: 'qemu' | 'lxc' = 'qemu', backupCount = 2): Promise<void> {
    await open(kind, backupCount);
    await watch();
    await loseAndCopyBack();
  }
  const backups = () => site.actualState.volumes.listByStorage('', 'pbs');
  const usableCount = async () => (await look())?.copies?.[0]?.usableCount;
  const preview = () => site.request<ConfirmationPreview>('POST', `${path}/preview`, body);
  const refusalOf = async (reply: ReturnType<Site['send']>) => JSON.parse((await reply).body).reason;
  async function approve(): Promise<ApprovalRequest> {
    await site.request('PATCH', '/intent/settings', {
      intent_apply_authorization_self_approve_allowed: true,
    });
    const request = await site.request<ApprovalRequest>('POST', `${requestsPath}/guest-confirmation`, body);
    return site.request('POST', `${requestsPath}/${request.id}/approve`, targetOf(request));
  }
  async function confirmByRequest(): Promise<void> {
    const { state, error } = await executeDeletion(site, await approve());
    assert.equal(state, 'succeeded', error ?? '');
  }
  /** Returns the commands of the remedies of both alarms, by kind. */
  async function remedies(): Promise<Record<string, string[]>> {
    const { alarms } = await site.request<{ alarms: FleetAlarm[] }>('GET', '/fleet/alarms');
    return Object.fromEntries(
      alarms
        .filter(({ kind }) => kind === 'backupsExposed' || kind === 'guestsLost')
        .map(({ kind, remedies = [] }) => [
          kind,
          remedies.map(({ command }) => command?.split(' ')[1] ?? ''),
        ]),
    );
  }
  const retentionBlocker = async () =>
    (await previewRetention(site, { job: 'all', retention: 'keep-last=1' })).blocker;
  async function journal(): Promise<string[]> {
    const { entries } = await site.request<{ entries: { action: string }[] }>('GET', '/audit');
    return entries.map(({ action }) => action);
  }

  for (const kind of ['qemu', 'lxc'] as const)
    it(`ends every doubt about a ${kind} guest that was copied back, also after a restart`, async () => {
      await openCopiedBack(kind);
      const advice = confirmGuestMessages.advice({ vmid });
      const { backup } = (await look()) ?? assert.fail();
      assert.equal(backup?.state, 'unknown');
      assert.ok(backup?.reason?.endsWith(backupVerdictMessages.unprovenNextStep()));
      assert.deepEqual(await remedies(), {
        guestsLost: ['recover', 'dismiss-lost', 'confirm-guest'],
        backupsExposed: ['protect-backups', 'protect-backups', 'confirm-guest'],
      });
      const blocker = await retentionBlocker();
      assert.equal(blocker?.code, 'other_guest_backups');
      assert.ok(blocker.message.includes(advice));
      const recovery = await planFor(site, { source: 'sim', target: 'sim' });
      assert.ok(
        recovery.ranked_findings?.some(
          ({ subject, rank }) => subject?.vmid === vmid && rank !== 'information',
        ),
      );
      const plan = JSON.stringify(recovery);
      assert.doesNotMatch(plan, /"finding":/);
      const guest = guestLabel({ kind, vmid });
      assert.ok(plan.includes(guestRecoveryMessages.mayBeSameGuest({ guest })), plan);

      const shown = await preview();
      assert.partialDeepStrictEqual(shown, { backup_count: 2, needs_approval: true });
      assert.equal(shown.notes[0], messages.permitsPruning());
      assert.equal(shown.ranked_findings?.[0]?.rank, 'weakens_protection');
      assert.equal(await refusalOf(site.send('POST', path, body)), 'needs_approval');
      await confirmByRequest();
      assert.ok((await journal()).includes('deletion_request_execute'));
      for (const restarts of [false, true]) {
        if (restarts) await site.start();
        assert.equal(await usableCount(), 2);
        assert.deepEqual(await remedies(), {});
        assert.equal(await retentionBlocker(), null);
      }
      assert.equal(await refusalOf(site.send('POST', `${path}/preview`, body)), 'nothing_to_confirm');
    });

  it('is listed only among all requests', async () => {
    await openCopiedBack();
    await approve();
    const counts: number[] = [];
    for (const query of ['', '?action=destroy', '?action=all'])
      counts.push((await site.request<{ requests: [] }>('GET', requestsPath + query)).requests.length);
    assert.deepEqual(counts, [1, 0, 1]);
  });

  it('does not pass to a guest that has got the VMID since the request', async () => {
    await openCopiedBack();
    const request = await approve();
    await loseAndCopyBack();
    assert.equal(await refusalOf(startDeletion(site, request)), 'guest_replaced');
    assert.equal(await usableCount(), 0);
  });

  it('is neither offered nor accepted for a created guest with the old addresses', async () => {
    await open('lxc');
    await watch();
    const net0 = site.guest(vmid).config.get('net0') ?? assert.fail();
    await lose();
    await admin.create('lxc', vmid, 'wiki');
    site.guest(vmid).config.set('net0', net0);
    await look();
    await look();
    assert.deepEqual(await remedies(), {
      guestsLost: ['recover', 'dismiss-lost'],
      backupsExposed: ['protect-backups', 'protect-backups'],
    });
    assert.equal(
      await refusalOf(site.send('POST', `${requestsPath}/guest-confirmation`, body)),
      'guest_is_new',
    );
  });

  it('is refused for a clone', async () => {
    await open('lxc');
    await admin.create('lxc', 301, 'wiki');
    await watch();
    await lose();
    await admin.clone(301, vmid);
    await look();
    assert.equal(await refusalOf(site.send('POST', `${path}/preview`, body)), 'guest_is_new');
  });

  it('is not needed after the guest was unlisted while its VMID could not be checked', async () => {
    await open('lxc');
    await watch();
    site.degrader.current = { reader: 'nextVmid', mode: 'failed' };
    await loseAndCopyBack();
    site.degrader.current = null;
    assert.equal(await usableCount(), 2);
  });

  it('is not needed for a recovery that is told to use the existing guest', async () => {
    await openCopiedBack('lxc');
    const choices = { source: 'sim', target: 'sim' };
    const newVmidWith = async (guest: object) =>
      (await planFor(site, { ...choices, guests: [{ vmid, ...guest }] })).guests[0]?.new_vmid;
    assert.notEqual(await newVmidWith({}), vmid);
    assert.equal(await newVmidWith({ use_existing: true }), vmid);
  });

  it('covers both breaks of a guest that has come back twice', async () => {
    await openCopiedBack();
    await admin.backUp(vmid);
    await look();
    await loseAndCopyBack();
    assert.equal((await preview()).backup_count, 3);
    await confirmByRequest();
    assert.equal(await usableCount(), 3);
  });

  it('is stored at once and journaled if all backups are protected', async () => {
    await openCopiedBack();
    for (const { backup } of backups()) Object.assign(backup ?? {}, { isProtected: true });
    await site.request('POST', path, body);
    assert.equal(await usableCount(), 2);
    assert.ok((await journal()).includes('guest_confirm'));
  });

  it('ends the loss of a guest without backups at once', async () => {
    await openCopiedBack('qemu', 0);
    assert.deepEqual(Object.keys(await remedies()), ['guestsLost']);
    await site.request('POST', path, body);
    await site.run(10_000);
    assert.deepEqual(await remedies(), {});
  });

  it('needs a request if the token cannot list the backups', async () => {
    await openCopiedBack();
    for (const { backup } of backups()) Object.assign(backup ?? {}, { isProtected: true });
    await perform(site, revoke('VM.Backup', 'Datastore.Allocate'));
    assert.partialDeepStrictEqual(await preview(), { has_unlisted_backups: true, needs_approval: true });
  });

  it('is refused if a read fails', async () => {
    await openCopiedBack();
    for (const reader of ['nodeTasks', 'storageContent', 'savedConfig', 'guestConfig'] as const) {
      site.degrader.current = { reader, mode: 'failed' };
      const reason = await refusalOf(site.send('POST', `${requestsPath}/guest-confirmation`, body));
      assert.equal(reason, reader === 'guestConfig' ? 'cluster_unreachable' : 'owner_unknown', reader);
    }
  });

  it('counts the old backups of a container that share only its name', async () => {
    await open('lxc', 0);
    site.guest(vmid).config.delete('net0');
    await admin.backUp(vmid);
    await admin.backUp(vmid);
    site.clock.sleep(hourMs);
    admin.loseTaskLogs();
    await watch();
    assert.equal(await usableCount(), 0);
    const { notes, backup_count: count } = await preview();
    assert.equal(count, 2);
    assert.match(notes[1] ?? '', messagePattern(messages.onlyName));
    await confirmByRequest();
    assert.equal(await usableCount(), 2);
  });
});
