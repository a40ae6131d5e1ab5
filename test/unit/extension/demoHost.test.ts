import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chmodSync, existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { waitUntil } from '../../../scripts/lib/processes.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { createSocketFolder, localAddress } from '../../../src/client/sharing/localSocket.ts';
import { sharingMessages } from '../../../src/client/sharing/sharingMessages.ts';
import { DemoHost, lingerMs } from '../../../src/extension/demo/demoHost.ts';
import type { DemoServices } from '../../../src/extension/demo/demoServices.ts';
import { joinDemo, stopDemo } from '../../../src/extension/demo/sharedDemo.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { messagePattern } from '../../support/messagePattern.ts';

describe('DemoHost', () => {
  let address: string;
  let clock: FakeClock;
  let hosts: DemoHost[];
  let running: number;
  let removals: number;
  let crash: () => void;

  const startServices = async (): Promise<DemoServices> => {
    running += 1;
    return {
      access: {
        url: 'http://127.0.0.1:1',
        identities: [
          { actor: 'mira', apiKey: randomUUID() },
          { actor: 'tom', apiKey: randomUUID() },
        ],
        simulatorAdmin: { url: 'http://127.0.0.1:2', token: randomUUID() },
      },
      ended: new Promise((resolve) => {
        crash = resolve;
      }),
      stop: async () => {
        running -= 1;
      },
    };
  };
  const open = async (start = startServices): Promise<DemoHost> => {
    const host = await DemoHost.open(address, clock, start);
    assert.ok(host !== null);
    hosts.push(host);
    return host;
  };
  const join = () =>
    joinDemo(address, {
      programFolder: path.dirname(address),
      logger: nullLogger,
      onRemoved: () => {
        removals += 1;
      },
    });
  const waitForLingering = () =>
    waitUntil('the host to wait for a window', () => clock.pendingTimers === 1, 5_000, 5);

  beforeEach(() => {
    address = localAddress('demo', [randomUUID()]);
    clock = new FakeClock();
    hosts = [];
    running = 0;
    removals = 0;
  });
  afterEach(async () => {
    for (const host of hosts) host.end();
    await Promise.all(hosts.map(({ ended }) => ended));
    // A named pipe has no folder.
    if (process.platform !== 'win32') rmSync(path.dirname(address), { recursive: true, force: true });
  });

  it('gives a returning window the same keys and the selected user', async () => {
    await open();
    const before = await join();
    assert.equal(before.lastActor, 'mira');
    before.saveActor?.('tom');
    before.dispose();
    await waitForLingering();
    await clock.advance(lingerMs - 1);
    const after = await join();
    assert.deepEqual(after.identities, before.identities);
    assert.equal(after.lastActor, 'tom');
    assert.equal(clock.pendingTimers, 0);
  });

  it('runs while a window is connected and cleans up after the last one leaves', async () => {
    const host = await open();
    const first = await join();
    const second = await join();
    first.dispose();
    await first.exited;
    await clock.advance(10 * lingerMs);
    (await join()).dispose();
    second.dispose();
    await waitForLingering();
    await clock.advance(lingerMs);
    await host.ended;
    assert.equal(running, 0);
    assert.ok(!existsSync(path.dirname(address)));
  });

  it('stops if no window ever joins', async () => {
    const host = await open();
    await clock.advance(lingerMs);
    await host.ended;
    assert.equal(running, 0);
  });

  it('stops for all windows when one removes the demo, and releases the address immediately', async () => {
    await open();
    const other = await join();
    await stopDemo(address);
    await open();
    await other.exited;
    assert.equal(removals, 1);
    assert.notDeepEqual((await join()).identities, other.identities);
  });

  it('stops when its simulator or aggregator exits', async () => {
    const host = await open();
    const joined = await join();
    crash();
    await Promise.all([joined.exited, host.ended]);
    assert.equal(removals, 0);
    assert.equal(running, 0);
  });

  it('sends a startup error to the joining window', async () => {
    const host = await open(() => Promise.reject(new Error('simulator ended before it was ready')));
    await assert.rejects(join(), /simulator ended before it was ready/);
    await host.ended;
  });

  it('does not start a second demo at the same address', async () => {
    await open();
    assert.equal(await DemoHost.open(address, clock, startServices), null);
    assert.equal(running, 1);
  });

  it('replaces a host that was killed', async () => {
    createSocketFolder(address);
    const listenAndDie =
      "require('node:net').createServer().listen(process.argv[1], () => process.kill(process.pid, 'SIGKILL'))";
    spawnSync(process.execPath, ['-e', listenAndDie, address]);
    assert.ok(existsSync(address));
    await open();
    assert.equal((await join()).lastActor, 'mira');
  });

  it('does not use a socket folder that other users can access', async () => {
    createSocketFolder(address);
    chmodSync(path.dirname(address), 0o755);
    await assert.rejects(
      open(),
      messagePattern(sharingMessages.folderNotPrivate, { folder: path.dirname(address) }),
    );
    await assert.rejects(
      join(),
      messagePattern(sharingMessages.folderNotPrivate, { folder: path.dirname(address) }),
    );
    assert.equal(running, 0);
  });
});
