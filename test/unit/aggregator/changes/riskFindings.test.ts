import assert from 'node:assert/strict';
import { riskFindings } from '../../../../src/aggregator/changes/checks/documentEntries/riskFindings.ts';
import { optionFormats } from '../../../../src/aggregator/changes/checks/settings/deviceOptions.ts';
import type { GuestKind } from '../../../../src/contract/intent/guestPayload.ts';
import {
  type GuestConfigValues,
  guestOptions,
  withOptionText,
} from '../../../../src/contract/intent/options/guestOptions.ts';
import { optionSamples } from '../../../support/optionSamples.ts';

const guests = {
  qemu: {
    scsi0: 'nas:vm-1-disk-0,size=8G',
    boot: 'order=scsi0;net0',
    net0: 'virtio=BC:24:11:00:00:01,bridge=vmbr0',
  },
  lxc: { rootfs: 'nas:vm-1-disk-0,size=8G' },
};

function codes(
  kind: GuestKind,
  before: GuestConfigValues,
  after: GuestConfigValues,
  isClone = false,
): string[] {
  return riskFindings(
    { kind, before: { ...guests[kind], ...before }, after: { ...guests[kind], ...before, ...after } },
    { isClone },
  ).map(({ code }) => code);
}

const warnsEitherWay = (kind: GuestKind, key: string, first: string, second: string): boolean =>
  [...codes(kind, { [key]: first }, { [key]: second }), ...codes(kind, { [key]: second }, { [key]: first })]
    .length > 0;

describe('warnings about risky changes', () => {
  for (const kind of ['qemu', 'lxc'] as const) {
    it(`cover every option of ${kind} that is not known to be harmless`, () => {
      const harmless =
        /^(?:name|description|tags|cores|sockets|vcpus|numa|cpu_limit|cpu_units|balloon_mib|swap|display_memory_mib|agent_trim|unprivileged|start_order|start_delay|shutdown_timeout|cloud_init.upgrade|tablet|hotplug|keyboard|localtime|time_drift_fix|cpu_hidden|cpu_vendor_id|enable_s[34]|agent_freeze|clipboard|memory_shares|allow_ksm|migrate_\w+|state_storage|watchdog|rng0|audio0|console|tty|timezone|debug)$/;
      for (const option of guestOptions[kind]) {
        const warns = optionSamples(option).some((value) =>
          warnsEitherWay(kind, option.key, '', withOptionText(option, '', option.codec.encode(value))),
        );
        assert.equal(warns, !harmless.test(option.field), option.field);
      }
    });

    it(`cover every device option of ${kind} that is neither harmless nor checked elsewhere`, () => {
      const harmless = /^(?:m?bps.*|iops.*|rate|queues|detect_zeroes|discard|iothread|ssd)$/;
      const checkedElsewhere = /^(?:file|volume|size|format|media|type|backup|replicate)$/;
      const values = [
        '1',
        '1400',
        'unsafe',
        'ignore',
        'native',
        'noexec',
        'e1000',
        '0x0123456789abcdef',
        'BC:24:11:00:00:02',
      ];
      for (const key of kind === 'qemu'
        ? ['net1', 'scsi1', 'virtio1', 'sata1', 'ide1']
        : ['net1', 'rootfs', 'mp0'])
        for (const [option, { accepts }] of Object.entries(optionFormats(kind, key))) {
          const device = key === 'net1' ? 'bridge=vmbr0' : 'nas:vm-1-disk-1,cache=writeback';
          const warns = values
            .filter(accepts)
            .some((value) => warnsEitherWay(kind, key, device, `${device},${option}=${value}`));
          assert.equal(warns, !harmless.test(option) && !checkedElsewhere.test(option), `${key}.${option}`);
        }
    });
  }

  const { net0, scsi0 } = guests.qemu;
  const installer = { boot: 'order=ide2;scsi0', ide2: 'nas:iso/a.iso,media=cdrom' };
  const cases: [string, GuestKind, GuestConfigValues, GuestConfigValues, string?][] = [
    ['more memory', 'qemu', { memory: '1024' }, { memory: '8192' }],
    ['a little less memory', 'qemu', { memory: '8192' }, { memory: '6144' }],
    ['half the memory', 'lxc', { memory: '1024' }, { memory: '512' }, 'may_not_boot'],
    [
      'turning on onboot, the agent and a serial port',
      'qemu',
      {},
      { onboot: '1', agent: '1', serial0: 'socket' },
    ],
    [
      'another notation',
      'qemu',
      {},
      { net0: 'model=virtio,macaddr=bc:24:11:00:00:01,bridge=vmbr0,firewall=0' },
    ],
    ['disconnecting', 'qemu', {}, { net0: `${net0},link_down=1` }, 'may_cut_off'],
    ['turning on the firewall', 'qemu', {}, { net0: `${net0},firewall=1` }, 'may_cut_off'],
    ['a new network device', 'qemu', {}, { net1: 'virtio,bridge=vmbr1' }, 'may_expose'],
    ['a new disconnected device', 'qemu', {}, { net1: 'virtio,bridge=vmbr1,link_down=1' }],
    ['booting from the network first', 'qemu', {}, { boot: 'order=net0;scsi0' }, 'may_not_boot'],
    ['dropping a later boot device', 'qemu', {}, { boot: 'order=scsi0' }],
    ['another boot image', 'qemu', installer, { ide2: 'nas:iso/b.iso,media=cdrom' }, 'may_not_boot'],
    ['ejecting an installer', 'qemu', installer, { ide2: 'none,media=cdrom' }],
    [
      'ejecting the only boot medium',
      'qemu',
      { ...installer, boot: 'order=ide2' },
      { ide2: 'none,media=cdrom' },
      'may_not_boot',
    ],
    ['Secure Boot', 'qemu', { bios: 'ovmf' }, { efidisk0: 'nas:1,pre-enrolled-keys=1' }, 'may_not_boot'],
    ['a new cloud-init drive', 'qemu', {}, { ide0: 'nas:cloudinit' }, 'may_cut_off'],
    ['removing an unknown option', 'qemu', { scsi0: `${scsi0},scsiblock=1` }, { scsi0 }, 'may_not_boot'],
    ['a mount point over /etc', 'lxc', {}, { mp0: 'nas:1,mp=/etc' }, 'may_not_boot'],
    ['a mount point for data', 'lxc', {}, { mp0: 'nas:1,mp=/srv/data' }],
    ['a mount point in /mnt', 'lxc', { mp1: 'nas:vm-1-disk-1,mp=/mnt/data2' }, { mp0: 'nas:1,mp=/mnt/data' }],
    [
      'a mount point over another',
      'lxc',
      { mp1: 'nas:vm-1-disk-1,mp=/mnt/a' },
      { mp0: 'nas:1,mp=/mnt/' },
      'may_not_boot',
    ],
  ];
  for (const path of ['/var/www', '/opt', '/home/ops', '/var/log', '/dev', '/srv/www', '/app', '/'])
    cases.push([`a mount point over ${path}`, 'lxc', {}, { mp0: `nas:1,mp=${path}` }, 'may_not_boot']);
  for (const [title, kind, before, after, code] of cases)
    it(`${code === undefined ? 'omit' : 'include'} ${title}`, () => {
      assert.deepEqual(codes(kind, before, after), code === undefined ? [] : [code]);
    });

  it('let a clone have its own network and user, but not other firmware', () => {
    assert.deepEqual(
      codes('qemu', {}, { net0: `${net0},tag=20`, ipconfig0: 'ip=dhcp', ciuser: 'ops' }, true),
      [],
    );
    assert.deepEqual(codes('qemu', {}, { bios: 'ovmf' }, true), ['may_not_boot']);
  });
});
