import { readFileSync } from 'node:fs';
import type { Usage } from '../size/usage.ts';

const msPerTick = 10;
const pagesPerMiB = 256;

/** Sums the usage of processes that do not report it themselves. Needs Linux. */
export function usageOf(pids: readonly number[], atMs: number): Usage {
  const stats = pids.map((id) => readFileSync(`/proc/${id}/stat`, 'utf8').split(' '));
  const sum = (field: number): number => stats.reduce((total, stat) => total + Number(stat[field]), 0);
  const userTicks = sum(13);
  const systemTicks = sum(14);
  const residentPages = sum(23);
  return {
    atMs,
    cpuMs: (userTicks + systemTicks) * msPerTick,
    memoryMiB: residentPages / pagesPerMiB,
    stallMs: 0,
    stallCpuMs: 0,
  };
}
