import type { Disposable } from '../../base/lifecycle.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { guestTitle } from '../../contract/guestName.ts';
import type { NetBoxReport } from '../../contract/netbox/netboxReport.ts';
import type { Line, ListRow, PageBlock, PageInput, Span } from '../../contract/pages/page.ts';
import type { PageAction } from '../../contract/pages/pageElements.ts';
import { notReportedState } from '../../domain/states/states.ts';
import { BasePage } from '../pages/basePage.ts';
import { lines, pageButton, section, text } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { hasWebInterface } from '../proxmoxUrl.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { type ClusterDrift, type DriftEntry, driftByCluster, driftCount } from './clusterDrift.ts';
import type { NetBoxPoller } from './netboxPoller.ts';
import { clusterDriftState, hostOf, netboxStatus } from './netboxRows.ts';
import { recordIdForSubject } from './netboxSubjects.ts';
import { netboxFactMessages, netboxViewMessages } from './netboxViewMessages.ts';
import { adoptionText, deletionText } from './previewText.ts';
import { subjectLabel } from './subjectLabel.ts';

type NetBoxPageServices = PageServices & { readonly openExternal: (url: string) => Promise<void> };

/** The page that lists the differences between Proxmox and NetBox. */

/** Maximum number of rows per cluster. A full update also includes the rows that are not shown. */
const maxRows = 500;
/** Maximum number of differences shown per object. */
const maxDifferences = 12;

/** Opens the NetBox page for the connection with the given ID. Returns `null` if the ID is invalid. */
export function openNetBoxPage(
  pageKey: string,
  services: NetBoxPageServices,
  poller: NetBoxPoller,
): PageController | null {
  return /^[a-z0-9-]{1,40}$/.test(pageKey) ? new NetBoxPage(pageKey, services, poller) : null;
}

class NetBoxPage extends BasePage implements PageController {
  readonly pageKey: string;
  readonly #services: NetBoxPageServices;
  readonly #poller: NetBoxPoller;
  #watch: Disposable | null = null;
  /** The subjects selected for a partial update. */
  #selected: readonly string[] = [];

  constructor(pageKey: string, services: NetBoxPageServices, poller: NetBoxPoller) {
    super();
    this.pageKey = pageKey;
    this.#services = services;
    this.#poller = poller;
    this.disposables.add(poller.onDidChange(() => this.changed.fire()));
  }

  build(): PageContent {
    const snapshot = this.#poller.snapshot(this.pageKey);
    if (snapshot === undefined) return notConfiguredContent;
    const { driftReport, connectionName, state } = snapshot;
    const clusters =
      driftReport === null
        ? []
        : driftByCluster(
            driftReport,
            this.#services.model.clustersOf(this.pageKey).map(({ record }) => record.key),
          );
    const driftedSubjects = new Set(clusters.flatMap(({ entries }) => entries.map(({ subject }) => subject)));
    this.#selected = this.#selected.filter((subject) => driftedSubjects.has(subject));
    const status = netboxStatus(snapshot);
    const count = clusters.reduce((sum, drift) => sum + driftCount(drift), 0);
    const busyReason = state.running === null ? null : netboxViewMessages.updateInProgress();
    const hasSelection = this.#selected.length > 0;
    return {
      tab: 'NetBox',
      title: 'NetBox',
      subtitle: netboxViewMessages.syncedBy({
        host: hostOf(snapshot),
        connection: plainText(connectionName, 60),
      }),
      state: [{ state: status }],
      buttons: [
        {
          ...pageButton(
            'update',
            hasSelection
              ? netboxViewMessages.updateSelected({ count: this.#selected.length })
              : netboxViewMessages.update(),
            busyReason ?? (driftedSubjects.size === 0 ? netboxViewMessages.noDifferences() : null),
          ),
          isPrimary: true,
        },
        pageButton(
          'compare',
          netboxViewMessages.compareAgain(),
          snapshot.isComparing ? netboxViewMessages.comparingExplanation() : null,
        ),
      ],
      banners: [],
      summary: netboxViewMessages.summary({ state: status.label, count }),
      blocks: [
        ...(snapshot.failure === null
          ? []
          : [section('failure', netboxViewMessages.unavailable(), text(snapshot.failure))]),
        ...clusters.map((drift) => this.#clusterBlock(drift)),
        ...(driftReport === null ? [] : otherBlocks(driftReport)),
      ],
    };
  }

  async handle({ name, value }: PageInput): Promise<void> {
    const { run } = this.#services;
    const target = (subjects: readonly string[]) => ({ connectionId: this.pageKey, subjects });
    switch (name) {
      case 'choose':
        this.#selected = this.#selected.includes(value)
          ? this.#selected.filter((subject) => subject !== value)
          : [...this.#selected, value];
        this.changed.fire();
        return;
      case 'update':
        return run('proxbox.netbox.update', target(value === '' ? this.#selected : [value]));
      case 'adopt':
        return run('proxbox.netbox.adopt', target(value === '' ? [] : [value]));
      case 'compare':
      case 'sweep':
        return run(`proxbox.netbox.${name}`, target([]));
      case 'open':
        // Open only URLs that the server itself reported as NetBox pages.
        if (this.#isReportedUrl(value)) return this.#services.openExternal(value);
    }
  }

  setVisible(isVisible: boolean): void {
    this.#watch?.dispose();
    this.#watch = isVisible ? this.#poller.watch() : null;
  }

  override dispose(): void {
    this.#watch?.dispose();
    super.dispose();
  }

  #isReportedUrl(url: string): boolean {
    const {
      changes = [],
      possibleMatches = [],
      orphans = [],
    } = this.#poller.snapshot(this.pageKey)?.driftReport ?? {};
    return (
      /^https?:/i.test(url) &&
      [...changes, ...possibleMatches, ...orphans].some((object) => object.url === url)
    );
  }

  #clusterBlock(drift: ClusterDrift): PageBlock {
    const { cluster, entries, possibleMatches, orphans, skipReason } = drift;
    const name = this.#label(`cluster:${cluster}`);
    const title = `${name}: ${clusterDriftState(drift).label}`;
    const omitted = entries.length - maxRows;
    return section(
      `cluster ${cluster}`,
      title,
      skipReason === null
        ? null
        : text(netboxViewMessages.clusterSkipped({ reason: plainText(skipReason, 400) })),
      entries.length === 0
        ? null
        : {
            kind: 'list',
            caption: netboxViewMessages.differencesCaption({ cluster: name }),
            columns: [
              { title: netboxViewMessages.objectColumn() },
              { title: netboxViewMessages.differenceColumn() },
              { title: '' },
            ],
            rows: entries.slice(0, maxRows).map((entry) => this.#entryRow(entry)),
          },
      omitted > 0 ? text(netboxViewMessages.omittedRows({ count: omitted })) : null,
      possibleMatches.length === 0
        ? null
        : {
            kind: 'list',
            caption: netboxViewMessages.matchesCaption({ cluster: name }),
            columns: [
              { title: netboxViewMessages.existingObjectColumn() },
              { title: netboxViewMessages.possibleMatchColumn() },
              { title: '' },
            ],
            rows: possibleMatches.map((possibleMatch) => {
              const { object, name: key, subject, url, origin, blockedCount } = possibleMatch;
              const label = plainText(object, 80);
              return {
                cells: [
                  label,
                  joinSentences(
                    netboxViewMessages.matchExplanation({
                      origin: plainText(origin, 300),
                      name: plainText(key, 80),
                    }),
                    blockedCount === 0 ? null : netboxViewMessages.dependentObjects({ count: blockedCount }),
                    adoptionText(possibleMatch),
                  ).trim(),
                  withSeparators([
                    ...netboxLink(url, label),
                    inputLink(netboxViewMessages.adopt(), label, 'adopt', subject),
                  ]),
                ],
              };
            }),
          },
      orphans.length === 0
        ? null
        : {
            kind: 'list',
            caption: netboxViewMessages.orphansCaption({ cluster: name }),
            columns: [
              { title: netboxViewMessages.deletedInProxmox() },
              { title: netboxFactMessages.inNetBox() },
              { title: '' },
            ],
            rows: orphans.map((guest) => ({
              cells: [
                guestTitle({ vmid: guest.vmid, name: guest.object }),
                guest.isMarked
                  ? `${netboxViewMessages.markedAsOrphaned()} ${deletionText(guest)}`
                  : plainText(guest.status, 40),
                netboxLink(guest.url, plainText(guest.object, 80)),
              ],
            })),
          },
    );
  }

  #entryRow({ subject, differences, isNew, url }: DriftEntry): ListRow {
    const label = this.#label(subject);
    const isSelected = this.#selected.includes(subject);
    const id = recordIdForSubject(this.pageKey, subject);
    const omittedCount = differences.length - maxDifferences;
    const list = differences.slice(0, maxDifferences).join(' · ');
    return {
      tone: isNew ? 'neutral' : 'warn',
      cells: [
        isSelected ? [{ strong: label }, ` ${netboxViewMessages.selected()}`] : label,
        omittedCount > 0 ? commonMessages.listAndMore({ list, count: omittedCount }) : list,
        withSeparators([
          inputLink(
            isSelected ? netboxViewMessages.deselect() : netboxViewMessages.select(),
            label,
            'choose',
            subject,
          ),
          ...(id === null ||
          this.#services.model.record(id) === undefined ||
          !hasWebInterface(this.#services.model, id)
            ? []
            : [link('Proxmox', label, { kind: 'openInProxmox', id })]),
          ...netboxLink(url, label),
        ]),
      ],
    };
  }

  #label(subject: string): string {
    return subjectLabel(this.#services.model, this.pageKey, subject);
  }
}

/** Returns the sections for orphans, failures, shared objects and notes. */
function otherBlocks({ failed, orphans, notes, changes }: NetBoxReport): PageBlock[] {
  const shared = changes.filter(({ subject }) => subject === null);
  const list = (id: string, title: string, items: readonly Line[]): PageBlock[] =>
    items.length === 0 ? [] : [section(id, title, lines(items.slice(0, maxRows)))];
  return [
    ...(orphans.length === 0
      ? []
      : [
          section(
            'orphans',
            netboxViewMessages.orphansTitle(),
            text(netboxViewMessages.orphansExplanation()),
            {
              kind: 'buttons',
              buttons: [pageButton('sweep', netboxViewMessages.cleanUpOrphans())],
            },
          ),
        ]),
    ...list(
      'failed',
      netboxViewMessages.failedTitle(),
      failed.map(({ object, reason }) => `${plainText(object, 120)}: ${plainText(reason, 400)}`),
    ),
    ...list(
      'shared',
      netboxViewMessages.sharedTitle(),
      shared.map(({ kind, object }) => `${kind} ${plainText(object, 120)}`),
    ),
    ...list(
      'notes',
      netboxViewMessages.notesTitle(),
      notes.map((note) => plainText(note, 400)),
    ),
  ];
}

function link(label: string, accessibleLabel: string, action: PageAction): Span {
  return { link: label, accessibleLabel, action };
}

function withSeparators(parts: readonly Span[]): Span[] {
  return parts.flatMap((label, index) => (index === 0 ? [label] : [' · ', label]));
}

function inputLink(label: string, accessibleLabel: string, name: string, value: string): Span {
  return link(label, accessibleLabel, { kind: 'input', name, value });
}

/** Links to a NetBox object by its URL, which also works for objects that have no record in the fleet. */
function netboxLink(url: string | null, accessibleLabel: string): Span[] {
  return url === null ? [] : [inputLink('NetBox', accessibleLabel, 'open', url)];
}

const notConfiguredContent: PageContent = {
  tab: 'NetBox',
  title: 'NetBox',
  subtitle: '',
  state: [{ state: notReportedState(netboxViewMessages.notConfigured()) }],
  buttons: [],
  banners: [],
  summary: netboxViewMessages.notConfigured(),
  blocks: [],
};
