import { type NetBoxKind, netBoxKinds, rankOf } from '../../netbox/kinds.ts';
import type { Change } from '../../netbox/plan.ts';
import { isRef } from '../../netbox/wanted.ts';
import { settled } from './settled.ts';

/**
 * Whether a kind is written while no other is. So it is up to the machines, as NetBox checks each against those before, and counts
 * parts on the row of their machine.
 */
export function isWrittenAlone(kind: NetBoxKind): boolean {
  return rankOf(kind) <= rankOf('vm');
}

/**
 * Does the work for every kind, each as soon as it may be written. After a failure nothing new is started; it rejects once all that
 * was started has ended.
 */
export async function inWritingOrder(
  changes: readonly Change[],
  work: (kind: NetBoxKind) => Promise<void>,
): Promise<void> {
  const kindsOfKeys = new Map(changes.map(({ key, kind }) => [key, kind]));
  const ends = new Map<NetBoxKind | undefined, Promise<void>>();
  let lastAlone: NetBoxKind | undefined;
  let isFailed = false;
  for (const kind of netBoxKinds) {
    const named = changes
      .filter((change) => change.kind === kind)
      .flatMap(({ fields }) =>
        fields.flatMap(({ after }) => (isRef(after) ? kindsOfKeys.get(after.ref) : [])),
      );
    // Both lock the rows of their machines, and one would only wait for the other.
    const before = new Set([lastAlone, ...named, ...(kind === 'disk' ? (['vmInterface'] as const) : [])]);
    const end = Promise.all([...before].map((other) => ends.get(other)))
      .then(() => (isFailed ? undefined : work(kind)))
      .catch((error: unknown) => {
        isFailed = true;
        throw error;
      });
    ends.set(kind, end);
    if (isWrittenAlone(kind)) lastAlone = kind;
  }
  await settled([...ends.values()]);
}
