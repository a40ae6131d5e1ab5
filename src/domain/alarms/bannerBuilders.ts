import type { FleetError } from '../../contract/model/fleetError.ts';
import type { ActionButton, Banner } from '../../contract/pages/pageElements.ts';
import type { Tone } from '../../contract/stateView.ts';
import type { ClusterEntry, ModelConnection } from '../model/fleetRecordLookup.ts';
import { explainFleetError } from '../text/errorText.ts';
import { alarmMessages } from './alarmMessages.ts';
import { connectivityAlarmMessages } from './rules/connectivityAlarmMessages.ts';

/** Builders for the banners and buttons that pages show for errors and alarms. */

/** The route that a server must provide for its clusters to be loaded. */
export const haSummaryRoute = 'GET /proxmox/cluster/ha/summary';

/** The button that reloads all data. */
export const refreshButton: ActionButton = { label: alarmMessages.refresh(), action: { kind: 'refresh' } };

/** The context for describing an error. */
export interface ErrorBannerContext {
  readonly connection: ModelConnection;
  readonly clusterName: string | undefined;
  readonly retryAtMs: number | null;
  readonly nowMs: number;
  readonly dataLoadedAtMs: number | null;
}

/** Creates the banner for a page's request that failed. */
export function errorBanner(
  id: string,
  error: FleetError,
  tone: Tone,
  icon: string,
  context: ErrorBannerContext,
): Banner {
  const text = explainFleetError(error, {
    connectionName: context.connection.name,
    clusterName: context.clusterName,
    connectionId: context.connection.id,
    isOnAggregator: context.connection.kind === 'aggregator',
    hasFleetApi: context.connection.connection.capabilities?.fleet,
    retryAtMs: context.retryAtMs,
    nowMs: context.nowMs,
    dataLoadedAtMs: context.dataLoadedAtMs,
  });
  return {
    id,
    tone,
    icon,
    summary: connectivityAlarmMessages.errorHeading({ source: text.source, error: text.summary }),
    reason: text.cause,
    nextStep: text.nextStep,
    buttons: text.buttons,
    sinceMs: null,
  };
}

/** Creates a banner for a cluster. `id` must be unique within that cluster. */
export function banner(
  entry: ClusterEntry,
  id: string,
  tone: Tone,
  icon: string,
  summary: string,
  rest: Pick<Banner, 'reason' | 'nextStep' | 'buttons'> & { readonly sinceMs?: number | null },
): Banner {
  return { id: `${entry.id}/${id}`, tone, icon, summary, sinceMs: null, ...rest };
}

/** Creates a button that acts on a connection. */
export function connectionButton(
  label: string,
  connection: ModelConnection,
  command: 'test' | 'edit' | 'reviewCertificate' | 'enableHttps',
  /** The `host:port`, if the action applies to one address. */
  endpoint?: string,
): ActionButton {
  return {
    label,
    action: {
      kind: 'connection',
      connectionId: connection.id,
      command,
      ...(endpoint === undefined ? {} : { endpoint }),
    },
  };
}
