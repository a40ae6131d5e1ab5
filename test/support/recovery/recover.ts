import { randomUUID } from 'node:crypto';
import type { IntentRun } from '../../../src/contract/intent/run.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import {
  type RecoveryChoices,
  type RecoveryPlan,
  type RecoveryProgress,
  recoveryPlanSchema,
} from '../../../src/contract/operate/recovery.ts';
import { finishRun } from '../alarmLifecycle/operate.ts';
import { pollIntervalMs, type Site } from '../alarmLifecycle/site.ts';
import { clusterKey } from '../alarmSimulation/simulatedCluster.ts';

/** Drives a recovery at a simulated site, as a client does. */

const maxPolls = 720;

export function enableAllWrites(site: Site): Promise<unknown> {
  return site.request('PATCH', '/intent/settings', {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
    endpoints: site.config.clusters.map(({ name }) => ({ cluster: name, allow_writes: true })),
  });
}

/** Starts the aggregator, and lets it save the guests. */
export async function watchSite(site: Site): Promise<void> {
  await site.start();
  await enableAllWrites(site);
  await site.run(60_000);
  await site.request('GET', '/fleet/backups');
}

/** Powers nodes of the first cluster on or off, and lets time pass. */
export async function setPower(
  site: Site,
  isOn: boolean,
  nodes = site.nodes,
  waitMs = 60_000,
): Promise<void> {
  for (const node of nodes) site.command((world, nowMs) => world.setNodePower(node, isOn, nowMs));
  await site.run(waitMs);
}

/** Powers nodes on while write access is off, so that they start their originals. */
export async function returnReadOnly(site: Site, nodes = site.nodes, waitMs = 300_000): Promise<void> {
  await site.request('PATCH', '/intent/settings', { netbox_to_proxmox_enabled: false });
  await setPower(site, true, nodes, waitMs);
  await enableAllWrites(site);
}

export async function planFor(site: Site, choices: RecoveryChoices, drill = false): Promise<RecoveryPlan> {
  return recoveryPlanSchema.parse(await site.request('POST', '/operate/recovery-plan', { choices, drill }));
}

export function startPlan(
  site: Site,
  { choices, confirmation }: RecoveryPlan,
  drill = false,
): Promise<RecoveryProgress> {
  return site.request('POST', '/operate/recoveries', {
    run_uuid: randomUUID(),
    choices,
    drill,
    confirmation: confirmation?.phrase,
  });
}

/** Lets time pass until a recovery has ended or paused. */
export async function finishRecovery(
  site: Site,
  started: RecoveryProgress,
  onPoll?: () => unknown,
): Promise<RecoveryProgress> {
  let progress = started;
  for (let poll = 0; poll < maxPolls; poll += 1) {
    await site.clock.advance(pollIntervalMs);
    const wasRestarted = (await onPoll?.()) === true;
    progress = await site.request('GET', `/operate/recoveries/${started.run_uuid}`);
    if (progress.state !== 'running' && !wasRestarted) break;
  }
  return progress;
}

/** Plans a recovery, confirms it, and runs it to its end. */
export async function recover(
  site: Site,
  choices: RecoveryChoices,
  drill = false,
): Promise<RecoveryProgress> {
  return finishRecovery(site, await startPlan(site, await planFor(site, choices, drill), drill));
}

/** Retires the originals in a cluster. */
export function retire(site: Site, cluster = clusterKey): Promise<IntentRun> {
  const body = { run_uuid: randomUUID() };
  return finishRun(site, () => site.request('POST', `/operate/clusters/${cluster}/originals/retire`, body));
}
