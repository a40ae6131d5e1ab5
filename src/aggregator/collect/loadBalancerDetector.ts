import type { Clock } from '../../base/clock.ts';
import type { QuorumView } from '../../contract/model/cluster.ts';
import { haveSameGuests } from '../../contract/model/clusterFingerprint.ts';
import { fleetError } from '../../contract/model/createFleetError.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { RoundResults } from '../model/clusterParts.ts';
import { haveSameNames } from '../model/diff.ts';
import { collectMessages } from './collectMessages.ts';

/** How long a node's report stays valid. Behind a load balancer, each node responds within a few rounds. */
const viewTtlMs = 30_000;

/** How long the guests must stay the same before the address is trusted again. */
const stableAfterMs = 5 * 60_000;

type GuestNames = readonly Pick<Guest, 'vmid' | 'name'>[];

/**
 * Detects contradicting responses from one address, which means that a load balancer is in front of both sides of a
 * split cluster or of two clusters. Without this check, the state would flip with every response.
 */
export class LoadBalancerDetector {
  readonly #clock: Clock;
  /** The last quorum view of each node at an address. */
  readonly #views = new Map<string, { readonly view: QuorumView; readonly seenMs: number }>();
  #lastResponse: GuestNames = [];
  #guests: GuestNames = [];
  /** The guests before the last change. */
  #previousGuests: GuestNames = [];
  /** When the set of guests last changed, on the monotonic clock. */
  #changedMs: number | null = null;
  #isAlternating = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Records the quorum state that the responding nodes reported in a round. */
  recordQuorum(endpoint: string, { status, haStatus }: RoundResults): void {
    const statusRows = status?.state === 'read' ? status.parsed.rows : [];
    const haRows = haStatus?.state === 'read' ? haStatus.parsed.rows : [];
    const quorumRow = haRows.find(({ type }) => type === 'quorum');
    const reported = new Map<string, boolean>();
    const record = (node: string | null | undefined, quorate: boolean | null | undefined): void => {
      // If the two flags of a node differ, "not quorate" wins.
      if (node != null && quorate != null) reported.set(node, quorate && reported.get(node) !== false);
    };
    record(
      statusRows.find(({ local }) => local === true)?.name,
      statusRows.find(({ type }) => type === 'cluster')?.quorate,
    );
    record(quorumRow?.node, quorumRow?.quorate);
    for (const [node, quorate] of reported)
      this.#views.set(`${endpoint} ${node}`, {
        view: { endpoint, node, quorate, atMs: this.#clock.now(), error: null },
        seenMs: this.#clock.monotonicMs(),
      });
  }

  /** Records the guests in a response. Guests that are new, or whose node just started or went offline, have no name. */
  recordGuests(response: GuestNames): void {
    const before = this.#lastResponse;
    this.#lastResponse = response;
    if (haveSameNames(before, response)) return;
    const guests = response.filter(({ name }) => name !== null);
    if (guests.length === 0) return;
    if (this.#guests.length > 0 && !haveSameGuests(this.#guests, guests)) {
      // A single change may be a reinstallation. A change back indicates a second cluster.
      this.#isAlternating =
        this.#hasJustChanged && (this.#isAlternating || haveSameGuests(this.#previousGuests, guests));
      this.#previousGuests = this.#guests;
      this.#changedMs = this.#clock.monotonicMs();
    }
    this.#guests = guests;
  }

  get #hasJustChanged(): boolean {
    return this.#changedMs !== null && this.#clock.monotonicMs() < this.#changedMs + stableAfterMs;
  }

  /** The views of nodes at one address that contradict each other. Empty while they agree. */
  get conflictingViews(): readonly QuorumView[] {
    const sinceMs = this.#clock.monotonicMs() - viewTtlMs;
    const byEndpoint = new Map<string, QuorumView[]>();
    for (const [key, { view, seenMs }] of this.#views) {
      if (seenMs < sinceMs) this.#views.delete(key);
      else byEndpoint.set(view.endpoint, [...(byEndpoint.get(view.endpoint) ?? []), view]);
    }
    return [...byEndpoint.values()]
      .filter((views) => new Set(views.map(({ quorate }) => quorate)).size > 1)
      .flat();
  }

  /** The error to report while the address alternates between clusters, otherwise `null`. */
  get error(): FleetError | null {
    return this.#isAlternating && this.#hasJustChanged
      ? fleetError('unexpectedShape', collectMessages.alternatingGuests())
      : null;
  }
}
