import * as z from 'zod';
import type { Disposable } from '../../base/lifecycle.ts';
import type { PageInput } from '../../contract/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ModelChange } from '../../domain/fleet/fleetModel.ts';
import { snapshotForPrediction } from '../../domain/prediction/modelSnapshot.ts';
import { notReportedState } from '../../domain/states/states.ts';
import { BasePage } from '../pages/basePage.ts';
import { lines, pageButton, section, text } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { parsePageParams } from '../pages/pageParams.ts';
import { pageText } from '../pages/pageText.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { failureReport } from './failureReport.ts';
import { maintenanceReport } from './maintenanceReport.ts';
import { predictionPageMessages } from './predictionPageMessages.ts';
import type { PredictionReport } from './predictionReport.ts';

/** How long changes are collected before the prediction is recalculated. */
const refreshDelayMs = 1_000;

/** The scenario that a prediction page shows: the failure of some nodes, or maintenance on one. */
export interface PredictionParams {
  readonly clusterId: string;
  readonly nodes: readonly string[];
  readonly mode: 'failure' | 'maintenance';
}

const paramsSchema = z.union([
  z.tuple([z.string(), z.array(z.string()), z.enum(['failure', 'maintenance'])]),
  z.tuple([z.string(), z.array(z.string())]),
]);

/** Returns the key that identifies the page for a scenario. */
export function predictionPageKey({ clusterId, nodes, mode }: PredictionParams): string {
  return JSON.stringify([clusterId, nodes, mode]);
}

/** Opens the What If or Maintenance page. It recalculates its prediction whenever the cluster changes. */
export function openPredictionPage(pageKey: string, services: PageServices): PageController | null {
  const params = parsePageParams(pageKey, paramsSchema);
  if (params === null) return null;
  const [clusterId, nodes, mode = 'failure'] = params;
  return new PredictionPage({ clusterId, nodes, mode }, services);
}

class PredictionPage extends BasePage implements PageController {
  #params: PredictionParams;
  readonly #services: PageServices;
  #timer: Disposable | null = null;

  constructor(params: PredictionParams, services: PageServices) {
    super();
    this.#params = params;
    this.#services = services;
    this.disposables.add(
      services.model.onDidChange((change) => {
        if (this.#isAffectedBy(change)) this.#scheduleRefresh();
      }),
    );
  }

  get about(): string {
    return predictionPageKey(this.#params);
  }

  build(): PageContent {
    const { clusterId, nodes, mode } = this.#params;
    const { model } = this.#services;
    const snapshot = snapshotForPrediction(model, clusterId);
    const entry = model.clusterEntry(clusterId);
    if (snapshot === null || entry === undefined) return unknownClusterContent(mode);
    const name = clusterDisplayName(model, entry);
    const report =
      mode === 'maintenance'
        ? maintenanceReport(snapshot, name, nodes[0] ?? '')
        : failureReport(snapshot, name, nodes);
    const freshness =
      model.context(clusterId)?.freshness ?? notReportedState(predictionPageMessages.ageNotReported());
    return predictionContent(this.#params, report, freshness);
  }

  handle({ name, value }: PageInput): void | Promise<void> {
    if (name === 'copy') return this.#services.copy(pageText(this.build()));
    if (name !== 'node') return;
    const { nodes, mode } = this.#params;
    const others = nodes.filter((node) => node !== value);
    const toggled = others.length < nodes.length ? others : [...nodes, value];
    this.#params = { ...this.#params, nodes: mode === 'maintenance' ? [value] : toggled };
    this.changed.fire();
  }

  override dispose(): void {
    this.#timer?.dispose();
    super.dispose();
  }

  #isAffectedBy({ changed, removed, contexts, connections }: ModelChange): boolean {
    const { clusterId } = this.#params;
    return (
      contexts.has(clusterId) ||
      connections.size > 0 ||
      // The cluster of a removed record can no longer be determined.
      removed.size > 0 ||
      [...changed].some((id) => this.#services.model.clusterIdOf(id) === clusterId)
    );
  }

  /** Throttles recalculation, because a large cluster changes constantly and each prediction is computed from scratch. */
  #scheduleRefresh(): void {
    this.#timer ??= this.#services.clock.setTimeout(() => {
      this.#timer = null;
      this.changed.fire();
    }, refreshDelayMs);
  }
}

const titles = {
  failure: predictionPageMessages.whatIfTitle(),
  maintenance: predictionPageMessages.maintenanceTitle(),
} as const;

function unknownClusterContent(mode: PredictionParams['mode']): PageContent {
  const verdict = predictionPageMessages.clusterNotConnected();
  return {
    tab: titles[mode],
    title: titles[mode],
    subtitle: '',
    state: [{ state: notReportedState(predictionPageMessages.clusterUnknown()) }],
    buttons: [],
    banners: [],
    summary: verdict,
    blocks: [{ id: 'verdict', ...text([{ strong: verdict }]) }],
  };
}

/** Lays out a prediction: the summary, then each guest's outcome, then the diagram. */
export function predictionContent(
  { nodes, mode }: Pick<PredictionParams, 'nodes' | 'mode'>,
  { subtitle, verdict, reasons, columns, outcomes, timeline, notes }: PredictionReport,
  freshness: StateView,
): PageContent {
  const list = (id: string, title: string, sentences: readonly string[], isNumbered = false) =>
    sentences.length === 0 ? [] : [section(id, title, lines(sentences, isNumbered))];
  return {
    tab: `${titles[mode]}: ${subtitle}`,
    title: titles[mode],
    subtitle,
    state: [{ state: freshness }],
    buttons: [pageButton('copy', predictionPageMessages.copyAsText())],
    banners: [],
    summary: verdict,
    blocks: [
      { id: 'verdict', ...text([{ strong: verdict }]) },
      ...list('reasons', predictionPageMessages.concerns(), reasons),
      {
        id: 'question',
        kind: 'choices',
        name: 'node',
        legend:
          mode === 'maintenance'
            ? predictionPageMessages.selectMaintenanceNode()
            : predictionPageMessages.selectFailedNodes(),
        form: mode === 'maintenance' ? 'one' : 'several',
        options: columns.map(({ node }) => ({ value: node, label: node, isSelected: nodes.includes(node) })),
      },
      ...list('notes', predictionPageMessages.notes(), notes),
      section(
        'fates',
        predictionPageMessages.affectedGuests(),
        outcomes.length === 0
          ? text(predictionPageMessages.noGuestsAffected())
          : {
              kind: 'list',
              caption: commonMessages.guests(),
              columns: [
                { title: commonMessages.guest() },
                { title: predictionPageMessages.from(), isTitleRequired: true },
                { title: predictionPageMessages.to(), isTitleRequired: true },
                { title: predictionPageMessages.outcome() },
                { title: commonMessages.reason() },
              ],
              rows: outcomes.map(({ label, from, to, state, reason }) => ({
                cells: [label, from, to, [{ state }], reason],
              })),
            },
      ),
      ...list('timeline', predictionPageMessages.timeline(), timeline, true),
      section('picture', predictionPageMessages.beforeAndAfter(), {
        kind: 'picture',
        caption: commonMessages.nodes(),
        columns: columns.map(({ node, isOffline, state, before, after, load }) => ({
          title: node,
          state,
          isGone: isOffline,
          before,
          after,
          note: load,
        })),
      }),
    ],
  };
}
