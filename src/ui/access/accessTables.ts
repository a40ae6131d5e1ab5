import { formatDay } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import type { AccessList } from '../../client/accessClient.ts';
import type { PersonSummary, SessionSummary } from '../../contract/access/accessRoutes.ts';
import type { KeyRow, Me } from '../../contract/intent/identity.ts';
import type { Line, ListColumn, ListRow, PageBlock, Span } from '../../contract/pages/page.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { section, text } from '../pages/blocks.ts';
import { lineText } from '../pages/pageText.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { accessMessages as messages } from './accessMessages.ts';
import { describeGrants } from './describeGrants.ts';

/** The inputs that the rows send. Their value is the row's ID. */
export const accessActions = ['rotateKey', 'revokeKey', 'revokeSession', 'revokePerson', 'link'] as const;
export type AccessAction = (typeof accessActions)[number];

/** Builds the tables of people, sessions and active keys. People are omitted if there are none. */
export function accessTables(list: AccessList, me: Me | null, filter: string): PageBlock[] {
  const query = filter.trim().toLowerCase();
  const table = (
    id: string,
    title: string,
    details: readonly string[],
    all: readonly ListRow[],
    emptyText = '',
  ) => {
    const rows = all.filter(({ cells }) =>
      cells.some((cell) => lineText(cell).toLowerCase().includes(query)),
    );
    const columns: ListColumn[] = [
      { title: messages.userColumn() },
      { title: messages.rolesColumn() },
      ...details.map((detail) => ({ title: detail, isTitleRequired: true })),
      { title: messages.actionsColumn(), align: 'end' },
    ];
    const empty = text([{ muted: all.length === 0 ? emptyText : messages.noMatches() }]);
    return section(id, title, rows.length === 0 ? empty : { kind: 'list', caption: title, columns, rows });
  };
  const times = [messages.lastUsedColumn(), messages.expiresColumn()];
  const people = list.people.map((person) => personRow(person, me));
  const sessions = list.sessions.map((session) => sessionRow(session, me));
  const keys = [
    ...list.keys.filter((key) => key.is_active).map((key) => keyRow(key, me)),
    ...list.configured_keys.map((key) => ({
      id: key.id,
      cells: [...keyCells(key, me), messages.configured(), commonMessages.unknown(), messages.never(), ''],
    })),
  ];
  return [
    ...(people.length === 0
      ? []
      : [table('people', messages.people(), [messages.linksColumn(), messages.lastUsedColumn()], people)]),
    table(
      'sessions',
      messages.sessions(),
      [messages.clientColumn(), messages.signedInColumn(), ...times],
      sessions,
      messages.noSessions(),
    ),
    table(
      'keys',
      messages.keys(),
      [messages.keyColumn(), messages.issuerColumn(), ...times],
      keys,
      messages.noKeys(),
    ),
  ];
}

function personRow({ id, actor, grants, links, confirmedAtMs }: PersonSummary, me: Me | null): ListRow {
  const user = actorName(actor);
  return {
    id,
    cells: [
      userCell(user, actor === me?.actor),
      describeGrants(grants),
      links.map(({ type, name }) => messages[`${type}Link`]({ name: plainText(name, 80) })).join(', ') ||
        messages.noLinks(),
      formatDate(confirmedAtMs),
      [actionLink('link', id, user), '\u2003', actionLink('revokePerson', id, user)],
    ],
  };
}

function sessionRow(session: SessionSummary, me: Me | null): ListRow {
  const { id, keyId } = session;
  const user = actorName(session.actor);
  const client = session.client === 'unknown' ? commonMessages.unknown() : messages[session.client]();
  return {
    id,
    cells: [
      userCell(user, id === me?.session_id),
      describeGrants(session.grants),
      keyId === null ? client : messages.browserWithKey({ id: plainText(keyId, 20) }),
      ...[session.createdAtMs, session.lastUsedAtMs, session.expiresAtMs].map((atMs) => [{ atMs }]),
      [actionLink('revokeSession', id, user)],
    ],
  };
}

function keyRow(key: KeyRow, me: Me | null): ListRow {
  const { id } = key;
  return {
    id,
    cells: [
      ...keyCells(key, me),
      actorName(key.rotated_by ?? key.created_by),
      ...[key.last_used_at, key.expires_at].map((seconds) =>
        seconds === null ? messages.never() : formatDate(seconds * 1_000),
      ),
      [
        actionLink('rotateKey', id, actorName(key.actor)),
        '\u2003',
        actionLink('revokeKey', id, actorName(key.actor)),
      ],
    ],
  };
}

function keyCells(
  { id, actor, label, permissions, clusters = null }: AccessList['configured_keys'][number],
  me: Me | null,
): Line[] {
  return [
    userCell(actorName(actor), id === me?.key_id),
    describeGrants([{ permissions, clusters }]),
    [{ code: plainText(id, 20) }, ' ', { muted: plainText(label ?? '', 80) }],
  ];
}

/** Includes the year, because keys and people can be years old. */
function formatDate(epochMs: number): string {
  return `${formatDay(epochMs)} ${new Date(epochMs).getFullYear()}`;
}

function userCell(user: string, isCurrent: boolean): Line {
  return isCurrent ? [user, ' ', { badge: messages.current(), tone: 'neutral' }] : user;
}

function actionLink(name: AccessAction, value: string, accessibleLabel: string): Span {
  return {
    link: name === 'link' ? messages.link() : name === 'rotateKey' ? messages.rotate() : messages.revoke(),
    accessibleLabel,
    action: { kind: 'input', name, value },
  };
}
