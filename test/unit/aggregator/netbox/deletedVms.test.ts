import assert from 'node:assert/strict';
import pg from 'pg';
import type { NetBoxClient } from '../../../../src/aggregator/netbox/netboxClient.ts';
import { openNetBox } from '../../../../src/aggregator/netbox/openNetBox.ts';
import type { ResolvedNetBox } from '../../../../src/aggregator/netbox/resolveNetBox.ts';
import {
  assignedToInterface,
  paths,
  putNamed,
  syncAndAssertIdempotent,
  valuesOf,
  writtenValue,
} from '../../../support/netbox/existingData.ts';
import { registerEndpoint, registeredFleet } from '../../../support/netbox/netboxEndpoint.ts';
import { update } from '../../../support/netbox/netboxFleet.ts';
import type { Row } from '../../../support/netbox/netboxRow.ts';
import {
  type NetBoxUnderTest,
  netboxTargetsWithPlugin,
  realNetBox,
} from '../../../support/netbox/netboxUnderTest.ts';

const { vms, interfaces, addresses, services, journal } = paths;
const guestWith = (uuid: string, maxCpu = 2) =>
  registeredFleet({ 101: { name: 'web', maxCpu, parts: { uuid } } });
const fleet = guestWith('first');

/** Adds the plugin's job for a merge that has just deleted a VM. A real NetBox has no API for that. */
async function addApplyJob({ standIn }: NetBoxUnderTest): Promise<void> {
  const results = { web: { op: 'delete', status: 'failed' } };
  if (standIn !== null) {
    standIn.tables.applyJobs.push({ id: 1, created: new Date().toISOString(), per_vm_results: results });
    return;
  }
  const client = new pg.Client({ connectionString: realNetBox()?.database });
  await client.connect();
  await client
    .query(
      `insert into netbox_proxbox_proxmoxapplyjob (created, custom_field_data, name, branch_name, run_uuid, state, per_vm_results)
        values (now(), '{}', '', '', gen_random_uuid(), 'failed', $1)`,
      [results],
    )
    .finally(() => client.end());
}

for (const [target, start] of netboxTargetsWithPlugin()) {
  const isReal = target.includes('real');
  if (isReal && realNetBox()?.database === undefined) continue;
  describe(`a VM that was deleted while its guest exists, in ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;
    let tenant: number;
    beforeEach(async () => {
      netbox = await start();
      if (isReal) await netbox.empty();
      await registerEndpoint(netbox);
      await update(netbox, fleet);
      const vm = await netbox.getByName(vms, 'web');
      const id = Number(vm.id);
      tenant = await putNamed(netbox, paths.tenants, 'Acme');
      const tags = [...(vm.tags as Row[]).map(writtenValue), await putNamed(netbox, paths.tags, 'Billing')];
      const nic = await netbox.put(interfaces, { virtual_machine: id, name: 'wg0', description: 'Tunnel' });
      const address = await netbox.put(addresses, { address: '192.0.2.7/24', ...assignedToInterface(nic) });
      await netbox.change(vms, id, { tenant, tags, comments: 'Ask Ada', primary_ip4: address });
      const type = 'virtualization.virtualmachine';
      await netbox.put(services, {
        parent_object_type: type,
        parent_object_id: id,
        name: 'ssh',
        protocol: 'tcp',
        ports: [22],
        ipaddresses: [address],
      });
      await netbox.put(journal, { assigned_object_type: type, assigned_object_id: id, comments: 'Audited' });
      await netbox.put(journal, { ...assignedToInterface(nic), comments: 'Rekeyed' });
      await netbox.remove(vms, id);
    });
    afterEach(() => netbox.stop());

    async function userData() {
      const vm = await netbox.getByName(vms, 'web');
      const primary = writtenValue(vm.primary_ip4);
      return {
        fields: [
          writtenValue(vm.tenant),
          vm.comments,
          (vm.tags as Row[]).some(({ name }) => name === 'Billing'),
        ],
        primary: await valuesOf(netbox, addresses, primary, 'address'),
        nics: (await netbox.all(interfaces))
          .map(({ name, description }) => `${name} ${description}`.trim())
          .sort(),
        services: (await netbox.all(services)).map((row) => [
          row.name,
          row.ports,
          (row.ipaddresses as Row[])[0]?.id === primary,
        ]),
        journal: (await netbox.all(journal)).map(({ comments }) => comments).sort(),
      };
    }
    const restored = () => ({
      fields: [tenant, 'Ask Ada', true],
      primary: ['192.0.2.7/24'],
      nics: ['net0', 'wg0 Tunnel'],
      services: [['ssh', [22], true]],
      journal: ['Audited', 'Rekeyed'],
    });
    const fresh = {
      fields: [null, '', false],
      primary: ['10.1.0.102/16'],
      nics: ['net0'],
      services: [],
      journal: [],
    };

    it("gets its data back after a merge, with Proxmox's current values", async () => {
      await addApplyJob(netbox);
      const grown = guestWith('first', 8);
      assert.deepEqual((await update(netbox, grown)).outcome?.failed, []);
      assert.deepEqual([await userData(), (await netbox.getByName(vms, 'web')).vcpus], [restored(), 8]);
      await syncAndAssertIdempotent(netbox, grown);
      assert.deepEqual(await userData(), restored());
    });

    it('starts anew if a user deleted it directly', async () => {
      await syncAndAssertIdempotent(netbox, fleet);
      assert.deepEqual(await userData(), fresh);
    });

    it('gives nothing to another guest with its VMID and name', async () => {
      await addApplyJob(netbox);
      await update(netbox, guestWith('second'));
      assert.deepEqual(await userData(), fresh);
    });

    it('gets the rest back if its tenant is gone, and that is reported once', async () => {
      await addApplyJob(netbox);
      await netbox.remove(paths.tenants, tenant);
      assert.equal((await update(netbox, fleet)).outcome?.failed.length, 1);
      await syncAndAssertIdempotent(netbox, fleet);
      assert.deepEqual(await userData(), { ...restored(), fields: [null, 'Ask Ada', true] });
    });

    if (isReal) return;

    it('gets its data back in the branch that a sync writes to', async () => {
      const standIn = netbox.standIn ?? assert.fail();
      await addApplyJob(netbox);
      standIn.intercept = ({ path, branch }) =>
        branch !== null && path === '/core/object-changes/' ? { status: 200, body: '{"results":[]}' } : null;
      const openClient = (config: ResolvedNetBox): NetBoxClient => {
        const client = openNetBox(config, () => new Uint8Array());
        client.useBranch('abcd1234');
        return client;
      };
      await update({ ...netbox, openClient }, fleet);
      const { branch } = standIn.requests.findLast(({ method }) => method === 'POST') ?? assert.fail();
      assert.deepEqual([await userData(), branch], [restored(), 'abcd1234']);
    });

    it('gets the rest back once the token may add it, without duplicates', async () => {
      const standIn = netbox.standIn ?? assert.fail();
      await addApplyJob(netbox);
      standIn.intercept = ({ method, path }) =>
        method === 'POST' && path === services ? { status: 403, body: '{"detail":"No permission."}' } : null;
      for (const cpus of [2, 4])
        assert.equal((await update(netbox, guestWith('first', cpus))).outcome?.failed.length, 1);
      standIn.intercept = () => null;
      await syncAndAssertIdempotent(netbox, fleet);
      assert.deepEqual(await userData(), restored());
    });
  });
}
