import type { EffectiveState } from '../../contract/model/guests/effectiveState.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaGroup, HaResource, HaRule } from '../../contract/model/placement.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { isNearlyFull } from '../../contract/model/storage/storageRisk.ts';
import { type StateView, type Tone, toneRank, tones } from '../../contract/stateView.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import {
  effectiveStateOf,
  type GuestContext,
  guestCategory,
  guestState,
  lockState,
} from '../states/guestStates.ts';
import {
  haResourceState,
  isTimeDependent,
  type ResourceContext,
  resourceCategory,
} from '../states/haResourceStates.ts';
import { haStackStateMessages } from '../states/haStackStateMessages.ts';
import { type LrmContext, lrmState } from '../states/haStackStates.ts';
import { isIntentionallyOffState } from '../states/intentionallyOffStates.ts';
import { labelAfterCount } from '../states/labelAfterCount.ts';
import { nodeStateMessages } from '../states/nodeStateMessages.ts';
import {
  isNodeOffline,
  isRejoiningHa,
  nodeState,
  noStatisticsState,
  type ShutdownMode,
} from '../states/nodeStates.ts';
import { groupState, type PlacedMember, ruleState, ruleViolations } from '../states/placementStates.ts';
import { rollUpMessages } from '../states/rollUpMessages.ts';
import { intentionallyOffMessages } from '../states/stateMessages.ts';
import { isProblemTone, stateView, worstState } from '../states/states.ts';
import { storageStateMessages } from '../states/storageStateMessages.ts';
import {
  type StorageContext,
  type StorageProblems,
  storageProblems,
  storageState,
} from '../states/storageStates.ts';

/** Evaluates and counts the health of nodes, guests, storages and HA objects. */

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
  readonly category: string | null;
  /** Whether the health can change with time alone. */
  readonly isTimeDependent: boolean;
  /** Guests only: the label of the run state, even if `state` shows something else, such as a lock. */
  readonly runLabel?: string;
  /** Guests only: the effective state as far as the records show it. Alarms and stale data can override it. */
  readonly runState?: EffectiveState;
  /** Guests only: set if the run state comes from an isolated node itself, and is therefore current without quorum. */
  readonly isFromOwnReport?: true;
  /** Set only for storages that have a problem. */
  readonly storageProblems?: StorageProblems;
}

/** The inputs for a node's health that its own record does not contain. */
export interface NodeHealthContext extends LrmContext {
  readonly resources: number;
  readonly pendingResources: number | null;
  /** False if the server reports no LRM status at all. Otherwise, a missing LRM status is a problem. */
  readonly isLrmReported: boolean;
  readonly drain: DrainProgress | null;
  readonly unmanaged: number;
  readonly runningGuests?: number;
  readonly isIntentionallyOff?: boolean;
  readonly shutdown?: ShutdownMode | null;
  /** Whether the node has just booted or rejoined its cluster. */
  readonly isStarting?: boolean;
}

/** Evaluates the health of a node, including its LRM. */
export function evaluateNode(node: ClusterNode, context: NodeHealthContext): Health {
  const baseState = nodeState(node, context);
  // Consider the LRM only if the node is online and healthy. An offline node's LRM is always unresponsive.
  const reported =
    isNodeOffline(node) === false && baseState.tone === 'neutral'
      ? worstState(
          noStatisticsState(node, context.clockOffsetMs) ?? baseState,
          worstWithLrm(node, baseState, context),
        )
      : baseState;
  const { isStarting = false, shutdown = null } = context;
  const state = isStarting && startingCodes.has(reported.code) ? startingState : reported;
  return { state, category: nodeCategory(node, state), isTimeDependent: isStarting || shutdown !== null };
}

/** The states that a node passes through until its services have reported for the first time. */
const startingCodes: ReadonlySet<string> = new Set([
  nodeStateMessages.rejoining.code,
  nodeStateMessages.noStatistics.code,
  nodeStateMessages.noLrmStatus.code,
  haStackStateMessages.lrmNoStatus.code,
  haStackStateMessages.lrmUnresponsive.code,
]);

const startingState = stateView(
  nodeStateMessages.starting,
  'busy',
  'sync',
  nodeStateMessages.startingExplanation(),
);

function worstWithLrm(node: ClusterNode, baseState: StateView, context: NodeHealthContext): StateView {
  if (node.lrm === null) return context.isHaInUse && context.isLrmReported ? noLrmStatusState : baseState;
  return worstState(baseState, lrmState(node.lrm, context));
}

const noLrmStatusState = stateView(
  nodeStateMessages.noLrmStatus,
  'unknown',
  'question',
  nodeStateMessages.noLrmStatusExplanation(),
  haStackStateMessages.checkLrmService(),
);

function nodeCategory(node: ClusterNode, state: StateView): string | null {
  if (isIntentionallyOffState(state)) return intentionallyOffMessages.condition();
  if (node.haState === 'fence') return rollUpMessages.beingFenced();
  if (isRejoiningHa(node)) return rollUpMessages.rejoining();
  if (isInMaintenance(node) === true) {
    if (state.tone === 'notice') return rollUpMessages.inMaintenance();
    if (node.online === true) return rollUpMessages.drainBlocked();
  }
  if (isNodeOffline(node) === true && state.tone !== 'warn')
    return node.haState === 'gone' ? rollUpMessages.removed() : rollUpMessages.offline();
  return state.tone === 'neutral' || state.tone === 'off' ? null : labelAfterCount(state);
}

/** Evaluates the health of an HA resource. */
export function evaluateResource(resource: HaResource, context: ResourceContext): Health {
  const state = haResourceState(resource, context);
  return {
    state,
    category: resourceCategory(resource, state),
    isTimeDependent: isTimeDependent(resource, context),
  };
}

/** Evaluates the health of a guest from its run state and its lock. */
export function evaluateGuest(guest: Guest, context: GuestContext): Health {
  const run = guestState(guest, context);
  const lock = lockState(guest.lock);
  const state = lock === null ? run : worstState(run, lock);
  return {
    state,
    category: guestCategory(run),
    isTimeDependent: false,
    runLabel: run.label,
    runState: effectiveStateOf(run),
    ...(context.ownStatus === effectiveStateOf(run) && { isFromOwnReport: true }),
  };
}

/** Evaluates the health of an HA rule from the placement of its resources. */
export function evaluateRule(rule: HaRule, members: readonly PlacedMember[]): Health {
  const state = ruleState(rule, ruleViolations(rule, members));
  const category = isProblemTone(state.tone) ? labelAfterCount(state) : null;
  return {
    state,
    category: state.tone === 'unknown' ? rollUpMessages.unknown() : category,
    isTimeDependent: false,
  };
}

/** Evaluates the health of an HA group. */
export function evaluateGroup(group: HaGroup, isMigratedToRule: boolean): Health {
  return { state: groupState(group, isMigratedToRule), category: null, isTimeDependent: false };
}

/** Evaluates the health of a storage. */
export function evaluateStorage(storage: ClusterStorage, context: StorageContext): Health {
  const state = storageState(storage, context);
  // Time-dependent, because a node that has just started gets a grace period to report the storage.
  return {
    state,
    category: storageCategory(isNearlyFull(storage, context.thresholds), state),
    isTimeDependent: storage.unresponsiveNodes.length > 0,
    ...((isProblemTone(state.tone) || state.tone === 'notice') && {
      storageProblems: storageProblems(storage, context),
    }),
  };
}

function storageCategory(isFull: boolean, { tone, code }: StateView): string | null {
  if (tone === 'unknown') return rollUpMessages.unknown();
  if (!isProblemTone(tone)) return null;
  if (isFull) return rollUpMessages.full();
  const isUnavailable =
    code === storageStateMessages.unavailable.code || code === storageStateMessages.unavailableOnNodes.code;
  return isUnavailable ? rollUpMessages.unavailable() : rollUpMessages.unhealthy();
}

/** Incrementally maintained counts of the records of one kind in one cluster, by tone and by category. */
export class Tally {
  #total = 0;
  readonly #tones: Record<Tone, number> = {
    fail: 0,
    unknown: 0,
    warn: 0,
    notice: 0,
    busy: 0,
    ok: 0,
    neutral: 0,
    off: 0,
  };
  readonly #categories = new Map<string, { tone: Tone; count: number }>();
  readonly #runStates = new Map<EffectiveState, number>();

  get total(): number {
    return this.#total;
  }

  count(tone: Tone): number {
    return this.#tones[tone];
  }

  /** Counts the guests with this {@link Health.runState}. */
  countRunState(runState: EffectiveState): number {
    return this.#runStates.get(runState) ?? 0;
  }

  /** The most severe tone among the records; `neutral` if there are no records. */
  get worst(): Tone {
    let worst: Tone = 'neutral';
    for (const tone of tones) if (this.#tones[tone] > 0 && toneRank[tone] > toneRank[worst]) worst = tone;
    return worst;
  }

  /** The categories with their counts, most severe first. */
  get categories(): readonly { readonly category: string; readonly tone: Tone; readonly count: number }[] {
    return [...this.#categories]
      .map(([category, { tone, count }]) => ({ category, tone, count }))
      .sort(
        (a, b) =>
          toneRank[b.tone] - toneRank[a.tone] || b.count - a.count || (a.category < b.category ? -1 : 1),
      );
  }

  /** Returns a copy that can be changed independently. */
  clone(): Tally {
    const copy = new Tally();
    copy.#total = this.#total;
    Object.assign(copy.#tones, this.#tones);
    for (const [category, entry] of this.#categories) copy.#categories.set(category, entry);
    for (const [runState, count] of this.#runStates) copy.#runStates.set(runState, count);
    return copy;
  }

  add(health: Health): void {
    this.#adjust(health, 1);
  }

  remove(health: Health): void {
    this.#adjust(health, -1);
  }

  #adjust({ state, category, runState }: Health, delta: 1 | -1): void {
    this.#total += delta;
    this.#tones[state.tone] += delta;
    if (runState !== undefined) this.#runStates.set(runState, this.countRunState(runState) + delta);
    if (category === null) return;
    const existing = this.#categories.get(category);
    const count = (existing?.count ?? 0) + delta;
    if (count <= 0) this.#categories.delete(category);
    else this.#categories.set(category, { tone: state.tone, count });
  }
}
