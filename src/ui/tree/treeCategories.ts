import { formatTime } from '../../base/formatTime.ts';
import { joinSentences } from '../../base/text.ts';
import type { Cluster, SectionName } from '../../contract/model/cluster.ts';
import type { MissingPrivilege } from '../../contract/model/missingPrivilege.ts';
import type { ClusterIndex } from '../../domain/model/clusterIndex.ts';
import type { MemberKind } from '../../domain/model/health.ts';
import { describeMissingPrivilege, missingPrivilegeFor } from '../../ha/checks/missingPrivileges.ts';
import { placeholderRow } from './placeholderAndCategoryRows.ts';
import { treeMessages } from './treeMessages.ts';
import type { TreeRow } from './treeRow.ts';

/** The categories under a cluster in the tree, in display order. */
export const categoryNames = ['nodes', 'groups', 'rules', 'resources', 'guests', 'storages'] as const;
export type CategoryName = (typeof categoryNames)[number];

interface CategoryDefinition {
  readonly label: string;
  readonly icon: string;
  readonly kind: MemberKind;
  readonly section: SectionName;
  readonly emptyText: string;
  readonly loadingText: string;
}

export const categories: Readonly<Record<CategoryName, CategoryDefinition>> = {
  nodes: {
    label: treeMessages.nodes(),
    icon: 'server-environment',
    kind: 'node',
    section: 'status',
    emptyText: treeMessages.noNodes(),
    loadingText: treeMessages.loadingNodes(),
  },
  groups: {
    label: treeMessages.haGroups(),
    icon: 'layers',
    kind: 'group',
    section: 'haGroups',
    emptyText: treeMessages.noHaGroups(),
    loadingText: treeMessages.loadingHaGroups(),
  },
  rules: {
    label: treeMessages.haRules(),
    icon: 'law',
    kind: 'rule',
    section: 'haRules',
    emptyText: treeMessages.noHaRules(),
    loadingText: treeMessages.loadingHaRules(),
  },
  resources: {
    label: treeMessages.haResources(),
    icon: 'shield',
    kind: 'ha',
    section: 'haResources',
    emptyText: treeMessages.noHaResources(),
    loadingText: treeMessages.loadingHaResources(),
  },
  guests: {
    label: treeMessages.guests(),
    icon: 'vm',
    kind: 'guest',
    section: 'resources',
    emptyText: treeMessages.noGuests(),
    loadingText: treeMessages.loadingGuests(),
  },
  storages: {
    label: treeMessages.storage(),
    icon: 'database',
    kind: 'storage',
    section: 'resources',
    emptyText: '',
    loadingText: treeMessages.loadingStorage(),
  },
};

/** Returns whether a cluster shows HA groups, HA rules, or both while it is migrating from groups to rules. */
export function placementCategories(cluster: Cluster, index: ClusterIndex): readonly CategoryName[] {
  switch (cluster.placementModel) {
    case 'groups':
      return ['groups'];
    case 'rules':
      return ['rules'];
    case 'both':
      return ['groups', 'rules'];
    case 'none':
    case 'unknown': {
      const present = (['groups', 'rules'] as const).filter(
        (name) => index.ids[name === 'groups' ? 'group' : 'rule'].size > 0,
      );
      return present.length > 0 ? present : ['rules'];
    }
  }
}

/** The kinds of placeholder row in a category. The kind is part of the row's id. */
export type PlaceholderKind =
  | 'loading'
  | 'empty'
  | 'hidden'
  | 'unsupported'
  | 'failed'
  | 'unrecognizedRows'
  | 'notLoaded';

/** Returns the kind of placeholder row at the top of a category, or `null` if none is needed. */
export function placeholderKindOf(
  cluster: Cluster,
  name: CategoryName,
  memberCount: number,
): PlaceholderKind | null {
  const { state } = cluster.sections[categories[name].section];
  if (state === 'failed') return 'failed';
  if (droppedRowCount(cluster, name) > 0) return 'unrecognizedRows';
  if (missingPrivilegeIn(cluster, name) !== null) return 'hidden';
  if (memberCount > 0) return null;
  if (state === 'unsupported') return 'unsupported';
  if (state === 'read' || state === 'movedToRules') return 'empty';
  return cluster.freshness.lastSuccessMs === null && cluster.freshness.consecutiveFailures === 0
    ? 'loading'
    : 'notLoaded';
}

/**
 * Returns the missing privilege that makes Proxmox omit entries of a category, or `null` if none is known to be
 * missing.
 */
export function missingPrivilegeIn(cluster: Cluster, name: CategoryName): MissingPrivilege | null {
  return name === 'guests' || name === 'storages' ? missingPrivilegeFor(cluster, name) : null;
}

/** Counts a category's entries that could not be parsed. HA resources come from two lists, and both are counted. */
function droppedRowCount({ sections }: Cluster, name: CategoryName): number {
  const count = sections[categories[name].section].droppedRows;
  return name === 'resources' ? count + sections.haStatus.droppedRows : count;
}

/** Describes a failed read. If Proxmox denied access, the label names the missing privilege. */
function failureLabel(cluster: Cluster, name: CategoryName, lastReadMs: number | null): string {
  const { label: category, section } = categories[name];
  const time = lastReadMs === null ? null : formatTime(lastReadMs);
  if (cluster.sections[section].error?.code !== 'forbidden')
    return time === null
      ? treeMessages.categoryNoResponse({ category })
      : treeMessages.categoryNoResponseSince({ category, time });
  const privilege = missingPrivilegeFor(cluster, name === 'guests' ? 'guests' : 'ha');
  return joinSentences(
    time === null
      ? treeMessages.categoryForbidden({ category })
      : treeMessages.categoryForbiddenSince({ category, time }),
    privilege === null ? null : describeMissingPrivilege(privilege),
  );
}

/** Renders a category's placeholder row. */
export function renderPlaceholder(
  id: string,
  kind: PlaceholderKind,
  cluster: Cluster,
  name: CategoryName,
  toLocalTime: (serverMs: number) => number,
): TreeRow {
  const category = categories[name];
  const clusterName = cluster.name;
  switch (kind) {
    case 'loading':
      return placeholderRow(id, { label: category.loadingText, tone: 'busy', icon: 'sync', clusterName });
    case 'empty':
      return placeholderRow(id, {
        label: category.emptyText,
        tone: 'off',
        icon: 'dash',
        clusterName,
        contextValue: 'row+empty',
      });
    case 'hidden': {
      const privilege = missingPrivilegeIn(cluster, name);
      return placeholderRow(id, {
        label: privilege === null ? category.emptyText : describeMissingPrivilege(privilege),
        tone: 'unknown',
        icon: 'key',
        clusterName,
        contextValue: 'row+retry',
      });
    }
    case 'unsupported':
      return placeholderRow(id, {
        label: treeMessages.categoryNotSupported({ category: category.label }),
        tone: 'off',
        icon: 'circle-slash',
        clusterName,
        contextValue: 'row+unsupported',
      });
    case 'failed': {
      const { readAtMs } = cluster.sections[category.section];
      return placeholderRow(id, {
        label: failureLabel(cluster, name, readAtMs === null ? null : toLocalTime(readAtMs)),
        tone: 'unknown',
        icon: 'debug-disconnect',
        clusterName,
        contextValue: 'row+failed+retry',
      });
    }
    case 'unrecognizedRows':
      return placeholderRow(id, {
        label: treeMessages.categoryDroppedRows({
          category: category.label,
          count: droppedRowCount(cluster, name),
        }),
        tone: 'unknown',
        icon: 'question',
        clusterName,
        contextValue: 'row+retry',
      });
    case 'notLoaded':
      return placeholderRow(id, {
        label: treeMessages.categoryNotReported({ category: category.label }),
        tone: 'unknown',
        icon: 'question',
        clusterName,
        contextValue: 'row+retry',
      });
  }
}
