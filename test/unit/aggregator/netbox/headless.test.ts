import assert from 'node:assert/strict';
import type { FleetCollector } from '../../../../src/aggregator/collect/collector.ts';
import type { SyncProgress } from '../../../../src/aggregator/netbox/compareWithNetBox.ts';
import { NetBoxSyncService } from '../../../../src/aggregator/netbox/netboxSyncService.ts';
import { openNetBox } from '../../../../src/aggregator/netbox/openNetBox.ts';
import { tryAcquireLockFile } from '../../../../src/aggregator/netbox/write/syncLockFile.ts';
import { SyncLocks } from '../../../../src/aggregator/netbox/write/syncLocks.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { cliMessages } from '../../../../src/cli/cliMessages.ts';
import { createProgressPrinter } from '../../../../src/cli/syncCommand.ts';
import { netboxConfigSchema } from '../../../../src/contract/config/netboxConfig.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { fleetOf } from '../../../support/netbox/netboxFleet.ts';
import { type NetBoxUnderTest, startStandIn } from '../../../support/netbox/netboxUnderTest.ts';

describe('scheduled NetBox syncs', () => {
  const everyMs = 30 * 60_000;
  let netbox: NetBoxUnderTest;
  let clock: FakeClock;
  let syncService: NetBoxSyncService;

  beforeEach(async () => {
    netbox = await startStandIn();
    clock = new FakeClock(Date.now() - 10 * everyMs);
    const { url, token } = netbox;
    const config = { ...netboxConfigSchema.parse({ url, token, everyMinutes: 30 }), token };
    const source = fleetOf({ guests: { 101: { name: 'web' } } });
    syncService = new NetBoxSyncService({
      locks: new SyncLocks(null, clock),
      config,
      // Only the change trigger uses the collector.
      collector: {} as FleetCollector,
      openFleet: () => ({
        apiClients: [],
        refresh: async () => source.records,
        readDetails: async () => source,
      }),
      openClient: () => openNetBox(config, () => new Uint8Array()),
      clock,
      logger: nullLogger,
    });
    syncService.start();
  });
  afterEach(async () => {
    syncService.dispose();
    await netbox.stop();
  });

  const pass = async (ms: number): Promise<void> => {
    await clock.advance(ms);
    while (syncService.state.running !== null) await settle();
  };

  it('run on time, record who started them, and continue after a failure', async () => {
    const standIn = netbox.standIn ?? assert.fail();
    assert.equal(syncService.state.nextUpdateAtMs, clock.now() + everyMs);
    await pass(everyMs - 1);
    assert.equal(standIn.requests.length, 0);
    standIn.intercept = () => ({ status: 503, body: '' });
    await pass(1);
    assert.match(syncService.state.lastError ?? '', /503/);
    standIn.intercept = () => null;
    await pass(everyMs);
    assert.deepEqual([syncService.state.lastError, syncService.state.lastUpdate?.failed], [null, []]);
    assert.match(JSON.stringify(standIn.requests.at(-1)?.body), /started by the schedule/);
  });

  it('are skipped while another sync is running', async () => {
    const other = tryAcquireLockFile(netbox.url, clock) ?? assert.fail();
    await pass(everyMs);
    other.dispose();
    assert.equal(netbox.standIn?.requests.length, 0);
    await pass(everyMs);
    assert.equal((await netbox.getByName('/virtualization/virtual-machines/', 'web')).name, 'web');
  });
});

describe('the progress output of the sync command', () => {
  const printed = (isTerminal: boolean): string => {
    const steps: SyncProgress[] = [
      { step: 'clusters', done: 0, total: null },
      { step: 'writing', done: 1, total: 2 },
      { step: 'writing', done: 2, total: 2 },
    ];
    let text = '';
    const progress = createProgressPrinter((more) => {
      text += more;
    }, isTerminal);
    for (const step of steps) progress.show(step);
    progress.end();
    return text;
  };

  it('is one plain line per step in a log', () => {
    assert.equal(printed(false), `${cliMessages.progressClusters()}…\n${cliMessages.progressWriting()}…\n`);
  });

  it('is one updating line on a terminal, which is cleared at the end', () => {
    assert.deepEqual(printed(true).split('\r\u001b[K'), [
      '',
      `${cliMessages.progressClusters()}…`,
      `${cliMessages.progressCount({ step: cliMessages.progressWriting(), done: 1, total: 2 })}…`,
      `${cliMessages.progressCount({ step: cliMessages.progressWriting(), done: 2, total: 2 })}…`,
      '',
    ]);
  });
});
