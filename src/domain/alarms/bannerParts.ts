import type { FleetError } from '../../contract/model/fleetError.ts';
import type { ActionButton, Banner } from '../../contract/panels.ts';
import type { Tone } from '../../contract/stateView.ts';
import type { ClusterEntry, ModelConnection } from '../model/connectedRecords.ts';
import { explainFleetError } from '../text/errorText.ts';
import { alarmMessages } from './alarmMessages.ts';
import { connectivityAlarmMessages } from './connectivityAlarmMessages.ts';

/** The route that a server must provide for its clusters to be loaded. */
export const haSummaryRoute = 'GET /proxmox/cluster/ha/summary';

/** The button that reloads all data. */
export const refreshButton: ActionButton = { label: alarmMessages.refresh(), action: { kind: 'refresh' } };

/** The context for describing an error. */
export interface ErrorBannerFacts {
  readonly connection: ModelConnection;
  readonly clusterName: string | undefined;
  readonly retryAtMs: number | null;
  readonly nowMs: number;
  readonly dataFromMs: number | null;
}

/** Creates the banner for an error. */
export function errorBanner(
  id: string,
  error: FleetError,
  tone: Tone,
  icon: string,
  facts: ErrorBannerFacts,
): Banner {
  const text = explainFleetError(error, {
    connectionName: facts.connection.name,
    clusterName: facts.clusterName,
    connectionId: facts.connection.id,
    hasServer: facts.connection.kind === 'aggregator',
    serverVersion: facts.connection.connection.capabilities?.version,
    retryAtMs: facts.retryAtMs,
    nowMs: facts.nowMs,
    dataFromMs: facts.dataFromMs,
    route: error.code === 'notOffered' ? haSummaryRoute : undefined,
  });
  return {
    id,
    tone,
    icon,
    what: connectivityAlarmMessages.errorHeading({ source: text.who, error: text.what }),
    why: text.why,
    next: text.next,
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
  what: string,
  rest: Pick<Banner, 'why' | 'next' | 'buttons'> & { readonly sinceMs?: number | null },
): Banner {
  return { id: `${entry.id}/${id}`, tone, icon, what, sinceMs: null, ...rest };
}

/** Creates a button that acts on a connection. */
export function connectionButton(
  label: string,
  connection: ModelConnection,
  verb: 'test' | 'edit' | 'reviewCertificate' | 'enableHttps',
  /** The `host:port`, if the action applies to one address. */
  endpoint?: string,
): ActionButton {
  return {
    label,
    action: {
      kind: 'connection',
      connectionId: connection.id,
      verb,
      ...(endpoint === undefined ? {} : { endpoint }),
    },
  };
}
