import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import { routes } from '../../contract/fleet/routes.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { availabilityMessages } from '../operations/availabilityMessages.ts';
import { rejection } from '../operations/operationChecks.ts';
import { guestIdFor } from './chooseGuests.ts';
import { argumentOrCurrent } from './commandContext.ts';
import type { Flow, FlowContext } from './flowContext.ts';

/** A picker waits this long for the snapshots, and does not request them in a larger fleet. */
const maxWaitMs = 1_000;
const maxGuests = 2_000;

/** Like `onGuest`, but the picker omits templates and the guests that are known to have no snapshots. */
export function onGuestWithSnapshots(
  placeHolder: string,
  run: (context: FlowContext, guestId: string, argument: unknown) => Promise<unknown>,
): Flow {
  return async (context, argument) => {
    const id =
      guestIdFor(context, argumentOrCurrent(context, argument)) ?? (await pick(context, placeHolder));
    if (id !== undefined) await run(context, id, argument);
  };
}

async function pick(context: FlowContext, placeHolder: string): Promise<string | undefined> {
  const withoutSnapshots = await findGuestsWithoutSnapshots(context);
  const hit = await context.host.search({
    queryPrefix: 'is:guest',
    placeHolder,
    rejectionFor(recordId) {
      const id = guestIdFor(context, recordId) ?? recordId;
      if (context.model.guest(id)?.template === true)
        return rejection('notApplicable', availabilityMessages.isTemplate());
      // The server's list is cached, so a guest that the user searches for by name can still be picked.
      return withoutSnapshots.has(id)
        ? { reason: 'notApplicable', text: availabilityMessages.noSnapshots(), remedy: 'recheck' }
        : null;
    },
  });
  return hit?.target.kind === 'guest' ? hit.target.guestId : undefined;
}

async function findGuestsWithoutSnapshots({
  model,
  clock,
  poller,
}: FlowContext): Promise<ReadonlySet<string>> {
  const ids = new Set<string>();
  const clusters = model.clusters();
  if (clusters.reduce((sum, { id }) => sum + model.index(id).ids.guest.size, 0) > maxGuests) return ids;
  const reads = clusters.map(async ({ id, connection, record }) => {
    const { guests } = await asFleetConnection(connection).read(routes.fleetBackups, {
      query: { cluster: record.key },
    });
    // The cached list can predate a snapshot that was just taken.
    const runs = poller.snapshot(connection.id)?.runs.filter(({ cluster }) => cluster === record.key) ?? [];
    const snapshotted = new Set(
      runs
        .flatMap(({ results }) => results)
        .filter(({ op }) => op === 'snapshot')
        .map(({ vmid }) => vmid),
    );
    for (const { vmid, snapshots } of guests)
      if (snapshots?.length === 0 && !snapshotted.has(vmid)) ids.add(model.guestId(id, vmid));
  });
  await waitWithTimeout(Promise.allSettled(reads), clock, maxWaitMs);
  return ids;
}
