import { plainText } from '../../../base/text.ts';
import { toFleetError } from '../../../client/clientError.ts';
import type { EventsFilter } from '../../../client/timelineClient.ts';
import { fleetEventKinds } from '../../../contract/model/fleetEvent.ts';
import { formatFleetError } from '../../../domain/text/errorText.ts';
import { asFleetConnection } from '../../asFleetConnection.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { selectedConnections } from '../../timeline/feedSources.ts';
import { rangeMs, type TimelineFilter, timelineFilterSchema } from '../../timeline/timelineFilter.ts';
import { timelinePageKey } from '../../timeline/timelinePage.ts';
import { knownRecordId } from '../commandArguments.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickClusterId } from '../pickCluster.ts';
import { saveExport } from '../saveExport.ts';

/**
 * Exports timeline events as JSON or CSV: the events that a page shows if a page invoked the command, and otherwise
 * all events of a cluster.
 */
export async function exportTimeline(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const pageFilter = timelineFilterSchema.safeParse(argument);
  const timelineFilter = pageFilter.success ? pageFilter.data : await pickClusterFilter(context, argument);
  if (timelineFilter === null) return;
  if (timelineFilter.kinds.length === 0) throw new UserFacingError(commandMessages.noEventTypes());
  const chosen = selectedConnections(model, timelineFilter);
  const picked =
    chosen.length < 2
      ? chosen[0]
      : (
          await context.host.pick(
            chosen.map((source) => ({ label: plainText(source.connection.name, 60), source })),
            { placeHolder: commandMessages.selectTimelineServer() },
          )
        )?.source;
  if (picked === undefined) return;
  const { connection, cluster } = picked;
  const name = plainText(cluster ?? connection.name, 60);
  await saveExport(context, {
    title: commandMessages.exportTimelineTitle({ name }),
    progressTitle: commandMessages.exportingTimeline({ name }),
    savedMessage: (file) => commandMessages.timelineSaved({ name, file }),
    fileName: `${cluster ?? connection.id}-timeline.csv`,
    read: (format) =>
      withUserFacingErrors(connection.name, () =>
        asFleetConnection(connection).exportEvents(buildEventsFilter(), format),
      ),
  });

  function buildEventsFilter(): EventsFilter {
    const { guest, kinds, range } = timelineFilter as TimelineFilter;
    const sinceMs = context.clock.now() - model.clockOffsetMs(connection.id) - rangeMs[range];
    return {
      ...(cluster === null ? {} : { cluster }),
      ...(guest === null ? {} : { vmid: guest }),
      ...(kinds.length === fleetEventKinds.length ? {} : { kinds }),
      // Without a page's time range, export all stored events.
      ...(pageFilter.success ? { sinceMs } : {}),
    };
  }
}

async function pickClusterFilter(context: FlowContext, argument: unknown): Promise<TimelineFilter | null> {
  const cluster = await pickClusterId(context, argument, commandMessages.selectTimelineCluster());
  return cluster === undefined ? null : { cluster, guest: null, kinds: [...fleetEventKinds], range: 'month' };
}

async function withUserFacingErrors(connectionName: string, read: () => Promise<string>): Promise<string> {
  try {
    return await read();
  } catch (error) {
    throw new UserFacingError(formatFleetError(toFleetError(error), { connectionName }));
  }
}

/** Opens the timeline of the cluster or guest that the command was invoked on, or otherwise of all clusters. */
export async function openTimeline(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const id = knownRecordId(model, argument);
  const clusterId = id === null ? undefined : model.clusterIdOf(id);
  const vmid = id === null ? null : (model.guest(id)?.vmid ?? model.resource(id)?.vmid ?? null);
  await context.host.openPage('proxbox.timeline', timelinePageKey(clusterId ?? null, vmid));
}
