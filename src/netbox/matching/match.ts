import type { Message } from '../../base/messageCatalog.ts';
import type { ActualObject } from '../actual.ts';

/** The result of searching NetBox for a desired object, and helpers for inspecting it. */

/** The result of searching NetBox for a desired object. */
export type Match =
  | {
      readonly state: 'found';
      readonly object: ActualObject;
      /** True if the object was entered manually and is adopted in this run. */
      readonly isAdopted: boolean;
      /** The object's origin, if the match results from an adoption decision. */
      readonly adoptionOrigin?: string;
    }
  | {
      readonly state: 'missing';
      /** The note to report instead of a failure if NetBox rejects the new object as a duplicate. */
      readonly rejectionNote?: string;
    }
  /** NetBox has a likely match. The object and its dependents are not written until a user decides. */
  | { readonly state: 'possibleMatch'; readonly object: ActualObject; readonly reason: string }
  /** The object cannot be written until a user resolves the problem. */
  | { readonly state: 'blocked'; readonly reason: Message }
  /** The object is intentionally not written, and is reported in a note. */
  | { readonly state: 'skipped'; readonly reason: Message }
  /** The object depends on another one that is not written in this run. */
  | { readonly state: 'deferred' };

export const missing: Match = { state: 'missing' };
export const deferred: Match = { state: 'deferred' };

/** Returns the match for an object, or {@link missing} if there is none. */
export function toMatch(object: ActualObject | undefined, isAdopted = false): Match {
  return object === undefined ? missing : { state: 'found', object, isAdopted };
}

/** Whether an object exists in NetBox or is created by this plan. */
export function isWritable({ state }: Match): boolean {
  return state === 'found' || state === 'missing';
}

/** Whether an object will be created and NetBox is expected to accept it. */
export function willBeCreated(match: Match): boolean {
  return match.state === 'missing' && match.rejectionNote === undefined;
}

/**
 * Returns whether the user adopts the NetBox object that matches this key.
 *
 * @param isSuggested false if the object is not offered as a possible match, in which case it must be adopted by name
 */
export type AdoptionPredicate = (key: string, isSuggested: boolean) => boolean;

/** The `mappings` value that means: ignore suggested matches and create a new object. */
export const newObjectKeyword = 'new';

/** The user's decisions, and the scope of the run. */
export interface MatchOptions {
  readonly shouldAdopt: AdoptionPredicate;
  /** ID or name of the NetBox object, or {@link newObjectKeyword}, by the name of a cluster, node or guest (`prod/pve1`). */
  readonly mappings: ReadonlyMap<string, number | string>;
  /** Keys of the clusters whose guests and nodes are all known. */
  readonly loadedClusters: ReadonlySet<string>;
}

/** Converts a plan key to the name that users type: `prod/105`, `prod/105/scsi0` or `prod/105/net0/10.0.0.5`. */
export function keyToName(key: string): string {
  const name = key.slice(key.indexOf(':') + 1);
  const at = key.startsWith('ipAddress:') ? name.indexOf('@') : -1;
  return at < 0 ? name : `${keyToName(name.slice(at + 1))}/${name.slice(0, at)}`;
}
