import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { ClusterEndpoint, QuorumView } from '../../contract/model/cluster.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import type { PveList } from '../../pve/clusterLists.ts';
import { mayHaveHappened } from '../../pve/mayHaveHappened.ts';
import {
  type AnswerScanner,
  type PveDestroyer,
  type PveEndpoint,
  type PveParams,
  sendDestroy,
} from '../../pve/pveClient.ts';
import type { ConsoleWish, PveConsole, PveConsoles } from '../../pve/pveConsole.ts';
import { redactAnswer } from '../../pve/redactAnswer.ts';
import {
  type AddressSlot,
  ClusterAddress,
  pauseAfter,
  type StatusAnswer,
  statusPath,
} from './clusterAddress.ts';
import { ClusterIdentity } from './clusterIdentity.ts';
import { meaningOf } from './failureMeaning.ts';
import { TwinCheck } from './twinCheck.ts';

/** One address of a cluster that is read and changed over it. */
export type EndpointSlot = AddressSlot<PveEndpoint>;

type Address = ClusterAddress<PveEndpoint>;

interface ElectionRules {
  /** Whether another address is still needed once it was found. */
  readonly isWanted?: () => boolean;
  /** Leaves addresses alone that failed lately: they may well fail for the same reason. */
  readonly onlyDue?: boolean;
}

/** Calls that tell quorum and HA. While one of them is not answered, other addresses are looked at. */
const vitalPaths: ReadonlySet<string> = new Set([statusPath, '/cluster/ha/status/current']);

/**
 * How long a vital call is out before other addresses are looked at, milliseconds; or a multiple of what the last one took,
 * of which no more than this counts.
 */
const patienceMs = 500;
const usualTimes = 4;

/**
 * The addresses of one cluster. Calls go to one of them as long as it answers what it can answer by itself; another takes
 * over when it does not, and stays. A node that answers without quorum gives way to one that has it.
 */
export class EndpointSet implements Disposable, PveDestroyer, PveConsoles {
  readonly #addresses: readonly [Address, ...Address[]];
  readonly #clock: Clock;
  readonly #identity = new ClusterIdentity<object>();
  #preferred: Address;
  #election: Promise<Address | null> | null = null;
  /** Ends the waits for the preferred address once another one has taken over. */
  readonly #waits = new Set<() => void>();
  /** Vital calls to the preferred address that take too long. */
  #overdue = 0;
  /** What a vital call took last, milliseconds; the first ones have to make connections. */
  #usualMs = patienceMs;
  /** Calls that no address answers, and until when they are not tried elsewhere, on the monotonic clock. */
  readonly #unanswered = new Map<string, { readonly failures: number; readonly untilMs: number }>();
  #changedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * For whoever changes the cluster: they look on until it is done, so each look makes older answers old.
   * Only these answers keep the secrets in notes and comments, because a change must compare with and preserve the original.
   */
  readonly forChanges: Pick<PveEndpoint, 'get' | 'write'> = {
    get: (path) => this.#getUnredacted(path).finally(() => this.#noteChange()),
    write: (method, path, params) => this.write(method, path, params),
  };

  constructor(slots: readonly EndpointSlot[], clock: Clock) {
    const identity = this.#identity;
    const twins = slots.length > 1 ? new TwinCheck(clock) : null;
    const [first, ...others] = slots.map((slot) => new ClusterAddress(slot, identity, twins, clock));
    if (first === undefined) throw new Error('a cluster has at least one endpoint');
    this.#addresses = [first, ...others];
    this.#preferred = first;
    this.#clock = clock;
  }

  /**
   * GET with failover: all calls that fail together move to the same other endpoint, so a picture is not pieced together
   * from several views. Nor is one that was given up while its answer was under way. Rejects with the preferred endpoint's
   * failure when no other answers. Secrets in notes, comments and task results are redacted.
   *
   * @param deadlineMs of each call, instead of the usual one, milliseconds.
   * @param scan see {@link PveEndpoint}.
   */
  async get(path: string, deadlineMs?: number, scan?: AnswerScanner): Promise<unknown> {
    return redactAnswer(await this.#getUnredacted(path, deadlineMs, scan));
  }

  async #getUnredacted(path: string, deadlineMs?: number, scan?: AnswerScanner): Promise<unknown> {
    if (path === statusPath) return (await this.#getStatus(deadlineMs)).data;
    return this.#read(path, (address) => address.get(path, deadlineMs, scan));
  }

  /** {@link get} of the cluster's status, as it was understood. */
  async getStatus(deadlineMs?: number): Promise<PveList<'status'>> {
    return (await this.#getStatus(deadlineMs)).list;
  }

  /**
   * GET beside the rounds, at the endpoint that reads go to. However it ends, nothing is concluded about the endpoint: what
   * only adds to the picture takes no part in what decides where it comes from.
   */
  getAside(path: string, deadlineMs?: number): Promise<unknown> {
    const { slot, foreign } = this.#preferred;
    return foreign === null ? slot.reader.get(path, deadlineMs).then(redactAnswer) : Promise.reject(foreign);
  }

  /**
   * A write at the endpoint that reads go to. Another endpoint takes over only when it is sure that nothing was done.
   */
  write(method: 'POST' | 'PUT', path: string, params: PveParams): Promise<unknown> {
    return this.#change(path, (endpoint) => endpoint.write(method, path, params));
  }

  [sendDestroy](path: string): Promise<unknown> {
    return this.#change(path, (endpoint) => endpoint[sendDestroy](path));
  }

  /** A console at the endpoint that reads go to: only the host that offers one knows it. */
  openConsole(wish: ConsoleWish): Promise<PveConsole> {
    return this.#change(wish.path, (endpoint) => endpoint.openConsole(wish));
  }

  /**
   * Looks at how the other endpoints see quorum, given how the preferred one does. Those that answered last are waited
   * for; those that fail are looked at now and then beside the rounds, so that a dead address does not slow them. When
   * the preferred node has no quorum and another has, that one is preferred from now on.
   */
  async lookAround(preferredQuorate: boolean | null, preferredNode: string | null): Promise<void> {
    const preferred = this.#preferred;
    preferred.noteView(preferredQuorate, preferredNode);
    if (preferred.error?.code === 'unauthorized' && preferred.slot.locksOut) return;
    const waitedFor: Promise<void>[] = [];
    for (const address of this.#addresses) {
      if (address === preferred) continue;
      if (address.error === null) waitedFor.push(address.look());
      else if (address.isDue) void address.look();
    }
    await Promise.all(waitedFor);
    if (preferredQuorate !== false || this.#preferred !== preferred) return;
    const better = this.#addresses.find(({ view }) => view?.quorate === true);
    if (better !== undefined) this.#prefer(better);
  }

  /** When something was last changed over these addresses, or seen to end, on the monotonic clock: what was read before is old. */
  get changedAtMs(): number {
    return this.#changedAtMs;
  }

  /** How each endpoint sees quorum; empty with a single endpoint, which has nothing to disagree with. */
  get views(): readonly QuorumView[] {
    if (this.count < 2) return [];
    return this.#addresses.flatMap(({ view }) => (view === null ? [] : [view]));
  }

  /**
   * Names where reads go: another one than before means that lists which were read meanwhile do not count. The status reports
   * whether an endpoint has quorum and leads to this cluster, and it is asked for together with the other lists.
   */
  get source(): string {
    return `${this.preferredIndex}${this.#preferred.foreign === null ? '' : ' of another cluster'}`;
  }

  /** Whether a node is a member of the cluster by the latest status. */
  hasMember(node: string): boolean {
    return this.#identity.hasMember(node);
  }

  get count(): number {
    return this.#addresses.length;
  }

  get preferredIndex(): number {
    return this.#addresses.indexOf(this.#preferred);
  }

  /** Records for the contract. */
  describe(): ClusterEndpoint[] {
    return this.#addresses.map((address) => address.describe(address === this.#preferred));
  }

  dispose(): void {
    for (const { slot } of this.#addresses) slot.reader.dispose();
  }

  #noteChange(): void {
    this.#changedAtMs = this.#clock.monotonicMs();
  }

  #getStatus(deadlineMs?: number): Promise<StatusAnswer> {
    return this.#read(statusPath, (address) => address.getStatus(deadlineMs));
  }

  async #read<T>(path: string, ask: (address: Address) => Promise<T>): Promise<T> {
    const asked = this.#preferred;
    try {
      const answer = this.count === 1 ? { data: await ask(asked) } : await this.#answerOf(path, ask(asked));
      if (answer !== null && this.#preferred === asked) {
        this.#unanswered.delete(path);
        return answer.data;
      }
    } catch (error) {
      const other = await this.#successorOf(asked, path, error);
      if (other === null) throw error;
      return ask(other);
    }
    return ask(this.#preferred);
  }

  /**
   * What the preferred address answers; `null` as soon as another one has taken over. When a vital call takes too long the
   * others are looked at: a node without power says nothing until the deadline is over.
   */
  #answerOf<T>(path: string, sent: Promise<T>): Promise<{ readonly data: T } | null> {
    const startedMs = this.#clock.monotonicMs();
    return new Promise((resolve, reject) => {
      let isOverdue = false;
      const patience = vitalPaths.has(path)
        ? this.#clock.setTimeout(
            () => {
              isOverdue = true;
              this.#overdue += 1;
              this.#relieve();
            },
            Math.max(patienceMs, usualTimes * this.#usualMs),
          )
        : null;
      const end = (): void => {
        patience?.dispose();
        if (isOverdue) this.#overdue -= 1;
        isOverdue = false;
        this.#waits.delete(leave);
      };
      const leave = (): void => {
        end();
        resolve(null);
      };
      this.#waits.add(leave);
      sent.then(
        (data) => {
          if (patience !== null) this.#usualMs = Math.min(patienceMs, this.#clock.monotonicMs() - startedMs);
          end();
          resolve({ data });
        },
        (error: unknown) => {
          end();
          reject(error);
        },
      );
    });
  }

  /** Looks for an address that answers while the preferred one is silent. */
  #relieve(): void {
    if (this.#election !== null) return;
    const silent = this.#preferred;
    this.#election = this.#startElection(silent, null, { isWanted: () => this.#overdue > 0 });
    void this.#election.then((elected) => {
      if (elected !== null && elected !== silent) silent.noteSilence();
    });
  }

  /** Where to ask after `failed` did not answer; `null` when its failure stands, or nobody else answers. */
  async #successorOf(failed: Address, path: string, error: unknown): Promise<Address | null> {
    if (this.#preferred !== failed) return this.#preferred;
    const meaning = meaningOf(error, path);
    if (this.count === 1) return null;
    if (meaning === 'elsewhere' && error instanceof HttpFailure && error.code === 'timeout')
      return this.#successorIfSilent(failed);
    const isRefused = meaning === 'refused';
    // Each address may have a token of its own, and a node that was set up anew knows none.
    if (isRefused ? failed.slot.locksOut : meaning !== 'address' && meaning !== 'call') return null;
    const isOfAddress = meaning === 'address' || path === statusPath || failed.foreign !== null;
    const running = this.#election;
    if (running !== null) {
      const elected = await running;
      return elected ?? (isOfAddress ? null : this.#successorOf(failed, path, error));
    }
    if (isOfAddress) {
      this.#election = this.#startElection(failed, null, { onlyDue: isRefused });
      return this.#election;
    }
    const known = this.#unanswered.get(path);
    const nowMs = this.#clock.monotonicMs();
    if (known !== undefined && nowMs < known.untilMs) return null;
    this.#election = this.#startElection(failed, path);
    const elected = await this.#election;
    const failures = (known?.failures ?? 0) + 1;
    if (elected === null) this.#unanswered.set(path, { failures, untilMs: nowMs + pauseAfter(failures) });
    else if (elected !== failed) failed.noteLack(path, error);
    return elected;
  }

  /** Tells a node that did not answer from an address that does not either: the latter gives way when it is asked for itself. */
  async #successorIfSilent(asked: Address): Promise<Address | null> {
    await this.#getStatus().catch(() => undefined);
    return this.#preferred === asked ? null : this.#preferred;
  }

  #startElection(failed: Address, path: string | null, rules: ElectionRules = {}): Promise<Address | null> {
    return this.#elect(failed, path, rules).finally(() => {
      this.#election = null;
    });
  }

  /**
   * Looks at all others at once. The first with quorum is taken; else, when all are through, one that answers.
   *
   * @param path what it has to answer beside the status; the cluster itself may fail at it.
   */
  async #elect(
    failed: Address,
    path: string | null,
    { isWanted = () => true, onlyDue = path !== null }: ElectionRules,
  ): Promise<Address | null> {
    const others = this.#addresses.filter((address) => address !== failed && (!onlyDue || address.isDue));
    const elected = await new Promise<Address | null>((resolve) => {
      const looks = others.map(async (address) => {
        await address.look();
        const isAble = address.error === null && (path === null || (await address.answers(path)));
        if (isAble && address.view?.quorate === true) resolve(address);
        return isAble ? address : null;
      });
      void Promise.all(looks).then((able) => {
        const lastResort = path === null ? others.find(({ isHalfAlive }) => isHalfAlive) : undefined;
        resolve(able.find((address) => address !== null) ?? lastResort ?? null);
      });
    });
    if (this.#preferred !== failed) return this.#preferred;
    if (elected === null || !isWanted()) return null;
    this.#prefer(elected);
    return elected;
  }

  #prefer(address: Address): void {
    this.#preferred = address;
    address.takeOver();
    for (const leave of [...this.#waits]) leave();
  }

  async #change<T>(path: string, send: (endpoint: PveEndpoint) => Promise<T>): Promise<T> {
    const asked = this.#preferred;
    try {
      if (asked.foreign !== null) throw asked.foreign;
      return await asked.note(path, send(asked.slot.reader));
    } catch (error) {
      if (this.count === 1 || !(error instanceof HttpFailure)) throw error;
      const isUnsent =
        error === asked.foreign || (meaningOf(error, path) === 'address' && !mayHaveHappened(error));
      const other = isUnsent ? await this.#successorOf(asked, statusPath, error) : null;
      if (other === null) throw error;
      return await other.note(path, send(other.slot.reader));
    } finally {
      this.#noteChange();
    }
  }
}
