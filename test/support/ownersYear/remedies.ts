import assert from 'node:assert/strict';
import type { Attention } from '../../../src/contract/alarms/attentionRoutes.ts';
import { approvalRequired, isReplicaAction } from '../../../src/contract/intent/replicaActions.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import type { Remedy } from '../../../src/contract/model/alarms/remedy.ts';
import { defaultBackupSchedule } from '../../../src/contract/operate/guest/backupJobs.ts';
import { type StepCheck, toWireStep } from '../../../src/contract/operate/operationRoutes.ts';
import { keepAll } from '../../../src/contract/operate/retention.ts';
import { newJobChange, proposalOf } from '../../../src/ui/operations/jobChanges.ts';
import { recoverySteps } from '../../../src/ui/operations/recovery.ts';
import { requestsPath } from '../alarmLifecycle/freeSpace.ts';
import { operate } from '../alarmLifecycle/operate.ts';
import { previewRetention } from '../alarmLifecycle/retention.ts';
import { rootCommandFor } from '../alarmLifecycle/rootCommand.ts';
import { parseCommand } from '../parseCommand.ts';
import { retire } from '../recovery/recover.ts';
import { approve, changeJob, freeSpace, recoverGuests } from './actions.ts';
import { type OwnedSite, Refusal } from './ownedSite.ts';
import { insist, requireSuccess } from './rights.ts';
import { listInstances } from './siteTruth.ts';

/** A row of the list of problems, with its first remedy. */
export interface Problem {
  readonly id: string;
  readonly kind: string;
  readonly cluster: string;
  readonly text: string;
  readonly remedy: Remedy | undefined;
  /** Whether it offers to mark lost guests as not needed. */
  readonly canDismiss: boolean;
}

/** Lists the alarms and the attention items. */
export async function listProblems(site: OwnedSite): Promise<Problem[]> {
  const { items } = await site.request<Attention>('GET', '/fleet/attention');
  const { alarms } = await site.request<{ alarms: FleetAlarm[] }>('GET', '/fleet/alarms');
  return [...alarms.map((alarm) => ({ ...alarm, text: alarm.summary })), ...items].map(
    ({ id, kind, cluster, text, remedies }) => ({
      id: `${cluster}/${id}`,
      kind,
      cluster: cluster ?? '',
      text,
      remedy: remedies?.[0],
      canDismiss: remedies?.some(({ command }) => command?.startsWith('proxbox dismiss-lost ')) ?? false,
    }),
  );
}

/** Follows a remedy to its end. Returns false if the test cannot interpret it. */
export async function followRemedy(site: OwnedSite, cluster: string, remedy: Remedy): Promise<boolean> {
  const { type, command, title, node } = remedy;
  if (type === 'command') return site.runAsRoot(cluster, command ?? '', node);
  const action = interpret(site, cluster, remedy);
  site.story.add(action === null ? 'uninterpreted' : 'action', command ?? title);
  if (action !== null) await insist(site, cluster, action);
  return action !== null;
}

function interpret(site: OwnedSite, cluster: string, remedy: Remedy): (() => Promise<unknown>) | null {
  const { replaces: verb = remedy.verb, vmids, node, command } = remedy;
  if (verb !== null && command !== null && (vmids.length > 0 || node !== null))
    return () => runOperation(site, cluster, remedy);
  const { words = [], options = {} } = parseCommand(command ?? '') ?? {};
  switch (words[1]) {
    case 'free-space':
      return () => freeSpace(site, cluster, words[2] ?? '', node);
    case 'set-retention':
      return () => changeJob(site, cluster, { job: words[2] });
    case 'retire-originals':
      return async () => requireSuccess(await retire(site, cluster));
    case 'recover':
      return () =>
        recoverGuests(site, {
          source: cluster,
          target: options.to ?? cluster,
          source_node: options.node,
          ...('from-backups' in options && { from_backups: true }),
          ...('former-jobs' in options && { former_jobs: true }),
          ...(words.length > 2 && { only: words.slice(2).map(Number) }),
        });
    case 'recover-ha': {
      const steps = vmids.flatMap((vmid) => recoverySteps({ requestState: 'started' }, { vmid, name: null }));
      return async () => requireSuccess(await operate(site, steps.map(toWireStep), cluster));
    }
    default:
      return null;
  }
}

/** For each placeholder in the command, the owner takes the first choice that the aggregator offers. */
async function runOperation(site: OwnedSite, cluster: string, remedy: Remedy): Promise<void> {
  const { replaces: verb = remedy.verb, vmids, node, command, followUp } = remedy;
  const asRoot = remedy.type === 'rootCommand';
  const options = { ...remedy.options };
  for (const [placeholder] of command?.matchAll(/(?<=--[a-z-]+ )[A-Z_]+\b/g) ?? []) {
    const name = placeholder.toLowerCase();
    options[name] ??=
      name === 'schedule'
        ? defaultBackupSchedule
        : await firstChoice(
            site,
            `/operate/clusters/${cluster}/guests/${vmids[0]}/choices/${verb}/${name}?as_root=${asRoot}`,
          );
  }
  if (verb === 'create_backup_job') {
    const change = newJobChange(
      { storage: '', schedule: '', ...options },
      vmids.map((vmid) => ({ vmid })),
    );
    const preview = await previewRetention(site, change, cluster);
    // The refusal of a preset retention also advises a job that keeps all backups.
    options.retention = proposalOf(preview, asRoot).retention;
    if (preview.needs_approval && options.retention !== keepAll) return changeJob(site, cluster, change);
  }
  const steps = [
    ...(vmids.length === 0 ? [{ verb, node, options }] : vmids.map((vmid) => ({ verb, vmid, options }))),
    ...(followUp === undefined
      ? []
      : vmids.map((vmid) => ({ verb: followUp, vmid, options: { storage: options.storage } }))),
  ];
  if (
    verb === 'backup' &&
    vmids.length > 1 &&
    (await checkSteps(site, cluster, steps)).some(({ notes }) => notes?.length)
  ) {
    site.story.add('action', 'After a warning, chooses a storage for each guest.');
    for (const vmid of vmids) await runOperation(site, cluster, { ...remedy, vmids: [vmid] });
    return;
  }
  if (!asRoot && isReplicaAction(verb ?? '') && vmids.length === 1) {
    // As `proxbox` does, the owner creates the request that the check asks for.
    const [check] = await checkSteps(site, cluster, steps);
    const found = listInstances([site.cluster(cluster)]).find(({ guest }) => guest.vmid === vmids[0]);
    if (check?.reason === approvalRequired && found !== undefined) {
      const { vmid, type: kind } = found.guest;
      const request = { cluster, vmid, kind, node: found.node, action: verb, target: options.target };
      return approve(site, await site.request('POST', requestsPath, request));
    }
  }
  if (!asRoot) return void requireSuccess(await operate(site, steps, cluster));
  const reply = await rootCommandFor(site, steps, cluster);
  if (reply.command !== null)
    assert.ok(await site.runAsRoot(cluster, reply.command, reply.node), reply.command);
  const refused = reply.results.find(({ verdict }) => verdict === 'refused');
  if (refused !== undefined) throw new Refusal(refused.message ?? '');
}

async function checkSteps(site: OwnedSite, cluster: string, steps: readonly object[]): Promise<StepCheck[]> {
  const { results } = await site.request<{ results: StepCheck[] }>('POST', '/operate/check', {
    cluster,
    steps,
  });
  return results;
}

async function firstChoice(site: OwnedSite, path: string): Promise<string> {
  type Choices = { obstacle: string | null; choices: { value: string; obstacle: string | null }[] };
  const { obstacle, choices } = await site.request<Choices>('GET', path);
  const choice = choices.find((each) => !each.obstacle);
  if (choice === undefined) throw new Refusal(obstacle ?? choices[0]?.obstacle ?? 'There is no choice.');
  site.story.add('action', `Chooses ${choice.value}.`);
  return choice.value;
}
