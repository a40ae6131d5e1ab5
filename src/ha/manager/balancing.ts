import { compareCodeUnits } from '../haRecords.ts';
import { affinityNodes, nodeChoice } from '../placement.ts';
import { addLoads, type Load, LoadScheduler } from '../usage/loadScheduler.ts';
import { rateByTopsis } from '../usage/topsis.ts';
import { queueMove } from './commandQueue.ts';
import type { Round } from './round.ts';

/** Automatic load rebalancing in the HA manager. */

/** Services that move together, identified by the first of them. */
interface Bundle {
  readonly leader: string;
  readonly members: readonly string[];
  readonly source: string;
  readonly targets: readonly string[];
}

interface Candidate {
  readonly bundle: Bundle;
  readonly target: string;
  readonly imbalance: number;
  readonly criteria: readonly number[];
}

/** Moves services when the load of the nodes stays uneven for some rounds (Proxmox VE cluster resource scheduling). */
export class LoadBalancer {
  #imbalancedRounds = 0;

  step(round: Round): void {
    const { settings, usage, records } = round;
    const { scheduler } = usage;
    if (!settings.autoRebalance || (settings.mode !== 'static' && settings.mode !== 'dynamic')) return;
    const isMoving = Object.values(records).some(
      ({ state, cmd }) =>
        state === 'migrate' || state === 'relocate' || cmd?.[0] === 'migrate' || cmd?.[0] === 'relocate',
    );
    if (isMoving) return;
    // The basic scheduler, which is the fallback when metrics are missing, cannot measure imbalance.
    if (!(scheduler instanceof LoadScheduler)) {
      this.#imbalancedRounds = 0;
      return;
    }
    const imbalance = scheduler.imbalanceOf(scheduler.loadsForRebalancing());
    if (imbalance <= settings.threshold) {
      this.#imbalancedRounds = 0;
      return;
    }
    this.#imbalancedRounds += 1;
    if (this.#imbalancedRounds < settings.holdDuration) return;
    this.#imbalancedRounds = 0;
    const best = chooseCandidate(round, scheduler);
    if (best === null || (imbalance - best.imbalance) / imbalance < settings.margin) return;
    const { leader } = best.bundle;
    const isVm = round.services[leader]?.type === 'vm';
    if (isVm)
      round.env.emit('auto-rebalance', {
        sid: leader,
        target: best.target,
        imbalance_from: twoDecimals(imbalance),
        imbalance_to: twoDecimals(best.imbalance),
      });
    queueMove(round, isVm ? 'migrate' : 'relocate', leader, best.target);
  }
}

function chooseCandidate(round: Round, scheduler: LoadScheduler): Candidate | null {
  const choose = methods.get(round.settings.method);
  if (choose === undefined) return null;
  const candidates: Candidate[] = [];
  for (const bundle of buildBundles(round)) {
    const loads = bundle.members.map((sid) => scheduler.currentLoadOn(sid, bundle.source));
    const knownLoads = loads.filter((load) => load !== null);
    if (knownLoads.length !== loads.length) {
      round.env.logWarning();
      return null;
    }
    const load = knownLoads.reduce((sum, serviceLoad) => addLoads(sum, serviceLoad), { cpu: 0, mem: 0 });
    for (const target of bundle.targets) candidates.push(evaluateMove(scheduler, bundle, target, load));
  }
  return choose(candidates);
}

/** The methods for choosing a move. Each returns `null` if there are no candidates. */
const methods: ReadonlyMap<string, (candidates: readonly Candidate[]) => Candidate | null> = new Map([
  ['bruteforce', leastImbalance],
  ['topsis', bestRated],
]);

function leastImbalance(candidates: readonly Candidate[]): Candidate | null {
  return candidates.reduce<Candidate | null>(
    (best, next) => (best === null || isBetter(next, best) ? next : best),
    null,
  );
}

/** Returns the candidate with the highest TOPSIS rating. Ties go to the first. */
function bestRated(candidates: readonly Candidate[]): Candidate | null {
  const ratings = rateByTopsis(candidates.map(({ criteria }) => criteria));
  return candidates[ratings.indexOf(Math.max(...ratings))] ?? null;
}

function isBetter(a: Candidate, b: Candidate): boolean {
  if (a.imbalance !== b.imbalance) return a.imbalance < b.imbalance;
  return (
    (compareCodeUnits(a.bundle.leader, b.bundle.leader) ||
      compareCodeUnits(a.bundle.source, b.bundle.source) ||
      compareCodeUnits(a.target, b.target)) < 0
  );
}

function evaluateMove(scheduler: LoadScheduler, bundle: Bundle, target: string, load: Load): Candidate {
  const loads = scheduler.loadsForRebalancing();
  const sourceLoad = loads.get(bundle.source) ?? { cpu: 0, mem: 0 };
  loads.set(bundle.source, {
    cpu: Math.max(0, sourceLoad.cpu - load.cpu),
    mem: Math.max(0, sourceLoad.mem - load.mem),
  });
  loads.set(target, addLoads(loads.get(target), load));
  return {
    bundle,
    target,
    imbalance: Math.trunc(scheduler.imbalanceOf(loads) * 1e15) / 1e15,
    criteria: scheduler.criteriaFor(loads),
  };
}

function buildBundles(round: Round): Bundle[] {
  const { records, rules, usage } = round;
  const bundles = new Map<string, Bundle>();
  for (const sid of round.sids) {
    if (records[sid]?.state !== 'started') continue;
    const colocated = [...(rules.together.get(sid) ?? [])].filter((other) => records[other] !== undefined);
    if (
      colocated.some((other) => records[other]?.state === 'migrate' || records[other]?.state === 'relocate')
    )
      continue;
    const members = [sid, ...colocated.filter((other) => records[other]?.state === 'started')].sort(
      compareCodeUnits,
    );
    const source = records[sid]?.node;
    const [leader] = members;
    if (leader === undefined || source === undefined || bundles.has(leader)) continue;
    if (members.some((member) => records[member]?.node !== source)) continue;
    const record = records[leader];
    if (record === undefined) continue;
    const { separate } = affinityNodes(round.placement(leader, record));
    const targets = nodeChoice(leader, rules, usage.nodes).preferred.filter(
      (node) => !separate.has(node) && node !== source,
    );
    if (targets.length > 0) bundles.set(leader, { leader, members, source, targets });
  }
  return [...bundles.values()].sort((a, b) => compareCodeUnits(a.leader, b.leader));
}

/**
 * Rounds to two decimals like C's printf: by the exact binary value, with ties to even. Only values that end in .125, .375, .625 or .875 are ties,
 * and `toFixed` would round those up.
 */
export function twoDecimals(value: number): string {
  if (Math.abs(value * 8) % 2 !== 1) return value.toFixed(2);
  const floored = Math.floor(value * 100);
  return ((floored % 2 === 0 ? floored : floored + 1) / 100).toFixed(2);
}
