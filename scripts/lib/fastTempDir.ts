import { readFileSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';

const sharedMemoryDir = '/dev/shm';
const minFreeBytes = 2e9;

/** Returns a folder for temporary files: in memory if that has room and allows programs, or else the usual one. */
export function fastTempDir(): string {
  if (process.env.TMPDIR !== undefined) return tmpdir();
  try {
    const { bavail, bsize } = statfsSync(sharedMemoryDir);
    const forbidsPrograms = /^\S+ \/dev\/shm .*\bnoexec\b/m.test(readFileSync('/proc/mounts', 'utf8'));
    return bavail * bsize >= minFreeBytes && !forbidsPrograms ? sharedMemoryDir : tmpdir();
  } catch {
    return tmpdir();
  }
}
