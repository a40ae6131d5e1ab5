import type { Guest } from '../../contract/model/guests/guest.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import { type HaRequestedState, haRequestedStates } from '../../contract/operate/haOperations.ts';
import type { OperationOn } from '../../contract/operate/operations.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';
import { haImpactMessages } from './haImpactMessages.ts';

/** Describes the downtime and side effects of HA operations for their confirmation prompts. */

/** Descriptions of the requested states for the quick pick. */
export const requestStateDescriptions: Readonly<Record<HaRequestedState, string>> = {
  started: haImpactMessages.stateStarted(),
  stopped: haImpactMessages.stateStopped(),
  disabled: haImpactMessages.stateDisabled(),
  ignored: haImpactMessages.stateIgnored(),
};

/** Describes the downtime caused by a new requested state; `null` if no guest will stop. */
export function stateChangeDowntime(
  requestState: HaRequestedState,
  guests: readonly Pick<Guest, 'status'>[],
): string | null {
  if (requestState !== 'stopped' && requestState !== 'disabled') return null;
  const running = guests.filter(({ status }) => status !== 'stopped').length;
  if (running === 0) return null;
  return guests.length === 1
    ? haImpactMessages.shutdownSingle()
    : haImpactMessages.shutdownMultiple({ count: running });
}

/**
 * Describes the downtime of a move; `null` if there is none. Relocation stops every guest, and migration stops
 * containers.
 */
export function migrationDowntime(
  operation: 'migrate_with_ha' | 'relocate_with_ha',
  guests: readonly Pick<Guest, 'status' | 'kind'>[],
): string | null {
  const stopped = guests.filter(
    ({ status, kind }) => status !== 'stopped' && (operation === 'relocate_with_ha' || kind === 'lxc'),
  );
  if (stopped.length === 0) return null;
  return guests.length === 1
    ? haImpactMessages.restartSingle()
    : haImpactMessages.restartMultiple({ count: stopped.length });
}

/** Looks up a guest's HA resource by its service ID, which also works for a placeholder of a deleted guest. */
export function resourceFor(model: FleetModel, clusterId: string, guest: Guest): HaResource | undefined {
  return model.resource(model.resourceId(clusterId, sidOf(guest)));
}

/** Returns why an operation on HA resources needs a confirmation, apart from its predicted consequences. */
export function haImpact(
  operation: OperationOn<'haResource'>,
  guests: readonly Pick<Guest, 'kind' | 'status'>[],
  options: Readonly<Record<string, unknown>>,
): { readonly downtime?: string | null } {
  const count = guests.length;
  const bulkWarning = count > 1 ? haImpactMessages.largeBatch({ count }) : null;
  const requestState = haRequestedStates.find((item) => item === options.state);
  const shutdown = requestState && stateChangeDowntime(requestState, guests);
  if (operation === 'remove_from_ha') return {};
  if (operation === 'add_to_ha') return { downtime: shutdown ?? haImpactMessages.willBeManaged({ count }) };
  if (operation === 'relocate_with_ha' || operation === 'migrate_with_ha')
    return { downtime: migrationDowntime(operation, guests) ?? bulkWarning };
  return { downtime: shutdown ?? bulkWarning };
}

/** The ways to treat guests while HA is disarmed, each with its button and description. */
export const disarmModes = {
  freeze: {
    button: haImpactMessages.freezeButton(),
    description: haImpactMessages.freezeDescription(),
  },
  ignore: { button: haImpactMessages.ignoreButton(), description: haImpactMessages.ignoreDescription() },
} as const;

/** Describes the consequences of disarming a cluster's HA. */
export function disarmLines(model: FleetModel, clusterId: string): string[] {
  const running = [...model.index(clusterId).ids.ha].filter(
    (id) => model.resource(id)?.state === 'started',
  ).length;
  return [
    `${running === 0 ? haImpactMessages.noRunningHaGuests() : haImpactMessages.protectionLost({ count: running })} ${haImpactMessages.noFencing()}`,
    '',
    ...Object.values(disarmModes).map(({ button, description }) => `${button}: ${description}`),
  ];
}
