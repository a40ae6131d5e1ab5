import assert from 'node:assert/strict';
import type { IntentRun } from '../../../src/contract/intent/run.ts';
import type { Remedy } from '../../../src/contract/model/alarms/remedy.ts';
import { toWireStep } from '../../../src/contract/operate/operationRoutes.ts';
import type { RollingPreview } from '../../../src/contract/rolling/rollingPreview.ts';
import type { RollingUpdate } from '../../../src/contract/rolling/rollingUpdate.ts';
import type { RemedyDeclaration } from '../../../src/domain/alarms/kinds/kindDefinition.ts';
import { recoverySteps } from '../../../src/ui/operations/recovery.ts';
import { clusterKey as cluster } from '../alarmSimulation/simulatedCluster.ts';
import { recover, retire } from '../recovery/recover.ts';
import { enableWrites } from './contradictions.ts';
import { approveDeletion, executeDeletion, listReclaimable } from './freeSpace.ts';
import { operate } from './operate.ts';
import { approveJobChange } from './retention.ts';
import { rootCommandFor } from './rootCommand.ts';
import { perform, type RemedyTrial, type Scenario } from './scenario.ts';
import type { Site } from './site.ts';
import { nodeOf } from './steps.ts';
import { Trial } from './trial.ts';

/** Checks that a problem offers the remedy that its kind declares, and that an operation ends it within a minute. */
export async function checkRemedy(
  kind: string,
  scenario: Scenario,
  { type }: RemedyDeclaration,
): Promise<void> {
  const { remedy: application = {} } = scenario;
  const fault = application.fault ?? scenario.fault;
  const trial = new Trial(kind, { ...scenario, fault });
  const { site } = trial;
  try {
    await trial.start();
    await trial.raise();
    const remedies = remediesOf(site, kind);
    const remedy = remedies.find((offered) => offered.type === type);
    assert.ok(remedy !== undefined, `no ${type} among ${JSON.stringify(remedies)}`);
    assert.ok(
      remedies.some(({ title, command }) => title === remedy.title && command !== null),
      'the remedy names no command',
    );
    if (type !== 'operation') return;
    await perform(site, application.before ?? []);
    for (const { replaces: verb, vmids, node, options } of remedies.filter(
      ({ replaces }) => replaces === remedy.verb,
    )) {
      const subjects = vmids.length > 0 ? vmids.map((vmid) => ({ vmid })) : [{ node }];
      const steps = subjects.map((each) => ({
        verb,
        ...each,
        options: { ...application.options, ...options },
      }));
      const { command, results } = await rootCommandFor(site, steps);
      assert.ok(command !== null, JSON.stringify(results));
    }
    await enableWrites(site);
    await runRemedy(site, remedy, application);
    for (let count = 1; count < (application.times ?? 1); count += 1) {
      await site.run(60_000);
      const [next = assert.fail('no further remedy')] = remediesOf(site, kind);
      await runRemedy(site, next, application);
    }
    await perform(site, application.after ?? []);
    await trial.expectEndWithin(60_000);
  } finally {
    await site.dispose();
  }
}

function remediesOf(site: Site, kind: string): readonly Remedy[] {
  const problem = site.aggregator.alarms.withAdvisories.all().find((alarm) => alarm.kind === kind);
  return problem?.remedies ?? [];
}

async function runRemedy(
  site: Site,
  { verb, vmids, node, options, command, followUp }: Remedy,
  { options: chosen, subject, edit }: RemedyTrial,
): Promise<void> {
  if (command?.startsWith('proxbox set-retention ')) {
    const { state, error } = await executeDeletion(site, await approveJobChange(site, { job: options.job }));
    return assert.equal(state, 'succeeded', error ?? '');
  }
  if (command?.startsWith('proxbox free-space ')) {
    const list = await listReclaimable(site, options.storage ?? '', node);
    const { state, error } = await executeDeletion(site, await approveDeletion(site, list));
    return assert.equal(state, 'succeeded', error ?? '');
  }
  if (command?.startsWith(`proxbox recover --cluster ${cluster}`)) {
    const choices = {
      source: cluster,
      target: cluster,
      from_backups: command.endsWith('--from-backups'),
      former_jobs: command.endsWith('--former-jobs'),
    };
    return assert.equal((await recover(site, choices)).state, 'succeeded');
  }
  if (command?.startsWith('proxbox retire-originals '))
    return assert.equal((await retire(site)).overall, 'succeeded');
  if (command?.startsWith('proxbox rolling-update start '))
    return rebootInTurn(site, command.split(' --node ').slice(1));
  if (command?.startsWith('proxbox recover-ha ')) {
    const steps = vmids.flatMap((vmid) => recoverySteps({ requestState: 'started' }, { vmid, name: null }));
    return assertSuccess(await operate(site, steps.map(toWireStep)));
  }
  if (edit !== undefined) {
    const diffs = vmids.map((vmid) => ({
      op: 'update',
      kind: site.guest(vmid).type,
      payload: { vmid, node: nodeOf(site, vmid), ...edit },
    }));
    return assertSuccess(
      await site.request<IntentRun>('POST', `/intent/apply?cluster=${cluster}`, { run_uuid: 'edit', diffs }),
    );
  }
  assert.ok(verb !== null, 'the remedy is not a single operation');
  const subjects =
    vmids.length > 0 ? vmids.map((vmid) => ({ vmid })) : [subject ?? (node === null ? {} : { node })];
  const steps = subjects.map((each) => ({ verb, ...each, options: { ...chosen, ...options } }));
  const followUps =
    followUp === undefined
      ? []
      : vmids.map((vmid) => ({ verb: followUp, vmid, options: { storage: chosen?.storage } }));
  assertSuccess(await operate(site, [...steps, ...followUps]));
}

async function rebootInTurn(site: Site, nodes: readonly string[]): Promise<void> {
  const path = '/rolling-updates';
  const { preview_id } = await site.request<RollingPreview>('POST', `${path}/preview`, {
    cluster,
    mode: 'reboot',
    nodes,
  });
  let run = await site.request<RollingUpdate>('POST', path, { cluster, run_uuid: 'reboot', preview_id });
  for (let count = 0; count < 60 && run.ended_at === null; count += 1) {
    await site.run(20_000);
    run = await site.request<RollingUpdate>('GET', `${path}/reboot`);
  }
  assert.equal(run.state, 'succeeded', JSON.stringify([run.state, run.reason, run.manual_step]));
}

function assertSuccess(run: IntentRun): void {
  assert.deepEqual(
    run.results.filter(({ status }) => status !== 'succeeded').map(({ message }) => message),
    [],
  );
}
