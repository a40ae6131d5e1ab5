import { type NetBoxKind, netBoxKinds, rankOf } from '../../netbox/kinds.ts';
import type { Change } from '../../netbox/plan.ts';
import { isRef } from '../../netbox/wanted.ts';
import { settled } from './settled.ts';

/**
 * Kinds that are written one step after the other, since NetBox checks each against those before whether it names them or not. All
 * later ones follow the last step.
 */
const steps: readonly (readonly NetBoxKind[])[] = [
  ['tag', 'customField'],
  [
    'tenantGroup',
    'tenant',
    'manufacturer',
    'deviceType',
    'role',
    'site',
    'platform',
    'clusterType',
    'vmType',
  ],
  ['cluster'],
  ['device'],
  ['vlanGroup', 'vlan', 'deviceInterface', 'vm'],
];

/** Records of the plugin that have nothing to do with guests, each with the last kind that it follows. NetBox is half idle then. */
const earlyRecords: Partial<Record<NetBoxKind, NetBoxKind>> = {
  pluginCluster: 'cluster',
  clusterState: 'cluster',
  pluginStorage: 'cluster',
  pluginNode: 'device',
  deviceState: 'device',
};

/** Whether most of what follows waits for a kind, so that its lists are to keep NetBox busy. */
export function isWrittenAlone(kind: NetBoxKind): boolean {
  return rankOf(kind) <= rankOf('vmInterface');
}

function stepBefore(kind: NetBoxKind): readonly NetBoxKind[] {
  const early = earlyRecords[kind];
  if (early !== undefined) return [early];
  const own = steps.findIndex((step) => step.includes(kind));
  return steps[(own < 0 ? steps.length : own) - 1] ?? [];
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
  let isFailed = false;
  for (const kind of netBoxKinds) {
    const named = changes
      .filter((change) => change.kind === kind)
      .flatMap(({ fields }) =>
        fields.flatMap(({ after }) => (isRef(after) ? kindsOfKeys.get(after.ref) : [])),
      );
    // Both lock the rows of their machines, and one would only wait for the other.
    const before = new Set([
      ...stepBefore(kind),
      ...named,
      ...(kind === 'disk' ? (['vmInterface'] as const) : []),
    ]);
    const end = Promise.all([...before].map((other) => ends.get(other)))
      .then(() => (isFailed ? undefined : work(kind)))
      .catch((error: unknown) => {
        isFailed = true;
        throw error;
      });
    ends.set(kind, end);
  }
  await settled([...ends.values()]);
}
