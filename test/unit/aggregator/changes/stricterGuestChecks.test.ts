import assert from 'node:assert/strict';
import { privilegesOf } from '../../../../src/contract/config/accessLevels.ts';
import type { PlanReply } from '../../../../src/contract/intent/plan.ts';
import {
  backupServer,
  local,
  localZfs,
  nfs,
} from '../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { stopGuest } from '../../../../src/simulator/world/guestJobs.ts';
import type { ReleaseName } from '../../../../src/simulator/world/release.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { watchSite } from '../../../support/recovery/recover.ts';

const node = 'sim-n01';
const operator = privilegesOf({ level: 'operate', readsLogs: false });

describe('the checks that Proxmox VE 9.3 adds', function () {
  this.timeout(60_000);
  let site: Site;
  afterEach(() => site.dispose());

  async function open(release: ReleaseName): Promise<void> {
    site = new Site({
      release,
      nodes: 1,
      guests: 4,
      storage: 'local-zfs',
      spec: { storages: [local, localZfs, nfs, backupServer] },
    });
    await watchSite(site);
  }
  const withhold = (privilege: string | null) =>
    site.setPermissions([{ path: '/', privileges: operator.filter((name) => name !== privilege) }]);

  for (const [release, isStrict] of [
    ['9.3', true],
    ['9.1', false],
  ] as const) {
    it(`${isStrict ? 'need' : 'need no'} further privileges for cloud-init on ${release}, which the setup grants`, async () => {
      await open(release);
      async function isRefused(withheld: string | null, settings: object): Promise<boolean> {
        withhold(withheld);
        const diffs = [{ op: 'update', kind: 'qemu', payload: { vmid: 100, node, cloud_init: settings } }];
        const { verdicts } = await site.request<PlanReply>('POST', '/intent/plan', { cluster: 'sim', diffs });
        return verdicts[0]?.reason === 'token_lacks_privilege';
      }
      site.guest(100).config.set('ide2', 'nas:100/vm-100-cloudinit.qcow2,media=cdrom');
      const snippet = { user_data: 'vendor=local:snippets/a.yaml' };
      assert.deepEqual(
        [
          await isRefused('VM.Config.Cloudinit', { user: 'mira' }),
          await isRefused('Datastore.AllocateSpace', snippet),
          await isRefused('VM.Config.Cloudinit', { search_domain: 'example.net' }),
          await isRefused(null, { user: 'mira', ...snippet }),
        ],
        [isStrict, isStrict, false, false],
      );
    });

    it(`${isStrict ? 'need' : 'need no'} VM.PowerMgmt for a rollback that resumes a VM on ${release}`, async () => {
      await open(release);
      const guest = site.guest(100);
      stopGuest(guest);
      withhold('VM.PowerMgmt');
      const replies = [];
      for (const [snapshot, includesMemory] of [
        ['ram', true],
        ['disks', false],
      ] as const) {
        const config = new Map(guest.config);
        guest.snapshots.set(snapshot, {
          takenAtSeconds: 1,
          description: '',
          includesMemory,
          parent: null,
          config,
        });
        const request = { action: 'rollback', snapshot, vmid: 100, node, kind: 'qemu', cluster: 'sim' };
        replies.push((await site.send('POST', '/intent/deletion-requests', request)).body);
      }
      assert.deepEqual(
        replies.map((body) => body.includes('VM.PowerMgmt')),
        [isStrict, false],
        replies.join(),
      );
    });

    it(`${isStrict ? 'refuse' : 'allow'} moving the volume of a protected container on ${release}`, async () => {
      await open(release);
      const container = site.guest(103);
      stopGuest(container);
      await site.operatorApi.write('PUT', `/nodes/${node}/lxc/103/config`, { protection: 1 });
      const run = await operate(site, [
        { verb: 'move_disk', vmid: 103, options: { disk: 'rootfs', storage: 'nas' } },
      ]);
      assert.deepEqual(
        [run.overall === 'succeeded', JSON.stringify(run).includes('guest_protected')],
        [!isStrict, isStrict],
        JSON.stringify(run),
      );
    });
  }
});
