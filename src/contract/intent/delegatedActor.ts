/**
 * The actor name under which a change is recorded when NetBox's key makes it for a user: `mira (via netbox)`. No key
 * can have such a name, because parentheses are not allowed in it.
 */

/** NetBox's user names cannot contain spaces. */
const unknownUser = 'unknown user';

/** A user, and the actor of the key that acted for that user. */
export interface DelegatedActor {
  /** `null` if the user could not be determined. */
  readonly user: string | null;
  readonly keyActor: string;
}

/** Returns the name that runs, approval requests and the journal store. */
export function formatDelegatedActor({ user, keyActor }: DelegatedActor): string {
  return `${user ?? unknownUser} (via ${keyActor})`;
}

/** Returns `null` for the name of a key that acted for itself. */
export function parseDelegatedActor(name: string): DelegatedActor | null {
  const [, user, keyActor] = /^(.+) \(via (.+)\)$/s.exec(name) ?? [];
  if (user === undefined || keyActor === undefined) return null;
  return { user: user === unknownUser ? null : user, keyActor };
}

/** Returns the actor of the key behind any recorded name. */
export function keyActorOf(name: string): string {
  return parseDelegatedActor(name)?.keyActor ?? name;
}
