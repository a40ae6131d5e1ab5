import { joinSentences } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { GuestLocalResources, NodeStorage } from '../../contract/model/guestTies.ts';
import { localResourceMessages } from './localResourceMessages.ts';

/** The input of a placement check: a guest, its local resources and a target node. */
export interface TieQuestion {
  readonly kind: Guest['kind'];
  readonly isTemplate: boolean;
  /** The current node, or `null` if it was not reported. */
  readonly from: string | null;
  readonly to: string;
  readonly localResources: GuestLocalResources;
  /** The target node's storages by name, or `null` if they were not reported. */
  readonly storages: ReadonlyMap<string, NodeStorage> | null;
}

/** The results of a placement check, as sentences. */
export interface Reasons {
  readonly against: readonly string[];
  /** Missing information that prevents a decision. */
  readonly unknown: readonly string[];
  /** Side effects that do not block the operation. */
  readonly notes: readonly string[];
}

/** Whether a guest can start on or migrate to a node. `can` is `null` if that is unknown. */
export interface PlacementVerdict {
  readonly can: boolean | null;
  /** The blockers or the missing information, as sentences. Empty if `can` is true. */
  readonly why: string;
  readonly notes: readonly string[];
}

/** Further reasons are only counted. */
const maxListedReasons = 2;

/** Reduces the results of a check to a verdict. Blockers take precedence over missing information. */
export function toVerdict({ against, unknown, notes }: Reasons): PlacementVerdict {
  if (against.length > 0) return { can: false, why: joined(against), notes };
  if (unknown.length > 0) return { can: null, why: joined(unknown), notes };
  return { can: true, why: '', notes };
}

function joined(clauses: readonly string[]): string {
  const more = clauses.length - maxListedReasons;
  return joinSentences(
    ...clauses.slice(0, maxListedReasons),
    more > 0 ? localResourceMessages.moreReasons({ count: more }) : null,
  );
}
