import { parseNodePriorities } from '../../ha/rules/sections.ts';
import { allowedValues, flag, type Params, type Rules, required, text } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { digestOfSections } from '../routes/haConfig.ts';
import type { HaGroup } from '../world/model.ts';
import { configIdList } from './formats.ts';
import { requireHaLock } from './haConfigWrites.ts';
import { requireQuorum, type WriteContext, type WriteRoute } from './writeContext.ts';

const settings: Rules = {
  comment: text({ maxLength: 4096 }),
  nodes: text(),
  nofailback: flag,
  restricted: flag,
};
const privileges = [{ path: '/', privileges: ['Sys.Console'] }];

/** Routes that create, update and delete HA groups (`/cluster/ha/groups`) in Proxmox VE 8. */
export const haGroupRoutes: readonly WriteRoute[] = [
  {
    method: 'POST',
    template: '/cluster/ha/groups',
    rules: {
      ...settings,
      group: required(text({ pattern: /^[A-Za-z][\w-]+$/ })),
      nodes: required(text()),
      type: allowedValues('group'),
    },
    privileges,
    handle: createGroup,
  },
  {
    method: 'PUT',
    template: '/cluster/ha/groups/{group}',
    rules: { ...settings, delete: { ...configIdList, maxLength: 4096 }, digest: text({ maxLength: 64 }) },
    privileges,
    handle: updateGroup,
  },
  {
    method: 'DELETE',
    template: '/cluster/ha/groups/{group}',
    rules: {},
    privileges,
    handle: removeGroup,
  },
];

function createGroup(context: WriteContext): null {
  const { params, view } = context;
  const prefix = 'create ha group failed: ';
  const { groups } = view.cluster.store;
  requireGroupSupport(context, prefix);
  requireQuorum(context);
  const { group = '' } = params;
  if (groups.has(group)) throw new PveError(500, `${prefix}group ID '${group}' already defined\n`);
  groups.set(group, parseGroup(context, group, params, prefix));
  return null;
}

function updateGroup(context: WriteContext): null {
  const { params, parameters, view } = context;
  const prefix = 'update ha group failed: ';
  const { groups } = view.cluster.store;
  requireGroupSupport(context, prefix);
  requireHaLock(context, prefix);
  const { delete: deletedKeys = '', digest, ...changes } = params;
  if (digest !== undefined && digest !== digestOfSections(groups))
    throw new PveError(
      500,
      `${prefix}detected modified configuration - file changed by other user? Try again.\n`,
    );
  const id = parameters.group ?? '';
  const existing = groups.get(id);
  if (existing === undefined) throw new PveError(500, `${prefix}no such ha group '${id}'\n`);
  const fields: Record<string, string> = {
    nodes: [...existing.nodes].map(([node, priority]) => `${node}:${priority}`).join(','),
    restricted: String(existing.restricted ?? 0),
    nofailback: String(existing.nofailback ?? 0),
    ...(existing.comment === undefined ? {} : { comment: existing.comment }),
    ...changes,
  };
  for (const key of deletedKeys.split(/[;,\s]+/)) delete fields[key];
  groups.set(id, parseGroup(context, id, fields, prefix));
  return null;
}

function removeGroup(context: WriteContext): null {
  const { parameters, view } = context;
  const prefix = 'delete ha group failed: ';
  const { groups, resources } = view.cluster.store;
  requireGroupSupport(context, prefix);
  requireHaLock(context, prefix);
  const id = parameters.group ?? '';
  const member = [...resources.values()].find(({ group }) => group === id);
  if (member !== undefined) throw new PveError(500, `${prefix}ha group is used by service '${member.sid}'\n`);
  groups.delete(id);
  return null;
}

function parseGroup({ view }: WriteContext, group: string, fields: Params, prefix: string): HaGroup {
  const nodes = parseNodePriorities(fields.nodes);
  const unknownNode = [...nodes.keys()].find((node) => !view.cluster.nodes.has(node));
  if (unknownNode !== undefined) throw new PveError(500, `${prefix}no such cluster node '${unknownNode}'\n`);
  if (nodes.size === 0) throw new PveError(500, `${prefix}missing value for required option 'nodes'\n`);
  return {
    group,
    nodes,
    ...(fields.restricted === '1' ? { restricted: 1 as const } : {}),
    ...(fields.nofailback === '1' ? { nofailback: 1 as const } : {}),
    ...(fields.comment === undefined ? {} : { comment: fields.comment }),
  };
}

function requireGroupSupport({ view }: WriteContext, prefix: string): void {
  if (view.cluster.release.haRules && view.cluster.store.groups.size === 0)
    throw new PveError(500, `${prefix}ha groups have been migrated to rules\n`);
}
