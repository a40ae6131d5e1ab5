import { type GuestGroupKind, guestGroupKinds } from '../../domain/model/guestGroupKinds.ts';
import { type CategoryName, categoryNames, type PlaceholderKind } from './treeCategories.ts';

/*
 * Ids of the rows of the Clusters tree that are not records. An id never depends on a row's state or position, so
 * expansion and selection survive updates.
 */

/** Returns `demo.prod` for `cluster:demo.prod`. */
export function clusterKeyOf(clusterId: string): string {
  return clusterId.slice('cluster:'.length);
}

/** Returns the row id of a category: `cat:demo.prod/nodes`. */
export function categoryId(clusterId: string, name: CategoryName): string {
  return `cat:${clusterKeyOf(clusterId)}/${name}`;
}

/**
 * Returns the row id of a guest group: `cat:demo.prod/guests/node/pve1`. The key comes last because pool names can
 * contain slashes.
 */
export function guestGroupId(clusterId: string, kind: GuestGroupKind, key: string): string {
  return `cat:${clusterKeyOf(clusterId)}/guests/${kind}/${key}`;
}

/** Returns the id of a category's placeholder row. */
export function placeholderId(clusterId: string, name: CategoryName, kind: PlaceholderKind): string {
  return `row:${clusterKeyOf(clusterId)}/${name}/${kind}`;
}

/** Returns the id of the "more" row at the end of a truncated branch. */
export function moreRowId(branchId: string): string {
  return `row:${branchId.slice('cat:'.length)}/more`;
}

/** Returns the branch that a "more" row belongs to, or `null` for other rows. */
export function branchOfMoreRow(rowId: string): string | null {
  return rowId.endsWith('/more') ? `cat:${rowId.slice('row:'.length, -'/more'.length)}` : null;
}

/** A branch of a cluster: a category, or one group of its guests. */
export interface Branch {
  readonly clusterId: string;
  readonly name: CategoryName;
  readonly group: { readonly kind: GuestGroupKind; readonly key: string } | null;
}

/** Parses a `cat:` id of this cluster. Returns `undefined` for any other id. */
export function parseBranch(id: string, clusterId: string): Branch | undefined {
  const prefix = `cat:${clusterKeyOf(clusterId)}/`;
  if (!id.startsWith(prefix)) return undefined;
  const [first = '', second, ...rest] = id.slice(prefix.length).split('/');
  const name = categoryNames.find((candidate) => candidate === first);
  if (name === undefined) return undefined;
  if (second === undefined) return { clusterId, name, group: null };
  const kind = guestGroupKinds.find((candidate) => candidate === second);
  return name !== 'guests' || kind === undefined || rest.length === 0
    ? undefined
    : { clusterId, name, group: { kind, key: rest.join('/') } };
}
