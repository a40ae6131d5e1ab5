import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { nullLogger } from '../../../src/base/logger.ts';
import { PopUpClaims, turnMs } from '../../../src/extension/sharing/popUpClaims.ts';
import { tryLock } from '../../../src/extension/sharing/windowLock.ts';
import { FakeClock } from '../../support/fakeClock.ts';

describe('the windows of one user', () => {
  let userFolder: string;
  let clock: FakeClock;
  let endedPid: number;
  before(() => {
    endedPid = spawnSync(process.execPath, ['--version']).pid;
  });
  beforeEach(() => {
    userFolder = mkdtempSync(path.join(tmpdir(), 'proxbox-pop-ups-'));
    clock = new FakeClock();
  });
  afterEach(() => rmSync(userFolder, { recursive: true, force: true }));

  const open = (pid: number) => new PopUpClaims({ userFolder, clock, logger: nullLogger, pid });
  const openTwo = () => [open(process.pid), open(process.ppid)] as const;
  async function focus(...windows: PopUpClaims[]): Promise<void> {
    for (const window of windows) {
      await clock.advance(1);
      window.recordFocus();
    }
  }
  async function claim(eventId: string, ...windows: PopUpClaims[]): Promise<boolean[]> {
    const results = Promise.all(windows.map((window) => window.claim(eventId)));
    await clock.advance(turnMs);
    return results;
  }

  it('show each event in the one that last had the focus', async () => {
    const [first, second] = openTwo();
    await focus(first, second);
    assert.deepEqual(await claim('pve1', first, second), [false, true]);
    await focus(first);
    assert.deepEqual(await claim('pve2', second, first), [false, true]);
  });

  it('show an event once if none has had the focus, or the focus changes in between', async () => {
    const [first, second] = openTwo();
    assert.deepEqual(await claim('pve1', first, second), [true, false]);
    await focus(second);
    assert.deepEqual(await claim('pve1', second), [false]);
  });

  it('show an event that the focused one does not detect', async () => {
    const [first, second] = openTwo();
    await focus(first, second);
    assert.deepEqual(await claim('pve1', first), [true]);
  });

  it('show an event again when it recurs', async () => {
    const [first, second] = openTwo();
    await focus(first, second);
    for (const _time of [1, 2]) assert.deepEqual(await claim('pve1', first, second), [false, true]);
  });

  it('do not wait for one that has closed or crashed, and ignore its claims', async () => {
    const [first, closed] = openTwo();
    const crashed = open(endedPid);
    await focus(first, closed, crashed);
    await crashed.claim('pve1');
    closed.dispose();
    assert.equal(await first.claim('pve1'), true);
  });

  it('all show an event if their folder is unusable', async () => {
    writeFileSync(path.join(userFolder, 'pop-ups'), '');
    assert.deepEqual(await claim('pve1', ...openTwo()), [true, true]);
  });

  it('take over a lock only if its holder has exited or it is too old', () => {
    const file = path.join(userFolder, 'lock');
    assert.deepEqual(
      [tryLock(file, 60_000, endedPid), tryLock(file, 60_000), tryLock(file, 60_000)],
      [true, true, false],
    );
    utimesSync(file, 0, 0);
    assert.equal(tryLock(file, 60_000), true);
  });
});
