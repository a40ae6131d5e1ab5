import { formatAge } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { ApprovalRequest, RequestSubject } from '../../contract/intent/approvalRequest.ts';
import { retentionLoss } from '../text/retentionText.ts';
import { volumeMessages } from '../text/volumeMessages.ts';
import { volumeLossWarning } from '../text/volumeText.ts';
import { changeTextMessages } from './changeTextMessages.ts';
import { confirmationRequestMessages } from './confirmationRequestMessages.ts';
import { deleteCopiesMessages } from './deleteCopiesMessages.ts';
import { deleteVolumesMessages } from './deleteVolumesMessages.ts';
import { destroyRequestMessages } from './destroyRequestMessages.ts';
import { disksOf, disksText } from './disksText.ts';
import { haChanges, haConsequenceText } from './planText.ts';
import { replicaRequestMessages } from './replicaRequestMessages.ts';
import { requestStateMessages } from './requestStateMessages.ts';
import { overwriteWarning } from './restoreImpact.ts';
import { restoreRequestMessages } from './restoreRequestMessages.ts';
import { retentionRequestMessages } from './retentionRequestMessages.ts';
import { rollbackRequestMessages } from './rollbackRequestMessages.ts';
import { unknownRequestMessages } from './unknownRequestMessages.ts';

/** Selects the texts and data loss warning of an approval request by its action: destroy, roll back or overwrite. */

/** The texts that depend on the action of an approval request. Every action has a catalog with these keys. */
export type RequestActionMessages = typeof destroyRequestMessages;

const messagesByAction: Readonly<Record<ApprovalRequest['action'], RequestActionMessages>> = {
  destroy: destroyRequestMessages,
  rollback: rollbackRequestMessages,
  restore: restoreRequestMessages,
  remove_replication: replicaRequestMessages,
  repair_replication: replicaRequestMessages,
  delete_volumes: deleteVolumesMessages,
  delete_copies: deleteCopiesMessages,
  set_retention: retentionRequestMessages,
  confirm_guest: confirmationRequestMessages,
  unknown: unknownRequestMessages,
};

/** Returns the message catalog for the action of a request. */
export function actionMessagesOf({ action }: Pick<ApprovalRequest, 'action'>): RequestActionMessages {
  return messagesByAction[action];
}

/** Describes the data that is lost when a request is executed. */
export function dataLossWarning(
  request: RequestSubject,
  serverNowMs: number,
  { mentionsStop = true } = {},
): string {
  switch (request.action) {
    case 'destroy': {
      const guest = request.metadata_snapshot;
      const disks = guest === null ? [] : disksOf(guest);
      return [
        disks.length === 0
          ? requestStateMessages.guestDeleted()
          : requestStateMessages.disksDeleted({ disks: disksText(disks) }),
        ...(request.keep_replicas ? [requestStateMessages.replicasKept()] : []),
        ...haChanges({ ha: guest?.ha ?? [] }).map((consequence) =>
          changeTextMessages.haConsequence({ consequence: haConsequenceText(consequence) }),
        ),
      ].join(' ');
    }
    case 'rollback': {
      const takenAtSeconds = request.snapshot?.taken_at ?? null;
      const loss =
        takenAtSeconds === null
          ? requestStateMessages.rollbackLossUnknownAge()
          : requestStateMessages.rollbackLoss({ age: formatAge(serverNowMs - takenAtSeconds * 1000) });
      return joinSentences(loss, mentionsStop ? requestStateMessages.rollbackStops() : null);
    }
    case 'restore':
      return overwriteWarning(request.backup, serverNowMs);
    case 'remove_replication':
    case 'repair_replication':
      return joinSentences(
        ...(request.replicas ?? []).flatMap(({ target, risk }) => [
          requestStateMessages.replicaLoss({ target }),
          risk,
        ]),
      );
    case 'delete_volumes':
      return volumeLossWarning(request.volumes ?? []);
    case 'delete_copies':
      return volumeMessages.copiesLoss({ count: request.volumes?.length ?? 0 });
    case 'set_retention':
      return request.retention ? retentionLoss(request.retention) : requestStateMessages.unknownLoss();
    case 'confirm_guest':
      return plainText(request.confirmation?.notes[0] ?? requestStateMessages.unknownLoss(), 400);
    case 'unknown':
      return requestStateMessages.unknownLoss();
  }
}

/** Appends the target snapshot of a request, if it has one: "Rollback to snapshot before-upgrade". */
export function withSnapshot(
  subject: string,
  { snapshot }: { readonly snapshot: Pick<NonNullable<ApprovalRequest['snapshot']>, 'name'> | null },
): string {
  return snapshot === null
    ? subject
    : changeTextMessages.withSnapshot({ subject, snapshot: plainText(snapshot.name, 40) });
}
