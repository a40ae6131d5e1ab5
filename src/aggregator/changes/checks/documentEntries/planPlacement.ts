import { checkPlacement } from '../../../../ha/localResources/checkPlacement.ts';
import type {
  PlacedGuest,
  PlacementFinding,
  PlacementNode,
  PlacementQuery,
} from '../../../../ha/localResources/placementQuery.ts';
import type { Reservations } from '../../../../ha/localResources/reservations.ts';

/** Checks whether a node meets the requirements that a planned change adds to a guest. */

/** Returns the query for a guest that a plan creates or changes on a node. */
export function plannedPlacementQuery(
  target: PlacementNode,
  guest: PlacedGuest,
  reserved?: Reservations,
): PlacementQuery {
  return { mode: 'create', guest, source: null, target, nodes: [target], ...(reserved && { reserved }) };
}

/** Returns the first blocker or warning of the placement check, or else its first finding of any level. */
export function firstPlacementProblem(query: PlacementQuery): PlacementFinding | undefined {
  const findings = checkPlacement(query);
  return findings.find(({ level }) => level === 'blocker' || level === 'warning') ?? findings[0];
}

/** Formats a size as the number of GiB in a plan's findings. */
export function formatGib(bytes: number): string {
  return (bytes / 1024 ** 3).toFixed(1);
}
