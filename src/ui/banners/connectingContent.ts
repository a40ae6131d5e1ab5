import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { parseFleetId } from '../../domain/model/fleetIds.ts';
import { connectionStateView } from '../../domain/states/freshnessStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { text } from '../pages/blocks.ts';
import type { PageContent } from '../pages/pageController.ts';
import { serverAlarmBanners } from './alarmBanners.ts';
import { bannerMessages as messages } from './bannerMessages.ts';

/** Builds the placeholder that a page shows while it waits for the first data from a server. */

/**
 * Returns what a page shows for a record that is missing only because its server has not responded yet. Returns `null`
 * if the connection is live or has been removed.
 */
export function connectingContent(
  model: FleetModel,
  recordId: string,
  nowMs: number,
): Pick<PageContent, 'state' | 'banners' | 'summary' | 'blocks'> | null {
  const server = model.connection(parseFleetId(recordId)?.connectionId ?? '');
  if (server === undefined) return null;
  const { state, store } = server.connection;
  if (state.kind === 'live' || (store.isComplete && store.list('clusters').size > 0)) return null;
  const describe = state.kind === 'waiting' || state.kind === 'halted' ? messages.noData : messages.waiting;
  const summary = describe({ connection: nameText(server.name) });
  return {
    state: [{ state: connectionStateView(state, nowMs) }],
    banners: serverAlarmBanners(model, server.id),
    summary,
    blocks: [{ id: 'connecting', ...text([{ muted: summary }]) }],
  };
}
