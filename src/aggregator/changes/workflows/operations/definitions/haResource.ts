import { guestLabel } from '../../../../../contract/guestName.ts';
import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import { guestOperationMessages } from '../../../../../contract/operate/guest/guestOperationMessages.ts';
import type { OperationOptions } from '../../../../../contract/operate/operations.ts';
import { blockerMessage } from '../../../../../contract/operate/preconditions.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { PveParams } from '../../../../../pve/pveClient.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { readGuestSubject } from '../guestSubject.ts';
import { findHaFailure, haProgress, isHaInTransition } from '../haProgress.ts';
import { type HaResourceSubject, haResources, requestedStateOf } from '../haResourceSubject.ts';
import { readSections } from '../haSectionSubject.ts';
import { disarmStateOf } from '../haStatusSnapshot.ts';
import { haStepMessages } from '../haStepMessages.ts';
import { findMoveFailure } from '../moveResult.ts';
import type { Operation, SentOperation, StepBlocker } from '../operation.ts';
import { hasComment, resourceCommentBlocker } from './haComment.ts';
import { migrate, migrationFindings } from './migrate.ts';
import { withPreservedSecrets } from './preserveSecrets.ts';

/** The operations that add, remove, configure and move HA resources. */

/** The HA states that satisfy each requested state. */
const satisfyingStates: Readonly<Record<string, readonly string[]>> = {
  started: ['started'],
  stopped: ['stopped'],
  disabled: ['disabled', 'stopped'],
  ignored: ['ignored', 'ignore'],
};

/** Shared properties of all HA resource operations, whose calls only edit HA's configuration or command queue. */
const resourceOperation = {
  subjectKind: haResources,
  taskTypes: [],
  isIdempotent: true,
  progress: ({ haState }: HaResourceSubject) => haProgress(haState),
} as const;

/**
 * Returns whether the node's LRM has finished a round since `first` was read. After the HA manager drops a resource,
 * the LRM may still execute its last command for one more round.
 */
function hasLrmReleasedResource(
  { ha, node, isNodeDown }: HaResourceSubject,
  first: HaResourceSubject,
): boolean {
  const lastRoundTime = ha.lrmTimes.get(node) ?? null;
  return (
    isNodeDown ||
    disarmStateOf(ha) !== null ||
    lastRoundTime === null ||
    lastRoundTime !== first.ha.lrmTimes.get(node)
  );
}

/** Returns whether both the HA state and the guest match the requested state. */
async function isInRequestedState(resource: HaResourceSubject, api: ClusterApi): Promise<boolean> {
  const { entry, haState, vmid, isNodeDown } = resource;
  const requested = entry === null ? null : requestedStateOf(entry);
  if (requested === null || haState === null || satisfyingStates[requested]?.includes(haState) !== true)
    return false;
  // The status shows `ignored` as soon as it is configured, so wait until the manager has dropped the resource.
  if (requested === 'ignored') return !resource.isInManager || disarmStateOf(resource.ha) !== null;
  if (isNodeDown) return true;
  const guest = await readGuestSubject(api, vmid);
  return requested === 'started' ? guest?.status === 'running' : guest === null || guest.status === 'stopped';
}

function notManagedBlocker(resource: HaResourceSubject): StepBlocker | null {
  return resource.entry === null
    ? { code: 'not_ha_managed', message: haStepMessages.guestNotManaged({ guest: guestLabel(resource) }) }
    : null;
}

async function groupBlocker(name: string | undefined, api: ClusterApi): Promise<StepBlocker | null> {
  return name && (await readSections(api, pveApi.haGroups)) === null
    ? { code: reasonCodes.unsupported, message: haStepMessages.groupsUnsupported() }
    : null;
}

type Settings = OperationOptions<'change_ha_resource'>;

/** Converts settings to Proxmox parameters. An empty group or comment is removed separately, with `delete`. */
function settingsParams({ max_restart, max_relocate, group, failback, comment }: Settings): PveParams {
  return {
    ...(max_restart === undefined ? {} : { max_restart }),
    ...(max_relocate === undefined ? {} : { max_relocate }),
    ...(group === undefined || group === '' ? {} : { group }),
    ...(failback === undefined ? {} : { failback: failback ? 1 : 0 }),
    ...(comment === undefined || comment.trim() === '' ? {} : { comment: comment.trim() }),
  };
}

export const addToHa: Operation<HaResourceSubject, OperationOptions<'add_to_ha'>> = withPreservedSecrets({
  ...resourceOperation,
  successMessage: () => haStepMessages.added(),
  noOpMessage: () => haStepMessages.alreadyManaged(),
  isRecorded: ({ entry }) => entry !== null,
  findFailure: (resource, _options, api, sent) => findHaFailure(resource, resource.haState, api, sent),
  isInDesiredState: (resource, _options, api, sent) =>
    sent === null ? resource.entry !== null : isInRequestedState(resource, api),
  blocker: (resource, { comment, group }, api) =>
    resource.isTemplate
      ? {
          code: 'guest_is_template',
          message: haStepMessages.templateNotAllowed({ guest: guestLabel(resource) }),
        }
      : (resourceCommentBlocker(comment) ?? groupBlocker(group, api)),
  async call({ sid, vmid }, { state, ...settings }, { api }) {
    // Default to the current power state, because HA would otherwise start or stop the guest.
    const isRunning = state === undefined && (await readGuestSubject(api, vmid))?.status !== 'stopped';
    return {
      path: '/cluster/ha/resources',
      params: { sid, state: state ?? (isRunning ? 'started' : 'stopped'), ...settingsParams(settings) },
    };
  },
});

export const removeFromHa: Operation<HaResourceSubject, OperationOptions<'remove_from_ha'>> = {
  ...resourceOperation,
  successMessage: () => haStepMessages.removed(),
  noOpMessage: () => haStepMessages.notManaged(),
  isRecorded: ({ entry }) => entry === null,
  succeedsIfDeleted: true,
  // While HA is disarmed, the resource's status row is not removed.
  isInDesiredState: ({ entry, haState, ha }) =>
    entry === null && (haState === null || disarmStateOf(ha) !== null),
  isSettled: hasLrmReleasedResource,
  blocker: () => null,
  call: ({ sid }) => ({ deletePath: `/cluster/ha/resources/${sid}` }),
};

export const setHaState: Operation<HaResourceSubject, OperationOptions<'set_ha_state'>> = {
  ...resourceOperation,
  successMessage: ({ state }) => haStepMessages.stateSet({ state }),
  noOpMessage: ({ state }) => haStepMessages.stateAlreadySet({ state }),
  isRecorded: ({ entry }, { state }) => entry !== null && requestedStateOf(entry) === state,
  findFailure: (resource, { state }, api, sent) =>
    // Disabling clears the error state only in the manager's next round, so `error` is not a failure here.
    state === 'disabled' ? null : findHaFailure(resource, resource.haState, api, sent),
  isSettled: (resource, first, { state }) => state !== 'ignored' || hasLrmReleasedResource(resource, first),
  isInDesiredState: (resource, { state }, api) =>
    resource.entry !== null &&
    requestedStateOf(resource.entry) === state &&
    isInRequestedState(resource, api),
  blocker: (resource, { state }) =>
    notManagedBlocker(resource) ??
    (state === 'disabled' || resource.haState !== 'error'
      ? null
      : { code: 'ha_error', message: blockerMessage({ code: 'ha_error' }, resource) }),
  call: ({ sid }, { state }) => ({
    method: 'PUT',
    path: `/cluster/ha/resources/${sid}`,
    params: { state },
  }),
};

/** Returns a setting, or its default when unset. An unreadable setting is `null` and matches nothing. */
function withDefault<T>(value: T | null | undefined, defaultValue: T): T | null {
  return value === undefined ? defaultValue : value;
}

function hasSettings(
  { entry }: HaResourceSubject,
  { max_restart, max_relocate, group, failback, comment }: Settings,
  sent: SentOperation | null,
): boolean {
  return (
    entry !== null &&
    (max_restart === undefined || withDefault(entry.max_restart, 1) === max_restart) &&
    (max_relocate === undefined || withDefault(entry.max_relocate, 1) === max_relocate) &&
    (group === undefined || (entry.group ?? '') === group) &&
    (failback === undefined || withDefault(entry.failback, true) === failback) &&
    (comment === undefined || hasComment(entry.comment, comment, sent))
  );
}

export const changeHaResource: Operation<HaResourceSubject, Settings> = withPreservedSecrets({
  ...resourceOperation,
  successMessage: () => haStepMessages.settingsChanged(),
  noOpMessage: () => haStepMessages.settingsUnchanged(),
  isRecorded: hasSettings,
  isInDesiredState: (resource, options, _api, sent) => hasSettings(resource, options, sent),
  blocker: (resource, { comment, group }, api) =>
    notManagedBlocker(resource) ?? resourceCommentBlocker(comment) ?? groupBlocker(group, api),
  call({ sid, entry }, options) {
    const clearedKeys = (['group', 'comment'] as const).filter(
      (key) => options[key]?.trim() === '' && entry?.[key] != null,
    );
    return {
      method: 'PUT',
      path: `/cluster/ha/resources/${sid}`,
      params: {
        ...settingsParams(options),
        ...(clearedKeys.length === 0 ? {} : { delete: clearedKeys.join(',') }),
      },
    };
  },
});

function haMoveOperation(
  command: 'migrate' | 'relocate',
): Operation<HaResourceSubject, OperationOptions<'migrate_with_ha'>> {
  return {
    ...resourceOperation,
    successMessage: ({ target }) => guestOperationMessages.migrated({ target }),
    noOpMessage: ({ target }) => guestOperationMessages.alreadyOnNode({ target }),
    // A second relocation would restart the guest again.
    isIdempotent: command === 'migrate',
    findFailure: (resource, { target }, api, sent) =>
      findMoveFailure(resource, resource.haState, target, api, sent),
    recoveryHint: ({ haState }) => (haState === 'error' ? haStepMessages.notRunning() : null),
    async isInDesiredState({ node, haState, vmid }, { target }, api, sent) {
      if (node !== target || isHaInTransition(haState)) return false;
      if (sent === null) return true;
      const guest = await readGuestSubject(api, vmid);
      return (
        guest?.node === target && haState !== 'error' && (haState !== 'started' || guest.status !== 'stopped')
      );
    },
    async blocker(resource, options, api) {
      const { vmid, haState, entry } = resource;
      const notManaged = notManagedBlocker(resource);
      if (notManaged !== null) return notManaged;
      if (entry !== null && requestedStateOf(entry) === 'ignored')
        return { code: 'ha_ignored', message: haStepMessages.ignored({ guest: guestLabel(resource) }) };
      if (isHaInTransition(haState))
        return {
          code: 'ha_busy',
          message: haStepMessages.busy({ guest: guestLabel(resource), state: String(haState) }),
        };
      const guest = await readGuestSubject(api, vmid);
      return guest === null
        ? { code: reasonCodes.guestDeleted, message: haStepMessages.guestNoLongerExists({ vmid }) }
        : migrate.blocker(guest, options, api);
    },
    async findings({ vmid }, api, options) {
      const guest = command === 'migrate' ? await readGuestSubject(api, vmid) : null;
      return guest === null ? [] : migrationFindings(guest, api, options);
    },
    call: ({ sid }, { target }) => ({
      path: `/cluster/ha/resources/${sid}/${command}`,
      params: { node: target },
    }),
  };
}

export const migrateWithHa = haMoveOperation('migrate');
export const relocateWithHa = haMoveOperation('relocate');
