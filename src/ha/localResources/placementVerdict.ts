import { joinSentences } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { GuestLocalResources, NodeStorage } from '../../contract/model/guestLocalResources.ts';
import { localResourceMessages } from './localResourceMessages.ts';

/** The input of a placement check: a guest, its local resources and a target node. */
export interface PlacementQuery {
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
  readonly blockers: readonly string[];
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
export function toVerdict({ blockers, unknown, notes }: Reasons): PlacementVerdict {
  if (blockers.length > 0) return { can: false, why: joinReasons(blockers), notes };
  if (unknown.length > 0) return { can: null, why: joinReasons(unknown), notes };
  return { can: true, why: '', notes };
}

function joinReasons(reasons: readonly string[]): string {
  const more = reasons.length - maxListedReasons;
  return joinSentences(
    ...reasons.slice(0, maxListedReasons),
    more > 0 ? localResourceMessages.moreReasons({ count: more }) : null,
  );
}
