import type { Disposable } from '../../base/lifecycle.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { type Attention, attentionRoutes } from '../../contract/alarms/attentionRoutes.ts';
import type { RouteCaller } from '../../contract/http/routeCall.ts';
import { hasServerFeature } from '../../contract/http/serverFeatures.ts';
import { advisoryMessages } from '../../domain/alarms/advisories/advisoryMessages.ts';
import { toAdvisories } from '../../domain/alarms/advisories/attentionItems.ts';
import { reportsAdvisories } from '../../domain/alarms/reportedAlarms.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { describeFailedChecks } from '../../domain/summary/failedChecks.ts';
import { nameText } from '../../domain/text/labels.ts';
import { requestErrorText } from '../pages/dataNotices.ts';
import type { PageServices } from '../pages/pageController.ts';
import { ServerReads } from '../pages/serverReads.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';

const intervalsMs = { loading: 2_000, incomplete: 15_000, complete: 60_000 };
/** How long the items of an older server are shown after the last page has stopped reading them. */
const olderItemsMs = 3 * intervalsMs.complete;

/**
 * Asks the servers to check snapshots and packages while a page is visible, because that is too costly to do always.
 * The findings arrive as alarms. Only those of a server before 0.8.0 are taken from its response.
 */
export class AdvisoryReads implements Disposable {
  readonly #services: PageServices;
  readonly #reads: ServerReads<Attention>;
  readonly #runListener: Disposable | undefined;
  /** The responses of older servers that the model already has. */
  readonly #applied = new WeakSet<Attention>();

  /** @param objectId limits the checks to the cluster of one guest or node. */
  constructor(services: PageServices, onChange: () => void, objectId?: string) {
    const cluster = () => (objectId === undefined ? undefined : services.model.entryOf(objectId));
    this.#services = services;
    this.#reads = new ServerReads(services, {
      includes: (id) => objectId === undefined || cluster()?.connection.id === id,
      read: (call, version) => readKnownItems(call, version, cluster()?.record.key),
      intervalMs: (value) =>
        intervalsMs[
          value?.isLoading ? 'loading' : value?.notChecked.length === 0 ? 'complete' : 'incomplete'
        ],
      onChange: () => {
        this.#applyOlderItems(cluster());
        onChange();
      },
    });
    this.#runListener = services.onDidFinishRun?.(() => this.refresh());
  }

  setVisible(isVisible: boolean): void {
    this.#reads.setVisible(isVisible);
  }

  /** Checks again if the page is visible, because something may have been fixed. */
  refresh(): void {
    this.#reads.refreshIfVisible();
  }

  dispose(): void {
    this.#runListener?.dispose();
    this.#reads.dispose();
  }

  /** Returns one line for each cluster or server with missing data. A known cause replaces the list of what it hides. */
  gaps(entries: readonly ClusterEntry[]): { notChecked: string[]; isLoading: boolean } {
    const { model } = this.#services;
    const notChecked = new Set<string>();
    let isLoading = false;
    const add = (subject: string, reason: string) =>
      notChecked.add(messages.notCheckedLine({ subject, reason: plainText(reason, 600) }));
    for (const entry of entries) {
      const { id, record, connection } = entry;
      const { value, error } = this.#reads.resultOf(connection.id);
      if (error === null) isLoading ||= value?.isLoading ?? true;
      else
        add(
          nameText(connection.name),
          error.code === 'unsupported' ? messages.olderServer() : requestErrorText(error),
        );
      // The last response can be a minute older than an outage.
      const cause =
        model.staleReason(id) === null ? describeFailedChecks(record) : advisoryMessages.dataNotCurrent();
      const reason =
        cause ??
        joinSentences(
          ...model.alarms
            .forCluster(id)
            .flatMap(({ kind, condition }) => (kind === 'notChecked' ? `${condition}.` : [])),
          ...(value?.notChecked ?? []).flatMap((gap) => (gap.cluster === record.key ? gap.reason : [])),
        );
      if (reason !== '') add(clusterDisplayName(model, entry), reason);
    }
    return { notChecked: [...notChecked], isLoading };
  }

  #applyOlderItems(only: ClusterEntry | undefined): void {
    const { model, clock } = this.#services;
    for (const connection of model.connections) {
      const { value } = this.#reads.resultOf(connection.id);
      if (value === null || this.#applied.has(value)) continue;
      this.#applied.add(value);
      // The response can precede the first alarms of a current server.
      const items = reportsAdvisories(connection) ? [] : value.items;
      for (const entry of only === undefined ? model.clusters() : [only])
        if (entry.connection.id === connection.id)
          model.setAdvisoryChecks(entry.id, {
            items: toAdvisories(items.filter(({ cluster }) => cluster === entry.record.key)),
            notChecked: [],
            isLoading: false,
            expiresAtMs: clock.now() + olderItemsMs,
          });
    }
  }
}

function readKnownItems(
  call: RouteCaller,
  serverVersion: string | null | undefined,
  cluster: string | undefined,
): Promise<Attention> {
  return call(attentionRoutes.attention, {
    query: {
      ...(hasServerFeature(serverVersion, 'cachedAttention')
        ? { cached: 'true' }
        : { maxAgeSeconds: '3600' }),
      ...(cluster !== undefined && { cluster }),
    },
    timeoutMs: 30_000,
  });
}
