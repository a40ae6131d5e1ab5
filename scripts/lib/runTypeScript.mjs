// Runs a TypeScript script with the project's Node version, after setup has completed.
import { spawn } from 'node:child_process';
import path from 'node:path';
import { announce, rootDir, SetupError, terminationSignals } from './base.mjs';
import { findNode } from './node.mjs';
import {
  findMarkedProcesses,
  findOuterNpm,
  markerName,
  nestedMarker,
  processStartTime,
  signalAll,
} from './processMarker.mjs';

// If npm is killed, it sends no signal, and its shell keeps waiting for this process. Record npm's identity now and
// poll it later, because it may already be gone when setup completes.
const parentPid = process.ppid;
const npmPid = findOuterNpm();
const npmStart = processStartTime(npmPid);

/**
 * Runs a TypeScript file as a child process with the project's Node, and exits with the child's exit code. The child
 * gets an IPC channel, and must stop when that channel closes.
 * @param {string} file
 * @param {readonly string[]} args
 */
export function runTypeScript(file, args) {
  const node = findNode();
  if (!node) {
    throw new SetupError('Node 24 was not found after setup. Run: npm run setup');
  }
  const marker = nestedMarker();
  const env = {
    ...process.env,
    [markerName]: marker,
    // Setup links the project's Node into this folder.
    PATH: `${path.join(rootDir, 'node_modules', '.bin')}${path.delimiter}${process.env.PATH ?? ''}`,
  };
  const child = spawn(node, [path.join(rootDir, file), ...args], {
    cwd: rootDir,
    env,
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
  });
  for (const signal of terminationSignals) {
    process.on(signal, () => child.kill(signal));
  }
  const orphanWatch = process.env.npm_lifecycle_event
    ? setInterval(() => {
        if (process.ppid !== parentPid || processStartTime(npmPid) !== npmStart) {
          child.kill('SIGTERM');
        }
      }, 1_000)
    : undefined;
  child.once('error', (error) => {
    announce(`Could not start ${node}: ${error.message}`);
    process.exit(1);
  });
  child.once('exit', (code, signal) => {
    clearInterval(orphanWatch);
    // Kill any remaining processes, in case the child was killed before it could clean up.
    signalAll(findMarkedProcesses(marker), 'SIGKILL');
    process.exit(code ?? (signal === 'SIGINT' ? 130 : 1));
  });
}
