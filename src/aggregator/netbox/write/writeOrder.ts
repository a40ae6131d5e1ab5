import { isRef } from '../../../netbox/desired/desired.ts';
import { type NetBoxKind, netBoxKinds, writeOrderOf } from '../../../netbox/kinds.ts';
import type { Change } from '../../../netbox/reconcile/plan.ts';
import { allSettledOrThrow } from '../allSettledOrThrow.ts';

/** Defines the order in which the kinds of NetBox objects are written. */

/**
 * Groups of kinds that are written in sequence, because NetBox validates objects against those of earlier groups, even
 * where the plan has no reference between them. All other kinds follow the last group.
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

/**
 * Maps each kind of plugin record that does not depend on guests to its only prerequisite. These kinds are written
 * early, while NetBox has spare capacity.
 */
const earlyKindPrerequisites: Partial<Record<NetBoxKind, NetBoxKind>> = {
  pluginCluster: 'cluster',
  clusterState: 'cluster',
  pluginStorage: 'cluster',
  pluginNode: 'device',
  deviceState: 'device',
};

/** Whether most later kinds wait for this one, so its batches should use all of NetBox's capacity. */
export function isWrittenExclusively(kind: NetBoxKind): boolean {
  return writeOrderOf(kind) <= writeOrderOf('vmInterface');
}

function prerequisiteKinds(kind: NetBoxKind): readonly NetBoxKind[] {
  const early = earlyKindPrerequisites[kind];
  if (early !== undefined) return [early];
  const stepIndex = steps.findIndex((step) => step.includes(kind));
  return steps[(stepIndex < 0 ? steps.length : stepIndex) - 1] ?? [];
}

/**
 * Runs the work for each kind as soon as its dependencies are written. After a failure, nothing new starts, and the
 * promise rejects once the running work has finished.
 */
export async function forEachInWriteOrder(
  changes: readonly Change[],
  work: (kind: NetBoxKind) => Promise<void>,
): Promise<void> {
  const kindByKey = new Map(changes.map(({ key, kind }) => [key, kind]));
  const completions = new Map<NetBoxKind | undefined, Promise<void>>();
  let hasFailed = false;
  for (const kind of netBoxKinds) {
    const referenced = changes
      .filter((change) => change.kind === kind)
      .flatMap(({ fields }) => fields.flatMap(({ after }) => (isRef(after) ? kindByKey.get(after.ref) : [])));
    // Disks and interfaces both lock their VM's row, so writing them concurrently gains nothing.
    const dependencies = new Set([
      ...prerequisiteKinds(kind),
      ...referenced,
      ...(kind === 'disk' ? (['vmInterface'] as const) : []),
    ]);
    const completion = Promise.all([...dependencies].map((other) => completions.get(other)))
      .then(() => (hasFailed ? undefined : work(kind)))
      .catch((error: unknown) => {
        hasFailed = true;
        throw error;
      });
    completions.set(kind, completion);
  }
  await allSettledOrThrow([...completions.values()]);
}
