import { systemClock } from '../../../base/clock.ts';
import { plainText } from '../../../base/text.ts';
import { toFleetError } from '../../../client/clientError.ts';
import type { EventsFilter } from '../../../client/timelineClient.ts';
import { fleetEventKinds } from '../../../contract/model/fleetEvent.ts';
import { formatFleetError } from '../../../domain/text/errorText.ts';
import { asFleetConnection } from '../../../ui/asFleetConnection.ts';
import { selectedConnections } from '../../../ui/timeline/feedSources.ts';
import { rangeMs, type TimelineFilter, timelineFilterSchema } from '../../../ui/timeline/timelineFilter.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';
import { pickClusterId } from '../pickCluster.ts';
import { saveExport } from '../saveExport.ts';

/**
 * Exports timeline events as JSON or CSV: the events that a page shows if a page invoked the command, and otherwise
 * all events of a cluster.
 */
export async function exportTimeline(services: Services, argument: unknown): Promise<void> {
  const { model } = services;
  const pageFilter = timelineFilterSchema.safeParse(argument);
  const timelineFilter = pageFilter.success ? pageFilter.data : await pickClusterFilter(services, argument);
  if (timelineFilter === null) return;
  if (timelineFilter.kinds.length === 0) throw new UserFacingError(editorCommandMessages.noEventTypes());
  const chosen = selectedConnections(model, timelineFilter);
  const picked =
    chosen.length < 2
      ? chosen[0]
      : (
          await showQuickPick(
            chosen.map((source) => ({ label: plainText(source.connection.name, 60), source })),
            { placeHolder: editorCommandMessages.selectTimelineServer() },
          )
        )?.source;
  if (picked === undefined) return;
  const { connection, cluster } = picked;
  const name = plainText(cluster ?? connection.name, 60);
  await saveExport({
    title: editorCommandMessages.exportTimelineTitle({ name }),
    progressTitle: editorCommandMessages.exportingTimeline({ name }),
    savedMessage: (file) => editorCommandMessages.timelineSaved({ name, file }),
    fileName: `${cluster ?? connection.id}-timeline.csv`,
    read: (format) =>
      withUserFacingErrors(connection.name, () =>
        asFleetConnection(connection).exportEvents(buildEventsFilter(), format),
      ),
  });

  function buildEventsFilter(): EventsFilter {
    const { guest, kinds, range } = timelineFilter as TimelineFilter;
    const sinceMs = systemClock.now() - model.clockOffsetMs(connection.id) - rangeMs[range];
    return {
      ...(cluster === null ? {} : { cluster }),
      ...(guest === null ? {} : { vmid: guest }),
      ...(kinds.length === fleetEventKinds.length ? {} : { kinds }),
      // Without a page's time range, export all stored events.
      ...(pageFilter.success ? { sinceMs } : {}),
    };
  }
}

async function pickClusterFilter({ model }: Services, argument: unknown): Promise<TimelineFilter | null> {
  const cluster = await pickClusterId(model, argument, editorCommandMessages.selectTimelineCluster());
  return cluster === undefined ? null : { cluster, guest: null, kinds: [...fleetEventKinds], range: 'month' };
}

async function withUserFacingErrors(connectionName: string, read: () => Promise<string>): Promise<string> {
  try {
    return await read();
  } catch (error) {
    throw new UserFacingError(formatFleetError(toFleetError(error), { connectionName }));
  }
}
