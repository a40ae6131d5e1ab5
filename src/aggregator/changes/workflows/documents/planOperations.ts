import { redactFreeText } from '../../../../base/redactFreeText.ts';
import { compareNatural } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { DocumentGroup, DocumentRule, GuestMembership } from '../../../../contract/intent/haEntries.ts';
import type { Drift, PlanChange } from '../../../../contract/intent/plan.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { noPool } from '../../../../contract/operate/guest/setPool.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { operationOptionsSchema } from '../../../../contract/operate/operationSchemas.ts';
import type { GuestTasks } from '../../../collect/tasks/guestTasks.ts';
import { blocked, type CheckResult, note } from '../../checks/findings/checkResult.ts';
import type { PreparedChange } from '../../checks/settings/preparedChange.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { resourceCommentBlocker } from '../operations/definitions/haComment.ts';
import { haStepMessages } from '../operations/haStepMessages.ts';
import { operationStepMessages } from '../operations/operationStepMessages.ts';
import { documentMessages } from './documentMessages.ts';
import { liveGroup, liveHaSettings, liveRule } from './liveHaEntries.ts';
import { settingsBeforeSuspension } from './suspendedRule.ts';

/** Turns the HA settings, pools, groups and rules of a document into operations. */

/** What one entry needs beyond its guest's configuration. */
export interface EntryOperations {
  readonly steps: readonly OperationStep[];
  readonly changes: readonly PlanChange[];
  readonly drift: readonly Drift[];
  readonly findings: readonly CheckResult[];
}

/** The cluster, and what will exist in it once the document is applied. */
export interface OperationScope {
  readonly probe: ClusterProbe;
  readonly facts: ClusterFacts;
  /** `null` if the version cannot be read, which leaves the check to Proxmox. */
  readonly hasRules: boolean | null;
  readonly groups: ReadonlySet<string>;
  readonly managedSids: ReadonlySet<string>;
  readonly taskHistory: GuestTasks;
}

type Values = Readonly<Record<string, Drift['live'] | undefined>>;

export const noOperations: EntryOperations = { steps: [], changes: [], drift: [], findings: [] };

/** Returns the result for an entry that cannot be applied. */
export function refusal(code: string, message: string, field: string): EntryOperations {
  return { ...noOperations, findings: [blocked(code, message, field)] };
}

function toText(value: Values[string]): string | null {
  if (!Array.isArray(value)) return redactFreeText(String(value ?? '').trim()) || null;
  return value
    .map((item) =>
      typeof item === 'string' ? item : `${item.name}${item.priority ? `:${item.priority}` : ''}`,
    )
    .sort(compareNatural)
    .join(',');
}

function differences(
  desired: Values,
  live: Values,
  path: readonly string[] = [],
): Pick<EntryOperations, 'changes' | 'drift'> {
  const keys = Object.keys(desired).filter(
    (key) => desired[key] !== undefined && toText(desired[key]) !== toText(live[key]),
  );
  return {
    changes: keys.map((key) => ({
      key: [...path, key].join('.'),
      before: toText(live[key]),
      after: toText(desired[key]),
    })),
    drift: keys.map((key) => ({ path: [...path, key], live: live[key] ?? null })),
  };
}

/** Plans the pool of a guest. */
export async function planPool(
  vmid: number,
  pool: string | undefined,
  { facts, probe }: OperationScope,
): Promise<EntryOperations> {
  const live = facts.guests.get(vmid)?.pool ?? '';
  const mayBeHidden = pool !== undefined && live === '' && facts.guests.has(vmid);
  if (mayBeHidden && !(await probe.holdsPrivilege(pool === '' ? '/pool' : `/pool/${pool}`, 'Pool.Audit')))
    return refusal('pool_hidden', documentMessages.poolsHidden(), 'pool');
  if (pool === undefined || pool === live) return noOperations;
  return {
    ...differences({ pool }, { pool: live }),
    findings: [],
    steps: [{ operation: 'set_pool', vmid, options: { pool: pool || noPool } }],
  };
}

/** Plans the first start of a guest. Repeating a document does not start a guest that was stopped since. */
export function planStart(
  vmid: number,
  start: unknown,
  ha: GuestMembership['ha'],
  { facts }: OperationScope,
): EntryOperations {
  if (start == null || start === false) return noOperations;
  if (start !== true) return refusal('payload_invalid', documentMessages.startNotAFlag(), 'start');
  if (ha?.state === 'started') return noOperations;
  if (ha?.state !== undefined && ha.state !== 'unmanaged')
    return refusal('start_with_ha_state', documentMessages.startWithHaState(), 'start');
  return facts.guests.has(vmid) ? noOperations : startOperations(vmid, null);
}

/** Returns the start of a guest. `before` is its status, or `null` for a new guest. */
export function startOperations(vmid: number, before: string | null): EntryOperations {
  return {
    ...noOperations,
    changes: [{ key: 'status', before, after: 'running' }],
    steps: [{ operation: 'start', vmid, options: {} }],
  };
}

/** Plans the migration of a clone from the node of its template to the node of its entry. */
export function planRelocation(
  vmid: number,
  source: string,
  { node, storage }: NonNullable<PreparedChange['relocation']>,
): EntryOperations {
  return {
    ...noOperations,
    changes: [{ key: 'node', before: source, after: node }],
    findings: [note('clone_migrated', documentMessages.relocates.finding({ source, node }), 'node')],
    steps: [
      { operation: 'migrate', vmid, options: { target: node, ...(storage !== undefined && { storage }) } },
    ],
  };
}

/** Plans the HA settings of a guest. */
export function planHaResource(
  vmid: number,
  sid: string,
  desired: GuestMembership['ha'],
  scope: OperationScope,
): EntryOperations {
  const { facts, hasRules, groups } = scope;
  if (desired === undefined) return noOperations;
  if (facts.ha.resources === null) return refusal('ha_unknown', documentMessages.haUnreadable(), 'ha');
  const resource = facts.ha.resources.find((row) => row.sid === sid);
  const guest = facts.guests.get(vmid);
  const live = liveHaSettings(resource);
  const { state, ...settings } = desired;
  const found = differences(desired, live, ['ha']);
  const hasChanged = (key: string): boolean => found.drift.some(({ path }) => path[1] === key);
  const planned = (...steps: OperationStep[]): EntryOperations => ({ ...found, findings: [], steps });
  if (state === 'unmanaged')
    return resource === undefined
      ? noOperations
      : planned({ operation: 'remove_from_ha', vmid, options: {} });
  if (guest?.template === true)
    return refusal(
      'guest_is_template',
      haStepMessages.templateNotAllowed({ guest: guestLabel(guest) }),
      'ha',
    );
  if (settings.group && hasChanged('group') && !groups.has(settings.group))
    return refusal(
      'group_unknown',
      hasRules
        ? haStepMessages.groupsUnsupported()
        : documentMessages.groupUnknown({ group: settings.group }),
      'ha.group',
    );
  if (settings.failback !== undefined && hasRules === false)
    return refusal(reasonCodes.unsupported, documentMessages.failbackUnsupported(), 'ha.failback');
  const commentBlocker = hasChanged('comment') ? resourceCommentBlocker(settings.comment) : null;
  if (commentBlocker !== null) return refusal(commentBlocker.code, commentBlocker.message, 'ha.comment');
  if (resource === undefined) {
    const adding = planned({ operation: 'add_to_ha', vmid, options: desired });
    return state !== undefined
      ? adding
      : {
          ...adding,
          changes: [{ key: 'ha', before: 'unmanaged', after: 'managed' }, ...found.changes],
          drift: [{ path: ['ha'], live: null }],
        };
  }
  const options = Object.fromEntries(Object.entries(settings).filter(([key]) => hasChanged(key)));
  return planned(
    ...(Object.keys(options).length === 0
      ? []
      : [{ operation: 'change_ha_resource', vmid, options } as const]),
    ...(hasChanged('state') ? [{ operation: 'set_ha_state', vmid, options: { state } } as const] : []),
  );
}

/** Plans an HA group or rule. Its operation replaces the whole section, so omitted fields get their live values. */
export function planSection(
  desired: DocumentGroup | DocumentRule,
  { facts, hasRules, managedSids }: OperationScope,
): EntryOperations {
  const isRule = 'type' in desired;
  if (hasRules === !isRule)
    return refusal(
      reasonCodes.unsupported,
      isRule ? haStepMessages.rulesUnsupported() : haStepMessages.groupsUnsupported(),
      'name',
    );
  const rows = isRule ? facts.ha.rules : facts.ha.groups;
  if (rows === null || facts.ha.resources === null)
    return refusal('ha_unknown', documentMessages.haUnreadable(), 'name');
  const row = rows.find(
    (candidate) => ('rule' in candidate ? candidate.rule : candidate.group) === desired.name,
  );
  const live = row && ('rule' in row ? liveRule(row) : liveGroup(row));
  const resumed = isRule ? settingsBeforeSuspension(live?.comment) : {};
  const found = differences({ ...resumed, ...desired }, live ?? { name: desired.name });
  if (live === null || (live !== undefined && found.changes.some(({ key }) => key === 'type')))
    return refusal(
      reasonCodes.ruleTypeMismatch,
      documentMessages.sectionNotEditable({ section: desired.name }),
      'name',
    );
  if (found.changes.length === 0) return noOperations;
  const node =
    'nodes' in desired
      ? desired.nodes.find(({ name }) => !facts.nodes.some((known) => known.name === name))
      : undefined;
  if (node !== undefined)
    return refusal('node_unknown', operationStepMessages.noSuchNode({ node: node.name }), 'nodes');
  const sid = isRule ? desired.resources.find((candidate) => !managedSids.has(candidate)) : undefined;
  if (sid !== undefined)
    return refusal('not_ha_managed', haStepMessages.resourceNotManaged({ sid }), 'resources');
  const { name, ...options } = { ...live, ...resumed, ...desired };
  const operation = `${live === undefined ? 'create' : 'change'}_ha_${isRule ? 'rule' : 'group'}` as const;
  if (!operationOptionsSchema(operation).safeParse(options).success)
    return refusal('options_invalid', documentMessages.sectionNotEditable({ section: name }), 'name');
  return {
    changes: found.changes,
    drift: live === undefined ? [] : found.drift,
    findings: [],
    steps: [{ operation, name, options }],
  };
}
