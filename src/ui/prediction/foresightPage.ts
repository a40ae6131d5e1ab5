import * as z from 'zod';
import type { Disposable } from '../../base/lifecycle.ts';
import type { PageInput } from '../../contract/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ModelChange } from '../../domain/fleet/fleetModel.ts';
import { pictureNow } from '../../domain/prediction/pictureOf.ts';
import { notReportedState } from '../../domain/states/states.ts';
import { BasePage } from '../pages/basePage.ts';
import { lines, ownButton, section, text } from '../pages/blocks.ts';
import type { ConsolePage, PageContent, PageSurroundings } from '../pages/consolePage.ts';
import { pageText } from '../pages/pageText.ts';
import { parseQuestion } from '../pages/question.ts';
import { failureAnswer } from './failureAnswer.ts';
import type { ForesightAnswer } from './foresightAnswer.ts';
import { maintenanceAnswer } from './maintenanceAnswer.ts';

/** How long news are gathered before a page is answered anew, milliseconds. */
const renewMs = 1_000;

/** What the loss of nodes of a cluster means, or what taking one out of service does. */
export interface ForesightQuestion {
  readonly clusterId: string;
  readonly nodes: readonly string[];
  readonly mode: 'failure' | 'maintenance';
}

const questionSchema = z.union([
  z.tuple([z.string(), z.array(z.string()), z.enum(['failure', 'maintenance'])]),
  z.tuple([z.string(), z.array(z.string())]),
]);

/** What a page with this question is about, as text. */
export function aboutForesight({ clusterId, nodes, mode }: ForesightQuestion): string {
  return JSON.stringify([clusterId, nodes, mode]);
}

/** Opens the page that answers such a question, anew whenever the cluster reads differently. */
export function openForesightPage(about: string, surroundings: PageSurroundings): ConsolePage | null {
  const question = parseQuestion(about, questionSchema);
  if (question === null) return null;
  const [clusterId, nodes, mode = 'failure'] = question;
  return new ForesightPage({ clusterId, nodes, mode }, surroundings);
}

class ForesightPage extends BasePage implements ConsolePage {
  #question: ForesightQuestion;
  readonly #surroundings: PageSurroundings;
  #due: Disposable | null = null;

  constructor(question: ForesightQuestion, surroundings: PageSurroundings) {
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
    return aboutForesight(this.#question);
  }

  build(): PageContent {
    const { clusterId, nodes, mode } = this.#question;
    const { model } = this.#surroundings;
    const picture = pictureNow(model, clusterId);
    const entry = model.clusterEntry(clusterId);
    if (picture === null || entry === undefined) return unknownCluster(mode);
    const name = clusterDisplayName(model, entry);
    const answer =
      mode === 'maintenance'
        ? maintenanceAnswer(picture, name, nodes[0] ?? '')
        : failureAnswer(picture, name, nodes);
    const freshness =
      model.context(clusterId)?.freshness ?? notReportedState('The age of this data was not reported.');
    return foresightContent(this.#question, answer, freshness);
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
      // What is gone no longer says which cluster it was of.
      removed.size > 0 ||
      [...changed].some((id) => this.#surroundings.model.clusterIdOf(id) === clusterId)
    );
  }

  /** A large cluster reports something new all the time; each answer is worked out anew, so they keep a distance. */
  #renewSoon(): void {
    this.#due ??= this.#surroundings.clock.setTimeout(() => {
      this.#due = null;
      this.changed.fire();
    }, renewMs);
  }
}

const titles = { failure: 'What if', maintenance: 'Maintenance' } as const;

function unknownCluster(mode: ForesightQuestion['mode']): PageContent {
  const verdict = 'This cluster is not connected, so nothing can be predicted.';
  return {
    tab: titles[mode],
    title: titles[mode],
    subtitle: '',
    state: [{ state: notReportedState('This cluster is not known now.') }],
    buttons: [],
    banners: [],
    summary: verdict,
    blocks: [{ id: 'verdict', ...text([{ strong: verdict }]) }],
  };
}

/** The answer first, then every guest with its reason, last the picture. */
export function foresightContent(
  { nodes, mode }: Pick<ForesightQuestion, 'nodes' | 'mode'>,
  { subtitle, verdict, reasons, columns, fates, timeline, notes }: ForesightAnswer,
  freshness: StateView,
): PageContent {
  const list = (id: string, title: string, sentences: readonly string[], isNumbered = false) =>
    sentences.length === 0 ? [] : [section(id, title, lines(sentences, isNumbered))];
  return {
    tab: `${titles[mode]} ${subtitle}`,
    title: titles[mode],
    subtitle,
    state: [{ state: freshness }],
    buttons: [ownButton('copy', 'Copy as Text')],
    banners: [],
    summary: verdict,
    blocks: [
      { id: 'verdict', ...text([{ strong: verdict }]) },
      ...list('reasons', 'Concerns', reasons),
      {
        id: 'question',
        kind: 'choices',
        name: 'node',
        legend: mode === 'maintenance' ? 'Node to take out of service' : 'Nodes that fail',
        form: mode === 'maintenance' ? 'one' : 'several',
        options: columns.map(({ node }) => ({ value: node, label: node, isChosen: nodes.includes(node) })),
      },
      ...list('notes', 'Unknowns and warnings', notes),
      section(
        'fates',
        'What changes',
        fates.length === 0
          ? text('Nothing that runs is affected.')
          : {
              kind: 'list',
              caption: 'Guests',
              columns: [
                { title: 'Guest' },
                { title: 'From', isNeeded: true },
                { title: 'To', isNeeded: true },
                { title: 'What' },
                { title: 'Why' },
              ],
              rows: fates.map(({ label, from, to, state, why }) => ({
                cells: [label, from, to, [{ state }], why],
              })),
            },
      ),
      ...list('timeline', 'Timeline', timeline, true),
      section('picture', 'Before and after', {
        kind: 'picture',
        caption: 'Nodes',
        columns: columns.map(({ node, isLost, state, before, after, load }) => ({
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
