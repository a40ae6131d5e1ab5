import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { planFindingMessages } from '../../../../src/aggregator/changes/checks/documentEntries/planFindingMessages.ts';
import { deviceOptionMessages } from '../../../../src/aggregator/changes/checks/settings/deviceOptionMessages.ts';
import { optionFormats } from '../../../../src/aggregator/changes/checks/settings/deviceOptions.ts';
import { isPublicKey } from '../../../../src/aggregator/changes/checks/settings/publicKey.ts';
import { guestSettingMessages } from '../../../../src/aggregator/changes/execution/guestCalls/guestSettingMessages.ts';
import { makePlan } from '../../../../src/aggregator/changes/workflows/guestPlans/makePlan.ts';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { publicKey } from '../../../support/publicKey.ts';
import { itWith, referenceData } from '../../../support/referenceData.ts';
import { actorNamed, FakeCluster, settingsWith } from './fakeCluster.ts';

type Kind = 'qemu' | 'lxc';

interface Option {
  readonly type?: string;
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly 'x-pve-alias'?: string;
}
/** The part of the API schema that describes a configuration. */
interface Body {
  readonly schema: {
    readonly properties: Readonly<
      Record<string, { readonly 'x-pve-format'?: Readonly<Record<string, Option>> }>
    >;
  };
}

describe('the validation of disks, network interfaces and addresses', () => {
  const planned = async (kind: Kind, payload: object) => {
    const cluster = new FakeCluster();
    const created =
      kind === 'lxc' ? { ostemplate: 'local:vztmpl/debian.tar.zst', storage: 'ceph', disk_gb: 4 } : {};
    const diff: IntentDiff = {
      op: 'create',
      kind,
      payload: { vmid: 140, node: 'pve1', name: 'web-4', ...created, ...payload },
    };
    const plan = await makePlan([diff], {
      cluster,
      actor: actorNamed('mira'),
      settings: settingsWith(),
      findOpenRequest: () => Promise.resolve(null),
    });
    const [change] = plan.changes;
    assert.ok(change);
    return { ...change.verdict, calls: change.prepared.calls };
  };
  const nic = (options: object) => ({ nics: [{ bridge: 'vmbr0', ...options }] });
  const disk = (options: object, key = 'scsi1') => ({
    disks: [{ key, storage: 'ceph', size_gib: 8, ...options }],
  });

  const rejected: readonly (readonly [string, Kind, object, RegExp])[] = [
    [
      'an unknown model',
      'qemu',
      nic({ model: 'fast' }),
      messagePattern(guestSettingMessages.invalidOption, {
        text: 'model=fast',
        option: 'model',
        expected: messagePattern(deviceOptionMessages.oneOf, { values: /virtio, e1000.*/ }),
      }),
    ],
    [
      'a broken MAC address',
      'qemu',
      nic({ macaddr: 'BC:24:11:00:01' }),
      messagePattern(deviceOptionMessages.macAddress),
    ],
    [
      'a multicast MAC address',
      'qemu',
      nic({ virtio: 'BD:24:11:00:00:01' }),
      messagePattern(deviceOptionMessages.macAddress),
    ],
    [
      'an invalid MAC address for a container',
      'lxc',
      nic({ hwaddr: 'BC-24-11-00-00-01' }),
      messagePattern(deviceOptionMessages.macAddress),
    ],
    [
      'two models',
      'qemu',
      nic({ model: 'virtio', e1000: 'BC:24:11:00:00:01' }),
      messagePattern(guestSettingMessages.duplicateOption, { option: 'model' }),
    ],
    [
      'VLAN 0',
      'lxc',
      nic({ tag: 0 }),
      messagePattern(guestSettingMessages.invalidOption, {
        option: 'tag',
        expected: deviceOptionMessages.integerBetween({ min: 1, max: 4094 }),
      }),
    ],
    ['a large MTU', 'qemu', nic({ mtu: 100_000 }), /mtu/],
    [
      'a name with a space',
      'lxc',
      nic({ name: 'eth 0' }),
      messagePattern(deviceOptionMessages.interfaceName),
    ],
    [
      'an empty option',
      'qemu',
      { nics: [{ value: 'virtio,bridge=vmbr0,tag=' }] },
      messagePattern(guestSettingMessages.emptyOption, { option: 'tag' }),
    ],
    [
      'an unknown cache mode',
      'qemu',
      disk({ cache: 'fast' }),
      messagePattern(guestSettingMessages.invalidOption, {
        option: 'cache',
        expected: messagePattern(deviceOptionMessages.oneOf, { values: /none, writethrough.*/ }),
      }),
    ],
    [
      'an option of another bus',
      'qemu',
      disk({ ssd: true }, 'virtio1'),
      messagePattern(guestSettingMessages.unknownOption, { key: 'virtio1', option: 'ssd' }),
    ],
    [
      'a volume without a mount path',
      'lxc',
      disk({}, 'mp0'),
      messagePattern(planFindingMessages.mountPathMissing),
    ],
    ['an empty drive that is a disk', 'qemu', { disks: [{ key: 'ide0', value: 'none' }] }, /none/],
    [
      'a new disk as CD',
      'qemu',
      disk({ media: 'cdrom' }),
      messagePattern(planFindingMessages.newDiskAsCdrom),
    ],
    [
      'an invalid DNS server',
      'qemu',
      { cloud_init: { dns_servers: ['10.0.0.533'] } },
      messagePattern(guestSettingMessages.invalidDnsServer),
    ],
    [
      'half a public key',
      'qemu',
      { cloud_init: { ssh_keys: [publicKey.slice(0, 40).concat(' me')] } },
      messagePattern(guestSettingMessages.incompletePublicKey, { position: 1 }),
    ],
    [
      'half a public key in a container',
      'lxc',
      { cloud_init: { ssh_keys: ['ssh-rsa AAAA me'] } },
      messagePattern(guestSettingMessages.incompletePublicKey, { position: 1 }),
    ],
    [
      'a short prefix',
      'qemu',
      { cloud_init: { network: { ip: '10.0.0.5/7' } } },
      messagePattern(guestSettingMessages.invalidAddress),
    ],
    [
      'an address with an interface',
      'lxc',
      nic({ ip6: 'fe80::1%eth0/64' }),
      messagePattern(guestSettingMessages.invalidAddress),
    ],
    [
      'two interfaces with the same name',
      'lxc',
      { nics: [{ bridge: 'vmbr0', name: 'eth1' }, { bridge: 'vmbr0' }] },
      messagePattern(guestSettingMessages.duplicateInterfaceName, { name: 'eth1' }),
    ],
  ];
  for (const [label, kind, payload, message] of rejected)
    it(`blocks ${label}`, async () => {
      const { verdict, findings } = await planned(kind, payload);
      assert.equal(verdict, 'blocked');
      assert.ok(
        findings.some((finding) => finding.verdict === 'blocked' && message.test(finding.message)),
        JSON.stringify(findings),
      );
    });

  it("gives a container's interface the name that Proxmox requires", async () => {
    const { verdict, calls } = await planned('lxc', {
      nics: [{ bridge: 'vmbr0' }, { bridge: 'vmbr0', name: 'lan' }],
    });
    assert.equal(verdict, 'permitted');
    const [call] = calls;
    assert.deepEqual(
      [call?.params.net0, call?.params.net1],
      ['name=eth0,bridge=vmbr0', 'bridge=vmbr0,name=lan'],
    );
  });

  it('warns about a DNS server given by name, which Proxmox accepts', async () => {
    const { reason } = await planned('qemu', {
      cloud_init: { dns_servers: ['dns.example.org'] },
      ...disk({}, 'scsi0'),
    });
    assert.equal(reason, 'dns_server_by_name');
  });

  it('distinguishes complete public keys from truncated ones', () => {
    assert.ok(isPublicKey(publicKey));
    assert.ok(isPublicKey(`${publicKey} and a comment`));
    for (const line of [
      publicKey.replace('ssh-ed25519', 'ssh-rsa'),
      'ssh-rsa AAAA me',
      'ssh-rsa',
      'ssh-rsa ==== me',
    ])
      assert.ok(!isPublicKey(line), line);
  });

  const schema = referenceData('pve-ha/pve-api-9.1.json');
  itWith(schema)('agrees with the published schema on every option that a document may set', () => {
    const { paths } = JSON.parse(readFileSync(schema, 'utf8')) as {
      paths: Record<string, { put: { requestBody: { content: Record<string, Body> } } }>;
    };
    const differences: string[] = [];
    let observed = 0;
    for (const kind of ['qemu', 'lxc'] as const) {
      const [body] = Object.values(
        paths[`/nodes/{node}/${kind}/{vmid}/config`]?.put.requestBody.content ?? {},
      );
      for (const key of [
        'scsi0',
        'virtio0',
        'sata0',
        'ide0',
        'efidisk0',
        'tpmstate0',
        'mp0',
        'rootfs',
        'net0',
      ]) {
        const properties = body?.schema.properties ?? {};
        const reported = (properties[key] ?? properties[key.replace('0', '[n]')])?.['x-pve-format'];
        if (reported === undefined) continue;
        for (const [name, form] of Object.entries(optionFormats(kind, key))) {
          const { type, enum: message, minimum, maximum, 'x-pve-alias': alias } = reported[name] ?? {};
          // Added after Proxmox VE 9.1.
          if (name === 'ms-cert') continue;
          observed += 1;
          const samples: [string, boolean][] = [
            ...(message ?? []).map((keyword) => [keyword, true]),
            ...(message === undefined ? [] : [['nonsense', false]]),
            ...(type === 'boolean'
              ? [
                  ['1', true],
                  ['perhaps', false],
                ]
              : []),
            ...(minimum === undefined
              ? []
              : [
                  [String(minimum), true],
                  [String(minimum - 1), false],
                ]),
            ...(maximum === undefined
              ? []
              : [
                  [String(maximum), true],
                  [String(maximum + 1), false],
                ]),
          ] as [string, boolean][];
          if (reported[name] === undefined) differences.push(`${kind} ${key}: ${name} is unknown`);
          if (alias !== undefined) continue;
          for (const [value, isCorrect] of samples)
            if (form.accepts(value) !== isCorrect) differences.push(`${kind} ${key}: ${name}=${value}`);
        }
      }
    }
    assert.ok(observed > 100, String(observed));
    assert.deepEqual(differences, []);
  });
});
