import type { ActualObject } from '../actual.ts';
import type { DesiredObject } from '../desired/desired.ts';
import type { NetBoxKind } from '../kinds.ts';
import type { Ownership } from '../reconcile/ownershipRecord.ts';
import type { Match, MatchOptions } from './match.ts';
import type { ObjectMatches } from './objectMatches.ts';

/** A view of the NetBox matches found so far, used to match dependent objects. `Matching` implements it. */
export interface MatchResults {
  readonly options: MatchOptions;
  readonly objectMatches: ObjectMatches;
  get(key: string): Match;
  idOf(key: string): number | null;
  keyOf(kind: NetBoxKind, id: number): string | null;
  objectOf(key: string | null): ActualObject | null;
  isClaimed(object: ActualObject): boolean;
  ownership(object: ActualObject): Ownership;
  userData(object: ActualObject): string[];
  matchExistingPart(desired: DesiredObject, part: ActualObject): Match;
}
