import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { netboxSyncMessages } from '../../../src/aggregator/netbox/netboxSyncMessages.ts';
import { reportLines } from '../../../src/aggregator/netbox/reportLines.ts';
import { syncReportMessages } from '../../../src/aggregator/netbox/syncReportMessages.ts';
import { tryAcquireLockFile } from '../../../src/aggregator/netbox/write/syncLockFile.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { cliMessages } from '../../../src/cli/cliMessages.ts';
import { UsageError } from '../../../src/cli/commandLine.ts';
import { readSyncArguments, type SyncArguments } from '../../../src/cli/syncArguments.ts';
import { exitCodes, SyncError } from '../../../src/cli/syncCommand.ts';
import type { NetBoxReport } from '../../../src/contract/netbox/netboxReport.ts';
import { netboxReportSchema } from '../../../src/contract/netbox/netboxReport.ts';
import { httpMessages } from '../../../src/http/httpMessages.ts';
import { netboxChangeMessages } from '../../../src/netbox/netboxChangeMessages.ts';
import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { removeGuest } from '../../../src/simulator/world/guestLifecycle.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { registerClusters } from '../../support/netbox/netboxEndpoint.ts';
import { type NetBoxUnderTest, startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import { syncOnce } from '../../support/netbox/syncOnce.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { aggregatorBundle } from '../../support/processes.ts';
import { configFor } from '../harness.ts';

const vms = '/virtualization/virtual-machines/';

interface ProcessResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

describe('the sync command', () => {
  let folder: string;
  let config: string;
  let simulator: Simulator;
  let netbox: NetBoxUnderTest;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'netbox-sync-'));
    simulator = await startSimulator({ clusters: ['lab', 'edge'], noActivity: true });
    netbox = await startStandIn();
    config = join(folder, 'clusters.json');
    const netboxConfig = { url: netbox.url, tokenEnv: 'TEST_NETBOX_TOKEN' };
    writeFileSync(
      config,
      JSON.stringify(configFor(simulator.clusters, { netbox: netboxConfig, callDeadlineMs: 20_000 })),
    );
  });
  after(async () => {
    await netbox.stop();
    await simulator.close();
    rmSync(folder, { recursive: true });
  });

  function sync(...args: readonly string[]): Promise<ProcessResult> {
    const child = spawn(process.execPath, [aggregatorBundle, 'sync', '--config', config, ...args], {
      env: { ...process.env, TEST_NETBOX_TOKEN: netbox.token },
    });
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      stdout += chunk;
    });
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
      stderr += chunk;
    });
    return new Promise((resolve) => child.once('close', (code) => resolve({ code, stdout, stderr })));
  }

  const inProcess = (args: Partial<SyncArguments> = {}): Promise<NetBoxReport> =>
    syncOnce(simulator.clusters, { url: netbox.url, token: netbox.token }, args);
  const writes = (): number => netbox.standIn?.requests.filter(({ method }) => method !== 'GET').length ?? 0;

  it('previews the difference, writes it, and then finds none', async () => {
    const dry = await sync('--dry-run');
    assert.equal(dry.code, 0, dry.stderr);
    assert.ok(
      dry.stdout.split('\n').includes(`+ virtual machine web-1 (${netboxChangeMessages.notInNetBox()})`),
    );
    assert.match(
      dry.stdout,
      messagePattern(syncReportMessages.dryRunSummary, { created: /\d+/, updated: 0 }),
    );
    assert.equal(
      dry.stderr,
      [cliMessages.progressClusters, cliMessages.progressGuests, cliMessages.progressNetBox]
        .map((step) => `${step()}…\n`)
        .join(''),
    );
    assert.equal(writes(), 0);

    const first = await sync('--json');
    assert.equal(first.code, 0, first.stderr);
    const report = parseResponse(netboxReportSchema, JSON.parse(first.stdout));
    assert.deepEqual(report.failed, []);
    assert.equal(report.requests.writes, writes());
    assert.ok(report.requests.reads + report.requests.writes <= 65);

    const again = parseResponse(netboxReportSchema, JSON.parse((await sync('--json')).stdout));
    assert.deepEqual([again.changes, again.requests.writes], [[], 0]);
    assert.ok(again.requests.reads <= 30);
  });

  it('marks orphaned VMs only with a current sweep code, and deletes only marked ones', async () => {
    const lab = simulator.world.clusters.get('lab')?.world ?? assert.fail();
    removeGuest(lab, lab.guests.get(150) ?? assert.fail());
    lab.revision += 1;

    const update = await inProcess();
    assert.deepEqual(
      update.orphans.map(({ object, cluster, vmid }) => [object, cluster, vmid]),
      [['scratch', 'lab', 150]],
    );
    const status = async (): Promise<unknown> => (await netbox.getByName(vms, 'scratch')).status;
    assert.deepEqual(await status(), { value: 'offline', label: 'offline' });

    const before = writes();
    await assert.rejects(
      inProcess({ sweepCode: '00000000' }),
      messagePattern(netboxSyncMessages.sweepCodeOutdated),
    );
    assert.equal(writes(), before);
    const { sweepCode } = await inProcess({ isDryRun: true });
    await inProcess({ sweepCode, shouldDelete: true });
    assert.deepEqual(await status(), { value: 'decommissioning', label: 'decommissioning' });
    await assert.rejects(
      inProcess({ sweepCode, shouldDelete: true }),
      messagePattern(netboxSyncMessages.sweepCodeOutdated),
    );
    const marked = await inProcess({ isDryRun: true });
    const lines = reportLines(await inProcess({ sweepCode: marked.sweepCode, shouldDelete: true }));
    assert.deepEqual(
      lines.filter((line) => line.includes('scratch')),
      [`- virtual machine scratch (${netboxChangeMessages.deletedInProxmox()})`],
    );
    assert.equal(
      (await netbox.all(vms)).some(({ name }) => name === 'scratch'),
      false,
    );
  });

  it('fails or waits until its timeout while another sync is running', async () => {
    const lock = tryAcquireLockFile(`${netbox.url}/`, systemClock);
    assert.ok(lock);
    const failsWith = (exitCode: number) => (error: unknown) =>
      error instanceof SyncError && error.exitCode === exitCode;
    await assert.rejects(inProcess(), failsWith(exitCodes.busy));
    await assert.rejects(inProcess({ shouldWait: true, timeoutMs: 50 }), failsWith(exitCodes.timedOut));
    lock.dispose();
    assert.deepEqual((await inProcess({ shouldWait: true, clusters: ['edge'] })).failed, []);
  });

  it('creates and writes to a branch, and rejects a merged one', async () => {
    const branching = await startStandIn({ hasBranches: true });
    const netboxConfig = { url: branching.url, token: branching.token };
    const sent = () => branching.standIn?.requests ?? [];
    try {
      const dry = await syncOnce(simulator.clusters, netboxConfig, {
        branch: 'from-proxmox',
        isDryRun: true,
      });
      assert.ok(dry.changes.length > 0);
      assert.deepEqual([...new Set(sent().map(({ method }) => method))], ['GET']);
      const { failed, branch } = await syncOnce(simulator.clusters, netboxConfig, { branch: 'from-proxmox' });
      assert.deepEqual([failed, branch], [[], 'from-proxmox']);
      const written = sent().filter(({ method, path }) => method !== 'GET' && !path.includes('/branches/'));
      assert.deepEqual([...new Set(written.map((request) => request.branch))], ['abcd1234']);
      Object.assign(branching.standIn?.tables.branches[0] ?? {}, { state: 'merged' });
      await assert.rejects(
        syncOnce(simulator.clusters, netboxConfig, { branch: 'from-proxmox' }),
        messagePattern(netboxSyncMessages.branchClosed, { branch: 'from-proxmox', status: 'merged' }),
      );
      await assert.rejects(inProcess({ branch: 'x' }), messagePattern(netboxSyncMessages.branchingMissing));
    } finally {
      await branching.stop();
    }
  });

  it('reports invalid arguments and an unreachable NetBox', async () => {
    assert.equal((await sync('--cluster', 'nowhere')).code, 2);
    assert.equal((await sync('--dry-run', '--sweep', 'x')).code, 2);
    assert.throws(() => readSyncArguments(['--config', config, '--adopt', 'lab/101=web']), UsageError);
    const elsewhere = join(folder, 'elsewhere.json');
    const netboxConfig = { url: 'http://127.0.0.1:1', token: 'x' };
    writeFileSync(elsewhere, JSON.stringify(configFor(simulator.clusters, { netbox: netboxConfig })));
    const { code, stderr } = await sync('--config', elsewhere);
    assert.equal(code, 1);
    assert.match(
      stderr,
      messagePattern(netboxSyncMessages.runFailed, {
        endpoint: '127.0.0.1:1',
        cause: httpMessages.connectionRefused({ endpoint: '127.0.0.1:1' }),
      }),
    );
  });
});

describe('the sync command with the whole demo fleet and the plugin', () => {
  it('needs at most 65 requests, and at most 30 reads when nothing has changed', async () => {
    const simulator = await startSimulator({ noActivity: true });
    const netbox = await startStandIn({ hasPlugin: true });
    try {
      await registerClusters(netbox, simulator.clusters);
      const update = () => syncOnce(simulator.clusters, { url: netbox.url, token: netbox.token });
      const first = await update();
      assert.deepEqual(first.failed, []);
      assert.equal((await netbox.all('/plugins/proxbox/sync-state/virtual-machines/')).length, 46);
      assert.deepEqual((await netbox.all('/ipam/vlans/')).map(({ vid }) => vid).sort(), [20, 30, 40]);
      assert.equal((await netbox.getByName('/extras/tags/', 'prod')).color, 'c62828');
      const given = await netbox.all('/plugins/proxbox/vm-cloudinit/');
      assert.match(given.map(({ sshkeys }) => sshkeys).join(), /ssh-ed25519 \w+ ops@example\.net/);
      assert.partialDeepStrictEqual((await netbox.all('/plugins/proxbox/guest-vm-interface-addresses/'))[0], {
        guest_interface: { name: 'ens18' },
      });
      assert.ok(first.requests.reads + first.requests.writes <= 65, JSON.stringify(first.requests));
      const { requests } = await update();
      assert.ok(requests.reads <= 30 && requests.writes === 0, JSON.stringify(requests));
    } finally {
      await netbox.stop();
      await simulator.close();
    }
  });
});
