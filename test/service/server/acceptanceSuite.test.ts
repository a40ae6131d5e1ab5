import assert from 'node:assert/strict';
import type { Simulator } from '../../../src/simulator/simulator.ts';
import { findLeftoverTags, removeRun } from '../../pve/support/cleanup.ts';
import { listBackups, listGuests } from '../../pve/support/clusterState.ts';
import { Guest } from '../../pve/support/guest.ts';
import { Lab } from '../../pve/support/lab.ts';
import { checkUnused, inspectCluster } from '../../pve/support/preflight.ts';
import { Proxmox } from '../../pve/support/proxmox.ts';
import { RefusedError, readSettings, type Settings } from '../../pve/support/settings.ts';
import { simulatedSettings, startSimulatedClusters } from '../../pve/support/simulatedClusters.ts';

describe('safeguards of the acceptance suite', () => {
  let simulator: Simulator;
  let settings: Settings;
  let pve: Proxmox;
  let lab: Lab;
  const rejectionNaming = (text: string) => (error: unknown) =>
    error instanceof RefusedError && error.message.includes(text);

  beforeEach(async () => {
    simulator = await startSimulatedClusters(['9.2']);
    settings = simulatedSettings(simulator.clusters[0]!);
    pve = new Proxmox({ ...settings, pollMs: 50, waitMs: 50_000 });
    const layout = await inspectCluster(pve, settings);
    // These tests never reach an aggregator.
    const access = { url: '', keys: { requester: '', approver: '' }, cluster: settings.clusterName };
    lab = new Lab({ pve, settings, layout }, access, new AbortController().signal);
  });
  afterEach(() => simulator.close());

  it('needs the opt-in even if every other variable is set, and never repeats a token', () => {
    const env = {
      PROXBOX_TEST_PVE_URL: settings.url,
      PROXBOX_TEST_PVE_TOKEN: settings.token,
      PROXBOX_TEST_PVE_VMIDS: '9000-9099',
      PROXBOX_TEST_PVE_SHARED_STORAGE: 'nas',
      PROXBOX_TEST_PVE_LOCAL_STORAGE: 'local-zfs',
      PROXBOX_TEST_PVE_BACKUP_STORAGE: 'nas',
      PROXBOX_TEST_PVE_CT_TEMPLATE: settings.ctTemplate,
    };
    assert.throws(() => readSettings(env), rejectionNaming('PROXBOX_TEST_PVE_DISPOSABLE'));
    assert.equal(readSettings({ ...env, PROXBOX_TEST_PVE_DISPOSABLE: 'lab' }).nodePower, 'none');
    assert.throws(
      () => readSettings({ ...env, PROXBOX_TEST_PVE_TOKEN: 'only-the-secret' }),
      (error) =>
        rejectionNaming('PROXBOX_TEST_PVE_TOKEN')(error) && !rejectionNaming('only-the-secret')(error),
    );
  });

  it('refuses a cluster other than the confirmed one', async () => {
    await assert.rejects(
      inspectCluster(pve, { ...settings, clusterName: 'other' }),
      rejectionNaming('DISPOSABLE'),
    );
  });

  it('refuses to drain the node that it talks to', async () => {
    await assert.rejects(
      inspectCluster(pve, { ...settings, drainNode: 'pve1' }),
      rejectionNaming('DRAIN_NODE'),
    );
  });

  it('refuses a VMID range that a guest or a backup uses', async () => {
    await checkUnused(pve, settings, lab.layout);
    const vm = await lab.createVm('pve1');
    await assert.rejects(checkUnused(pve, settings, lab.layout), rejectionNaming(String(vm.vmid)));
    await pve.write('POST', '/nodes/pve1/vzdump', { vmid: vm.vmid, storage: settings.backupStorage });
    await vm.write('DELETE', '');
    await assert.rejects(checkUnused(pve, settings, lab.layout), rejectionNaming(String(vm.vmid)));
  });

  it('sends no operation for a guest that it did not create', async () => {
    await assert.rejects(lab.aggregator.run([{ operation: 'stop', vmid: 100 }]), assert.AssertionError);
  });

  it('removes the guests, clones and backups of a run, and nothing else', async () => {
    const vm = await lab.createVm('pve1');
    await vm.write('POST', '/clone', { newid: 101 });
    await pve.write('POST', '/nodes/pve1/qemu', { vmid: 9050 });
    for (const vmid of [100, vm.vmid])
      await pve.write('POST', '/nodes/pve1/vzdump', { vmid, storage: settings.backupStorage });
    await vm.ensureHa('started');

    await lab.destroy(new Guest(pve, 'qemu', 9050));
    assert.deepEqual(await findLeftoverTags(lab), [lab.tag]);
    await removeRun(lab, lab.tag);

    assert.deepEqual((await listGuests(pve)).map(({ vmid }) => vmid).sort(), [100, 9050]);
    assert.deepEqual(
      [...new Set((await listBackups(pve, 'pve1', settings.backupStorage)).map(({ vmid }) => vmid))],
      [100],
    );
    assert.equal(await vm.haConfig(), undefined);
    assert.equal(await new Guest(pve, 'qemu', 100).status(), 'running');
  });
});
