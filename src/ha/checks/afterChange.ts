import type { HaResource } from '../../contract/model/placement.ts';
import type { ClusterPicture } from '../prediction/clusterPicture.ts';
import { narrow } from '../prediction/judgedNodes.ts';
import { isPlacementUnread } from '../prediction/missingInputs.ts';
import { loadDoubts } from '../prediction/reportedLoad.ts';
import { settle } from '../prediction/settle.ts';
import { TiedGuests } from '../ties/tiedGuests.ts';
import { restNeededMs } from './bestNode.ts';
import { findFindings } from './findFindings.ts';
import type { Finding, FindingsInput } from './finding.ts';

/** A resource that HA takes elsewhere because of a change. */
export interface ForeseenMove {
  readonly resource: HaResource;
  readonly to: string;
  /** Whether load decides between several nodes in a way that is not reported in full. */
  readonly isOneOfSeveral: boolean;
  /** Why its node will not manage to move it, as a clause; `null` when it can, or when that is not known. */
  readonly obstacle: string | null;
}

/** What a change of groups, rules or resources leads to once HA has followed it. */
export interface ChangeOutlook {
  readonly moves: readonly ForeseenMove[];
  /** Why it cannot be foreseen where everything comes to rest, as a sentence; `null` when it can. */
  readonly doubt: string | null;
  /** What is to find fault with only after it. */
  readonly added: readonly Finding[];
  /** What is to find fault with now, and not after it. */
  readonly mended: readonly Finding[];
}

/** Plays HA's rounds with what is to be configured, and looks for faults in what comes of it. */
export function afterChange(
  input: Omit<FindingsInput, 'atRestSinceMs'>,
  changed: ClusterPicture,
): ChangeOutlook {
  const { picture, notCurrent, nowMs } = input;
  const rested = { ...input, atRestSinceMs: nowMs - restNeededMs };
  const before = findFindings(rested);
  if (notCurrent !== null || isPlacementUnread(changed))
    return {
      moves: [],
      doubt: 'What HA would move is not known: not everything was read.',
      added: findFindings({ ...rested, picture: changed }).filter(isNewTo(before)),
      mended: [],
    };
  const now = settle(picture).round;
  const { round: then, isAtRest } = settle(changed);
  const ties = new TiedGuests(changed);
  const hasDoubts = loadDoubts(changed).length > 0;
  const moves = changed.resources.flatMap((resource): ForeseenMove[] => {
    const { sid } = resource;
    const to = then.records[sid]?.node;
    if (to === undefined || to === (now.records[sid]?.node ?? resource.node)) return [];
    const isOneOfSeveral = hasDoubts && (narrow(then, sid)?.candidates.length ?? 0) > 1;
    const { can, why } = ties.move(sid, to);
    return [{ resource, to, isOneOfSeveral, obstacle: can === false ? why : null }];
  });
  const after = findFindings({ ...rested, picture: movedTo(changed, moves) });
  return {
    moves,
    doubt: isAtRest ? null : 'Rules would make guests move without end.',
    added: after.filter(isNewTo(before)),
    mended: before.filter(isNewTo(after)),
  };
}

function isNewTo(others: readonly Finding[]): (finding: Finding) => boolean {
  const known = new Set(others.map(({ id }) => id));
  return ({ id }) => !known.has(id);
}

/** The picture once everything has arrived. */
function movedTo(picture: ClusterPicture, moves: readonly ForeseenMove[]): ClusterPicture {
  const nodeOf = new Map(moves.map(({ resource, to }) => [resource.sid, to]));
  const numbers = new Map(moves.map(({ resource, to }) => [resource.vmid, to]));
  return {
    ...picture,
    resources: picture.resources.map((resource) => ({
      ...resource,
      node: nodeOf.get(resource.sid) ?? resource.node,
    })),
    guests: picture.guests.map((guest) => ({ ...guest, node: numbers.get(guest.vmid) ?? guest.node })),
  };
}
