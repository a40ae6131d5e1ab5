import { measureStorageRequests } from '../support/alarmSimulation/storageRequests.ts';
import type { Figure } from './figure.ts';

/** Counts the requests for storage health and placement in two hours of simulated time. */
export async function measureStorageRequestRate(): Promise<Figure[]> {
  const byPath = [...(await measureStorageRequests(120))].sort(([, a], [, b]) => b - a);
  const total = byPath.reduce((sum, [, value]) => sum + value, 0);
  return [
    { name: 'storage requests, idle five-node cluster', value: total, unit: '/min', goal: 20 },
    ...byPath.map(([path, value]) => ({ name: `  ${path}`, value, unit: '/min' })),
  ];
}
