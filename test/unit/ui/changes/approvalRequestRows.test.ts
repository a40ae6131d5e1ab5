import assert from 'node:assert/strict';
import {
  approvalRequestRows,
  badgeText,
  pendingDecisionCount,
} from '../../../../src/ui/approvals/approvalRequestRows.ts';
import { approvalViewMessages } from '../../../../src/ui/approvals/approvalViewMessages.ts';
import { destroyRequestMessages } from '../../../../src/ui/changes/destroyRequestMessages.ts';
import type { ListRow } from '../../../../src/ui/changes/listRow.ts';
import { requestStateMessages } from '../../../../src/ui/changes/requestStateMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { meWith, nowMs, ownRequest, requestWith, snapshotWith } from './approvalRequestSupport.ts';

const outline = (rows: readonly ListRow[]): unknown[] =>
  rows.map(({ label, description, children }) =>
    children.length === 0 ? `${label} | ${description}` : [label, ...outline(children)],
  );

const identity = approvalViewMessages.approver({ user: 'tom' });
const expiration = approvalViewMessages.expiresIn({ duration: '6d' });

describe('the rows of the Approvals view', () => {
  it("show the user's identity, followed by the grouped requests", () => {
    const rows = approvalRequestRows(
      [
        snapshotWith({
          requests: [
            requestWith(),
            ownRequest({ id: 43, vmid: 106, name: 'web' }),
            requestWith({ id: 44, vmid: 107, name: null, state: 'approved', authorizer: 'tom' }),
            requestWith({
              id: 45,
              vmid: 108,
              state: 'rejected',
              reject_reason: 'TTL',
              updated_at: nowMs / 1000,
            }),
          ],
        }),
      ],
      () => nowMs,
    );
    assert.ok(rows.every(({ state }) => state !== null));
    const details = `prod · ${approvalViewMessages.byUser({ user: 'mira' })}`;
    assert.ok(rows[1]?.children[0]?.tooltip.includes(`${details} · 2h · ${expiration}`));
    assert.deepEqual(outline(rows), [
      `${identity} | prod-api`,
      [approvalViewMessages.groupMine(), `db-01 (VM 105) | ${details}`],
      [approvalViewMessages.groupOthers(), `web (VM 106) | ${details}`],
      [
        approvalViewMessages.groupApproved(),
        `VM 107 | prod · ${requestStateMessages.approved({ approver: 'tom' })}`,
      ],
      [approvalViewMessages.groupClosed(), `db-01 (VM 108) | prod · ${requestStateMessages.expired()}`],
    ]);
  });

  it('have a complete label for screen readers', () => {
    const [, group] = approvalRequestRows([snapshotWith({ requests: [requestWith()] })], () => nowMs);
    assert.equal(
      group?.children[0]?.accessibleLabel,
      [
        destroyRequestMessages.title({ id: 42 }),
        'db-01 (VM 105)',
        approvalViewMessages.onCluster({ cluster: 'prod' }),
        requestStateMessages.needsYourApproval(),
        approvalViewMessages.requestedBy({ user: 'mira' }),
        approvalViewMessages.ago({ age: '2h' }),
        expiration,
      ].join(', '),
    );
  });

  it('offer only the allowed actions in the context menu', () => {
    const contextOf = (request: ReturnType<typeof requestWith>): string | undefined =>
      approvalRequestRows([snapshotWith({ requests: [request] })], () => nowMs).at(-1)?.children[0]
        ?.contextValue;
    assert.equal(contextOf(requestWith()), 'deletion+pending+approve+reject');
    assert.equal(contextOf(ownRequest()), 'deletion+pending+reject');
    assert.equal(contextOf(requestWith({ allowedActions: null })), 'deletion+pending');
  });

  it('count the requests that wait for approval or for execution, and list unavailable servers in the badge', () => {
    const snapshots = [
      snapshotWith({
        requests: [requestWith(), ownRequest({ id: 43 }), requestWith({ id: 44, allowedActions: null })],
      }),
      snapshotWith({ connectionId: 'lab', connectionName: 'lab', failure: 'no answer' }),
    ];
    assert.equal(pendingDecisionCount(snapshots), 1);
    assert.equal(pendingDecisionCount([snapshotWith({ requests: [ownRequest({ state: 'approved' })] })]), 1);
    assert.equal(
      badgeText(snapshots),
      `${approvalViewMessages.badge({ count: 1 })}; ${approvalViewMessages.serverUnavailable({ connection: 'lab' })}`,
    );
  });

  it('warn if the server does not enforce two-person approval', () => {
    const [, row] = approvalRequestRows(
      [snapshotWith({ me: meWith({ four_eyes: undefined }) })],
      () => nowMs,
    );
    assert.match(row?.accessibleLabel ?? '', messagePattern(approvalViewMessages.fourEyesNotEnforced));
    assert.equal(row?.state?.tone, 'warn');
  });

  it('keep the requests of an unavailable server, and list servers without approvals', () => {
    const rows = approvalRequestRows(
      [
        snapshotWith({ requests: [requestWith()], failure: 'prod-api: no answer.' }),
        snapshotWith({ connectionId: 'old', connectionName: 'old-api', supportsChanges: false, me: null }),
      ],
      () => nowMs,
    );
    assert.deepEqual(
      rows.map(({ label }) => label),
      [
        identity,
        approvalViewMessages.serverUnavailable({ connection: 'prod-api' }),
        approvalViewMessages.groupMine(),
        'old-api',
      ],
    );
  });

  it('start with "Nothing is waiting" only if every server has reported no open request', () => {
    const closed = snapshotWith({
      requests: [requestWith({ state: 'succeeded', updated_at: nowMs / 1000 })],
    });
    const others = [{}, { requests: [requestWith()] }, { failure: 'no answer' }, { readAtMs: null }];
    assert.deepEqual(
      others.map(
        (other) =>
          approvalRequestRows([closed, snapshotWith({ connectionId: 'lab', ...other })], () => nowMs)[0]
            ?.label,
      ),
      [approvalViewMessages.empty(), identity, identity, identity],
    );
  });

  it('hide closed requests after 30 days', () => {
    const old = requestWith({ state: 'succeeded', updated_at: nowMs / 1000 - 31 * 86_400 });
    assert.deepEqual(
      approvalRequestRows([snapshotWith({ requests: [old] })], () => nowMs).map(({ label }) => label),
      [approvalViewMessages.empty(), identity],
    );
  });

  it('remove control characters from guest and user names', () => {
    const [, group] = approvalRequestRows(
      [snapshotWith({ requests: [requestWith({ name: 'a\nb\u202e', requested_by: 'x\u0000y' })] })],
      () => nowMs,
    );
    const row = group?.children[0];
    assert.doesNotMatch(`${row?.label}${row?.description}${row?.accessibleLabel}`, /[\p{Cc}\u202e]/u);
  });
});
