import assert from 'node:assert/strict';
import { Emitter } from '../../src/base/event.ts';
import { meSchema } from '../../src/contract/intent/identity.ts';
import type { Guest } from '../../src/contract/model/guests/guest.ts';
import type { GuestDetail } from '../../src/contract/model/guests/guestDetail.ts';
import type { ChangesSnapshot } from '../../src/ui/changes/changesPoller.ts';
import { openGuestPage } from '../../src/ui/guest/guestPage.ts';
import { onlyConnection, openModel } from '../unit/ui/support.ts';
import { settle } from './fakeClock.ts';
import { buildDetail, buildEvents, buildFleet, buildGuest, builtAtMs } from './fleetBuilders.ts';

/** A fixture that opens the guest page with sample data. */

const nowSeconds = builtAtMs / 1000;
const mib = 1024 ** 2;

/** One point per minute for the last hour, with a gap at the start. The last point has 4 and 1 MiB/s on the network. */
const load = Array.from({ length: 60 }, (_unused, index) => {
  const wave = 1 + 0.4 * Math.sin((59 - index) / 3);
  const value = (base: number): number | null => (index === 0 ? null : base * wave);
  return {
    timeSeconds: nowSeconds - (59 - index) * 60,
    cpuRatio: value(0.4),
    memoryBytes: value(2_048 * mib),
    maxMemoryBytes: 4_096 * mib,
    netInBytesPerSecond: value(4 * mib),
    netOutBytesPerSecond: value(mib),
    diskReadBytesPerSecond: value(12 * mib),
    diskWriteBytesPerSecond: value(3 * mib),
  };
});

const task = (type: string, ageSeconds: number, actor?: string) => ({
  upid: `UPID:${type}`,
  node: 'pve1',
  type,
  user: 'root@pam',
  actor,
  status: 'OK',
  startSeconds: nowSeconds - ageSeconds,
  endSeconds: nowSeconds - ageSeconds + 4,
});

const fullDetail: Partial<GuestDetail> = {
  load,
  config: {
    cores: '4',
    memory: '4096',
    scsi0: 'ceph:vm-101-disk-0,discard=on,size=32G',
    scsi1: 'local-lvm:vm-101-disk-1,backup=0,size=1T',
    ide2: 'none,media=cdrom',
    net0: 'virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=20',
    description: '<img src=x onerror="window.hacked=1">',
  },
  pending: [{ key: 'memory', currentValue: '4096', next: '8192' }],
  snapshots: [
    {
      name: 'pre-upgrade',
      takenAtSeconds: nowSeconds - 94 * 86_400,
      description: 'Größe 変更',
      includesMemory: true,
    },
  ],
  tasks: [task('vncproxy', 60), task('qmreboot', 3_600, 'mira'), task('qmstart', 7_200)],
};

const replies: Readonly<Record<string, object>> = {
  facts: {
    serverTimeMs: builtAtMs,
    cluster: 'prod',
    vmid: 101,
    agent: 'responding',
    replications: [],
    nics: [{ name: 'net0', mac: 'BC:24:11:00:00:01', addresses: ['192.0.2.21/24', '2001:db8::21/64'] }],
    osName: 'Debian 13',
  },
  backups: {
    serverTimeMs: builtAtMs,
    hasAllBackups: true,
    count: 1,
    backups: [
      { storage: 'pbs', takenAtSeconds: nowSeconds - 21_600, sizeBytes: 12_288 * mib, verification: 'ok' },
    ],
  },
};

export interface GuestPageSetup {
  readonly guest?: Partial<Guest>;
  readonly cluster?: Parameters<typeof buildFleet>[1];
  readonly detail?: Partial<GuestDetail>;
  /** Fields of the reply of the backups route. */
  readonly backups?: object;
  readonly isWritable?: boolean;
  readonly supportsChanges?: boolean;
  readonly hasResource?: boolean;
}

/** Opens the page of VM 101, an HA guest with data for every tab, and waits until the page has loaded. */
export async function openGuestFixture(setup: GuestPageSetup = {}) {
  const { guest, detail, backups, isWritable = true, supportsChanges = true, hasResource = true } = setup;
  const guests = [buildGuest(101, guest)];
  const fixture = openModel({
    demo: { ...buildFleet('prod', setup.cluster), guests, ...(hasResource ? {} : { resources: [] }) },
  });
  const { model, clock } = fixture;
  const requests: string[] = [];
  onlyConnection(fixture).detail = async () =>
    buildDetail({ ...fullDetail, ...(hasResource ? {} : { resource: null }), ...detail });
  onlyConnection(fixture).timeline = async () => {
    requests.push('events');
    return buildEvents([]);
  };
  onlyConnection(fixture).responder = (path) => {
    const name = path.split('/').at(-1) ?? '';
    requests.push(name);
    return { ...replies[name], ...(name === 'backups' ? backups : {}) };
  };
  const snapshot: ChangesSnapshot = {
    connectionId: 'demo',
    connectionName: 'Office',
    clusterNameOf: (key: string) => key,
    supportsChanges,
    readAtMs: 0,
    failure: null,
    requests: [],
    runs: [],
    entries: [],
    me: meSchema.parse({
      permissions: ['view', 'operate_guests', 'manage_ha', 'open_console'],
      writes_enabled: true,
      consoles_available: true,
      writable_clusters: isWritable ? ['prod'] : [],
    }),
  };
  model.setPermissions('demo', snapshot);
  const page = openGuestPage(
    'guest:demo.prod/101',
    { model, clock, run: async () => undefined, copy: async () => undefined },
    { snapshot: () => snapshot, onDidChange: new Emitter<void>().event },
  );
  assert.ok(page);
  page.setVisible?.(true);
  await settle();
  /** Selects a tab and returns the page's content. */
  const select = async (tab: string) => {
    await page.handle({ kind: 'input', name: 'tab', value: tab });
    await settle();
    return page.build(clock.now());
  };
  return { clock, connection: onlyConnection(fixture), load, requests, select };
}
