import { randomBytes } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { StageName } from '../../../contract/plugin/stageRoutes.ts';
import { stagePaths } from '../../../contract/plugin/stageRoutes.ts';
import { kindFacts } from '../../../netbox/kinds.ts';
import type { AdoptionQuestion, Change, GoneGuest, NetBoxPlan } from '../../../netbox/plan.ts';
import { withoutSwitchedOff } from '../../../netbox/syncModes.ts';
import { compareWithNetBox, type SyncProgress } from '../../netbox/compareWithNetBox.ts';
import { confirmGone, sweepCodeOf } from '../../netbox/goneGuests.ts';
import { nameOfKey } from '../../netbox/nameOfKey.ts';
import type { RunFleet } from '../../netbox/netboxRun.ts';
import type { ResolvedNetBox } from '../../netbox/resolveNetBox.ts';
import { subjectOfGuest } from '../../netbox/subjects.ts';
import { type WriteOutcome, writePlan } from '../../netbox/writePlan.ts';
import type { StageResult } from '../../serve/stream/stageStream.ts';
import { type HeldNetBox, JobHold } from './jobHold.ts';
import type { SharingClient } from './sharingClient.ts';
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
  /** Keys of all clusters that the job may be about. */
  readonly registered: readonly string[];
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
  readonly openClient: (netbox: ResolvedNetBox) => SharingClient;
  /** One cluster alone. */
  readonly openFleet: (cluster: string, onProgress: (progress: SyncProgress) => void) => RunFleet;
  readonly clock: Clock;
}

interface Comparison {
  /** Names it in NetBox's change log. */
  readonly run: string;
  readonly plan: NetBoxPlan;
  readonly staged: StagedPlan;
  readonly done: Set<StageName>;
}

/** What the stages of a job leave for the next. */
interface JobMemory {
  /** By what was compared, and how. */
  readonly comparisons: Map<string, Comparison>;
  /** Keys of the clusters that were compared, and of those whose last stage has ended. */
  readonly compared: Set<string>;
  readonly ended: Set<string>;
}

/** The job's log cuts a line at 600 characters. */
const longestNames = 250;

const order = Object.keys(stagePaths) as StageName[];

/**
 * Writes the difference between a cluster and NetBox in the stages of the plugin's jobs. Both sides are read once for a job: each
 * stage goes on with what the one before has left, and each cluster with the lists that the one before has read. A stage that comes
 * again, because it failed, begins with a new comparison.
 */
export class StageRunner implements Disposable {
  readonly #options: StageRunnerOptions;
  readonly #hold: JobHold<JobMemory>;
  #wroteAtMs: number | null = null;
  #toldAtMs: number | null = null;

  constructor(options: StageRunnerOptions) {
    this.#options = options;
    this.#hold = new JobHold({
      ...options,
      newMemory: () => ({ comparisons: new Map(), compared: new Set(), ended: new Set() }),
    });
  }

  /** When a job that is over has written last, epoch milliseconds; `null` when none has. */
  get wroteAtMs(): number | null {
    if (!this.#hold.isHeld) this.#toldAtMs = this.#wroteAtMs;
    return this.#toldAtMs;
  }

  /** Nothing that was read so far is used for the stages that follow. */
  noteNewJob(): void {
    this.#hold.outdate();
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
    const { stage, cluster, registered, netbox, branch, choice } = request;
    const onWaiting = (): void => onProgress({ step: 'waiting', done: 0, of: null });
    const held = await this.#hold.take(netbox, branch, onWaiting, signal);
    const stop = (): void => held.client.dispose();
    signal.addEventListener('abort', stop, { once: true });
    let mayGoOn = false;
    try {
      const result = await this.#write(request, held, onProgress);
      const { ended } = held.memory;
      if (stage === order.at(-1)) ended.add(cluster);
      const isOver = (choice?.object ?? null) !== null || registered.every((key) => ended.has(key));
      mayGoOn = !isOver && !signal.aborted;
      return result;
    } finally {
      signal.removeEventListener('abort', stop);
      this.#hold.leave(mayGoOn);
    }
  }

  dispose(): void {
    this.#hold.dispose();
  }

  async #write(
    request: StageRequest,
    held: HeldNetBox<JobMemory>,
    onProgress: (progress: SyncProgress) => void,
  ): Promise<StageResult> {
    const { stage, choice } = request;
    const { comparisons } = held.memory;
    const key = JSON.stringify([request.cluster, request.netbox, request.off, choice?.name]);
    const known = comparisons.get(key);
    const isNext =
      known !== undefined && [...known.done].every((done) => order.indexOf(done) < order.indexOf(stage));
    const comparison = isNext ? known : await this.#compare(request, held, onProgress);
    const { run, plan, staged } = comparison;
    const { ids } = staged;
    const part = staged.take((change) =>
      choice === null ? stageOf(change) === stage : choice.isWanted(change, ids),
    );
    const outcome = await writePlan(part, held.client, {
      clock: this.#options.clock,
      message: `Proxbox run ${run}, started in NetBox by ${request.startedBy}`,
      onWritten: (done, of) => onProgress({ step: 'writing', done, of }),
    });
    if (outcome.written.length > 0) this.#wroteAtMs = this.#options.clock.now();
    staged.note(outcome.ids);
    comparison.done.add(stage);
    // Other plans may want to make what was made now, if only a tag.
    if (part.changes.length > 0) comparisons.clear();
    if (outcome.failed.length === 0) comparisons.set(key, comparison);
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
        ...outcome.failed.map(({ change, why }) => `${kindFacts[change.kind].noun} ${change.label}: ${why}`),
        ...missing,
      ],
      hasFailed: hasFailed(outcome),
      warnings: [
        ...(isNext ? [] : warningsOf(plan)),
        ...(stage === 'virtual-machines' ? goneTexts(plan.gone) : []),
      ],
    };
  }

  async #compare(
    { cluster, registered, netbox, off, choice }: StageRequest,
    { client, memory }: HeldNetBox<JobMemory>,
    onProgress: (progress: SyncProgress) => void,
  ): Promise<Comparison> {
    const { openFleet } = this.#options;
    // Whoever asks for a cluster once more, or for one object, means NetBox as it is now.
    if (memory.compared.has(cluster) || choice !== null) {
      client.forget();
      memory.compared.clear();
      memory.ended.clear();
    }
    memory.compared.add(cluster);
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
      sharesLists: registered.length > 1 && choice === null,
      adopts: () => false,
      onProgress,
    });
    const [missing] = unread;
    if (missing !== undefined) throw new ClusterFailure(`${missing.cluster} ${missing.why}`);
    return {
      run: randomBytes(4).toString('hex'),
      plan: { ...plan, gone: choice === null ? await confirmGone(plan.gone, fleet.paths) : [] },
      staged: new StagedPlan(withoutSwitchedOff(plan, () => off, templates)),
      done: new Set(),
    };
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

/** Names all guests that a sweep with the code would mark. */
function goneTexts(gone: readonly GoneGuest[]): string[] {
  const unmarked = gone.filter(({ isMarked }) => !isMarked);
  const [first] = unmarked;
  if (first === undefined) return [];
  const sync = `proxbox-aggregator sync --cluster ${first.cluster}`;
  const names = unmarked.map(({ label, vmid }) => `${label} (${vmid})`).join(', ');
  return [
    names.length > longestNames
      ? `${unmarked.length} guests are gone from Proxmox and stay in NetBox. See them in the Proxbox console or with: ${sync} --dry-run`
      : `Gone from Proxmox and still in NetBox: ${names}. To mark that, clean up in the Proxbox console or run: ${sync} --sweep ${sweepCodeOf(gone)}`,
  ];
}

function warningsOf(plan: NetBoxPlan): string[] {
  return [
    ...plan.problems.map(({ label, text }) => `${label}: ${text}`),
    ...plan.questions.map(questionText),
    ...plan.remarks.map(({ label, text }) => `${label}: ${text}`),
  ];
}
