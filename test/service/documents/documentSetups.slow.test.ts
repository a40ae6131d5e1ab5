import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { ClusterProbe } from '../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { resolveNames } from '../../../src/aggregator/changes/workflows/documents/resolveNames.ts';
import type { IntentDiff } from '../../../src/contract/intent/diff.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { redactedConfig } from '../../../src/pve/guestDetail.ts';
import { warningsOf } from '../../../src/ui/changes/planText.ts';
import { parseIntent } from '../../../src/ui/documents/parseIntent.ts';
import { type Documents, type Entry, startDocuments } from './documentHarness.ts';

describe('whole set-ups in a document', () => {
  let documents: Documents;
  before(async () => {
    documents = await startDocuments();
  });
  after(() => documents.service.stop());

  const named = (name: string, kind: 'qemu' | 'lxc' = 'qemu'): Entry => ({
    ...documents.newGuest(kind, 0),
    vmid: undefined,
    name,
  });
  const vmidsOf = (name: string) =>
    [...documents.world.guests.values()].filter((guest) => guest.name === name).map(({ vmid }) => vmid);
  const applyUnplanned = (...entries: Entry[]) =>
    documents.service.request('mira', 'POST', '/intent/apply?cluster=lab', {
      run_uuid: randomUUID(),
      diffs: documents.toDiffs(entries),
    });
  async function withWrites<T>(
    observe: (path: string, params: string) => void,
    action: () => Promise<T>,
  ): Promise<T> {
    const { api } = documents;
    const { write } = api;
    api.write = async (...args) => {
      observe(args[1], JSON.stringify(args[2]));
      return write.apply(api, args);
    };
    try {
      return await action();
    } finally {
      api.write = write;
    }
  }

  for (const kind of ['qemu', 'lxc'] as const) {
    it(`sends a password once, and stores it nowhere (${kind})`, async () => {
      const value = 'plum-orchard-41';
      const entry = { ...named(`login-${kind}`, kind), password_secret: 'LOGIN', secret_value: value };
      const plan = await documents.requestPlan([entry]);
      assert.equal(
        plan.plan_hash,
        (await documents.requestPlan([{ ...entry, secret_value: undefined }])).plan_hash,
      );
      const sent: string[] = [];
      await withWrites(
        (_path, params) => sent.push(params),
        async () => {
          await documents.apply(entry);
          await documents.apply({ ...entry, cores: 2 });
        },
      );
      assert.equal(sent.filter((params) => params.includes(value)).length, 1);
      const items = await documents.service.opened[0]?.changes?.intent.store.runs.listSteps(
        'lab',
        vmidsOf(`login-${kind}`),
        ['create', 'migrate', 'start'],
      );
      const journal = await documents.service.request('mira', 'GET', '/audit');
      assert.deepEqual([items?.length, journal.status], [1, 200]);
      assert.ok(
        !JSON.stringify([plan, items, journal.text, await documents.exportEntries()]).includes(value),
      );
    });

    it(`clones a template that the same document makes (${kind})`, async () => {
      const entries = [
        { ...named(`base-${kind}`, kind), make_template: true },
        { op: 'ensure', kind, node: 'pve1', name: `copy-${kind}`, template: `base-${kind}`, disk_gb: 2 },
      ];
      assert.ok(
        (await documents.requestPlan(entries, undefined, true)).verdicts.every(
          ({ verdict }) => verdict !== 'blocked',
        ),
      );
      await documents.apply(...entries);
      assert.equal(vmidsOf(`copy-${kind}`).length, 1);
      for (const isReadOnly of [false, true]) {
        const [, copy] = (await documents.requestPlan(entries, undefined, isReadOnly)).verdicts;
        assert.ok(copy?.not_compared?.includes('template'));
        assert.doesNotMatch(JSON.stringify(copy), /template_vmid/);
      }
    });

    it(`warns when protection is turned off, and never resets it by omission (${kind})`, async () => {
      await documents.apply({ ...named(`safe-${kind}`, kind), protection: true });
      const [vmid = 0] = vmidsOf(`safe-${kind}`);
      const exported = await documents.exportEntry(vmid);
      for (const fields of [{ protection: false }, { reset: ['protection'] }])
        assert.ok(
          (await documents.plan({ op: 'update', kind, vmid, ...fields })).codes.includes('may_expose'),
        );
      assert.deepEqual((await documents.plan({ ...exported, protection: undefined })).changes, []);
      assert.ok((await documents.compare({ op: 'update', kind, vmid })).not_compared?.includes('protection'));
      await documents.editInProxmox(vmid, { protection: 0 });
      assert.equal((await documents.compare(exported)).no_change, false);
    });
  }

  it('changes nothing if a password is missing', async () => {
    const { status } = await applyUnplanned(named('first'), { ...named('second'), password_secret: 'LOGIN' });
    assert.deepEqual([status, vmidsOf('first')], [409, []]);
  });

  it('creates a guest once if simultaneous applies choose the same or different VMIDs', async () => {
    await Promise.all(
      [4000, 4000, 4100, 4200].map((min_vmid) => applyUnplanned({ ...named('raced'), min_vmid })),
    );
    assert.equal(vmidsOf('raced').length, 1);
  });

  it('finds the guest of a failed apply, and names the steps that only a creation makes', async () => {
    const entry = {
      ...named('halted'),
      make_template: true,
      password_secret: 'LOGIN',
      secret_value: 'plum-orchard-41',
    };
    const refuse = (path: string): void => {
      if (path.endsWith('/config'))
        throw new HttpFailure('forbidden', 'simulator', 'refused', { httpStatus: 403 });
    };
    assert.equal((await withWrites(refuse, () => documents.tryApply(entry)))[0]?.status, 'failed');
    await applyUnplanned(entry);
    assert.equal(vmidsOf('halted').length, 1);
    const { findings } = await documents.plan({ ...entry, vmid: vmidsOf('halted')[0] });
    assert.deepEqual(
      findings.filter(({ code }) => code === 'drift_remains').map(({ field }) => field),
      ['password_secret', 'make_template'],
    );
  });

  it('omits a password that a failed task quotes', async () => {
    const value = 'plum-orchard-41';
    const { api } = documents;
    const { get } = api;
    api.get = async (path) =>
      /vzcreate.*\/status$/.test(path)
        ? Object.assign({}, await get(path), { exitstatus: `cannot use ${value}` })
        : get(path);
    try {
      const [result] = await documents.tryApply({
        ...named('quoted', 'lxc'),
        password_secret: 'LOGIN',
        secret_value: value,
      });
      assert.match(result?.message ?? '', /cannot use \[redacted\]/);
    } finally {
      api.get = get;
    }
  });

  it('blocks an ambiguous name, and a deletion by name', async () => {
    await documents.apply({ ...named('twin'), vmid: 4300 }, { ...named('twin'), vmid: 4301 });
    assert.equal((await documents.plan(named('twin'))).reason, 'name_ambiguous');
    assert.equal((await documents.requestPlan([named('pair'), named('pair')])).permitted, false);
    assert.equal(
      (await documents.plan({ op: 'delete', kind: 'qemu', name: 'twin' })).reason,
      'payload_invalid',
    );
  });

  it('does not silently change a namesake that the entry cannot have created', async () => {
    await documents.apply({ ...named('namesake'), vmid: 4350, pool: 'tools' });
    for (const fields of [{ min_vmid: 4351 }, { pool: 'staging' }, { make_template: true }])
      assert.equal((await documents.plan({ ...named('namesake'), ...fields })).reason, 'name_ambiguous');
    assert.ok(
      (await documents.plan({ ...named('namesake'), node: 'pve2' })).codes.includes('name_elsewhere'),
    );
    const change = { ...named('namesake'), description: 'changed' };
    const { findings } = await documents.plan({ ...change, node: 'pve2' });
    const found = findings.find(({ code }) => code === 'name_elsewhere');
    assert.deepEqual([found?.verdict, found?.exemption], ['warning', undefined]);
    assert.equal((await documents.plan(change)).verdict, 'permitted');
  });

  it('makes one template of a name on each node', async () => {
    await documents.apply(
      ...['pve1', 'pve2'].map((node) => ({ ...named('each'), node, make_template: true })),
    );
    assert.equal(vmidsOf('each').length, 2);
  });

  it('blocks the download of a compressed disk image', async () => {
    const entry = { op: 'ensure', kind: 'download', node: 'pve1', file: 'local:import/packed.raw' };
    for (const name of ['a.raw.gz', 'a.qcow2.XZ?sig=1'])
      assert.equal(
        (await documents.plan({ ...entry, url: `https://images.example/${name}` })).reason,
        'image_compressed',
      );
  });

  it('has Proxmox unpack an ISO image in a format that it supports', async () => {
    const entry = (name: string) => ({
      op: 'ensure',
      kind: 'download',
      node: 'pve1',
      file: 'local:iso/packed.iso',
      url: `https://images.example/${name}`,
    });
    for (const name of ['a.iso.xz', 'a.tar.gz'])
      assert.equal((await documents.plan(entry(name))).reason, 'image_compressed');
    const sent: unknown[] = [];
    await withWrites(
      (_path, params) => sent.push(JSON.parse(params).compression),
      () => documents.apply(entry('a.iso.bz2')),
    );
    assert.deepEqual(sent, ['bz2']);
  });

  it("names the inherited settings outside a clone's baseline in its first plan", async () => {
    await documents.apply({ ...named('rich'), vmid: 4370, cores: 3, make_template: true });
    const entry = {
      op: 'ensure',
      kind: 'qemu',
      node: 'pve1',
      name: 'lean',
      template_vmid: 4370,
      baseline: ['net0', 'scsi0'],
    };
    const drift = async () =>
      (await documents.plan(entry)).findings
        .filter(({ field }) => field === 'baseline')
        .map(({ message }) => message);
    const announced = await drift();
    assert.match(announced.join(), /cores/);
    await documents.apply(entry);
    assert.deepEqual(await drift(), announced);
    assert.ok((await documents.plan({ ...entry, cores: 2 })).not_compared?.includes('template_vmid'));
  });

  it('keeps the UUID and the unencoded parts of a VM when it sets an SMBIOS field', async () => {
    const entry = { ...named('branded'), vmid: 4380, smbios_serial: 'one' };
    await documents.apply(entry);
    const [uuid] =
      /uuid=[\w-]{36}/.exec((await documents.config(4380)).smbios1 ?? '') ?? assert.fail('no UUID');
    await documents.editInProxmox(4380, { smbios1: `${uuid},sku=plain` });
    await documents.apply(entry);
    assert.deepEqual((await documents.config(4380)).smbios1?.split(',').sort(), [
      'base64=1',
      `serial=${btoa('one')}`,
      `sku=${btoa('plain')}`,
      uuid,
    ]);
  });

  it("neither shows nor stores the values of a container's variables, and confirms no guess", async () => {
    const entry = (value: string) => ({
      ...named('app', 'lxc'),
      vmid: 4390,
      env: ['TZ=UTC', `DSN=${value}`],
    });
    const seen: unknown[] = [];
    for (const next of [entry('quince-1'), entry('quince-2')])
      seen.push(await documents.plan(next), await documents.compare(next), await documents.tryApply(next));
    assert.equal((await documents.config(4390)).env, 'TZ=UTC\0DSN=quince-2');
    seen.push(
      await documents.service.opened[0]?.changes?.intent.store.runs.listSteps(
        'lab',
        [4390],
        ['create', 'migrate', 'start'],
      ),
      (await documents.service.request('mira', 'GET', '/audit')).text,
      await documents.exportEntry(4390),
    );
    assert.doesNotMatch(JSON.stringify(seen), /quince/);
    assert.deepEqual(
      await documents.planAsViewer(entry('quince-2')),
      await documents.planAsViewer(entry('wrong')),
    );
  });

  it('redacts credentials in the encoded SMBIOS fields', async () => {
    const serial = (login: string) => `ds=nocloud;s=https://${login}@seed.example/`;
    const entry = { ...named('seeded'), vmid: 4391, smbios_serial: serial('ops:medlar') };
    const creation = await documents.plan(entry);
    await documents.apply(entry);
    assert.ok((await documents.config(4391)).smbios1?.includes(btoa(entry.smbios_serial)));
    const update = await documents.plan({ ...entry, smbios_serial: 'other' });
    const journal = await documents.service.request('mira', 'GET', '/audit');
    const exported = await documents.exportEntry(4391);
    assert.equal(exported.smbios_serial, undefined);
    assert.deepEqual((await documents.plan(exported)).changes, []);
    const { drift } = await documents.compare({ ...entry, cores: 3 });
    assert.deepEqual(
      drift?.map(({ path }) => path),
      [['cores']],
    );
    const config = redactedConfig(await documents.config(4391));
    const seen = JSON.stringify([creation, update, journal.text, exported, config]);
    assert.deepEqual(
      ['medlar', btoa(entry.smbios_serial), btoa(serial('[redacted]'))].map((text) => seen.includes(text)),
      [false, false, true],
    );
  });

  it('sets the options that an OCI image replaces during the creation', async () => {
    const file = 'local:vztmpl/alpine-app.tar';
    const { volumes } = documents.world;
    const template =
      volumes.find('pve1', String(named('oci', 'lxc').ostemplate)) ?? assert.fail('no template');
    volumes.add({ ...template, volid: file });
    await documents.apply({
      ...named('oci', 'lxc'),
      vmid: 4392,
      ostemplate: file,
      env: ['TZ=UTC'],
      entrypoint: '/app',
    });
    const { env, entrypoint, cmode } = await documents.config(4392);
    assert.deepEqual([env, entrypoint, cmode], ['TZ=UTC', '/app', 'console']);
    const entry = { ...named('halted-oci', 'lxc'), ostemplate: file, entrypoint: '/app' };
    const refuse = (path: string): void => {
      if (path.endsWith('/config'))
        throw new HttpFailure('forbidden', 'simulator', 'refused', { httpStatus: 403 });
    };
    assert.equal((await withWrites(refuse, () => documents.tryApply(entry)))[0]?.status, 'failed');
    await documents.apply(entry);
  });

  it("reports a result by the entry's fields", async () => {
    await documents.apply(named('worded'));
    const [result] = await documents.tryApply({
      ...named('worded'),
      memory_mib: 256,
      cloud_init: { user: 'ops' },
    });
    assert.match(result?.message ?? '', /memory_mib, cloud_init\.user/);
  });

  it('resolves the guests of an HA rule by name', async () => {
    const diffs: IntentDiff[] = [
      { op: 'ensure', kind: 'lxc', payload: { name: 'ruled', min_vmid: 4400 } },
      { op: 'ensure', kind: 'ha_rule', payload: { resources: ['ruled', 'vm:101'] } },
    ];
    assert.deepEqual(
      (await resolveNames(diffs, new ClusterProbe(documents.api))).diffs[1]?.payload?.resources,
      ['ct:4400', 'vm:101'],
    );
  });

  it('creates no guest from an image with a wrong checksum, and hides the query of its URL', async () => {
    const file = 'local:import/wrong.qcow2';
    const entries = [
      { ...named('imported'), disk_gb: undefined, disks: [{ import_from: file }] },
      {
        op: 'ensure',
        kind: 'download',
        node: 'pve1',
        file,
        url: 'https://images.example/a?sig=hunter22',
        checksum: '0'.repeat(64),
      },
    ];
    const results = await documents.tryApply(...entries);
    assert.deepEqual([results.map(({ status }) => status), vmidsOf('imported')], [['failed', 'failed'], []]);
    assert.ok(!JSON.stringify([results, await documents.requestPlan(entries)]).includes('hunter22'));
  });

  it('advises on the login and the defaults of a new guest, and leaves its verdict at permitted', async () => {
    const advice = async (entry: Entry) => {
      const planned = await documents.plan(entry);
      const found = planned.findings.filter(({ exemption }) => exemption === 'advice');
      assert.deepEqual(
        [planned.verdict, warningsOf(planned)],
        ['permitted', found.map(({ message }) => message)],
      );
      return found.map(({ code }) => code);
    };
    assert.deepEqual(
      await advice({
        ...named('bare', 'lxc'),
        start: true,
        ostemplate: 'local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst',
      }),
      ['no_login', 'outdated_default'],
    );
    assert.deepEqual(await advice({ ...named('bare', 'lxc'), nesting: true, password_secret: 'LOGIN' }), []);
    assert.deepEqual(
      await advice({ ...named('bare'), os_type: 'win11', disk_gb: undefined, disks: [{ key: 'tpmstate0' }] }),
      ['outdated_default', 'outdated_default'],
    );
    await documents.apply({ ...named('vendor'), make_template: true });
    await documents.editInProxmox(vmidsOf('vendor')[0] ?? 0, {
      cicustom: 'vendor=local:snippets/absent.yaml',
    });
    assert.deepEqual(await advice({ ...named('heir'), template_vmid: vmidsOf('vendor')[0] }), [
      'inherited_snippet',
    ]);
  });

  it("names each field of a new VM that its own snippet or its template's overrides", async () => {
    const overridden = async (entry: Entry, user_data?: string) => {
      const cloud_init = { user: 'ops', network: { ip: 'dhcp' }, user_data };
      const { findings } = await documents.plan({ ...entry, password_secret: 'LOGIN', cloud_init });
      return findings.filter(({ code }) => code === 'overridden_by_snippet').map(({ field }) => field);
    };
    const login = ['name', 'cloud_init.user', 'password_secret'];
    const file = 'local:snippets/a.yaml';
    assert.deepEqual(await overridden(named('own'), `user=${file}`), login);
    assert.deepEqual(await overridden(named('own'), `network=${file}`), ['cloud_init.network']);
    assert.deepEqual(await overridden(named('own'), `vendor=${file}`), []);
    await documents.apply({ ...named('custom'), make_template: true });
    const [template_vmid = 0] = vmidsOf('custom');
    await documents.editInProxmox(template_vmid, { cicustom: `user=${file}` });
    assert.deepEqual(await overridden({ ...named('copy'), template_vmid }), login);
  });

  it('blocks the options that Proxmox would refuse', async () => {
    for (const [fields, reason] of [
      [{ hostpci0: '0000:01:00' }, 'payload_invalid'],
      [{ viommu_bits: 39 }, 'machine_conflict'],
      [{ clipboard: 'vnc', display: 'none' }, 'field_not_applied'],
    ] as const)
      assert.equal((await documents.plan({ ...named('refused'), ...fields })).reason, reason);
  });

  it('adds USB devices to a running VM', async () => {
    await documents.apply({ op: 'update', kind: 'qemu', vmid: 101, usb10: 'mapping=zigbee', usb11: 'spice' });
    assert.equal((await documents.state(101)).live.usb10, 'mapping=zigbee');
  });

  it('accepts start with the HA state started', async () => {
    assert.notEqual(
      (await documents.plan({ ...named('portal'), start: true, ha: { state: 'started' } })).verdict,
      'blocked',
    );
  });

  it('keeps the new options out of the exports of earlier clients', async () => {
    await documents.apply({ ...named('flags'), vmid: 4500, cpu_flags: ['+aes'], tablet: false });
    const { body } = await documents.service.request(
      'mira',
      'GET',
      '/intent/clusters/lab/document?complete=true&vmids=4500',
    );
    const entry: Entry = parseIntent(String(body.text), 'yaml').document?.guests[0] ?? {};
    assert.deepEqual([entry.tablet, entry.unmanaged], [undefined, ['cpu.flags', 'tablet']]);
    assert.equal((await documents.compare(entry)).no_change, true);
  });
});
