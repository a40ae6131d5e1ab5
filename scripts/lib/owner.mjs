// Records in a file which process owns a lock or a data folder. PIDs are reused, especially after a machine or
// container restarts, so the file also contains the process's start time.
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { findMarkedProcesses, processStartTime, signalAll } from './processMarker.mjs';

/**
 * Records this process as the owner. `marker` identifies the processes that it starts.
 * @param {string} file
 * @param {string} marker
 */
export function writeOwner(file, marker) {
  writeFileSync(file, JSON.stringify({ pid: process.pid, start: processStartTime(process.pid), marker }));
}

/**
 * Returns the recorded owner, or undefined if the file is missing or incomplete.
 * @param {string} file
 * @returns {{ pid: number, marker: string, isAlive: boolean } | undefined}
 */
export function readOwner(file) {
  try {
    const { pid, start, marker } = JSON.parse(readFileSync(file, 'utf8'));
    return Number.isInteger(pid) ? { pid, marker, isAlive: isAlive(pid, start) } : undefined;
  } catch {
    return undefined;
  }
}

/**
 * @param {number} pid
 * @param {string | undefined} start
 */
function isAlive(pid, start) {
  try {
    process.kill(pid, 0);
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'EPERM') {
      return false;
    }
  }
  return processStartTime(pid) === start;
}

/**
 * Kills the processes that a killed owner left behind, which would otherwise keep writing to the same files.
 * @param {{ marker: string }} owner
 */
export async function killLeftoverProcesses({ marker }) {
  for (let left = findMarkedProcesses(marker); left.length > 0; left = findMarkedProcesses(marker)) {
    signalAll(left, 'SIGKILL');
    await delay(50);
  }
}
