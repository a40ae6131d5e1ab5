import assert from 'node:assert/strict';
import { attachBackups } from '../../src/simulator/world/disasters.ts';
import { Site } from '../support/alarmLifecycle/site.ts';
import { selectedSeeds } from '../support/hardwareLoss/loseHardware.ts';
import { planFor, setPower, watchSite } from '../support/recovery/recover.ts';
import { type LossResult, recoverSeededLoss } from '../support/recovery/seededLoss.ts';
import type { Figure } from './figure.ts';

/** Recovers 200 seeded losses with kills, and prints each failure. */
export async function measureRecoveries(): Promise<Figure[]> {
  const seeds = selectedSeeds(200);
  const results: LossResult[] = [];
  for (const seed of seeds)
    await recoverSeededLoss(seed).then(
      (result) => results.push(result),
      (error: unknown) => console.error(`seed ${seed}: ${error}`),
    );
  const total = (key: keyof LossResult): number => results.reduce((sum, result) => sum + result[key], 0);
  return [
    { name: `${seeds.length} losses: failed`, value: seeds.length - results.length, unit: '', goal: 0 },
    { name: 'guests recovered', value: total('ready'), unit: '' },
    { name: 'guests that fit nowhere', value: total('blocked'), unit: '' },
    { name: 'kills', value: total('kills'), unit: '' },
  ];
}

/** Times the plan for 500 guests. It includes the simulator's work, but no network delay. */
export async function measureRecoveryPlan(): Promise<Figure[]> {
  const site = new Site({ nodes: 8, guests: 500, ha: 100, storage: 'ceph-vm' });
  const measure = async (name: string): Promise<Figure[]> => {
    const startedMs = performance.now();
    const cpuBefore = process.cpuUsage();
    const requestCount = site.spare.requests.length;
    const plan = await planFor(site, { source: 'sim', target: 'spare', overcommit_storage: true });
    const { user, system } = process.cpuUsage(cpuBefore);
    assert.ok(plan.is_complete && plan.guests.length === 500, plan.summary);
    return [
      { name: `plan for 500 guests, ${name}`, value: performance.now() - startedMs, unit: 'ms', goal: 5_000 },
      { name: `CPU time, ${name}`, value: (user + system) / 1000, unit: 'ms' },
      { name: `requests to the target, ${name}`, value: site.spare.requests.length - requestCount, unit: '' },
    ];
  };
  try {
    site.addSpare({ nodes: 8, guests: 40, storage: 'ceph-vm' });
    attachBackups(site.spare.actualState, site.actualState, 'pbs');
    await watchSite(site);
    await site.clock.advance(180_000);
    const healthy = await measure('source healthy');
    await setPower(site, false);
    return [...healthy, ...(await measure('source lost'))];
  } finally {
    await site.dispose();
  }
}
