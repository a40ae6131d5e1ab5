import { clockText } from '../../base/clockText.ts';
import { plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateView } from '../../domain/states/states.ts';
import { type ListRow, wordRow } from '../changes/listRow.ts';
import { type ClusterDrift, driftByCluster, driftCount } from './clusterDrift.ts';
import type { NetBoxPicture } from './netboxPoller.ts';

/** What a row of the view hands to commands: a server, and what of it is meant. */
export interface NetBoxTarget {
  readonly connectionId: string;
  /** `vm:prod/105`, `cluster:prod` …; empty for everything. */
  readonly subjects: readonly string[];
}

export interface NetBoxWords {
  /** What people call a cluster, node or guest that a report names. */
  readonly labelOf: (connectionId: string, subject: string) => string;
  /** Keys of the clusters of a connection. */
  readonly clustersOf: (connectionId: string) => readonly string[];
}

/** Most rows below a cluster; the page has all of them. */
const shownRows = 200;

/** Rows of the NetBox view: for each server that keeps one its clusters, and below them what differs. */
export function netboxRows(pictures: readonly NetBoxPicture[], words: NetBoxWords): ListRow[] {
  return pictures.map((picture) => serverRow(picture, words));
}

/**
 * What a row stands for, by its id. Without a subject it is everything of its server; that of a guest that is gone is none that an
 * update knows.
 */
export function targetOfRow(
  id: string,
): { readonly connectionId: string; readonly subject: string | undefined } | null {
  const [, connectionId, subject] =
    /^netbox\/([a-z0-9-]+)(?:\/(?:question\/)?((?:vm|device|cluster):.*|gone\/\d+))?$/s.exec(id) ?? [];
  return connectionId === undefined ? null : { connectionId, subject };
}

/** Host of a NetBox, with its port where it has one. */
export function hostOf({ state }: NetBoxPicture): string {
  return plainText(state.url.replace(/^https?:\/\//i, '').replace(/\/.*$/s, ''), 80);
}

function serverRow(picture: NetBoxPicture, words: NetBoxWords): ListRow {
  const { connectionId, connectionName, difference } = picture;
  const status = netboxStatus(picture);
  const host = hostOf(picture);
  const clusters = difference === null ? [] : driftByCluster(difference, words.clustersOf(connectionId));
  return {
    id: `netbox/${connectionId}`,
    label: host,
    description: [status.label, plainText(connectionName, 60)].join(' · '),
    state: status,
    accessibleLabel: `NetBox ${host}, kept by ${plainText(connectionName, 60)}, ${status.label}`,
    tooltip: `${status.explanation}${status.nextStep === null ? '' : ` ${status.nextStep}`}`,
    contextValue: 'netbox+server',
    children: clusters.map((drift) => clusterRow(picture, drift, words)),
    isOpen: true,
    open: openPage(connectionId),
  };
}

/** How a NetBox stands, worst first: not readable, at work, not compared, different, as it should be. */
export function netboxStatus(picture: NetBoxPicture): StateView {
  const { state, difference, comparedAtMs, isComparing, failure } = picture;
  if (failure !== null)
    return stateView('not readable', 'unknown', 'warning', failure, 'Fix that, then compare again.');
  if (state.running !== null) {
    const { done, of } = state.running;
    const far = of === null ? '' : ` ${done} of ${of}`;
    return stateView(`updating${far}`, 'busy', 'sync', 'An update writes what differs to NetBox.');
  }
  if (isComparing) return stateView('comparing', 'busy', 'sync', 'Proxmox and NetBox are read and compared.');
  if (difference === null || comparedAtMs === null)
    return stateView('not compared', 'unknown', 'question', 'Nobody has compared Proxmox with NetBox yet.');
  const count = driftByCluster(difference, []).reduce((sum, drift) => sum + driftCount(drift), 0);
  const at = clockText(comparedAtMs);
  const when = `Compared at ${at}.`;
  if (state.lastError !== null)
    return stateView('update failed', 'warn', 'warning', `${plainText(state.lastError, 400)} ${when}`);
  if (count > 0)
    return stateView(
      `${count} ${count === 1 ? 'differs' : 'differ'}`,
      'warn',
      'diff',
      `${plural(count, 'object')} in NetBox ${count === 1 ? 'is' : 'are'} not as in Proxmox. ${when}`,
      'Look at the difference, then update NetBox.',
    );
  if (difference.unreadClusters.length > 0)
    return stateView(
      `${plural(difference.unreadClusters.length, 'cluster')} not compared`,
      'unknown',
      'question',
      `The others are as in Proxmox. ${when}`,
    );
  if (difference.failed.length > 0)
    return stateView(
      `${difference.failed.length} cannot be written`,
      'warn',
      'warning',
      `${plainText(difference.failed[0]?.why ?? '', 300)} ${when}`,
      'The page of the difference names each.',
    );
  return stateView(`as in Proxmox at ${at}`, 'ok', 'pass', when);
}

function clusterRow({ connectionId }: NetBoxPicture, drift: ClusterDrift, words: NetBoxWords): ListRow {
  const { cluster, entries, questions, gone, failed, unread } = drift;
  const count = driftCount(drift);
  const name = plainText(words.labelOf(connectionId, `cluster:${cluster}`), 60);
  const state =
    unread !== null
      ? stateView('not compared', 'unknown', 'question', `It was left out: ${plainText(unread, 300)}`)
      : count > 0
        ? stateView(
            `${count} ${count === 1 ? 'differs' : 'differ'}`,
            'warn',
            'diff',
            'An update writes them.',
          )
        : failed > 0
          ? stateView(
              `${failed} cannot be written`,
              'warn',
              'warning',
              'The page of the difference names each.',
            )
          : stateView('as in Proxmox', 'ok', 'pass', 'NetBox has this cluster as it is in Proxmox.');
  const rows = [
    ...entries.map((entry) =>
      leaf(
        connectionId,
        entry.subject,
        plainText(words.labelOf(connectionId, entry.subject), 80),
        entry.words,
        'netbox+subject',
      ),
    ),
    ...questions.map(({ subject, object, origin }) =>
      leaf(
        connectionId,
        `question/${subject}`,
        plainText(object, 80),
        [`${plainText(origin, 120)}: the same?`],
        'netbox+question',
      ),
    ),
    ...gone.map(({ netboxId, object, vmid, isMarked }) =>
      leaf(
        connectionId,
        `gone/${netboxId}`,
        `${vmid} ${plainText(object, 80)}`,
        [isMarked ? 'gone from Proxmox, marked so' : 'gone from Proxmox'],
        'netbox+gone',
      ),
    ),
  ];
  const left = rows.length - shownRows;
  return {
    id: `netbox/${connectionId}/cluster:${cluster}`,
    label: name,
    description: state.label,
    state,
    accessibleLabel: `cluster ${name} in NetBox, ${state.label}`,
    tooltip: state.explanation,
    contextValue: count === 0 ? 'netbox+cluster' : 'netbox+cluster+differs',
    children:
      left > 0
        ? [
            ...rows.slice(0, shownRows),
            wordRow(`netbox/${connectionId}/cluster:${cluster}/more`, `${left} more: open the difference`),
          ]
        : rows,
    isOpen: false,
    open: openPage(connectionId),
  };
}

/** The difference is one page, whichever row led there. */
function openPage(connectionId: string): ListRow['open'] {
  const argument: NetBoxTarget = { connectionId, subjects: [] };
  return { command: 'proxbox.netbox.open', argument };
}

function leaf(
  connectionId: string,
  id: string,
  label: string,
  words: readonly string[],
  contextValue: string,
): ListRow {
  const [first = '', ...others] = words;
  const description = others.length === 0 ? first : `${first} · ${others.length} more`;
  return {
    id: `netbox/${connectionId}/${id}`,
    label,
    description,
    state: null,
    accessibleLabel: `${label}, ${words.slice(0, 5).join(', ')}`,
    tooltip: [label, ...words.slice(0, 20)].join('\n'),
    contextValue,
    children: [],
    isOpen: false,
    open: openPage(connectionId),
  };
}
