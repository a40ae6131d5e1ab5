import assert from 'node:assert/strict';
import { restoreMessages } from '../../../src/aggregator/changes/checks/restore/restoreMessages.ts';
import { pendingTag } from '../../../src/aggregator/changes/execution/guestCalls/tags.ts';
import { overwriteMessages } from '../../../src/aggregator/changes/workflows/approvals/actions/overwriteMessages.ts';
import {
  approvalRequestSchema,
  requestComparisonSchema,
} from '../../../src/contract/intent/approvalRequest.ts';
import type { RunItem } from '../../../src/contract/intent/run.ts';
import { backupListSchema, restorePreviewSchema } from '../../../src/contract/operate/restore.ts';
import { disksOf } from '../../../src/simulator/world/guestDisks.ts';
import type { GuestSpec } from '../../../src/simulator/world/guestSpec.ts';
import type { SimCluster, SimGuest } from '../../../src/simulator/world/model.ts';
import { deleteGuest } from '../../support/deleteGuest.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import { approvedRequest, type ChangeRequest, runRequest, worldOf } from '../operations/proxmoxCallCases.ts';

const node = 'pve1';
const gib = 1024 ** 3;
const kinds = ['qemu', 'lxc'] as const;
const macOf = ({ config }: SimGuest): string | undefined =>
  /(?:\w\w:){5}\w\w/.exec(config.get('net0') ?? '')?.[0];

describe('restoring backups', () => {
  let service: IntentService;
  let world: SimCluster;
  let nextVmid = 600;
  before(async () => {
    service = await startIntentService();
    await enableWrites(service);
    world = worldOf(service, 'lab');
  });
  after(() => service.stop());

  /** Creates a stopped guest with these settings, and a backup of it. */
  const backedUp = (spec: Partial<GuestSpec> = {}, settings: Record<string, string> = {}) => {
    const guest = putGuest(world, { vmid: nextVmid++, node, status: 'stopped', ...spec });
    for (const [key, value] of Object.entries(settings)) guest.config.set(key, value);
    return { guest, vmid: guest.vmid, backup: putBackup(world, guest.vmid) };
  };
  const guestOf = (vmid: number): SimGuest => world.guests.get(vmid) ?? assert.fail(`no guest ${vmid}`);
  const volumeOf = (volid: string) => world.volumes.find(node, volid) ?? assert.fail(`no volume ${volid}`);
  const damage = (volid: string, part: string) => service.admin('/storages/nas/damage', { volid, part });
  const complete = async ({ person, route, body, results }: ChangeRequest): Promise<RunItem> => {
    const { status, text } = await service.request(person, 'POST', route, body);
    assert.ok(status < 300, text);
    return (await eventually(results, (found) => found !== null))?.[0] as RunItem;
  };
  const restore = (vmid: number, options: Record<string, unknown>) =>
    complete(runRequest(service, [{ operation: 'restore', vmid, node, options }]));
  const sendPreview = (body: object) =>
    service.request('mira', 'POST', '/operate/restore-preview', { cluster: 'lab', ...body });
  const preview = async (body: object) => parseResponse(restorePreviewSchema, (await sendPreview(body)).body);
  const codesOf = async (body: object) => (await preview(body)).findings.map(({ code }) => code);
  const list = async (query: string) =>
    parseResponse(
      backupListSchema,
      (await service.request('mira', 'GET', `/operate/clusters/lab/backups?${query}`)).body,
    );
  /** Runs `body` while `local-zfs` on the node has this much free space. */
  const withFreeSpace = async (freeBytes: number, body: () => Promise<void>): Promise<void> => {
    const { usedBytes, totalBytes } = world.volumes.storage('local-zfs') ?? assert.fail();
    const before = usedBytes.get(node) ?? 0;
    const use = (bytes: number): void => {
      usedBytes.set(node, bytes);
      world.revision += 1;
    };
    use(totalBytes - freeBytes);
    await body().finally(() => use(before));
  };

  describe('to a new VMID', () => {
    for (const type of kinds) {
      it(`creates a stopped ${type} guest with new MAC addresses that does not start at boot`, async () => {
        const { guest, backup } = backedUp({ type, onboot: true, tags: ['web', pendingTag] });
        const vmid = nextVmid++;
        const result = await restore(vmid, { backup });
        assert.deepEqual([result.outcome, result.kind], ['done', type], result.message ?? '');
        const copy = guestOf(vmid);
        assert.deepEqual(
          [copy.status, copy.onboot, copy.tags, copy.name],
          ['stopped', false, ['web'], guest.name],
        );
        assert.notEqual(macOf(copy), macOf(guest));
        assert.match(disksOf(type, copy.config)[0]?.volid ?? '', new RegExp(`^nas:${vmid}/`));
      });

      it(`disconnects the network of a ${type} guest, with new or saved MAC addresses`, async () => {
        const { guest, backup } = backedUp({ type });
        for (const keeps of [false, true]) {
          const vmid = nextVmid++;
          await restore(vmid, { backup, disconnect_network: true, keep_mac_addresses: keeps });
          assert.match(guestOf(vmid).config.get('net0') ?? '', /link_down=1/);
          assert.ok(macOf(guestOf(vmid)));
          assert.equal(macOf(guestOf(vmid)) === macOf(guest), keeps);
        }
      });

      it(`reports what a ${type} backup with corrupt data leaves behind`, async () => {
        const { backup } = backedUp({ type });
        await damage(backup, 'data');
        const vmid = nextVmid++;
        const { outcome, message } = await restore(vmid, { backup });
        assert.deepEqual(
          [outcome, world.guests.has(vmid)],
          type === 'qemu' ? ['partly_done', true] : ['refused', false],
        );
        assert.match(
          message ?? '',
          messagePattern(type === 'qemu' ? restoreMessages.incompleteGuest : restoreMessages.vmidFree),
        );
      });
    }

    it('lists the backups of a deleted guest, and gives it its VMID and identity back', async () => {
      const { guest, vmid, backup } = backedUp();
      deleteGuest(world, guest);
      world.revision += 1;
      const { backups, problems } = await list('storage=nas');
      assert.deepEqual([backups.find(({ volume }) => volume === backup)?.vmid, problems], [vmid, []]);
      const suggested = await preview({ backup });
      assert.deepEqual(
        [suggested.vmid, suggested.storage, suggested.name, suggested.findings.map(({ code }) => code)],
        [vmid, 'nas', guest.name, ['identity_kept']],
      );
      await restore(vmid, { backup });
      assert.deepEqual(
        [macOf(guestOf(vmid)), guestOf(vmid).config.get('smbios1')],
        [macOf(guest), guest.config.get('smbios1')],
      );
    });

    it('does not suggest the VMID of another deleted guest, and warns about it', async () => {
      const { backup } = backedUp({ type: 'lxc' });
      const { vmid } = await preview({ backup });
      deleteGuest(world, backedUp({ vmid }).guest);
      world.revision += 1;
      assert.ok((await preview({ backup })).vmid > vmid);
      assert.deepEqual(await codesOf({ backup, vmid }), ['vmid_has_backups']);
    });

    it('keeps creations and clones from the VMID of a deleted guest that has backups', async () => {
      const { vmid: source, backup } = backedUp();
      const { vmid } = await preview({ backup });
      deleteGuest(world, backedUp({ vmid }).guest);
      world.revision += 1;
      const diffs = [{ op: 'create', kind: 'qemu', payload: { vmid, node, name: 'typed' } }];
      await eventually(
        () => service.request('mira', 'POST', '/intent/plan', { cluster: 'lab', diffs }),
        ({ text }) => text.includes('"vmid_has_backups"'),
      );
      const { outcome } = await complete(
        runRequest(service, [{ operation: 'clone', vmid: source, options: { name: 'cloned' } }]),
      );
      const clone = [...world.guests.values()].find(({ name }) => name === 'cloned');
      assert.deepEqual([outcome, (clone?.vmid ?? 0) > vmid], ['done', true]);
    });

    it('names a missing hookscript, and does not take an unrelated guest for the original', async () => {
      const { guest, backup } = backedUp({}, { hookscript: 'lost:snippets/hook.sh' });
      guest.config.set('name', 'unrelated').set('smbios1', 'uuid=00000000-0000-4000-a000-000000000002');
      assert.deepEqual(await codesOf({ backup, keep_mac_addresses: true }), [
        'hookscript_missing',
        'mac_in_use',
      ]);
      assert.ok((await codesOf({ backup, overwrite: true })).includes('unrelated_guest'));
    });

    it('restores a container without its bind mounts on request', async () => {
      const options = {
        backup: backedUp({ type: 'lxc' }, { mp0: '/srv,mp=/srv' }).backup,
        skip_bind_mounts: true,
      };
      assert.deepEqual(await codesOf(options), ['bind_mounts_skipped']);
      assert.equal((await restore(nextVmid++, options)).outcome, 'done');
    });

    it('warns about duplicate addresses, unsaved mount points and a privileged container', async () => {
      const net0 = 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:01,ip=192.0.2.77/24';
      const { backup } = backedUp(
        { type: 'lxc' },
        { net0, unprivileged: '0', mp0: 'nas:1/vm-1-disk-1.raw,mp=/srv,size=1G' },
      );
      const always = ['disks_not_in_backup', 'privileged_container'];
      assert.deepEqual(await codesOf({ backup, keep_mac_addresses: true }), [
        ...always,
        'duplicate_address',
        'duplicate_mac',
      ]);
      assert.deepEqual(await codesOf({ backup, disconnect_network: true }), always);
    });

    it('is refused before any task when the VMID, the backup or the storage rules it out', async () => {
      const reasonOf = async (options: Record<string, unknown>, vmid = nextVmid++) => {
        const { reason, proxmox_upid: upid } = await restore(vmid, options);
        assert.equal(upid, null);
        return reason;
      };
      const { vmid, backup } = backedUp();
      assert.equal(await reasonOf({ backup }, vmid), 'vmid_taken');
      assert.equal(await reasonOf({ backup, storage: 'missing' }), 'storage_unavailable');
      await withFreeSpace(0, async () =>
        assert.equal(await reasonOf({ backup, storage: 'local-zfs' }), 'storage_full'),
      );
      const orphan = nextVmid++;
      world.store.resources.set(`ct:${orphan}`, { sid: `ct:${orphan}`, state: 'ignored' });
      world.revision += 1;
      assert.equal(await reasonOf({ backup }, orphan), 'vmid_in_ha');
      for (const part of ['header', 'verification']) {
        const corrupt = backedUp().backup;
        await damage(corrupt, part);
        assert.equal(await reasonOf({ backup: corrupt }), 'backup_corrupt');
      }
      assert.equal(
        await reasonOf({ backup: backedUp({ type: 'lxc' }, { mp0: '/srv,mp=/srv' }).backup }),
        'root_only',
      );
      assert.equal(await reasonOf({ backup: backedUp({}, { hostpci0: '0000:01:00' }).backup }), 'root_only');
      world.volumes.free(volumeOf(backup));
      assert.equal(await reasonOf({ backup }), 'backup_not_found');
    });

    it('leaves a guest alone that takes the VMID just before the call', async () => {
      const { backup } = backedUp();
      const vmid = nextVmid++;
      const listener = service.simulator.world.clusters.get('lab')?.writes.event(() => {
        if (!world.guests.has(vmid)) putGuest(world, { vmid, node, name: 'other', status: 'stopped' });
      });
      const { outcome } = await restore(vmid, { backup }).finally(() => listener?.dispose());
      assert.deepEqual([outcome, guestOf(vmid).name], ['refused', 'other']);
    });

    it('rejects options that could overwrite a guest or read a file of the node', async () => {
      const { vmid, backup } = backedUp();
      for (const options of [{ backup, force: 1 }, { backup: '/etc/shadow' }, { backup: '-' }, {}]) {
        const { route, body } = runRequest(service, [{ operation: 'restore', vmid, node, options }]);
        assert.equal((await service.request('mira', 'POST', route, body)).status, 422);
      }
    });
  });

  describe('over an existing guest', () => {
    const targetOf = ({ guest, vmid, backup }: ReturnType<typeof backedUp>) => ({
      action: 'restore',
      backup,
      vmid,
      node,
      kind: guest.type,
    });
    const send = (person: 'mira' | 'tom', route: string, body: object) =>
      service.request(person, 'POST', `/intent/deletion-requests${route}`, body);
    const request = (target: object) => send('mira', '', { ...target, cluster: 'lab' });
    const lossesOf = async (id: number) =>
      parseResponse(
        requestComparisonSchema,
        (await service.request('tom', 'GET', `/intent/deletion-requests/${id}/comparison`)).body,
      ).sideEffects?.map(({ id: subject, message }) => [subject, message] as const) ?? [];
    const addDisk = ({ vmid, type, config }: SimGuest, key: string): string => {
      const { volid } = world.volumes.allocate(node, 'nas', { vmid, type, sizeBytes: gib, nowMs: 0 });
      config.set(key, `${volid},size=1G`);
      return volid;
    };

    for (const type of kinds) {
      it(`shows what a ${type} guest loses, and needs a second person`, async () => {
        const saved = backedUp({
          type,
          cores: 2,
          snapshots: [{ name: 'earlier', description: '', hoursAgo: 5 }],
        });
        const { guest } = saved;
        const mac = macOf(guest);
        const key = type === 'qemu' ? 'scsi1' : 'mp0';
        guest.config.set('cores', '7');
        const volume = addDisk(guest, key);
        const target = targetOf(saved);
        const { id, backup, snapshot } = parseResponse(approvalRequestSchema, (await request(target)).body);
        assert.deepEqual(
          [backup?.volume, backup?.is_from_different_guest, snapshot],
          [saved.backup, false, null],
        );
        const losses = new Map(await lossesOf(id));
        const format =
          type === 'qemu' ? overwriteMessages.excludedDiskDetached : overwriteMessages.excludedVolumeDeleted;
        assert.equal(losses.get(key), format({ key, volume }));
        assert.equal(
          losses.get('snapshots'),
          overwriteMessages.snapshotsDeleted({ count: 1, names: 'earlier' }),
        );
        assert.deepEqual(
          [...losses.keys()],
          [null, key, type === 'qemu' ? 'scsi0' : 'rootfs', 'snapshots', 'cores'],
        );

        const ownApproval = await send('mira', `/${id}/approve`, target);
        assert.equal(ownApproval.status, 403);
        assert.equal((await send('mira', `/${id}/execute`, target)).status, 409);
        // An older client cannot name the action.
        assert.equal(
          (await send('tom', `/${id}/approve`, { vmid: guest.vmid, node, kind: type })).status,
          409,
        );
        assert.equal(
          (await send('tom', `/${id}/approve`, { ...target, backup: 'nas:backup/other' })).status,
          409,
        );
        const accepted = { ...target, ...(type === 'lxc' && { accept_risks: ['data_loss'] }) };
        assert.equal((await send('tom', `/${id}/approve`, accepted)).status, 200);
        assert.equal(guest.config.get('cores'), '7');
        assert.equal((await send('mira', `/${id}/execute`, target)).status, 200);
        const ended = await eventually(
          async () =>
            parseResponse(
              approvalRequestSchema,
              (await service.request('tom', 'GET', `/intent/deletion-requests/${id}`)).body,
            ),
          ({ state }) => state !== 'executing',
        );
        assert.equal(ended.outcome, 'done', ended.error ?? '');
        assert.deepEqual(
          [guest.config.get('cores'), guest.snapshots.size, macOf(guest), guest.status],
          ['2', 0, mac, 'stopped'],
        );
        assert.equal(guest.config.get('unused0'), type === 'qemu' ? volume : undefined);
      });

      it(`reports that corrupt data has destroyed a ${type} guest`, async () => {
        const saved = backedUp({ type });
        await damage(saved.backup, 'data');
        const target = { ...targetOf(saved), accept_risks: ['unproven_backup'] };
        const { outcome, message } = await complete(await approvedRequest(service, target));
        assert.equal(outcome, 'partly_done');
        assert.match(
          message ?? '',
          messagePattern(type === 'qemu' ? overwriteMessages.disksLost : overwriteMessages.guestRemoved),
        );
      });

      it(`marks a backup of a ${type} guest with another uid`, async () => {
        const saved = backedUp({ type });
        const { backup } = volumeOf(saved.backup);
        assert.ok(backup);
        const withUid = (uid: string) =>
          [saved.guest.config.get('meta'), `uid=${uid}`].filter(Boolean).join();
        const config = `meta: ${withUid('AAAAAAAAAAAAAAAA')}\n${backup.config.replace(/^meta:.*\n/m, '')}`;
        Object.assign(backup, { config });
        saved.guest.config.set('meta', withUid('BBBBBBBBBBBBBBBB'));
        const { body } = await request(targetOf(saved));
        assert.equal(parseResponse(approvalRequestSchema, body).backup?.is_from_different_guest, true);
      });

      it(`marks a backup of an earlier ${type} guest with the same VMID`, async () => {
        const saved = backedUp({ type });
        const [key, value] =
          type === 'qemu'
            ? ['smbios1', 'uuid=00000000-0000-4000-a000-000000000000']
            : ['net0', 'name=eth0,hwaddr=BC:24:11:FF:FF:FF'];
        saved.guest.config.set(key, value);
        assert.equal(
          parseResponse(approvalRequestSchema, (await request(targetOf(saved))).body).backup
            ?.is_from_different_guest,
          true,
        );
      });
    }

    it('only warns if a trial restore has failed because of its target', async () => {
      const saved = backedUp({ type: 'lxc' });
      await service.admin('/tasks/fault', {
        kind: 'fail',
        type: 'vzrestore',
        vmid: nextVmid,
        error: 'No space left on device',
      });
      await restore(nextVmid++, { backup: saved.backup });
      const { id } = parseResponse(approvalRequestSchema, (await request(targetOf(saved))).body);
      assert.deepEqual((await lossesOf(id))[1], [
        'previous_restore_failed',
        restoreMessages.previousRestoreFailed({ node }),
      ]);
    });

    const changes: Readonly<Record<string, (saved: ReturnType<typeof backedUp>) => unknown>> = {
      backup_not_found: ({ backup }) => world.volumes.free(volumeOf(backup)),
      backup_changed: ({ backup }) => Object.assign(volumeOf(backup), { sizeBytes: 4096 }),
      backup_corrupt: ({ backup }) => damage(backup, 'verification'),
      guest_changed: ({ guest }) => addDisk(guest, 'scsi1'),
      guest_replaced: ({ guest }) => guest.config.set('smbios1', 'uuid=00000000-0000-4000-a000-000000000001'),
      guest_not_stopped: ({ guest }) => Object.assign(guest, { status: 'running', startedAtMs: Date.now() }),
    };
    for (const [reason, change] of Object.entries(changes))
      it(`sends nothing after the approval if the check finds ${reason}`, async () => {
        const saved = backedUp();
        const { route, body } = await approvedRequest(service, targetOf(saved));
        await change(saved);
        const { status, text } = await service.request('tom', 'POST', route, body);
        assert.deepEqual([status, text.includes(`"${reason}"`)], [409, true], text);
        assert.ok(
          ![...world.tasks.all].some(({ type, id }) => type === 'qmrestore' && id === String(saved.vmid)),
        );
      });

    it('keeps the work that was done after the approval', async () => {
      const saved = backedUp({ type: 'lxc' });
      const { route, body } = await approvedRequest(service, targetOf(saved));
      for (const operation of ['start', 'stop'] as const)
        await complete(runRequest(service, [{ operation, vmid: saved.vmid }]));
      assert.match((await service.request('tom', 'POST', route, body)).text, /"guest_changed"/);
    });

    it('does not overwrite a container whose new volumes no longer fit', async () => {
      const saved = backedUp({ type: 'lxc', storage: 'local-zfs' });
      const { route, body } = await approvedRequest(service, targetOf(saved));
      await withFreeSpace(1024, async () =>
        assert.match((await service.request('tom', 'POST', route, body)).text, /"storage_full"/),
      );
    });

    it('cannot be requested for a protected guest, a template, ID mappings or a backup of another VMID', async () => {
      const cases = {
        guest_protected: targetOf(backedUp({}, { protection: '1' })),
        root_only: targetOf(backedUp({ type: 'lxc' }, { 'lxc.idmap': 'u 1000 1000 1' })),
        guest_is_template: targetOf(backedUp({ template: true })),
        backup_vmid_mismatch: { ...targetOf(backedUp()), backup: backedUp().backup },
      };
      for (const [reason, target] of Object.entries(cases)) {
        const { status, text } = await request(target);
        assert.deepEqual([status, text.includes(`"${reason}"`)], [409, true], text);
      }
    });
  });

  describe('with a token that lacks a privilege', () => {
    const grant = (...privileges: string[]) => {
      const [id = '', secret = ''] = (service.simulator.clusters[0]?.token ?? '').split('=');
      const permissions = [
        { path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit', ...privileges] },
      ];
      return service.admin('/tokens', { action: 'set', id, secret, permissions });
    };

    it('explains an empty list', async () => {
      const { vmid, backup } = backedUp();
      await grant('Datastore.AllocateSpace');
      const { backups, problems } = await list(`vmid=${vmid}&storage=nas`);
      assert.deepEqual([backups, problems.map(({ code }) => code)], [[], ['backups_hidden']]);
      assert.match((await sendPreview({ backup })).text, /"token_lacks_privilege"/);
    });

    it('names the missing privilege before the restore', async () => {
      const { backup } = backedUp();
      await grant('Datastore.AllocateSpace', 'VM.Backup', 'VM.Allocate');
      const { reason, message } = await restore(nextVmid++, { backup });
      assert.deepEqual([reason, message?.includes('SDN.Use')], ['token_lacks_privilege', true]);
    });
  });
});
