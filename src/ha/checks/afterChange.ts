import type { HaResource } from '../../contract/model/placement.ts';
import type { ClusterSnapshot } from '../prediction/clusterPicture.ts';
import { narrow } from '../prediction/judgedNodes.ts';
import { isPlacementUnread } from '../prediction/missingInputs.ts';
import { predictionMessages } from '../prediction/predictionMessages.ts';
import { loadCaveats } from '../prediction/reportedLoad.ts';
import { settle } from '../prediction/settle.ts';
import { TiedGuests } from '../ties/tiedGuests.ts';
import { restNeededMs } from './bestNode.ts';
import { findFindings } from './findFindings.ts';
import type { Finding, FindingsInput } from './finding.ts';

/** A resource that HA will move because of a configuration change. */
export interface ForeseenMove {
  readonly resource: HaResource;
  readonly to: string;
  /** Whether the target depends on load data that is not fully reported. */
  readonly isOneOfSeveral: boolean;
  /** Why the migration will fail, as a sentence. `null` if it will succeed or the outcome is unknown. */
  readonly blocker: string | null;
}

/** The predicted effect of a change to HA groups, rules or resources. */
export interface ChangeOutlook {
  readonly moves: readonly ForeseenMove[];
  /** Why the final placement cannot be predicted, as a sentence. `null` if it can. */
  readonly uncertainty: string | null;
  /** Findings that the change introduces. */
  readonly added: readonly Finding[];
  /** Findings that the change resolves. */
  readonly mended: readonly Finding[];
}

/** Simulates HA with the changed configuration and compares the findings before and after. */
export function afterChange(
  input: Omit<FindingsInput, 'atRestSinceMs'>,
  changed: ClusterSnapshot,
): ChangeOutlook {
  const { snapshot, notCurrent, nowMs } = input;
  const rested = { ...input, atRestSinceMs: nowMs - restNeededMs };
  const before = findFindings(rested);
  if (notCurrent !== null || isPlacementUnread(changed))
    return {
      moves: [],
      uncertainty: predictionMessages.changeEffectUnknown(),
      added: findFindings({ ...rested, snapshot: changed }).filter(isNewTo(before)),
      mended: [],
    };
  const now = settle(snapshot).round;
  const { round: then, isAtRest } = settle(changed);
  const localResources = new TiedGuests(changed);
  const isLoadUncertain = loadCaveats(changed).length > 0;
  const moves = changed.resources.flatMap((resource): ForeseenMove[] => {
    const { sid } = resource;
    const to = then.records[sid]?.node;
    if (to === undefined || to === (now.records[sid]?.node ?? resource.node)) return [];
    const isOneOfSeveral = isLoadUncertain && (narrow(then, sid)?.candidates.length ?? 0) > 1;
    const { can, why } = localResources.move(sid, to);
    return [{ resource, to, isOneOfSeveral, blocker: can === false ? why : null }];
  });
  const after = findFindings({ ...rested, snapshot: movedTo(changed, moves) });
  return {
    moves,
    uncertainty: isAtRest ? null : predictionMessages.changeCausesEndlessMoves(),
    added: after.filter(isNewTo(before)),
    mended: before.filter(isNewTo(after)),
  };
}

function isNewTo(others: readonly Finding[]): (finding: Finding) => boolean {
  const known = new Set(others.map(({ id }) => id));
  return ({ id }) => !known.has(id);
}

/** Returns the snapshot after all moves have completed. */
function movedTo(snapshot: ClusterSnapshot, moves: readonly ForeseenMove[]): ClusterSnapshot {
  const nodeOf = new Map(moves.map(({ resource, to }) => [resource.sid, to]));
  const numbers = new Map(moves.map(({ resource, to }) => [resource.vmid, to]));
  return {
    ...snapshot,
    resources: snapshot.resources.map((resource) => ({
      ...resource,
      node: nodeOf.get(resource.sid) ?? resource.node,
    })),
    guests: snapshot.guests.map((guest) => ({ ...guest, node: numbers.get(guest.vmid) ?? guest.node })),
  };
}
