import type { Clock } from '../../base/clock.ts';
import type { QuorumView } from '../../contract/model/cluster.ts';
import { haveSameGuests } from '../../contract/model/clusterMarks.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { Guest } from '../../contract/model/guest.ts';
import { fleetError } from '../../contract/model/plainFleetError.ts';
import type { RoundAnswers } from '../model/clusterParts.ts';
import { haveSameNames } from '../model/diff.ts';

/** How long what a node said at an address counts, milliseconds; behind a balancer each comes up within some rounds. */
const seenForMs = 30_000;

/** How long guests have to stay the same before they are believed again, milliseconds. */
const steadyAfterMs = 5 * 60_000;

type GuestNames = readonly Pick<Guest, 'vmid' | 'name'>[];

/**
 * Notices that one address is answered by nodes that contradict each other: a balancer stands before the two sides of a
 * split cluster, or before two clusters. Without it the picture would change with every answer.
 */
export class BalancedViews {
  readonly #clock: Clock;
  /** The last view of each node at an address. */
  readonly #views = new Map<string, { readonly view: QuorumView; readonly seenMs: number }>();
  #answer: GuestNames = [];
  #guests: GuestNames = [];
  /** Those of before they last changed. */
  #guestsBefore: GuestNames = [];
  /** When the guests were last others than before, on the monotonic clock. */
  #changedMs: number | null = null;
  #isAlternating = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Takes what the nodes said that answered in a round. */
  noteQuorum(endpoint: string, { status, haStatus }: RoundAnswers): void {
    const statusRows = status?.state === 'read' ? status.parsed.rows : [];
    const haRows = haStatus?.state === 'read' ? haStatus.parsed.rows : [];
    const quorumRow = haRows.find(({ type }) => type === 'quorum');
    const reported = new Map<string, boolean>();
    const note = (node: string | null | undefined, quorate: boolean | null | undefined): void => {
      // Of two flags of one node the bad news counts.
      if (node != null && quorate != null) reported.set(node, quorate && reported.get(node) !== false);
    };
    note(
      statusRows.find(({ local }) => local === true)?.name,
      statusRows.find(({ type }) => type === 'cluster')?.quorate,
    );
    note(quorumRow?.node, quorumRow?.quorate);
    for (const [node, quorate] of reported)
      this.#views.set(`${endpoint} ${node}`, {
        view: { endpoint, node, quorate, atMs: this.#clock.now(), error: null },
        seenMs: this.#clock.monotonicMs(),
      });
  }

  /** Takes the guests of an answer. Those that are new, or whose node has just started or has gone, have no name in it. */
  noteGuests(answer: GuestNames): void {
    const before = this.#answer;
    this.#answer = answer;
    if (haveSameNames(before, answer)) return;
    const guests = answer.filter(({ name }) => name !== null);
    if (guests.length === 0) return;
    if (this.#guests.length > 0 && !haveSameGuests(this.#guests, guests)) {
      // Once may be a new beginning; there and back is another cluster in between.
      this.#isAlternating =
        this.#hasJustChanged && (this.#isAlternating || haveSameGuests(this.#guestsBefore, guests));
      this.#guestsBefore = this.#guests;
      this.#changedMs = this.#clock.monotonicMs();
    }
    this.#guests = guests;
  }

  get #hasJustChanged(): boolean {
    return this.#changedMs !== null && this.#clock.monotonicMs() < this.#changedMs + steadyAfterMs;
  }

  /** Views of nodes at one address that contradict each other; empty while they agree. */
  get contradicting(): readonly QuorumView[] {
    const sinceMs = this.#clock.monotonicMs() - seenForMs;
    const byEndpoint = new Map<string, QuorumView[]>();
    for (const [key, { view, seenMs }] of this.#views) {
      if (seenMs < sinceMs) this.#views.delete(key);
      else byEndpoint.set(view.endpoint, [...(byEndpoint.get(view.endpoint) ?? []), view]);
    }
    return [...byEndpoint.values()]
      .filter((views) => new Set(views.map(({ quorate }) => quorate)).size > 1)
      .flat();
  }

  /** Why nothing that the address says can be believed; `null` while it leads to one cluster. */
  get error(): FleetError | null {
    return this.#isAlternating && this.#hasJustChanged
      ? fleetError(
          'unexpectedShape',
          'the address leads to different clusters in turn: guests of one number change their names from answer to answer. Enter the addresses of the nodes instead of that of a balancer',
        )
      : null;
  }
}
