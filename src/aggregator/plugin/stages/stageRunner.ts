import { randomBytes } from 'node:crypto';
import { type Clock, delay } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { StageName } from '../../../contract/plugin/stageRoutes.ts';
import { stagePaths } from '../../../contract/plugin/stageRoutes.ts';
import { kindFacts } from '../../../netbox/kinds.ts';
import type { AdoptionQuestion, Change, NetBoxPlan } from '../../../netbox/plan.ts';
import { withoutSwitchedOff } from '../../../netbox/syncModes.ts';
import { compareWithNetBox, type FleetAccess, type SyncProgress } from '../../netbox/compareWithNetBox.ts';
import { nameOfKey } from '../../netbox/nameOfKey.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import type { ResolvedNetBox } from '../../netbox/resolveNetBox.ts';
import { subjectOfGuest } from '../../netbox/subjects.ts';
import { takeUpdateLock } from '../../netbox/updateLock.ts';
import { type WriteOutcome, writePlan } from '../../netbox/writePlan.ts';
import type { StageResult } from '../../serve/stream/stageStream.ts';
import { StagedPlan } from './stagedPlan.ts';
import { stageOf } from './stageScope.ts';

/** A part of a cluster's objects. */
export interface StageChoice {
  /** Tells it from others. */
  readonly name: string;
  /** Key of the cluster, node or guest that NetBox must have in the end; `null` for none. */
  readonly object: string | null;
  /** @param ids numbers in NetBox by key */
  isWanted(change: Change, ids: ReadonlyMap<string, number>): boolean;
}

export interface StageRequest {
  readonly stage: StageName;
  /** Key of the cluster. */
  readonly cluster: string;
  readonly netbox: ResolvedNetBox;
  /** Schema of the branch of NetBox that is read and written instead; `null` for none. */
  readonly branch: string | null;
  /** Kinds of objects that are left alone, see `switchedOff`. */
  readonly off: readonly string[];
  /** What is written of the stage alone, or in its place; `null` for all of it. */
  readonly choice: StageChoice | null;
  /** Stands in NetBox's change log. */
  readonly startedBy: string;
}

/** A cluster cannot be used; others can. The message names it and says why. */
export class ClusterFailure extends Error {}

export interface StageRunnerOptions {
  readonly openClient: (netbox: ResolvedNetBox) => NetBoxClient;
  /** One cluster alone. */
  readonly openFleet: (cluster: string, onProgress: (progress: SyncProgress) => void) => FleetAccess;
  readonly clock: Clock;
}

interface Comparison {
  /** Names it in NetBox's change log. */
  readonly run: string;
  readonly plan: NetBoxPlan;
  readonly staged: StagedPlan;
  readonly done: Set<StageName>;
  /** When its last stage ended, on the monotonic clock. */
  usedAtMs: number;
}

/** How long the next stage of a job may go on with the comparison of the one before, milliseconds. */
const keptMs = 60_000;

/** How long another update of the same NetBox is waited for, and the pause between looks, milliseconds. */
const lockWaitMs = 30 * 60_000;
const lockPauseMs = 500;

const order = Object.keys(stagePaths) as StageName[];

/**
 * Writes the difference between a cluster and NetBox in the stages of the plugin's jobs. Both sides are read once for a job: each
 * stage goes on with what the one before has left. One that comes again, because it failed, begins with a new comparison.
 */
export class StageRunner {
  readonly #options: StageRunnerOptions;
  readonly #comparisons = new Map<string, Comparison>();

  constructor(options: StageRunnerOptions) {
    this.#options = options;
  }

  /**
   * @throws ClusterFailure when the cluster cannot be read
   * @throws Error with a sentence for people when NetBox cannot be talked to
   */
  async run(
    request: StageRequest,
    onProgress: (progress: SyncProgress) => void,
    signal: AbortSignal,
  ): Promise<StageResult> {
    const { clock, openClient } = this.#options;
    const lock = await this.#lock(request.netbox.url, onProgress, signal);
    const client = openClient(request.netbox);
    const stop = (): void => client.dispose();
    signal.addEventListener('abort', stop, { once: true });
    try {
      const { stage, choice, branch, off } = request;
      if (branch !== null) client.useBranch(branch);
      const key = JSON.stringify([request.cluster, request.netbox, branch, off, choice?.name]);
      const { comparison, isNew } = await this.#comparisonFor(key, request, client, onProgress);
      const { run, plan } = comparison;
      const { ids } = comparison.staged;
      const part = comparison.staged.take((change) =>
        choice === null ? stageOf(change) === stage : choice.isWanted(change, ids),
      );
      const outcome = await writePlan(part, client, {
        clock,
        message: `Proxbox run ${run}, started in NetBox by ${request.startedBy}`,
        onWritten: (done, of) => onProgress({ step: 'writing', done, of }),
      });
      comparison.staged.note(outcome.ids);
      comparison.done.add(stage);
      comparison.usedAtMs = clock.monotonicMs();
      if (outcome.failed.length > 0) this.#comparisons.delete(key);
      const count = (action: Change['action']): number =>
        outcome.written.filter((change) => change.action === action).length;
      const missing =
        choice === null || choice.object === null || outcome.ids.has(choice.object)
          ? []
          : [whyMissing(choice.object, plan)];
      return {
        created: count('create'),
        updated: count('update'),
        deleted: count('remove'),
        failed: [
          ...outcome.failed.map(
            ({ change, why }) => `${kindFacts[change.kind].noun} ${change.label}: ${why}`,
          ),
          ...missing,
        ],
        hasFailed: hasFailed(outcome),
        warnings: isNew ? warningsOf(plan) : [],
      };
    } finally {
      signal.removeEventListener('abort', stop);
      client.dispose();
      lock.dispose();
    }
  }

  /** The comparison that a stage goes on with, and whether it is a new one. */
  async #comparisonFor(
    key: string,
    { stage, cluster, netbox, off }: StageRequest,
    client: NetBoxClient,
    onProgress: (progress: SyncProgress) => void,
  ): Promise<{ readonly comparison: Comparison; readonly isNew: boolean }> {
    const { clock, openFleet } = this.#options;
    for (const [old, { usedAtMs }] of this.#comparisons)
      if (clock.monotonicMs() - usedAtMs > keptMs) this.#comparisons.delete(old);
    const known = this.#comparisons.get(key);
    const isNext =
      known !== undefined && [...known.done].every((done) => order.indexOf(done) < order.indexOf(stage));
    if (isNext) return { comparison: known, isNew: false };
    this.#comparisons.delete(key);
    const fleet = openFleet(cluster, onProgress);
    const templates = new Set<string>();
    const { plan, unread } = await compareWithNetBox({
      client,
      config: netbox,
      fleet: {
        ...fleet,
        refresh: async () => {
          const records = await fleet.refresh().catch((error: unknown) => {
            throw new ClusterFailure(error instanceof Error ? error.message : `${cluster} cannot be read`);
          });
          for (const guest of records.guests) if (guest.template) templates.add(subjectOfGuest(guest));
          return records;
        },
      },
      changed: null,
      adopts: () => false,
      onProgress,
    });
    const [missing] = unread;
    if (missing !== undefined) throw new ClusterFailure(`${missing.cluster} ${missing.why}`);
    const comparison: Comparison = {
      run: randomBytes(4).toString('hex'),
      plan,
      staged: new StagedPlan(withoutSwitchedOff(plan, () => off, templates)),
      done: new Set(),
      usedAtMs: clock.monotonicMs(),
    };
    this.#comparisons.set(key, comparison);
    return { comparison, isNew: true };
  }

  async #lock(
    url: string,
    onProgress: (progress: SyncProgress) => void,
    signal: AbortSignal,
  ): Promise<Disposable> {
    const { clock } = this.#options;
    const untilMs = clock.monotonicMs() + lockWaitMs;
    for (;;) {
      const lock = takeUpdateLock(url, clock);
      if (lock !== null) return lock;
      if (clock.monotonicMs() > untilMs)
        throw new Error('another update of this NetBox runs and does not end');
      onProgress({ step: 'waiting', done: 0, of: null });
      await delay(clock, lockPauseMs);
      signal.throwIfAborted();
    }
  }
}

/** Whether nothing could be written at all, rather than some objects that NetBox refuses each time. */
function hasFailed({ written, failed, ids }: WriteOutcome): boolean {
  const present = new Set([...ids.keys()].map((key) => key.slice(0, key.indexOf(':'))));
  return (
    written.length === 0 &&
    failed.length > 0 &&
    failed.every(({ change, isForbidden }) => isForbidden === true || !present.has(change.kind))
  );
}

/** Why NetBox has no object of this key. */
function whyMissing(key: string, { questions }: NetBoxPlan): string {
  const name = nameOfKey(key);
  const asked = questions.find((question) => `${name}/`.startsWith(`${nameOfKey(question.key)}/`));
  return asked === undefined ? `${name} is not in Proxmox, or cannot be written` : questionText(asked);
}

function questionText({ key, label, origin }: AdoptionQuestion): string {
  return `${label} (${nameOfKey(key)}) is in NetBox already, ${origin}. Nothing was written of it. If it is the same, adopt it in the Proxbox console or with: proxbox-aggregator sync --adopt ${nameOfKey(key)}`;
}

function warningsOf(plan: NetBoxPlan): string[] {
  return [
    ...plan.problems.map(({ label, text }) => `${label} ${text}`),
    ...plan.questions.map(questionText),
    ...plan.remarks.map(({ label, text }) => `${label} ${text}`),
  ];
}
