import { formatAge, formatCoarseDuration } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import { hasPermissionAnywhere } from '../../contract/access/grants.ts';
import type { ApprovalRequest } from '../../contract/intent/approvalRequest.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateView } from '../../domain/states/states.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { describeGrants } from '../access/describeGrants.ts';
import { approvalRequestState, needsMyApproval, permissionFor } from '../changes/approvalRequestStates.ts';
import type { ChangesSnapshot } from '../changes/changesPoller.ts';
import { type ListRow, messageRow } from '../changes/listRow.ts';
import { formatGuestTitle } from '../changes/planText.ts';
import { actionMessagesOf, withSnapshot } from '../changes/requestActions.ts';
import { taskOfRequest } from '../changes/taskLogText.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { descriptionAndTooltip } from '../tree/rowDescription.ts';
import { stateFact } from '../tree/shortLabels.ts';
import { approvalRuleState } from './approvalRules.ts';
import { approvalViewMessages } from './approvalViewMessages.ts';

/** Builds the rows and the badge of the Approvals view. */

/** How long closed requests stay in the view. */
const closedRetentionMs = 30 * 24 * 3600_000;

const nothingWaitingRow: ListRow = {
  ...messageRow('deletions/none', approvalViewMessages.empty()),
  state: stateView(approvalViewMessages.empty, 'neutral', 'inbox', ''),
};

/** Identifies a request in command arguments. */
export interface RequestReference {
  readonly connectionId: string;
  readonly requestId: number;
}

/**
 * Returns the rows of the Approvals view: the user's identity on each server, the requests grouped by state, and
 * finally the servers that do not support approvals. If no server has an open request, the first row says so.
 *
 * @param serverNowMs returns the current time on a server's clock, which its requests' timestamps use
 */
export function approvalRequestRows(
  snapshots: readonly ChangesSnapshot[],
  serverNowMs: (connectionId: string) => number,
): ListRow[] {
  const supported = snapshots.filter(({ supportsChanges }) => supportsChanges !== false);
  const all = supported.flatMap((snapshot) =>
    snapshot.requests.map((request): GroupedRequest => ({ snapshot, request, group: groupOf(request) })),
  );
  const shown = all.filter(
    ({ snapshot, request, group }) =>
      group !== 'closed' ||
      serverNowMs(snapshot.connectionId) - (request.updated_at ?? 0) * 1000 < closedRetentionMs,
  );
  const isNothingWaiting =
    supported.length > 0 &&
    supported.every(({ readAtMs, failure }) => readAtMs !== null && failure === null) &&
    shown.every(({ group }) => group === 'closed');
  return [
    ...(isNothingWaiting ? [nothingWaitingRow] : []),
    ...supported.flatMap(identityRows),
    ...groups.flatMap((heading) => {
      const rows = shown
        .filter(({ group }) => group === heading.id)
        .map((entry) => requestRow(entry, serverNowMs(entry.snapshot.connectionId)));
      return rows.length === 0 ? [] : [groupRow(heading, rows)];
    }),
    ...snapshots.filter(({ supportsChanges }) => supportsChanges === false).map(unsupportedServerRow),
  ];
}

/** Counts the requests that the current user can approve, and the approved ones that wait for execution. */
export function pendingDecisionCount(snapshots: readonly ChangesSnapshot[]): number {
  const isWaiting = (request: ApprovalRequest): boolean =>
    request.at_once !== true && (request.state === 'approved' || needsMyApproval(request));
  return snapshots.reduce((sum, { requests }) => sum + requests.filter(isWaiting).length, 0);
}

/**
 * Returns the tooltip of the badge. It lists unavailable servers, so that they are not mistaken for having no
 * requests.
 */
export function badgeText(snapshots: readonly ChangesSnapshot[]): string {
  const count = pendingDecisionCount(snapshots);
  const unavailable = snapshots.filter(
    ({ failure, supportsChanges }) => failure !== null && supportsChanges !== false,
  );
  return [
    approvalViewMessages.badge({ count }),
    ...unavailable.map(({ connectionName }) =>
      approvalViewMessages.serverUnavailable({ connection: plainText(connectionName, 60) }),
    ),
  ].join('; ');
}

type GroupId = 'mine' | 'others' | 'approved' | 'closed';

interface GroupedRequest {
  readonly snapshot: ChangesSnapshot;
  readonly request: ApprovalRequest;
  readonly group: GroupId;
}

interface Group {
  readonly id: GroupId;
  readonly state: StateView;
  readonly isExpanded: boolean;
}

/** Each group has an icon, because the children of a row without one do not look indented. */
const groups: readonly Group[] = [
  { id: 'mine', state: stateView(approvalViewMessages.groupMine, 'neutral', 'inbox', ''), isExpanded: true },
  {
    id: 'others',
    state: stateView(approvalViewMessages.groupOthers, 'neutral', 'organization', ''),
    isExpanded: true,
  },
  {
    id: 'approved',
    state: stateView(approvalViewMessages.groupApproved, 'neutral', 'check', ''),
    isExpanded: true,
  },
  {
    id: 'closed',
    state: stateView(approvalViewMessages.groupClosed, 'neutral', 'archive', ''),
    isExpanded: false,
  },
];

function groupOf(request: ApprovalRequest): GroupId {
  switch (request.state) {
    case 'pending':
      return needsMyApproval(request) ? 'mine' : 'others';
    case 'approved':
    case 'executing':
      return 'approved';
    case 'unknown':
      return 'others';
    default:
      return 'closed';
  }
}

function identityRows(snapshot: ChangesSnapshot): ListRow[] {
  const { connectionId, connectionName, me, failure } = snapshot;
  const name = plainText(connectionName, 60);
  const rows: ListRow[] = [];
  if (me !== null) {
    const isApprover = hasPermissionAnywhere(me, 'authorize_deletion_request');
    const user = actorName(me.actor);
    const label = isApprover
      ? approvalViewMessages.approver({ user })
      : approvalViewMessages.nonApprover({ user });
    const state = approvalRuleState(me);
    rows.push({
      id: `identity/${connectionId}`,
      label,
      description: name,
      state,
      accessibleLabel: [label, name, state.label].join(', '),
      tooltip: [
        approvalViewMessages.userOnServer({ user, connection: name }),
        me.permissions.length === 0
          ? approvalViewMessages.noPermissions()
          : approvalViewMessages.permissions({
              permissions: describeGrants(me.grants ?? [{ permissions: me.permissions, clusters: null }]),
            }),
        me.self_approval_allowed === true
          ? approvalViewMessages.selfApprovalExplanation()
          : approvalViewMessages.ownRequestsNeedApproval(),
      ].join('\n'),
      contextValue: 'identity',
      children: [],
      isExpanded: false,
      open: null,
    });
  }
  if (failure !== null)
    rows.push(
      messageRow(
        `failure/${connectionId}`,
        approvalViewMessages.serverUnavailable({ connection: name }),
        stateView(commonMessages.unknown, 'unknown', 'warning', failure, approvalViewMessages.refreshView()),
        failure,
      ),
    );
  return rows;
}

/** Returns the row for a server without approvals: proxbox-api, or an aggregator without a database. */
function unsupportedServerRow({ connectionId, connectionName }: ChangesSnapshot): ListRow {
  return messageRow(
    `unsupported/${connectionId}`,
    plainText(connectionName, 60),
    stateView(
      approvalViewMessages.fourEyesNotEnforced,
      'off',
      'unverified',
      approvalViewMessages.approvalsNotSupportedExplanation(),
    ),
    approvalViewMessages.approvalsNotSupported(),
  );
}

function groupRow({ id, state, isExpanded }: Group, children: readonly ListRow[]): ListRow {
  const title = state.label;
  return {
    id: `group/${id}`,
    label: title,
    description: String(children.length),
    state,
    accessibleLabel: `${title}, ${children.length}`,
    tooltip: title,
    contextValue: 'group',
    children,
    isExpanded,
    open: null,
  };
}

function requestRow({ snapshot, request }: GroupedRequest, nowMs: number): ListRow {
  const state = approvalRequestState(request);
  const guest = formatGuestTitle(request);
  const cluster = plainText(snapshot.clusterNameOf(request.cluster ?? ''), 60);
  const age = request.created_at === null ? null : formatCoarseDuration(nowMs - request.created_at * 1000);
  const remaining = timeLeft(request, nowMs);
  const reference: RequestReference = { connectionId: snapshot.connectionId, requestId: request.id };
  const messages = actionMessagesOf(request);
  const user = actorName(request.requested_by);
  const details = [
    `${state.label}. ${state.explanation}`,
    request.reason === null ? null : approvalViewMessages.reason({ reason: plainText(request.reason, 255) }),
    request.error === null ? null : approvalViewMessages.error({ error: plainText(request.error, 300) }),
    remaining,
  ]
    .filter((line) => line !== null)
    .join('\n');
  const facts = [
    {
      text: withSnapshot(messages.name(), request),
      shorterTexts: [messages.name()],
      isOptional: request.action === 'destroy',
    },
    cluster,
    { text: approvalViewMessages.byUser({ user }), isOptional: request.state !== 'pending' },
    { text: age ?? '', isOptional: true },
    request.state === 'pending' ? remaining : stateFact(state),
  ];
  return {
    id: `request/${snapshot.connectionId}/${request.id}`,
    label: guest,
    ...descriptionAndTooltip(guest, facts, details),
    state,
    accessibleLabel: [
      messages.title({ id: request.id }),
      formatGuestTitle(request),
      request.action === 'destroy' ? null : withSnapshot(messages.name(), request),
      approvalViewMessages.onCluster({ cluster }),
      state.label,
      approvalViewMessages.requestedBy({ user }),
      age === null ? null : approvalViewMessages.ago({ age }),
      remaining,
    ]
      .filter((part) => part !== null)
      .join(', '),
    contextValue: contextValueOf(request),
    children: [],
    isExpanded: false,
    open: { command: 'proxbox.deletion.open', argument: reference },
    task: taskOfRequest(snapshot.connectionId, request),
  };
}

/** Formats the time until a request expires; `null` if it cannot expire. */
export function timeLeft(request: ApprovalRequest, nowMs: number): string | null {
  if ((request.state !== 'pending' && request.state !== 'approved') || request.expires_at === null)
    return null;
  const remainingMs = request.expires_at * 1000 - nowMs;
  return remainingMs <= 0
    ? approvalViewMessages.expiresNow()
    : approvalViewMessages.expiresIn({ duration: formatAge(remainingMs) });
}

function contextValueOf(request: ApprovalRequest): string {
  const actions = ['approve', 'reject', 'execute'] as const;
  const allowed = actions.filter((action) => permissionFor(request, action)?.allowed === true);
  return ['deletion', request.state, ...allowed].join('+');
}
