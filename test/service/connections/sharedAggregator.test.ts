import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { markOwnChildren } from '../../../scripts/lib/processes.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { DisposableStore } from '../../../src/base/lifecycle.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { memorySettings } from '../../../src/base/memorySettings.ts';
import { createFleetConnection } from '../../../src/client/fleetConnection.ts';
import { createIntentClient } from '../../../src/client/intentClient.ts';
import {
  claimAddress,
  createSocketFolder,
  removeSocketFolder,
  tryConnect,
} from '../../../src/client/sharing/localSocket.ts';
import { openSecureChannel } from '../../../src/client/sharing/secureChannel.ts';
import { aggregatorMessageSchema } from '../../../src/client/sharing/sharingProtocol.ts';
import type { AggregatorConfigInput } from '../../../src/contract/config/aggregatorConfig.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { uploadRoutes } from '../../../src/contract/operate/uploads.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { connectEmbedded } from '../../../src/extension/aggregatorHost.ts';
import { callSimulator } from '../../../src/extension/commands/demo/simulatorAdmin.ts';
import { EmbeddedClient } from '../../../src/extension/connections/embeddedClient.ts';
import { isProcessRunning } from '../../../src/extension/sharing/isProcessRunning.ts';
import {
  type Attachment,
  meetingPointOf,
  SharedAggregator,
} from '../../../src/extension/sharing/sharedAggregator.ts';
import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { summarizeQuorum } from '../../../src/ui/quorum/quorumSummary.ts';
import { StartupHold } from '../../../src/ui/quorum/startupHold.ts';
import { startCountingServer } from '../../support/countingServer.ts';
import { startWebhookReceiver } from '../../support/notifications/webhookReceiver.ts';
import { aggregatorBundle, waitUntil } from '../../support/processes.ts';
import { putGuest } from '../../support/putGuest.ts';
import { StoppableClock } from '../../support/stoppableClock.ts';

const waitMs = 60_000;

describe('the aggregator that windows share', () => {
  const clock = new StoppableClock();
  let simulator: Simulator;
  let userFolder: string;
  let disposables: DisposableStore;
  let pids: Set<number>;
  let nextVmid = 4_000;

  before(async () => {
    markOwnChildren();
    simulator = await startSimulator({
      clusters: ['lab'],
      healthy: true,
      noActivity: true,
      speed: 20,
      unauthorizedDelayMs: 0,
      clock,
    });
  });
  after(() => simulator.close());
  beforeEach(() => {
    userFolder = mkdtempSync(path.join(tmpdir(), 'proxbox-windows-'));
    disposables = new DisposableStore();
    pids = new Set();
  });
  afterEach(async () => {
    clock.resume();
    disposables.dispose();
    await Promise.all([...pids].map(waitForExit));
    rmSync(userFolder, { recursive: true, force: true });
  });

  const lab = () => simulator.clusters[0] ?? assert.fail();
  const waitForExit = (pid: number) =>
    waitUntil(`process ${pid} to end`, () => !isProcessRunning(pid), waitMs, 20);
  const clustersWith = (endpoint: object) => [
    {
      name: 'lab',
      endpoints: [
        { url: lab().url, token: lab().token, fingerprint: lab().fingerprint ?? undefined, ...endpoint },
      ],
    },
  ];
  const requestWith = (settings: Partial<AggregatorConfigInput> = {}) => ({
    connectionId: 'lab',
    actor: 'mira',
    config: { clusters: clustersWith({}), store: { sqlite: path.join(userFolder, 'lab.db') }, ...settings },
  });

  /** Opens a window's connection, as the extension does. */
  function openWindow(
    settings: Partial<AggregatorConfigInput> = {},
    version = '0.9.0',
    successorTimeoutMs = waitMs,
    hasOutdatedSecrets = false,
    isRemote = false,
  ) {
    const log: string[] = [];
    const warnings: string[] = [];
    const logger = {
      ...nullLogger,
      debug: (line: string) => log.push(line),
      warn: (line: string) => warnings.push(line),
    };
    let request = requestWith(settings);
    let attachment: Attachment | undefined;
    const reload = (next = settings): void => {
      request = requestWith(next);
      client.restart();
      connection.reconnect();
    };
    const programFolder = path.dirname(aggregatorBundle);
    const shared = new SharedAggregator({
      programFolder,
      userFolder,
      logger,
      version,
      successorTimeoutMs,
      onSuperseded: reload,
    });
    const client = new EmbeddedClient(
      async () => {
        attachment = await shared.attach({ ...request, hasOutdatedSecrets, isRemote });
        pids.add(attachment.pid);
        return attachment;
      },
      (server) => connectEmbedded(server, () => server.identities[0].apiKey, nullLogger),
    );
    const connection = createFleetConnection({
      client: async () => client,
      clock: systemClock,
      logger: nullLogger,
      random: () => 0,
      pollIntervalMs: () => 15_000,
    });
    connection.watch();
    const dispose = (): void => {
      connection.dispose();
      client.dispose();
    };
    disposables.add({ dispose });
    return {
      log,
      warnings,
      connection,
      intent: createIntentClient(async () => client),
      reload,
      close: dispose,
      /** Waits until the window has live data from a matching process. */
      attached: (matches = (_found: Attachment) => true) =>
        waitUntil(
          'the window to be attached',
          () => {
            assert.equal(connection.state.kind, 'live', JSON.stringify(connection.state));
            return attachment !== undefined && matches(attachment) ? attachment : undefined;
          },
          waitMs,
          20,
        ),
      /** The reloads that the process has logged since this window joined. */
      reloads: (): { changed: string[] }[] =>
        log
          .filter((line) => line.endsWith('}'))
          .map((line) => JSON.parse(line.slice(line.indexOf('{'))).data)
          .filter((data) => data?.changed !== undefined),
    };
  }
  type Window = ReturnType<typeof openWindow>;

  const enableWrites = ({ intent }: Pick<Window, 'intent'>) =>
    intent.changeSettings({
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: 'lab', allow_writes: true }],
    });

  /** Starts two guests in turn, and holds the first one's task. Returns a function that finishes the run. */
  async function holdRun({ intent }: Window): Promise<() => Promise<unknown>> {
    const { world } = simulator.world.cluster('lab');
    const guests = [nextVmid++, nextVmid++].map((vmid) =>
      putGuest(world, { vmid, node: 'pve1', status: 'stopped' }),
    );
    await enableWrites({ intent });
    const steps = guests.map(({ vmid }) => ({ operation: 'start', vmid }) as const);
    await clock.stopDuringTask(simulator, 'qmstart', () =>
      intent.operate('lab', { runUuid: randomUUID(), steps, concurrency: 1 }),
    );
    return () => {
      assert.equal(guests[1]?.status, 'stopped');
      clock.resume();
      return waitUntil(
        'both guests to run',
        () => guests.every(({ status }) => status === 'running'),
        waitMs,
      );
    };
  }
  const runResults = async ({ intent }: Window) =>
    (await intent.runs({ limit: 10 })).rows.map(({ overall }) => overall);

  it('is started once by windows that open at the same moment, and ends after the last one', async () => {
    const windows = [openWindow(), openWindow(), openWindow(), openWindow()];
    const [first] = await Promise.all(windows.map((window) => window.attached()));
    assert.ok(first);
    assert.equal(pids.size, 1);
    // Only the window that starts a process gets this line.
    assert.equal(windows.filter(({ log }) => log.some((line) => line.includes('"ready"'))).length, 1);
    const last = windows.pop() ?? assert.fail();
    for (const window of windows) window.close();
    assert.equal((await last.intent.me()).actor, 'mira');
    last.close();
    await waitForExit(first.pid);
    assert.equal(existsSync(path.dirname(first.socketPath ?? '')) && process.platform !== 'win32', false);
  });

  it('has the memory settings, no port, and no secret in its arguments, environment or files', async function () {
    if (process.platform !== 'linux') this.skip();
    const { pid, identities } = await openWindow().attached();
    const launch = ['cmdline', 'environ'].flatMap((name) =>
      readFileSync(`/proc/${pid}/${name}`, 'utf8').split('\0'),
    );
    const variables = Object.entries(memorySettings.environment).map((entry) => entry.join('='));
    for (const setting of [...memorySettings.nodeOptions, ...variables])
      assert.ok(launch.includes(setting), setting);
    const files = readdirSync(userFolder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => readFileSync(path.join(entry.parentPath, entry.name), 'latin1'));
    const { key, address } = meetingPointOf(userFolder, requestWith());
    for (const secret of [lab().token.split('=')[1] ?? '', identities[0].apiKey, key])
      assert.ok(![...launch, ...files, address].some((text) => text.includes(secret)));
    const descriptors = readdirSync(`/proc/${pid}/fd`).flatMap((fd) => {
      try {
        return readlinkSync(`/proc/${pid}/fd/${fd}`);
      } catch {
        return [];
      }
    });
    const listeners = readFileSync(`/proc/${pid}/net/tcp`, 'utf8')
      .split('\n')
      .map((line) => line.trim().split(/\s+/))
      .filter((fields) => fields[3] === '0A' && descriptors.includes(`socket:[${fields[9]}]`));
    assert.deepEqual(listeners, []);
  });

  it('admits no window without the key, and gives one with another token or certificate setting its own process', async () => {
    const own = openWindow();
    const { pid } = await own.attached();
    const socket = await tryConnect(meetingPointOf(userFolder, requestWith()).address);
    assert.ok(socket);
    assert.equal(await openSecureChannel(socket, 'window', 'another key', aggregatorMessageSchema), null);
    const others = [
      { token: `root@pam!other=${randomUUID()}` },
      { fingerprint: undefined, verifyTls: false },
    ];
    await Promise.all(others.map((endpoint) => openWindow({ clusters: clustersWith(endpoint) }).attached()));
    assert.equal(pids.size, 3);
    assert.equal((await own.attached()).pid, pid);
    assert.deepEqual(own.reloads(), []);
  });

  it('sends only random challenges to a program that occupies its address, and monitors without it', async () => {
    const { address } = meetingPointOf(userFolder, requestWith());
    const other = await claimAddress(address);
    assert.ok(other);
    let received = '';
    other.on('connection', (socket) =>
      socket
        .on('error', () => undefined)
        .on('data', (data) => {
          received += data;
          socket.write(`${Buffer.alloc(64).toString('base64')}\n`);
        }),
    );
    try {
      const window = openWindow();
      await window.attached();
      assert.equal(window.warnings.length, 1);
      const challenges = received.trim().split('\n');
      assert.deepEqual(
        challenges.map((line) => Buffer.from(line, 'base64').length),
        [32, 32, 32],
      );
      assert.equal(new Set(challenges).size, 3);
    } finally {
      other.close();
      removeSocketFolder(address);
    }
  });

  it('avoids a socket folder that other users can access', async function () {
    if (process.platform === 'win32') this.skip();
    const { address } = meetingPointOf(userFolder, requestWith());
    createSocketFolder(address);
    chmodSync(path.dirname(address), 0o755);
    try {
      await openWindow().attached();
      assert.deepEqual(readdirSync(path.dirname(address)), []);
    } finally {
      removeSocketFolder(address);
    }
  });

  it('moves all windows to one new process when the token changes', async () => {
    const wrong = { clusters: clustersWith({ token: `root@pam!old=${randomUUID()}` }) };
    const windows = [openWindow(wrong), openWindow(wrong)];
    const [old] = await Promise.all(windows.map((window) => window.attached()));
    assert.ok(old);
    for (const window of windows) window.reload({});
    await Promise.all(windows.map((window) => window.attached(({ pid }) => pid !== old.pid)));
    await waitForExit(old.pid);
    assert.equal(pids.size, 2);
    for (const { connection } of windows)
      await waitUntil('the guests', () => connection.store.list('guests').size > 0, waitMs);
  });

  it('applies a changed setting without a restart, and logs that to every window', async () => {
    const receiver = await startCountingServer();
    disposables.add({ dispose: () => void receiver.close() });
    const url = `http://127.0.0.1:${receiver.address.port}/`;
    const notifications = { channels: [{ name: 'chat', type: 'webhook' as const, url }] };
    const second = openWindow({ notifications });
    await second.attached();
    const first = openWindow({ notifications });
    await first.attached();
    first.reload({ notifications, thresholds: { storage: { warning: 1 } } });
    await waitUntil('a reload', () => second.reloads().length > 0, waitMs);
    await first.attached();
    assert.deepEqual(
      second.reloads().map(({ changed }) => changed),
      [['thresholds']],
    );
    assert.equal(pids.size, 1);
  });

  /** Returns what the process has reloaded up to a change of the sessions, which marks the end. */
  async function reloadsUntilNow(
    window: Window,
    settings: Partial<AggregatorConfigInput>,
    hasOutdatedSecrets = false,
  ) {
    await openWindow(
      { ...settings, sessions: { idleHours: 7 } },
      undefined,
      undefined,
      hasOutdatedSecrets,
    ).attached();
    await waitUntil(
      'a reload',
      () => window.reloads().some(({ changed }) => changed.includes('sessions')),
      waitMs,
    );
    return window.reloads().flatMap(({ changed }) => changed);
  }

  it('keeps the thresholds of one profile when a window with the defaults opens later', async () => {
    const first = openWindow({ thresholds: { storage: { warning: 1 } } });
    await first.attached();
    assert.deepEqual(await reloadsUntilNow(first, {}), ['sessions']);
  });

  it('keeps the current channels while tabs with outdated secrets join, also after the current one has closed', async () => {
    const receiver = await startCountingServer();
    disposables.add({ dispose: () => void receiver.close() });
    const url = `http://127.0.0.1:${receiver.address.port}/`;
    const current = openWindow({ notifications: { channels: [{ name: 'chat', type: 'webhook', url }] } });
    await current.attached();
    const outdated = openWindow({}, undefined, undefined, true);
    await outdated.attached();
    current.close();
    assert.deepEqual(await reloadsUntilNow(outdated, {}, true), ['sessions']);
    await openWindow().attached();
    await waitUntil(
      'the removal',
      () => outdated.reloads().some(({ changed }) => changed.includes('notifications')),
      waitMs,
    );
    assert.equal(pids.size, 1);
  });

  it('sends through the process of the current token, and not one with a replaced token or hidden outages', async () => {
    const receiver = await startWebhookReceiver();
    disposables.add({ dispose: () => void receiver.close() });
    const withChannel = (name: string, notifyWhenUnreachable = true) => ({
      notifications: {
        channels: [
          {
            name: 'chat',
            type: 'webhook' as const,
            url: `${receiver.origin}/${name}`,
            notifyWhenUnreachable,
          },
        ],
      },
    });
    const replaced = {
      clusters: clustersWith({ token: `root@pam!old=${randomUUID()}` }),
      ...withChannel('replaced'),
    };
    const tab = openWindow(replaced);
    await tab.attached();
    const current = openWindow(withChannel('current'));
    await current.attached();
    await openWindow(replaced, undefined, undefined, true).attached();
    await openWindow(withChannel('remote', false), undefined, undefined, false, true).attached();
    const isOutageSent = () =>
      receiver.requests.some(({ url, text }) => url === '/current' && text.includes('"nodeLost"'));
    try {
      await callSimulator(simulator.admin, 'POST', '/clusters/lab/nodes/pve3/power', { on: false });
      await waitUntil('the message about the node', isOutageSent, waitMs);
    } finally {
      await callSimulator(simulator.admin, 'POST', '/clusters/lab/nodes/pve3/power', { on: true });
    }
    assert.equal(pids.size, 3);
  });

  it('reports an invalid setting to its window alone', async () => {
    const valid = openWindow();
    const { pid } = await valid.attached();
    await assert.rejects(openWindow({ thresholds: { backupAgeHours: -1 } }).intent.me(), /backupAgeHours/);
    assert.equal((await valid.attached()).pid, pid);
  });

  it('finishes a run after its last window has closed, and admits a new window meanwhile', async () => {
    const first = openWindow();
    const { pid, exited } = await first.attached();
    const finishRun = await holdRun(first);
    first.close();
    await exited;
    const second = openWindow();
    assert.equal((await second.attached()).pid, pid);
    second.close();
    await finishRun();
    await waitForExit(pid);
    assert.deepEqual(await runResults(openWindow()), ['succeeded']);
  });

  it('is restarted once after a crash', async () => {
    const windows = [openWindow(), openWindow(), openWindow()];
    await Promise.all(windows.map((window) => window.attached()));
    const [crashedPid = assert.fail()] = pids;
    process.kill(crashedPid, 'SIGKILL');
    await Promise.all(windows.map((window) => window.attached(({ pid }) => pid !== crashedPid)));
    assert.equal(pids.size, 2);
  });

  it('is replaced if it hangs, and only then', async function () {
    if (process.platform === 'win32') this.skip();
    const window = openWindow();
    const { pid, endIfHung } = await window.attached();
    await endIfHung?.();
    assert.ok(isProcessRunning(pid));
    process.kill(pid, 'SIGSTOP');
    await endIfHung?.();
    await window.attached((found) => found.pid !== pid);
  });

  it('is replaced when the retention of the history changes', async () => {
    const window = openWindow({ history: { retentionDays: 30 } });
    const { pid } = await window.attached();
    window.reload({ history: { retentionDays: 365 } });
    await window.attached((found) => found.pid !== pid);
  });

  it('retries a rejected token at once when a window joins again', async () => {
    const token = { id: 'root@pam!later', secret: randomUUID() };
    const window = openWindow({ clusters: clustersWith({ token: `${token.id}=${token.secret}` }) });
    const freshness = () => [...window.connection.store.list('clusters').values()][0]?.freshness;
    await waitUntil('the rejection', () => freshness()?.error?.code === 'unauthorized', waitMs, 20);
    await callSimulator(simulator.admin, 'POST', '/clusters/lab/tokens', { action: 'set', ...token });
    window.reload();
    // The backoff lasts at least 30s.
    await waitUntil('current data', () => freshness()?.error === null, 20_000, 20);
  });

  it('is replaced if its sockets are deleted', async function () {
    if (process.platform === 'win32') this.skip();
    const window = openWindow();
    const { pid } = await window.attached();
    rmSync(path.dirname(meetingPointOf(userFolder, requestWith()).address), { recursive: true });
    assert.equal((await window.intent.me()).actor, 'mira');
    await window.attached((found) => found.pid !== pid);
    await waitForExit(pid);
  });

  it('is not replaced by a later version during an upload', async () => {
    const earlier = openWindow();
    const { pid } = await earlier.attached();
    await enableWrites(earlier);
    const body = { cluster: 'lab', storage: 'local', node: 'pve2', filename: 'test.iso', size_bytes: 1_000 };
    const { upload_id } = await earlier.intent.call(uploadRoutes.start, { body });
    const later = openWindow({}, '0.10.0');
    assert.equal((await later.attached()).pid, pid);
    await earlier.intent.call(uploadRoutes.cancel, { params: { upload_id } });
    await later.attached(({ version }) => version === '0.10.0');
  });

  it('is replaced by a later version after the current change, also for the earlier windows', async () => {
    const earlier = openWindow();
    const old = await earlier.attached();
    const finishRun = await holdRun(earlier);
    const later = openWindow({}, '0.10.0');
    assert.equal((await later.attached()).pid, old.pid);
    await finishRun();
    const isLater = ({ version }: Attachment) => version === '0.10.0';
    await Promise.all([earlier.attached(isLater), later.attached(isLater)]);
    await waitForExit(old.pid);
    assert.deepEqual(await runResults(earlier), ['succeeded']);
    assert.equal(pids.size, 2);
    assert.deepEqual([...earlier.warnings, ...later.warnings], []);
  });

  it('is not taken back by an earlier version, which starts its own only if no later window does', async () => {
    const earlier = openWindow({}, '0.9.0', 5_000);
    await earlier.attached();
    const later = openWindow({}, '0.10.0');
    const { pid, version } = await later.attached();
    assert.equal(version, '0.10.0');
    await earlier.attached((found) => found.pid === pid);
    earlier.reload({ thresholds: { backupAgeHours: 1 } });
    await earlier.attached();
    assert.deepEqual(later.reloads(), []);
    later.close();
    await waitUntil("the remaining window's settings", () => earlier.reloads().length > 0, waitMs);
    process.kill(pid, 'SIGKILL');
    await earlier.attached((found) => found.version === '0.9.0');
  });

  it('gives a new window one provisional text before its status', async () => {
    const { connection } = openWindow();
    const model = disposables.add(new FleetModel(systemClock));
    const hold = new StartupHold();
    const texts = new Set<string>();
    let isProvisional = true;
    model.onDidChange(() => {
      if (!isProvisional) return;
      const summary = hold.apply(summarizeQuorum(model, Date.now()), 0);
      texts.add(summary.text);
      isProvisional = summary.isProvisional;
    });
    model.setConnections([{ id: 'lab', name: 'Home', kind: 'proxmox', tls: null, connection }]);
    await waitUntil('the status', () => !isProvisional, waitMs);
    assert.equal(texts.size, 2, [...texts].join('\n'));
  });
});
