import assert from 'node:assert/strict';
import { installMedia, local } from '../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { reinstall } from '../../../../src/simulator/world/disasters.ts';
import { addFiles } from '../../../../src/simulator/world/storageSpec.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { migrate } from '../../../support/alarmLifecycle/steps.ts';
import { enableAllWrites, planFor, recover, setPower } from '../../../support/recovery/recover.ts';

type Kind = 'qemu' | 'lxc';
const vmids = { qemu: 101, lxc: 103 };
const otherVmid = 150;
/** Covers one save of the guests. */
const saveMs = 140_000;

for (const loss of ['an offline node', 'a reinstalled host'])
  describe(`a guest of ${loss} whose MAC address another guest has`, function () {
    this.timeout(120_000);
    const isOffline = loss === 'an offline node';
    let site: Site;
    let macs: Record<Kind, string>;
    const lives = () => guestLives(site, site, 'local-zfs');
    async function save(): Promise<void> {
      await site.run(saveMs);
      await site.refresh();
      await site.run(saveMs);
    }
    beforeEach(async () => {
      site = new Site({ nodes: isOffline ? 3 : 1, guests: 6, storage: 'local-zfs', addressing: 'everyNode' });
      await site.start();
      await enableAllWrites(site);
      if (isOffline) await perform(site, migrate(vmids.lxc, 1));
      await save();
      const macOf = (vmid: number): string =>
        String(site.guest(vmid).config.get('net0')).match(/(\w\w:){5}\w\w/)?.[0] ?? assert.fail();
      macs = { qemu: macOf(vmids.qemu), lxc: macOf(vmids.lxc) };
    });
    afterEach(async () => {
      await site.dispose();
      assert.deepEqual(site.errors, []);
    });

    async function lose(): Promise<void> {
      if (isOffline) await setPower(site, false, [site.node(1).name], 400_000);
      else reinstall(site.actualState);
      await site.run(saveMs);
    }
    async function createOther(kind: Kind, mac: string, options = ''): Promise<void> {
      const files = installMedia.filter(({ content }) => content === 'vztmpl');
      addFiles(site.actualState, [{ ...local, files }], site.clock.now());
      const device = kind === 'lxc' ? `name=eth0,hwaddr=${mac}` : `virtio=${mac}`;
      await lives().create(kind, otherVmid, 'other', { net0: `${device},bridge=vmbr0${options}` });
      await save();
    }
    const choicesFor = (vmid: number) => ({
      source: 'sim',
      target: 'sim',
      only: [vmid],
      ...(isOffline && { source_node: site.node(1).name }),
    });
    async function expectPlan(kind: Kind, expected: object): Promise<void> {
      const { guests } = await planFor(site, choicesFor(vmids[kind]));
      assert.partialDeepStrictEqual(guests, [{ vmid: vmids[kind], status: 'ready', ...expected }]);
    }

    for (const kind of ['qemu', 'lxc'] as const)
      for (const otherKind of ['qemu', 'lxc'] as const)
        it(`is restored and stays off beside a new guest (${kind} and ${otherKind})`, async () => {
          await lose();
          await createOther(otherKind, macs[kind]);
          await expectPlan(kind, { start: false, findings: [{ code: 'may_be_replaced' }] });
        });

    if (isOffline) {
      const staysOff = { start: false, findings: [{ code: 'may_be_replaced' }] };

      it('stays off beside an older guest that was given the address after the loss', async () => {
        await createOther('qemu', 'BC:24:11:77:00:01');
        await lose();
        const net0 = `virtio=${macs.qemu},bridge=vmbr0`;
        await site.waitFor(
          site.operatorApi.write('PUT', `/nodes/sim-n01/qemu/${otherVmid}/config`, { net0 }),
        );
        await save();
        await expectPlan('qemu', staysOff);
      });

      it('stays off beside a new guest after a restart of the aggregator', async () => {
        await lose();
        await createOther('qemu', macs.qemu);
        await site.start();
        await save();
        await expectPlan('qemu', staysOff);
      });
    }

    it('starts beside a new VM whose device is disconnected', async () => {
      await lose();
      await createOther('qemu', macs.qemu, ',link_down=1');
      await expectPlan('qemu', { start: true });
    });

    it('starts beside a VM that had the address before the loss', async () => {
      await createOther('qemu', macs.qemu);
      await lives().backUp(otherVmid);
      await save();
      await lose();
      if (!isOffline) await recover(site, choicesFor(otherVmid));
      await save();
      await expectPlan('qemu', { start: true });
    });

    if (isOffline)
      it('is not taken for a container that had the address before the loss', async () => {
        await createOther('lxc', macs.lxc);
        await lose();
        await expectPlan('lxc', {});
      });
  });
