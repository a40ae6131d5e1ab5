import assert from 'node:assert/strict';
import type { MaintenanceReadiness } from '../../../../../src/contract/model/maintenance.ts';
import type { WhatIf } from '../../../../../src/contract/model/whatIf.ts';
import type { DrainPlan, DrainStep } from '../../../../../src/contract/operate/drain.ts';
import { evaluateFailureTolerance } from '../../../../../src/domain/states/failureTolerance.ts';
import { maintenanceReadiness } from '../../../../../src/ha/prediction/maintenance.ts';
import { readinessMessages } from '../../../../../src/ha/prediction/readinessMessages.ts';
import { whatIf } from '../../../../../src/ha/prediction/whatIf.ts';
import { createRandom } from '../../../../../src/simulator/world/random.ts';
import { messagePattern } from '../../../../support/messagePattern.ts';
import { partnersOf, readSnapshotAndDrainPlan, sidOf } from './describedCluster.ts';
import {
  isCephBlockedWithout,
  isPossible,
  type RandomCluster,
  type RandomGuest,
  randomCluster,
} from './randomCluster.ts';

const clusterCount = 1_000;

/** The three answers about `n1` of one cluster. */
interface Answers {
  readonly cluster: RandomCluster;
  readonly failure: WhatIf;
  readonly readiness: MaintenanceReadiness;
  readonly plan: DrainPlan;
  /** Records a contradiction unless the condition holds. */
  expect(rule: string, isTrue: boolean): void;
  /** Records that a situation has occurred. */
  see(...situations: string[]): void;
}

const isMove = (step: DrainStep | undefined): boolean =>
  step?.action === 'migrate' || step?.action === 'maintenance';

function answersFor(sid: string, { failure, readiness, plan }: Answers) {
  return {
    step: plan.steps.find((step) => sid.endsWith(`:${step.vmid}`)),
    recovery: failure.resources.find((outcome) => outcome.sid === sid),
    move: readiness.resources.find((outcome) => outcome.sid === sid),
  };
}

function checkGuest(guest: RandomGuest, answers: Answers): void {
  const { cluster, failure, readiness, expect, see } = answers;
  const { step, recovery, move } = answersFor(sidOf(guest), answers);
  const can = (action: 'start' | 'migrate', name: string | null | undefined): boolean =>
    isPossible(
      action,
      guest,
      cluster.nodes.find((node) => node.name === name),
    );
  const isBlocked = guest.storage === 'ceph' && failure.ceph?.io === 'blocks';
  expect(
    'has answers',
    step !== undefined && (guest.isHa !== true || (recovery !== undefined && move !== undefined)),
  );
  see(`what-if ${recovery?.outcome}`, `readiness ${move?.outcome}`, `drain ${step?.action}`);

  if (recovery?.outcome === 'recovers') expect('recovers', can('start', recovery.to) && !isBlocked);
  if (recovery?.outcome === 'fails') expect('fails', !can('start', recovery.to) || isBlocked);
  if (recovery?.dataLossSeconds !== undefined) see('replica');
  if (move?.outcome === 'moves') expect('moves', can('migrate', move.to) && step?.action !== 'shutdown');
  if (step?.action === 'migrate') expect('migrate', can('migrate', step.target));
  if (step?.action === 'maintenance')
    expect('maintenance', move?.outcome !== 'stuck' && can('migrate', move?.to));
  if (step?.action === 'shutdown' && guest.isHa === true)
    expect('HA shutdown', readiness.verdict === 'blocked' && move?.outcome === 'stuck');
  if (step?.action === 'shutdown' && guest.isHa !== true)
    expect(
      'shutdown',
      readiness.verdict !== 'ready' && cluster.nodes.slice(1).every(({ name }) => !can('migrate', name)),
    );
  // HA is stuck on the node that it selects, and the readiness check then names the one that the drain uses.
  if (move?.outcome === 'stuck' && step?.action === 'migrate') {
    const nodes = messagePattern(readinessMessages.canMigrateFirst).exec(move.reason ?? '')?.[0] ?? '';
    expect('redirected', nodes.includes(step.target ?? '') && readiness.verdict !== 'ready');
    see('redirected');
  }
  const isFrozen = readiness.frozen.some(({ sid }) => sid === sidOf(guest));
  if (step?.action !== 'undecided')
    expect('freezes after its move', isFrozen === (isBlocked && isMove(step)));
}

function checkAffinity(guest: RandomGuest, answers: Answers): void {
  const { cluster, expect, see } = answers;
  const { step, recovery } = answersFor(sidOf(guest), answers);
  for (const sid of partnersOf(guest, 'positive', cluster)) {
    const other = answersFor(sid, answers).step;
    // HA migrates the partners of a guest along with it.
    if (isMove(step)) expect('together', other?.action === step?.action && other?.target === step?.target);
    see(`together ${step?.action}`);
  }
  for (const sid of partnersOf(guest, 'negative', cluster)) {
    const host = cluster.guests.find((other) => sidOf(other) === sid)?.node;
    expect('apart', step?.target !== host && (recovery?.outcome !== 'recovers' || recovery.to !== host));
    see(`apart ${step?.action}`);
  }
}

function checkCluster({
  cluster: { guests, cephFacts },
  failure,
  readiness,
  plan,
  expect,
  see,
}: Answers): void {
  const onCeph = guests.filter(({ storage }) => storage === 'ceph');
  const io =
    cephFacts === null || onCeph.length === 0
      ? undefined
      : isCephBlockedWithout('n1', cephFacts)
        ? 'blocks'
        : 'continues';
  see(`ceph ${io}`, `answer ${readiness.verdict}`);
  // A guest whose configuration is not loaded might be on Ceph, so there can be a verdict although no guest is.
  expect(
    'Ceph',
    failure.ceph?.io === readiness.ceph?.io && [io, io ?? 'continues'].includes(failure.ceph?.io),
  );
  expect(
    'Ceph warning',
    plan.warnings.length > 0 ===
      (readiness.quorum.remainsQuorate === false ||
        (cephFacts !== null && isCephBlockedWithout('n1', cephFacts))),
  );
  if (io === 'blocks') {
    expect(
      'Ceph blocker',
      readiness.verdict === 'blocked' && readiness.reasons.includes(plan.warnings[0] ?? ''),
    );
    expect('tolerance', evaluateFailureTolerance([failure], []).cause === 'ceph');
  } else if (plan.steps.every(isMove)) expect('not blocked', readiness.verdict !== 'blocked');
  if (readiness.verdict === 'ready') expect('ready', plan.steps.every(isMove));

  const counted = [...failure.resources, ...failure.frozen]
    .map(({ sid }) => sid)
    .concat(failure.unmanaged.map(({ vmid }) => String(vmid)));
  const affected = guests.filter(
    (guest) => guest.node === undefined || (io === 'blocks' && onCeph.includes(guest)),
  );
  expect(
    'counts each guest once',
    counted.length === affected.length && new Set(counted).size === counted.length,
  );
}

describe('What If, maintenance readiness and the drain plan', () => {
  it(`agree with each other and with the facts in ${clusterCount} random clusters`, async () => {
    const seen = new Set<string>();
    const contradictions: string[] = [];
    for (let seed = 1; seed <= clusterCount; seed += 1) {
      const cluster = randomCluster(createRandom(seed));
      const { snapshot, plan } = await readSnapshotAndDrainPlan(cluster);
      const answers: Answers = {
        cluster,
        plan,
        failure: whatIf(snapshot, ['n1']),
        readiness: maintenanceReadiness(snapshot, 'n1'),
        expect(rule, isTrue) {
          if (!isTrue) contradictions.push(`seed ${seed}: ${rule}`);
        },
        see(...situations) {
          for (const situation of situations) seen.add(situation);
        },
      };
      checkCluster(answers);
      for (const guest of cluster.guests.filter(({ node }) => node === undefined)) {
        checkGuest(guest, answers);
        checkAffinity(guest, answers);
      }
    }
    assert.deepEqual(contradictions, []);
    const situations = [
      ...['what-if recovers', 'what-if fails', 'readiness moves', 'readiness stuck', 'redirected', 'replica'],
      ...['ceph blocks', 'ceph continues', 'together migrate', 'together undecided', 'apart migrate'],
      ...['migrate', 'maintenance', 'shutdown', 'undecided'].map((verb) => `drain ${verb}`),
    ];
    assert.deepEqual(
      situations.filter((situation) => !seen.has(situation)),
      [],
    );
  }).timeout(300_000);
});
