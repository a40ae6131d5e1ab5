import { plural } from '../../base/format.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { plainText } from '../../base/text.ts';
import type { NetBoxReport } from '../../contract/netboxReport.ts';
import type { Line, ListRow, PageBlock, PageInput, Word } from '../../contract/page.ts';
import type { PageAction } from '../../contract/panels.ts';
import { notReportedState } from '../../domain/states/states.ts';
import { BasePage } from '../pages/basePage.ts';
import { lines, ownButton, section, text } from '../pages/blocks.ts';
import type { ConsolePage, PageContent, PageSurroundings } from '../pages/consolePage.ts';
import { hasInterface } from '../proxmoxUrl.ts';
import { type ClusterDrift, type DriftEntry, driftByCluster, driftCount } from './clusterDrift.ts';
import type { NetBoxPoller } from './netboxPoller.ts';
import { hostOf, netboxStatus } from './netboxRows.ts';
import { recordOfSubject } from './netboxSubjects.ts';
import { adoptionText, deletionText } from './previewText.ts';
import { subjectLabel } from './subjectLabel.ts';

/** Most rows of one cluster; an update of all writes the others as well. */
const shownRows = 500;
/** Most words about one object. */
const shownWords = 12;

/** Opens the page of what differs between Proxmox and a NetBox; `about` is the connection whose server keeps it. */
export function openNetBoxPage(
  about: string,
  surroundings: PageSurroundings,
  desk: NetBoxPoller,
): ConsolePage | null {
  return /^[a-z0-9-]{1,40}$/.test(about) ? new NetBoxPage(about, surroundings, desk) : null;
}

class NetBoxPage extends BasePage implements ConsolePage {
  readonly about: string;
  readonly #surroundings: PageSurroundings;
  readonly #desk: NetBoxPoller;
  #watch: Disposable | null = null;
  /** Objects that are to be written alone. */
  #chosen: readonly string[] = [];

  constructor(about: string, surroundings: PageSurroundings, desk: NetBoxPoller) {
    super();
    this.about = about;
    this.#surroundings = surroundings;
    this.#desk = desk;
    this.owned.add(desk.onDidChange(() => this.changed.fire()));
  }

  build(): PageContent {
    const picture = this.#desk.picture(this.about);
    if (picture === undefined) return nothingKept;
    const { difference, connectionName, state } = picture;
    const clusters =
      difference === null
        ? []
        : driftByCluster(
            difference,
            this.#surroundings.model.clustersOf(this.about).map(({ record }) => record.key),
          );
    const known = new Set(clusters.flatMap(({ entries }) => entries.map(({ subject }) => subject)));
    this.#chosen = this.#chosen.filter((subject) => known.has(subject));
    const status = netboxStatus(picture);
    const count = clusters.reduce((sum, drift) => sum + driftCount(drift), 0);
    const busy = state.running === null ? null : 'An update is under way.';
    const isSelection = this.#chosen.length > 0;
    return {
      tab: 'NetBox',
      title: 'NetBox',
      subtitle: `${hostOf(picture)}, kept by ${plainText(connectionName, 60)}`,
      state: [{ state: status }],
      buttons: [
        {
          ...ownButton(
            'update',
            isSelection ? `Update ${this.#chosen.length} Selected…` : 'Update NetBox…',
            busy ?? (known.size === 0 ? 'Nothing differs.' : null),
          ),
          isMain: true,
        },
        ownButton('compare', 'Compare Again', picture.isComparing ? 'Comparing.' : null),
      ],
      banners: [],
      summary: `${status.label}. ${count} to look at.`,
      blocks: [
        ...(picture.failure === null ? [] : [section('failure', 'Not readable', text(picture.failure))]),
        ...clusters.map((drift) => this.#clusterBlock(drift)),
        ...(difference === null ? [] : otherBlocks(difference)),
      ],
    };
  }

  async handle({ name, value }: PageInput): Promise<void> {
    const { run } = this.#surroundings;
    const target = (subjects: readonly string[]) => ({ connectionId: this.about, subjects });
    switch (name) {
      case 'choose':
        this.#chosen = this.#chosen.includes(value)
          ? this.#chosen.filter((subject) => subject !== value)
          : [...this.#chosen, value];
        this.changed.fire();
        return;
      case 'update':
        return run('proxbox.netbox.update', target(value === '' ? this.#chosen : [value]));
      case 'adopt':
        return run('proxbox.netbox.adopt', target(value === '' ? [] : [value]));
      case 'compare':
      case 'sweep':
        return run(`proxbox.netbox.${name}`, target([]));
      case 'open':
        // Only what our server itself named as a page of its NetBox.
        if (this.#isKnown(value)) return run('vscode.open', value);
    }
  }

  setVisible(isVisible: boolean): void {
    this.#watch?.dispose();
    this.#watch = isVisible ? this.#desk.watch() : null;
  }

  override dispose(): void {
    this.#watch?.dispose();
    super.dispose();
  }

  #isKnown(url: string): boolean {
    const { changes = [], questions = [], gone = [] } = this.#desk.picture(this.about)?.difference ?? {};
    return /^https?:/i.test(url) && [...changes, ...questions, ...gone].some((object) => object.url === url);
  }

  #clusterBlock(drift: ClusterDrift): PageBlock {
    const { cluster, entries, questions, gone, failed, unread } = drift;
    const name = this.#label(`cluster:${cluster}`);
    const count = driftCount(drift);
    const found =
      count > 0 ? `${count} to look at` : failed > 0 ? `${failed} cannot be written` : 'as in Proxmox';
    const title = `${name}: ${unread === null ? found : 'not compared'}`;
    const left = entries.length - shownRows;
    return section(
      `cluster ${cluster}`,
      title,
      unread === null ? null : text(`It was left out: ${plainText(unread, 400)}`),
      entries.length === 0
        ? null
        : {
            kind: 'list',
            caption: `What differs in ${name}`,
            columns: [{ title: 'Object' }, { title: 'Difference' }, { title: '' }],
            rows: entries.slice(0, shownRows).map((entry) => this.#entryRow(entry)),
          },
      left > 0 ? text(`${left} more; an update of all writes them as well.`) : null,
      questions.length === 0
        ? null
        : {
            kind: 'list',
            caption: `Objects in NetBox that may be those of ${name}`,
            columns: [{ title: 'In NetBox already' }, { title: 'Question' }, { title: '' }],
            rows: questions.map((question) => {
              const { object, name: key, subject, url, origin, waiting } = question;
              const label = plainText(object, 80);
              return {
                cells: [
                  label,
                  `Is it ${plainText(key, 80)}? It is ${plainText(origin, 300)}. Nothing is written of it until you say so${waiting === 0 ? '' : `; ${plural(waiting, 'part')} wait for that`}. ${adoptionText(question)}`.trim(),
                  spaced([...netboxLink(url, label), input('It Is the Same…', label, 'adopt', subject)]),
                ],
              };
            }),
          },
      gone.length === 0
        ? null
        : {
            kind: 'list',
            caption: `Guests that are gone from ${name}`,
            columns: [{ title: 'Gone from Proxmox' }, { title: 'In NetBox' }, { title: '' }],
            rows: gone.map((guest) => ({
              cells: [
                `${guest.vmid} ${plainText(guest.object, 80)}`,
                guest.isMarked ? `Marked as gone. ${deletionText(guest)}` : plainText(guest.status, 40),
                netboxLink(guest.url, plainText(guest.object, 80)),
              ],
            })),
          },
    );
  }

  #entryRow({ subject, words, isNew, url }: DriftEntry): ListRow {
    const label = this.#label(subject);
    const isChosen = this.#chosen.includes(subject);
    const id = recordOfSubject(this.about, subject);
    const more = words.length - shownWords;
    const reported = [...words.slice(0, shownWords), ...(more > 0 ? [`${more} more`] : [])].join(' · ');
    return {
      tone: isNew ? 'calm' : 'warn',
      cells: [
        isChosen ? [{ strong: label }, ' selected'] : label,
        reported,
        spaced([
          input(isChosen ? 'Deselect' : 'Select', label, 'choose', subject),
          ...(id === null ||
          this.#surroundings.model.record(id) === undefined ||
          !hasInterface(this.#surroundings.model, id)
            ? []
            : [link('Proxmox', label, { kind: 'openInProxmox', id })]),
          ...netboxLink(url, label),
        ]),
      ],
    };
  }

  #label(subject: string): string {
    return subjectLabel(this.#surroundings.model, this.about, subject);
  }
}

/** What cannot be written, what people should know, and what to do about guests that are gone. */
function otherBlocks({ failed, gone, remarks, changes }: NetBoxReport): PageBlock[] {
  const shared = changes.filter(({ subject }) => subject === null);
  const list = (id: string, title: string, reported: readonly Line[]): PageBlock[] =>
    reported.length === 0 ? [] : [section(id, title, lines(reported.slice(0, shownRows)))];
  return [
    ...(gone.length === 0
      ? []
      : [
          section(
            'gone',
            'Guests that are gone',
            text('An update leaves their virtual machines as they are.'),
            { kind: 'buttons', buttons: [ownButton('sweep', 'Clean Up Guests That Are Gone…')] },
          ),
        ]),
    ...list(
      'failed',
      'Cannot be written',
      failed.map(({ object, why }) => `${plainText(object, 120)}: ${plainText(why, 400)}`),
    ),
    ...list(
      'shared',
      'Made for all clusters, when something needs them',
      shared.map(({ kind, object }) => `${kind} ${plainText(object, 120)}`),
    ),
    ...list(
      'remarks',
      'Good to know',
      remarks.map((remark) => plainText(remark, 400)),
    ),
  ];
}

function link(word: string, about: string, action: PageAction): Word {
  return { link: word, about, action };
}

/** Links beside each other. */
function spaced(words: readonly Word[]): Word[] {
  return words.flatMap((word, index) => (index === 0 ? [word] : [' · ', word]));
}

function input(word: string, about: string, name: string, value: string): Word {
  return link(word, about, { kind: 'input', name, value });
}

/** Leads to an object in NetBox that is no cluster, node or guest of ours yet. */
function netboxLink(url: string | null, about: string): Word[] {
  return url === null ? [] : [input('NetBox', about, 'open', url)];
}

const nothingKept: PageContent = {
  tab: 'NetBox',
  title: 'NetBox',
  subtitle: '',
  state: [{ state: notReportedState('No server of this connection keeps a NetBox now.') }],
  buttons: [],
  banners: [],
  summary: 'No NetBox is known here now.',
  blocks: [],
};
