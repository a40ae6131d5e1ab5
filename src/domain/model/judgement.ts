import type { Guest } from '../../contract/model/guest.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaGroup, HaResource, HaRule } from '../../contract/model/placement.ts';
import type { ClusterStorage } from '../../contract/model/storage.ts';
import { isRunningFull } from '../../contract/model/storageRisk.ts';
import { type StateView, type Tone, toneRank, tones } from '../../contract/stateView.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { type GuestFacts, guestBucket, guestState, lockState } from '../states/guestStates.ts';
import {
  haResourceState,
  isResourceTimed,
  type ResourceFacts,
  resourceBucket,
} from '../states/haResourceStates.ts';
import { haStackStateMessages } from '../states/haStackStateMessages.ts';
import { type LrmFacts, lrmState } from '../states/haStackStates.ts';
import { nodeStateMessages } from '../states/nodeStateMessages.ts';
import {
  isNodeLost,
  isUnseenByHa,
  nodeState,
  type ShutdownMode,
  withoutFigures,
} from '../states/nodeStates.ts';
import { groupState, type PlacedMember, ruleState, ruleViolations } from '../states/placementStates.ts';
import { rollUpCategory } from '../states/rollUpCategory.ts';
import { rollUpMessages } from '../states/rollUpMessages.ts';
import { isProblemTone, stateView, worstState } from '../states/states.ts';
import { type StorageFacts, storageState } from '../states/storageStates.ts';

/** The kinds of records that belong to a cluster. */
export type MemberKind = 'node' | 'group' | 'rule' | 'ha' | 'storage' | 'guest';
export const memberKinds = [
  'node',
  'group',
  'rule',
  'ha',
  'storage',
  'guest',
] as const satisfies MemberKind[];

/**
 * The health of a record, assuming that its cluster is quorate and the data is fresh. The cluster context decides
 * whether it is displayed as current or as last known.
 */
export interface Health {
  readonly state: StateView;
  /** The category under which summaries count the record; `null` if they do not mention it. */
  readonly bucket: string | null;
  /** Whether the health can change with time alone. */
  readonly timed: boolean;
  /** Guests only: the label of the run state, even if `state` shows something else, such as a lock. */
  readonly runState?: string;
}

/** The inputs for a node's health that its own record does not contain. */
export interface NodeHealthContext extends LrmFacts {
  readonly resources: number;
  readonly busy: number | null;
  /** False if the server reports no LRM status at all. Otherwise, a missing LRM status is a problem. */
  readonly lrmIsReported: boolean;
  readonly drain: DrainProgress | null;
  readonly unmanaged: number;
  readonly shutdown?: ShutdownMode | null;
}

/** Evaluates the health of a node, including its LRM. */
export function evaluateNode(node: ClusterNode, facts: NodeHealthContext): Health {
  const own = nodeState(node, facts);
  // The LRM adds information only on a healthy member. On an offline node, it is unresponsive for the same reason.
  const state =
    isNodeLost(node) === false && own.tone === 'calm'
      ? worstState(withoutFigures(node) ?? own, worstWithLrm(node, own, facts))
      : own;
  return { state, bucket: nodeBucket(node, state), timed: facts.shutdown != null };
}

function worstWithLrm(node: ClusterNode, own: StateView, facts: NodeHealthContext): StateView {
  if (node.lrm === null) return facts.haUsed && facts.lrmIsReported ? withoutLrmReport : own;
  return worstState(own, lrmState(node.lrm, facts));
}

const withoutLrmReport = stateView(
  nodeStateMessages.noLrmStatus,
  'unknown',
  'question',
  nodeStateMessages.noLrmStatusExplanation(),
  haStackStateMessages.checkLrmService(),
);

function nodeBucket(node: ClusterNode, state: StateView): string | null {
  if (node.haState === 'fence') return rollUpMessages.beingFenced();
  if (isUnseenByHa(node)) return rollUpMessages.rejoining();
  if (isInMaintenance(node) === true) {
    if (state.tone === 'held') return rollUpMessages.inMaintenance();
    if (node.online === true) return rollUpMessages.drainBlocked();
  }
  if (isNodeLost(node) === true && state.tone !== 'warn')
    return node.haState === 'gone' ? rollUpMessages.removed() : rollUpMessages.offline();
  return state.tone === 'calm' || state.tone === 'off' ? null : rollUpCategory(state);
}

/** Evaluates the health of an HA resource. */
export function evaluateResource(resource: HaResource, facts: ResourceFacts): Health {
  const state = haResourceState(resource, facts);
  return { state, bucket: resourceBucket(resource, state), timed: isResourceTimed(resource, facts) };
}

/** Evaluates the health of a guest from its run state and its lock. */
export function evaluateGuest(guest: Guest, facts: GuestFacts): Health {
  const run = guestState(guest, facts);
  const lock = lockState(guest.lock);
  const state = lock === null ? run : worstState(run, lock);
  return { state, bucket: guestBucket(run), timed: false, runState: run.label };
}

/** Evaluates the health of an HA rule from the placement of its resources. */
export function evaluateRule(rule: HaRule, members: readonly PlacedMember[]): Health {
  const state = ruleState(rule, ruleViolations(rule, members));
  const bucket = isProblemTone(state.tone) ? rollUpCategory(state) : null;
  return { state, bucket: state.tone === 'unknown' ? rollUpMessages.unknown() : bucket, timed: false };
}

/** Evaluates the health of an HA group. */
export function evaluateGroup(group: HaGroup, movedToRule: boolean): Health {
  return { state: groupState(group, movedToRule), bucket: null, timed: false };
}

/** Evaluates the health of a storage. */
export function evaluateStorage(storage: ClusterStorage, facts: StorageFacts): Health {
  const state = storageState(storage, facts);
  // Time-dependent, because a node that has just started gets a grace period to report the storage.
  return { state, bucket: storageBucket(storage, state), timed: storage.silentNodes.length > 0 };
}

function storageBucket(storage: ClusterStorage, { tone }: StateView): string | null {
  if (tone === 'unknown') return rollUpMessages.notReported();
  if (!isProblemTone(tone)) return null;
  return tone === 'fail' || isRunningFull(storage) ? rollUpMessages.full() : rollUpMessages.unavailable();
}

/** Incrementally maintained counts of the records of one kind in one cluster, by tone and by category. */
export class Tally {
  #total = 0;
  readonly #tones: Record<Tone, number> = {
    fail: 0,
    unknown: 0,
    warn: 0,
    held: 0,
    busy: 0,
    ok: 0,
    calm: 0,
    off: 0,
  };
  readonly #buckets = new Map<string, { tone: Tone; count: number }>();

  get total(): number {
    return this.#total;
  }

  count(tone: Tone): number {
    return this.#tones[tone];
  }

  /** The most severe tone among the records; `calm` if there are no records. */
  get worst(): Tone {
    let worst: Tone = 'calm';
    for (const tone of tones) if (this.#tones[tone] > 0 && toneRank[tone] > toneRank[worst]) worst = tone;
    return worst;
  }

  /** The categories with their counts, most severe first. */
  get buckets(): readonly { readonly category: string; readonly tone: Tone; readonly count: number }[] {
    return [...this.#buckets]
      .map(([category, { tone, count }]) => ({ word: category, tone, count }))
      .sort((a, b) => toneRank[b.tone] - toneRank[a.tone] || b.count - a.count || (a.word < b.word ? -1 : 1));
  }

  add(health: Health): void {
    this.#move(health, 1);
  }

  remove(health: Health): void {
    this.#move(health, -1);
  }

  #move({ state, bucket }: Health, by: 1 | -1): void {
    this.#total += by;
    this.#tones[state.tone] += by;
    if (bucket === null) return;
    const known = this.#buckets.get(bucket);
    const count = (known?.count ?? 0) + by;
    if (count <= 0) this.#buckets.delete(bucket);
    else this.#buckets.set(bucket, { tone: state.tone, count });
  }
}
