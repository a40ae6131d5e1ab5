import assert from 'node:assert/strict';
import { otherSettings } from '../../../src/aggregator/changes/checks/settings/otherSettings.ts';
import { fieldsOfOption } from '../../../src/contract/intent/options/entryFields.ts';
import {
  type GuestConfigValues,
  type GuestOption,
  guestOptions,
  optionValue,
} from '../../../src/contract/intent/options/guestOptions.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { optionSamples } from '../../support/optionSamples.ts';
import { createSeededRandom } from '../../support/randomGuests.ts';
import { sampleOf } from '../../support/testRun.ts';
import { type Documents, type Entry, startDocuments } from './documentHarness.ts';

const random = createSeededRandom(Number(process.env.PROXBOX_TEST_SEED ?? 1));
const templates = { qemu: 3_000, lxc: 3_001 };

/** Settings that share a key with an option, or that no document can change. */
const neighbors = {
  qemu: {
    cpu: 'kvm64,phys-bits=36',
    agent: '0,type=isa',
    startup: '7,up=8,down=9',
    vga: 'std,memory=32',
    autostart: 0,
  },
  lxc: { startup: 'order=7,up=8,down=9' },
};

/** Returns what a guest has besides an option, without the values that are unique to each guest. */
function otherValues(option: GuestOption, config: GuestConfigValues) {
  const { kind } = option;
  // Proxmox pins the machine of a Windows VM, which the plan says.
  const ignored = ['name', 'smbios_uuid', option.field, option.field === 'os_type' ? 'machine' : ''];
  return {
    options: guestOptions[kind]
      .filter(({ field }) => !ignored.includes(field))
      .map((other) => `${other.field}=${optionValue(other, config)}`),
    others: otherSettings(kind, config)
      .filter((key) => key !== 'template')
      .sort(),
    nic: config.net0?.replace(/(?:\w\w:){5}\w\w/, ''),
  };
}

describe('each option of the table', () => {
  let documents: Documents;
  let nextVmid = 3_100;
  const startCluster = async () => {
    documents = await startDocuments();

    for (const kind of ['qemu', 'lxc'] as const) {
      await documents.createTemplate(documents.newGuest(kind, templates[kind]));
      await documents.editInProxmox(templates[kind], neighbors[kind]);
    }
  };

  const clone = (kind: 'qemu' | 'lxc', fields: Entry = {}) => {
    nextVmid += 1;
    return {
      op: 'ensure',
      kind,
      node: 'pve1',
      name: `copy-${nextVmid}`,
      template_vmid: templates[kind],
      ...fields,
      vmid: nextVmid,
    };
  };

  const editableOptions = Object.values(guestOptions)
    .flat()
    .filter(({ applies, isRepetition }) => applies !== 'creation' && !isRepetition);
  for (const option of sampleOf(editableOptions, 8)) {
    const { kind, field } = option;
    // It cannot be set alone.
    if (field === 'viommu_bits') continue;
    // The template already has the only other type.
    const samples = field === 'agent_type' ? ['virtio'] : optionSamples(option);
    const value = samples[Math.floor(random() * samples.length)] ?? assert.fail(field);
    const fields = fieldsOfOption(option, value);
    const failedCall = 1 + Math.floor(random() * 3);
    const assertValue = async (vmid: number) =>
      assert.deepEqual(optionValue(option, await documents.config(vmid)), value);
    const assertOthersKept = async (vmid: number) =>
      assert.deepEqual(
        otherValues(option, await documents.config(vmid)),
        otherValues(option, await documents.config(templates[kind])),
      );

    describe(`${field} (${kind})`, () => {
      // In a shared cluster, every later plan would have to read the guests of all earlier options.
      before(startCluster);
      after(() => documents.service.stop());

      it('is set by a creation', async () => {
        nextVmid += 1;
        await documents.apply({ ...documents.newGuest(kind, nextVmid), ...fields });
        await assertValue(nextVmid);
      });

      it('is set alone by a clone, also if a call fails and the apply is repeated', async () => {
        const entries = [clone(kind, fields), clone(kind, { ...fields, disk_gb: 2 })] as const;
        const { api } = documents;
        const { write } = api;
        let calls = 0;
        api.write = async (...args) => {
          calls += 1;
          if (calls === failedCall || args[1].endsWith('/resize'))
            throw new HttpFailure('forbidden', 'simulator', 'refused by the test', { httpStatus: 403 });
          return write.apply(api, args);
        };
        try {
          assert.equal((await documents.tryApply(entries[1]))[0]?.status, 'failed');
        } finally {
          api.write = write;
        }
        await documents.apply(...entries);
        for (const { vmid } of entries) {
          await assertValue(vmid);
          await assertOthersKept(vmid);
        }
      });

      it('is set alone by an update, is then drift, and is undone by the earlier export unless the plan says why not', async () => {
        const { vmid, ...entry } = clone(kind);
        await documents.apply({ vmid, ...entry });
        const before = optionValue(option, await documents.config(vmid));
        const exported = await documents.exportEntry(vmid);
        await documents.apply({ op: 'update', kind, vmid, ...fields });
        await assertValue(vmid);
        await assertOthersKept(vmid);
        assert.equal((await documents.compare(await documents.exportEntry(vmid))).no_change, true);
        const { no_change: isUnchanged, drift = [], codes, not_compared } = await documents.compare(exported);
        if (field === 'smbios_uuid') return assert.deepEqual(codes, ['guest_replaced']);
        if (option.isImplicit) return assert.ok(isUnchanged && not_compared?.includes(field));
        assert.equal(isUnchanged, false);
        await documents.apply(exported);
        if (option.reset === 'explicit' && !(field in exported)) {
          assert.ok(codes.includes('drift_remains'));
          await assertValue(vmid);
          await documents.apply({ ...exported, reset: [field] });
        } else
          assert.ok(
            drift.some(({ path }) => path.join('.') === field),
            JSON.stringify(drift),
          );
        assert.deepEqual(optionValue(option, await documents.config(vmid)), before);
        await assertOthersKept(vmid);
      });

      it('stays pending on a running guest only if the plan says so, and can then be undone', async () => {
        const { vmid, ...entry } = clone(kind, { start: true, memory_mib: 128 });
        await documents.apply({ vmid, ...entry });
        const exported = await documents.exportEntry(vmid);
        const update = { op: 'update', kind, vmid, ...fields, allow_pending: true };
        const { codes } = await documents.plan(update);
        await documents.apply(update);
        const { live, next } = await documents.state(vmid);
        assert.equal(live[option.key] !== next[option.key], codes.includes('saved_as_pending'));
        const identity = field === 'smbios_uuid' ? undefined : exported.identity;
        await documents.apply({ ...exported, identity, allow_pending: true });
      });
    });
  }
});
