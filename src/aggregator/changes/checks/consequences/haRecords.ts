import type { Guest } from '../../../../contract/model/guests/guest.ts';
import type { HaResource } from '../../../../contract/model/placement.ts';
import { haOperations } from '../../../../contract/operate/haOperations.ts';
import { haRuleOptionsSchema } from '../../../../contract/operate/haSchemas.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { actsOn } from '../../../../contract/operate/operations.ts';
import { optionsSchema } from '../../../../contract/operate/optionsSchema.ts';
import { proposedGroup, proposedResource, proposedRule } from '../../../../ha/checks/proposedRecords.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';

/** Writes changes of the HA configuration into the records that predictions read. */

const groupSchema = optionsSchema(haOperations.create_ha_group.options);
const resourceSchema = optionsSchema(haOperations.add_to_ha.options);

/** Returns the snapshot after these steps on HA resources, groups and rules, before HA reacts to them. */
export function withHaSteps(snapshot: ClusterSnapshot, steps: readonly OperationStep[]): ClusterSnapshot {
  const { key } = snapshot.cluster;
  const groups = new Map(snapshot.groups.map((group) => [group.name, group]));
  const rules = new Map(snapshot.rules.map((rule) => [rule.name, rule]));
  const guests = new Map(snapshot.guests.map((guest) => [guest.vmid, guest]));
  const resources = new Map(snapshot.resources.map((resource) => [resource.vmid ?? resource.sid, resource]));
  const purge = ({ sid, vmid }: HaResource): void => {
    resources.delete(vmid ?? sid);
    for (const rule of rules.values()) {
      if (!rule.resources.includes(sid)) continue;
      const remaining = rule.resources.filter((member) => member !== sid);
      if (remaining.length === 0) rules.delete(rule.name);
      else rules.set(rule.name, { ...rule, resources: remaining });
    }
  };
  const changeResource = ({ operation, vmid = 0, options }: OperationStep): void => {
    const guest = guests.get(vmid);
    const existing = resources.get(vmid);
    // The run skips or refuses these steps.
    if ((operation === 'add_to_ha') === (existing !== undefined) || guest?.template) return;
    const current = existing ?? (guest && proposedResource(guest));
    if (current === undefined) return;
    const isRemoved = operation === 'remove_from_ha';
    if (isRemoved) purge(current);
    else resources.set(vmid, withSettings(current, options));
    if (guest !== undefined)
      guests.set(vmid, {
        ...guest,
        haManaged: isRemoved ? 'notManaged' : 'managed',
        status: statusIn(options?.state, guest),
      });
  };
  for (const step of steps) {
    const { operation } = step;
    const name = step.name ?? '';
    const { comment: _comment, digest: _digest, ...options } = step.options ?? {};
    if (operation === 'delete_ha_group') groups.delete(name);
    else if (operation === 'delete_ha_rule') rules.delete(name);
    else if (actsOn(operation, 'group'))
      groups.set(name, proposedGroup(key, name, groupSchema.parse(options)));
    else if (actsOn(operation, 'rule'))
      rules.set(name, proposedRule(key, name, haRuleOptionsSchema.parse(options)));
    else changeResource({ ...step, options });
  }
  return {
    ...snapshot,
    groups: [...groups.values()],
    rules: [...rules.values()],
    guests: [...guests.values()],
    resources: [...resources.values()],
  };
}

function statusIn(requestedState: unknown, { status }: Guest): string | null {
  if (requestedState === undefined || requestedState === 'ignored') return status;
  return requestedState === 'started' ? 'running' : 'stopped';
}

function withSettings(current: HaResource, options: OperationStep['options']): HaResource {
  const { state, group, failback, max_restart, max_relocate } = resourceSchema.parse(options);
  const crmStates = { started: 'started', stopped: 'stopped', disabled: 'stopped', ignored: null };
  return {
    ...current,
    ...(state !== undefined && { state, requestState: state, crmState: crmStates[state] }),
    group: group === undefined ? current.group : group || null,
    failback: failback ?? current.failback,
    maxRestart: max_restart ?? current.maxRestart,
    maxRelocate: max_relocate ?? current.maxRelocate,
  };
}
