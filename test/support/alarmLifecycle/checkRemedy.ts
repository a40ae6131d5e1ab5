import assert from 'node:assert/strict';
import type { Attention } from '../../../src/contract/attentionRoutes.ts';
import type { Remedy } from '../../../src/contract/model/alarms/remedy.ts';
import type { RemedyDeclaration } from '../../../src/domain/alarms/kinds/kindDefinition.ts';
import { retire } from '../recovery/recover.ts';
import { enableWrites } from './contradictions.ts';
import { approveDeletion, executeDeletion, listReclaimable } from './freeSpace.ts';
import { operate } from './operate.ts';
import { perform, type Scenario } from './scenario.ts';
import type { Site } from './site.ts';
import { Trial } from './trial.ts';

/** Checks that a problem offers the remedy that its kind declares, and that an operation ends it within a minute. */
export async function checkRemedy(
  kind: string,
  scenario: Scenario,
  { type }: RemedyDeclaration,
): Promise<void> {
  const { remedy: application = {} } = scenario;
  const fault = (typeof application === 'string' ? undefined : application.fault) ?? scenario.fault;
  const trial = new Trial(kind, { ...scenario, fault });
  const { site } = trial;
  try {
    await trial.start();
    await trial.raise();
    const remedies = await readRemedies(site, kind);
    const remedy = remedies.find((offered) => offered.type === type);
    assert.ok(remedy !== undefined, `no ${type} among ${JSON.stringify(remedies)}`);
    if (type !== 'operation' || typeof application === 'string') return;
    await perform(site, application.before ?? []);
    await enableWrites(site);
    await runRemedy(site, remedy, application.options);
    for (let count = 1; count < (application.times ?? 1); count += 1) {
      await site.run(60_000);
      const [next = assert.fail('no further remedy')] = await readRemedies(site, kind);
      await runRemedy(site, next, application.options);
    }
    await perform(site, application.after ?? []);
    await trial.expectEndWithin(application.withinMs ?? 60_000);
  } finally {
    await site.dispose();
  }
}

async function readRemedies(site: Site, kind: string): Promise<readonly Remedy[]> {
  const problem =
    site.aggregator.alarms.all().find((alarm) => alarm.kind === kind) ??
    (await site.request<Attention>('GET', '/fleet/attention')).items.find((item) => item.kind === kind);
  return problem?.remedies ?? [];
}

async function runRemedy(
  site: Site,
  { verb, vmids, node, options, command }: Remedy,
  chosen: object = {},
): Promise<void> {
  if (command?.startsWith('proxbox free-space ')) {
    const list = await listReclaimable(site, options.storage ?? '', node);
    const { state, error } = await executeDeletion(site, await approveDeletion(site, list));
    return assert.equal(state, 'succeeded', error ?? '');
  }
  if (command?.startsWith('proxbox retire-originals '))
    return assert.equal((await retire(site)).overall, 'succeeded');
  assert.ok(verb !== null, 'the remedy is not a single operation');
  const subjects = vmids.length > 0 ? vmids.map((vmid) => ({ vmid })) : [node === null ? {} : { node }];
  const steps = subjects.map((subject) => ({ verb, ...subject, options: { ...chosen, ...options } }));
  const run = await operate(site, steps);
  assert.deepEqual(
    run.results.filter(({ status }) => status !== 'succeeded').map(({ message }) => message),
    [],
  );
}
