import * as z from 'zod';
import type { Disposable } from '../../base/lifecycle.ts';
import type { PageInput } from '../../contract/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ModelChange } from '../../domain/fleet/fleetModel.ts';
import { snapshotForPrediction } from '../../domain/prediction/pictureOf.ts';
import { notReportedState } from '../../domain/states/states.ts';
import { BasePage } from '../pages/basePage.ts';
import { lines, ownButton, section, text } from '../pages/blocks.ts';
import type { ConsolePage, PageContent, PageSurroundings } from '../pages/consolePage.ts';
import { pageText } from '../pages/pageText.ts';
import { parseQuestion } from '../pages/question.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { failureAnswer } from './failureAnswer.ts';
import type { PredictionReport } from './foresightAnswer.ts';
import { maintenanceAnswer } from './maintenanceAnswer.ts';
import { predictionPageMessages } from './predictionPageMessages.ts';

/** How long changes are collected before the prediction is recalculated. */
const renewMs = 1_000;

/** The scenario that a prediction page shows: the failure of some nodes, or maintenance on one. */
export interface PredictionParams {
  readonly clusterId: string;
  readonly nodes: readonly string[];
  readonly mode: 'failure' | 'maintenance';
}

const questionSchema = z.union([
  z.tuple([z.string(), z.array(z.string()), z.enum(['failure', 'maintenance'])]),
  z.tuple([z.string(), z.array(z.string())]),
]);

/** Returns the key that identifies the page for a scenario. */
export function predictionPageKey({ clusterId, nodes, mode }: PredictionParams): string {
  return JSON.stringify([clusterId, nodes, mode]);
}

/** Opens the What If or Maintenance page. It recalculates its prediction whenever the cluster changes. */
export function openPredictionPage(about: string, surroundings: PageSurroundings): ConsolePage | null {
  const question = parseQuestion(about, questionSchema);
  if (question === null) return null;
  const [clusterId, nodes, mode = 'failure'] = question;
  return new PredictionPage({ clusterId, nodes, mode }, surroundings);
}

class PredictionPage extends BasePage implements ConsolePage {
  #question: PredictionParams;
  readonly #surroundings: PageSurroundings;
  #due: Disposable | null = null;

  constructor(question: PredictionParams, surroundings: PageSurroundings) {
    super();
    this.#question = question;
    this.#surroundings = surroundings;
    this.owned.add(
      surroundings.model.onDidChange((change) => {
        if (this.#concerns(change)) this.#renewSoon();
      }),
    );
  }

  get about(): string {
    return predictionPageKey(this.#question);
  }

  build(): PageContent {
    const { clusterId, nodes, mode } = this.#question;
    const { model } = this.#surroundings;
    const snapshot = snapshotForPrediction(model, clusterId);
    const entry = model.clusterEntry(clusterId);
    if (snapshot === null || entry === undefined) return unknownCluster(mode);
    const name = clusterDisplayName(model, entry);
    const answer =
      mode === 'maintenance'
        ? maintenanceAnswer(snapshot, name, nodes[0] ?? '')
        : failureAnswer(snapshot, name, nodes);
    const freshness =
      model.context(clusterId)?.freshness ?? notReportedState(predictionPageMessages.ageNotReported());
    return predictionContent(this.#question, answer, freshness);
  }

  handle({ name, value }: PageInput): void | Promise<void> {
    if (name === 'copy') return this.#surroundings.copy(pageText(this.build()));
    if (name !== 'node') return;
    const { nodes, mode } = this.#question;
    const others = nodes.filter((node) => node !== value);
    const chosen = others.length < nodes.length ? others : [...nodes, value];
    this.#question = { ...this.#question, nodes: mode === 'maintenance' ? [value] : chosen };
    this.changed.fire();
  }

  override dispose(): void {
    this.#due?.dispose();
    super.dispose();
  }

  #concerns({ changed, removed, contexts, connections }: ModelChange): boolean {
    const { clusterId } = this.#question;
    return (
      contexts.has(clusterId) ||
      connections.size > 0 ||
      // The cluster of a removed record can no longer be determined.
      removed.size > 0 ||
      [...changed].some((id) => this.#surroundings.model.clusterIdOf(id) === clusterId)
    );
  }

  /** Throttles recalculation, because a large cluster changes constantly and each prediction is computed from scratch. */
  #renewSoon(): void {
    this.#due ??= this.#surroundings.clock.setTimeout(() => {
      this.#due = null;
      this.changed.fire();
    }, renewMs);
  }
}

const titles = {
  failure: predictionPageMessages.whatIfTitle(),
  maintenance: predictionPageMessages.maintenanceTitle(),
} as const;

function unknownCluster(mode: PredictionParams['mode']): PageContent {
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
    buttons: [ownButton('copy', predictionPageMessages.copyAsText())],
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
              rows: outcomes.map(({ label, from, to, state, why }) => ({
                cells: [label, from, to, [{ state }], why],
              })),
            },
      ),
      ...list('timeline', predictionPageMessages.timeline(), timeline, true),
      section('picture', predictionPageMessages.beforeAndAfter(), {
        kind: 'picture',
        caption: commonMessages.nodes(),
        columns: columns.map(({ node, isOffline: isLost, state, before, after, load }) => ({
          title: node,
          state,
          isGone: isLost,
          before,
          after,
          note: load,
        })),
      }),
    ],
  };
}
