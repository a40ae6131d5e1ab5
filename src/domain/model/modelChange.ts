/** A change of the fleet model, by fleet id. An id may refer to a new or a removed record, so look it up before use. */
export interface ModelChange {
  /** Records that are new or changed, or whose relationships or health changed. */
  readonly changed: ReadonlySet<string>;
  readonly removed: ReadonlySet<string>;
  /** Connections that were added, removed, or whose state changed. */
  readonly connections: ReadonlySet<string>;
  /** Clusters whose rows all need to be redrawn, for example because they lost quorum, became stale or were renamed. */
  readonly contexts: ReadonlySet<string>;
  /** Whether time has passed, so that elapsed times and countdowns need an update. */
  readonly ticked: boolean;
}

/** A change that is still being collected. */
export interface MutableChange extends ModelChange {
  readonly changed: Set<string>;
  readonly removed: Set<string>;
  readonly connections: Set<string>;
  readonly contexts: Set<string>;
  ticked: boolean;
}

/** Creates an empty change. */
export function newChange(): MutableChange {
  return {
    changed: new Set(),
    removed: new Set(),
    connections: new Set(),
    contexts: new Set(),
    ticked: false,
  };
}

/** Merges a later change into one that has not been emitted yet. */
export function merge(target: MutableChange, next: ModelChange): MutableChange {
  for (const id of next.removed) {
    target.changed.delete(id);
    target.removed.add(id);
  }
  for (const id of next.changed) {
    target.removed.delete(id);
    target.changed.add(id);
  }
  for (const id of next.connections) target.connections.add(id);
  for (const id of next.contexts) target.contexts.add(id);
  target.ticked ||= next.ticked;
  return target;
}
