import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { sql } from 'kysely';
import { copyStore } from '../../../../src/aggregator/store/copyStore.ts';
import type { serverKinds } from '../../../../src/domain/alarms/kinds/serverKinds.ts';
import { writeServerCertificate } from '../../serverCertificateFiles.ts';
import { replyProbe } from '../probes.ts';
import { reasons } from '../reasons.ts';
import type { ScenariosOf, Step } from '../scenario.ts';
import { recordedChannel, type Site } from '../site.ts';
import {
  configure,
  configureCluster,
  crash,
  dayMs,
  minuteMs,
  restartAggregator,
  restoreApi,
  setApiFault,
  setGuest,
  skipTime,
  stopMonitoring,
  wait,
} from '../steps.ts';

const failReceiver =
  (name: string): Step =>
  (site) =>
    site.failingReceivers.add(name);
const restoreReceivers: Step = (site) => site.failingReceivers.clear();
const heartbeat = { url: 'https://heartbeat.invalid' };
const pager = { ...recordedChannel, name: 'pager' };
const removeOtherReceivers = configure({ notifications: { channels: [recordedChannel] } });

/** Makes the store refuse or accept writes, as a full disk does. */
const setStoreWritable =
  (isWritable: boolean): Step =>
  (site) =>
    sql`pragma query_only = ${sql.lit(Number(!isWritable))}`.execute(site.store.db);

const backupFile = ({ folder }: Site): string => path.join(folder, 'backup.sqlite');
const backUpStore: Step = (site) => {
  writeFileSync(backupFile(site), '');
  return copyStore({ kind: 'sqlite', file: site.config.store?.sqlite ?? '' }, backupFile(site), []);
};
const restoreStore: Step = (site) => {
  site.config.store = { sqlite: backupFile(site) };
  return site.start();
};

const protect: Step = (site) =>
  site.request('PATCH', '/intent/settings', {
    endpoints: site.config.clusters.map(({ name }) => ({ cluster: name, protection: 'protected' })),
  });

/** Lets channels name a cluster that the NetBox plugin may register. */
const allowOtherClusters: Step = ({ config }) => {
  config.netboxPlugin = { encryptionKey: 'encryption-key-of-the-scenarios-0123456789' };
};
const limitedChannel = { ...recordedChannel, clusters: ['other'] };

const installCertificate =
  (validDays: number, daysLeft: number): Step =>
  async ({ config, folder, clock }) => {
    const validToMs = clock.now() + daysLeft * dayMs;
    config.tls = await writeServerCertificate(folder, validToMs - validDays * dayMs, validToMs);
  };

const createKey =
  (days: number): Step =>
  (site) =>
    site.request('POST', '/auth/keys', { actor: 'grafana', permissions: ['view'], expires_in_days: days });
const newestKeyId = async ({ store }: Site): Promise<string> =>
  (await store.keys.list())[0]?.id ?? assert.fail('no key');
const useNewestKey: Step = async (site) =>
  site.store.keys.recordUse([await newestKeyId(site)], site.clock.now());

const aboutAggregator = {
  site: { nodes: 1, guests: 2 },
  evidence: reasons.ownState,
  worse: { 'the store fails': setStoreWritable(false) },
  logsErrors: true,
};

/** The scenarios of the aggregator itself. */
export const serverScenarios: ScenariosOf<typeof serverKinds> = {
  dataPending: {
    probe: replyProbe,
    silent: 'It appears only in replies.',
    harmless: restartAggregator,
    fault: [
      setApiFault({ kind: 'slow', path: '/nodes/sim-n03/disks', delayMs: 10 * minuteMs }),
      restartAggregator,
    ],
    evidence: reasons.noResponse,
    move: configureCluster({ name: 'renamed' }),
    worse: { 'the cluster stops responding': [setApiFault({ kind: 'down' }), wait(30_000)] },
    recovery: restoreApi,
    removal: stopMonitoring,
    restageAfterMs: 5 * minuteMs,
  },
  storeFailed: {
    ...aboutAggregator,
    harmless: backUpStore,
    fault: (site) =>
      sql`create trigger full before update on write_probe begin select raise(fail, 'database or disk is full'); end`.execute(
        site.store.db,
      ),
    move: 'Moving the store to a working disk is the recovery.',
    worse: { 'it refuses all writes': setStoreWritable(false) },
    recovery: (site) => sql`drop trigger full`.execute(site.store.db),
    removal: 'Without the store, the aggregator does not know its earlier messages.',
  },
  storeRestored: {
    ...aboutAggregator,
    harmless: [backUpStore, restartAggregator],
    fault: [backUpStore, restoreStore],
    move: configureCluster({ name: 'renamed' }),
    recovery: skipTime(dayMs),
    removal: 'A restore cannot be undone.',
  },
  serverCertificateExpiry: {
    ...aboutAggregator,
    prepare: installCertificate(90, 60),
    harmless: [installCertificate(90, 15), configure({}), installCertificate(6, 2), configure({})],
    fault: [installCertificate(90, 13), configure({})],
    move: [installCertificate(90, 12), configure({})],
    worse: { 'it expires': skipTime(14 * dayMs) },
    recovery: [installCertificate(90, 90), configure({})],
    removal: [({ config }) => delete config.tls, restartAggregator],
  },
  apiKeyExpiry: {
    ...aboutAggregator,
    harmless: [createKey(90), skipTime(77 * dayMs), createKey(7), useNewestKey, skipTime(6 * dayMs)],
    fault: [createKey(90), skipTime(77 * dayMs), useNewestKey],
    move: 'A key cannot be renamed.',
    worse: {
      'it expires': skipTime(14 * dayMs),
      'it is not replaced': skipTime(30 * dayMs),
      ...aboutAggregator.worse,
    },
    recovery: async (site) => site.request('DELETE', `/auth/keys/${await newestKeyId(site)}`),
    removal: 'Revoking the key is the recovery.',
  },
  clusterRenamed: {
    ...aboutAggregator,
    harmless: configureCluster({ name: 'unprotected' }),
    fault: [protect, configureCluster({ name: 'second' })],
    move: configureCluster({ name: 'third' }),
    recovery: protect,
    removal: stopMonitoring,
  },
  clusterNotCovered: {
    ...aboutAggregator,
    prepare: allowOtherClusters,
    silent: 'The channel is limited to other clusters, which is the fault.',
    harmless: configure({ notifications: { channels: [limitedChannel] } }),
    fault: configure({ notifications: { channels: [limitedChannel], heartbeat } }),
    move: configure({
      notifications: { channels: [limitedChannel], heartbeat: { url: 'https://moved.invalid' } },
    }),
    recovery: configure({ notifications: { channels: [limitedChannel, pager], heartbeat } }),
    removal: stopMonitoring,
  },
  channelFailing: {
    ...aboutAggregator,
    prepare: ({ config }) => config.notifications?.channels?.push(pager),
    harmless: [failReceiver('pager'), setGuest(100, { status: 'io-error' }), wait(20_000), restoreReceivers],
    fault: [failReceiver('pager'), crash(101)],
    move: configure({
      notifications: { channels: [recordedChannel, { ...pager, url: 'https://moved.invalid' }] },
    }),
    recovery: restoreReceivers,
    removal: removeOtherReceivers,
  },
  heartbeatFailing: {
    ...aboutAggregator,
    harmless: [
      failReceiver('heartbeat'),
      configure({ notifications: { channels: [recordedChannel], heartbeat } }),
      restoreReceivers,
    ],
    fault: [
      failReceiver('heartbeat'),
      configure({ notifications: { channels: [recordedChannel], heartbeat } }),
    ],
    move: configure({
      notifications: { channels: [recordedChannel], heartbeat: { url: 'https://moved.invalid' } },
    }),
    recovery: restoreReceivers,
    removal: removeOtherReceivers,
  },
};
