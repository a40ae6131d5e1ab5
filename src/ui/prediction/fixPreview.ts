import { deepEqual } from '../../base/deepEqual.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Consequence } from '../../contract/operate/consequences.ts';
import { type OperationStep, operationRoutes, toWireStep } from '../../contract/operate/operationRoutes.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import type { PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';

/** A preview reads the configuration of every guest that it adds to HA. */
const intervalMs = 60_000;

/** The fixes to try against the failure of some nodes. */
export interface FixQuery {
  readonly clusterId: string;
  readonly nodes: readonly string[];
  readonly steps: readonly OperationStep[];
}

/** Keeps the aggregator's preview of the fixes that What If could offer. */
export class FixPreview implements Disposable {
  readonly #poller: PagePoller<{ readonly query: FixQuery; readonly consequences: Consequence[] } | null>;
  readonly #runListener: Disposable | undefined;
  #query: FixQuery | null = null;

  constructor({ model, clock, onDidFinishRun }: PageServices, onChange: () => void) {
    const read = async () => {
      const query = this.#query;
      const entry = model.clusterEntry(query?.clusterId ?? '');
      if (query === null || query.steps.length === 0 || entry === undefined) return null;
      const { consequences } = await asFleetConnection(entry.connection).read(operationRoutes.preview, {
        body: {
          cluster: entry.record.key,
          steps: query.steps.map(toWireStep),
          failed_nodes: query.nodes.length === 0 ? undefined : [...query.nodes],
        },
        timeoutMs: intervalMs,
      });
      return { query, consequences };
    };
    this.#poller = new PagePoller({
      read,
      clock,
      intervalMs: () => intervalMs,
      onChange: () => {
        if (this.#query?.steps.length) onChange();
      },
    });
    this.#runListener = onDidFinishRun?.(() => this.#poller.refreshIfVisible());
  }

  /** Returns the consequences of these fixes, and requests them if the query is new. `null` while they are unknown. */
  consequencesOf(query: FixQuery): readonly Consequence[] | null {
    if (!deepEqual(query, this.#query)) {
      this.#query = query;
      this.#poller.refreshIfVisible();
    }
    const { value, error } = this.#poller;
    return error === null && value?.query === this.#query ? value.consequences : null;
  }

  setVisible(isVisible: boolean): void {
    this.#poller.setVisible(isVisible);
  }

  dispose(): void {
    this.#runListener?.dispose();
    this.#poller.dispose();
  }
}
