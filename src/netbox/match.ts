import type { PresentObject } from './present.ts';

/** The result of looking for a wanted object in NetBox. */
export type Match =
  | {
      readonly state: 'found';
      readonly object: PresentObject;
      /** True when a user entered it and hands it over in this run. */
      readonly isAdopted: boolean;
      /** The question that the user answered to get this match. */
      readonly answered?: string;
    }
  | {
      readonly state: 'missing';
      /** Set when NetBox may rightly refuse the new object: the remark to report in that case. */
      readonly ifRefused?: string;
    }
  /** NetBox has a likely match. Nothing is written or derived until a user decides. */
  | { readonly state: 'question'; readonly object: PresentObject; readonly why: string }
  /** It cannot be written, and a user has to act. */
  | { readonly state: 'blocked'; readonly why: string }
  /** It is not written because NetBox is right as it is; reported as a remark. */
  | { readonly state: 'skipped'; readonly why: string }
  /** It depends on an object that is not written now. */
  | { readonly state: 'held' };

export const missing: Match = { state: 'missing' };
export const held: Match = { state: 'held' };

export function found(object: PresentObject | undefined, isAdopted = false): Match {
  return object === undefined ? missing : { state: 'found', object, isAdopted };
}

/** Whether an object exists in NetBox or is created by this plan. */
export function isWritable({ state }: Match): boolean {
  return state === 'found' || state === 'missing';
}

/** Whether an object is created and no refusal is expected. */
export function isCertainlyNew(match: Match): boolean {
  return match.state === 'missing' && match.ifRefused === undefined;
}

/**
 * Whether the user hands over the NetBox object for the wanted object of this key.
 *
 * @param isAsked false for an object that no question is asked about, which only its own name hands over
 */
export type Adopts = (key: string, isAsked: boolean) => boolean;

/** The value of a mapping that rejects every likely match. */
export const newObject = 'new';

/** What the user decided, and what the run knows of Proxmox. */
export interface MatchOptions {
  readonly adopts: Adopts;
  /** ID or name of the NetBox object, or {@link newObject}, by the name of a cluster, node or guest (`prod/pve1`). */
  readonly mappings: ReadonlyMap<string, number | string>;
  /** Keys of the clusters whose guests and nodes are all known. */
  readonly readClusters: ReadonlySet<string>;
}

/** The name that users give for a key of a plan: `prod/105`, `prod/105/scsi0`, `prod/105/net0/10.0.0.5`. */
export function nameOfKey(key: string): string {
  const name = key.slice(key.indexOf(':') + 1);
  const at = key.startsWith('ipAddress:') ? name.indexOf('@') : -1;
  return at < 0 ? name : `${nameOfKey(name.slice(at + 1))}/${name.slice(0, at)}`;
}
