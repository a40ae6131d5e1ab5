import type { Tone } from '../../contract/stateView.ts';
import { isPartlyChecked } from '../../domain/summary/clusterHealth.ts';
import { healthTone } from '../../domain/summary/clusterState.ts';
import type { ClusterRow } from './clusterRow.ts';

const hasTone = (tone: Tone) => (row: ClusterRow) => healthTone(row) === tone;

const filters = {
  'is:critical': hasTone('fail'),
  'is:warning': ({ health }) => health.tone === 'warn',
  'is:unknown': (row) => row.health.health === 'unknown' && !isPartlyChecked(row.health),
  'is:planned': hasTone('notice'),
  'is:loading': ({ health }) => health.health === 'loading',
  'is:attention': ({ health }) => health.health === 'needsAttention',
  'is:unchecked': (row) => isPartlyChecked(row.health) || (row.health.health === 'ok' && !row.isFullyChecked),
  'node:offline': ({ nodes }) => Boolean(nodes?.offline),
  'node:unreachable': ({ nodes }) => Boolean(nodes?.unreachable),
  'node:no-quorum': ({ nodes }) => Boolean(nodes?.withoutQuorum),
  'node:unknown': ({ uncounted }) => uncounted.nodes > 0,
  'node:maintenance': ({ nodes }) => Boolean(nodes?.maintenance),
  'node:off': ({ nodes }) => Boolean(nodes?.intentionallyOff),
  'backups:failing': ({ backupTone }) => backupTone === 'warn',
  'backups:unknown': ({ backupTone }) => backupTone === 'unknown',
} as const satisfies Record<string, (row: ClusterRow) => boolean>;

export type ClusterFilter = keyof typeof filters;

/** The texts of the Overview's filter that select the clusters behind one of its totals. */
export const clusterFilters: ReadonlyMap<string, (row: ClusterRow) => boolean> = new Map(
  Object.entries(filters),
);
