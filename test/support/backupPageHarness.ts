import assert from 'node:assert/strict';
import { toGuestProfile } from '../../src/aggregator/collect/backups/guestProfiles.ts';
import { guestSetupSchema } from '../../src/contract/model/guests/guestProfile.ts';
import { noReplication } from '../../src/contract/model/replicationOf.ts';
import { backupServerSchema } from '../../src/contract/model/storage/backupServer.ts';
import { predictDataLoss } from '../../src/domain/backups/predictDataLoss.ts';
import { openBackupsPage } from '../../src/ui/backups/backupsPage.ts';
import { openDataLossPage } from '../../src/ui/dataLoss/dataLossPage.ts';
import type { Host } from '../../src/ui/host/host.ts';
import type { PageController, PageServices } from '../../src/ui/pages/pageController.ts';
import { dataLossPageKey } from '../../src/ui/prediction/scenarioKeys.ts';
import { onlyConnection, openModel } from '../unit/ui/support.ts';
import { buildCopy, buildCoverage, buildStorageMap } from './backupFixtures.ts';
import { settle } from './fakeClock.ts';
import { buildFleet, builtAtMs } from './fleetBuilders.ts';

/** Opens the pages about backups for a cluster with one guest of each result. */

const none = {
  backup: { state: 'none', reason: null },
  copies: [],
  usableMs: null,
  days: '-'.repeat(30),
} as const;
const guests = [
  buildCoverage(100, { copies: [buildCopy('pbs'), buildCopy(null, { verification: 'inherited' })] }),
  buildCoverage(101, {
    name: '=1+1 <b>x</b>',
    excludedDisks: [{ key: 'scsi1', volume: 'ceph:vm-101-disk-1' }],
  }),
  buildCoverage(102, { ...none, copies: [], state: 'notRun' }),
  buildCoverage(103, { ...none, copies: [], state: 'noJob' }),
  buildCoverage(104, { copies: [buildCopy('pbs'), buildCopy(null, { behindSinceMs: builtAtMs })] }),
];
const servers = [
  backupServerSchema.parse({
    name: 'offsite',
    url: 'https://198.51.100.7:8007',
    state: 'ok',
    version: '4.2.3',
    clusters: ['prod'],
    datastores: [
      { name: 'copies', state: 'ok', usedRatio: 0.4, totalBytes: 2 ** 42, damagedGroups: ['vm/100'] },
    ],
    jobs: [
      {
        id: 'pull',
        type: 'sync',
        datastore: 'copies',
        state: 'behind',
        result: 'OK',
        behindGroups: ['vm/104'],
      },
    ],
  }),
];

const startsFirst = buildCoverage(110, {
  copies: [buildCopy('pbs', { backup: 'backup/vm/110/2026-01-31T02:00:00Z' })],
  setup: guestSetupSchema.parse({ cpuCount: 2, memoryBytes: 2 ** 32, pool: 'infra', haState: 'started' }),
  profile: toGuestProfile('qemu', {
    scsi0: 'ceph:vm-110-disk-0,size=32G',
    net0: 'virtio=BC:24:11:00:01:10,bridge=vmbr1,tag=20',
    startup: 'order=1',
    usb0: 'host=1a86:7523',
  }),
});

async function show(
  open: (
    services: PageServices,
    host: Pick<Host, 'saveFile' | 'notify' | 'progress'>,
  ) => PageController | null,
) {
  const fixture = openModel({ api: buildFleet('prod') });
  const server = { isDown: false };
  const files = new Map<string, string>();
  onlyConnection(fixture).responder = (path, query) => {
    if (server.isDown) throw new Error('connection refused');
    if (path.endsWith('backup-servers')) return { serverTimeMs: builtAtMs, servers };
    if (path.endsWith('backups')) return { serverTimeMs: builtAtMs, clusters: [{ cluster: 'prod' }], guests };
    const map = buildStorageMap([
      { name: 'ceph', type: 'rbd', hardware: 'cluster', isShared: true },
      {
        name: 'pbs',
        type: 'pbs',
        hardware: 'remote',
        isShared: true,
        address: '10.0.0.9',
        datastore: 'a; b',
      },
    ]);
    const clusters = [
      {
        key: 'prod',
        guests: [...guests, startsFirst],
        map,
        replication: noReplication,
        failedStorages: [],
        hasAllGuests: true,
      },
    ];
    return predictDataLoss(
      { cluster: 'prod', ...query },
      { clusters, servers: [], otherKeys: new Set(), nowMs: builtAtMs },
    );
  };
  const run = async (): Promise<void> => undefined;
  const page =
    open(
      { model: fixture.model, clock: fixture.clock, run, copy: run },
      {
        async saveFile({ fileName: name, formats, read }) {
          files.set(formats[0], await read(formats[0]));
          return { name };
        },
        notify: async () => undefined,
        progress: (_title, task) => task(run, () => ({ dispose: run })),
      },
    ) ?? assert.fail('invalid key');
  page.setVisible?.(true);
  await settle();
  return {
    page,
    server,
    clock: fixture.clock,
    files,
    content: () => page.build(builtAtMs),
    async input(name: string, value = ''): Promise<void> {
      await page.handle({ kind: 'input', name, value });
      await settle();
    },
  };
}

export const showBackupsPage = () => show((services, host) => openBackupsPage('', services, host));

export const showDataLossPage = () =>
  show((services, host) =>
    openDataLossPage(dataLossPageKey({ clusterId: 'cluster:api.prod' }), services, host),
  );
