import { strict as assert } from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { cacheDir, withLock } from '../../../scripts/lib/base.mjs';
import { readOwner, writeOwner } from '../../../scripts/lib/owner.mjs';
import { findMarkedProcesses, markerName, nestedMarker } from '../../../scripts/lib/processMarker.mjs';

describe('owner of a lock or data folder', () => {
  let folder: string;
  let file: string;

  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-owner-'));
    file = path.join(folder, 'owner');
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  it('is alive while its process is running', () => {
    writeOwner(file, 'marker');
    assert.deepEqual(readOwner(file), { pid: process.pid, marker: 'marker', isAlive: true });
  });

  it('is dead if its PID was reused by another process', () => {
    writeOwner(file, 'marker');
    const written: object = JSON.parse(readFileSync(file, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...written, start: '1' }));
    assert.equal(readOwner(file)?.isAlive, false);
  });

  it('has its leftover processes killed by the next lock holder', async () => {
    const marker = nestedMarker();
    const left = spawn(process.execPath, ['-e', 'console.log(); setInterval(() => {}, 1000)'], {
      env: { ...process.env, [markerName]: marker },
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const ended = once(left, 'exit');
    // The environment of a new process is not readable until the kernel has finished loading the program.
    await once(left.stdout, 'data');
    const lockDir = path.join(cacheDir, 'owner-test.lock');
    mkdirSync(lockDir, { recursive: true });
    writeFileSync(path.join(lockDir, 'owner'), JSON.stringify({ pid: process.pid, start: '1', marker }));
    try {
      await withLock('owner-test', () => assert.deepEqual(findMarkedProcesses(marker), []));
    } finally {
      left.kill();
    }
    await ended;
    assert.equal(existsSync(lockDir), false);
  });
});
