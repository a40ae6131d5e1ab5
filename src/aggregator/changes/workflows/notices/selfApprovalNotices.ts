import * as z from 'zod';
import { actorName } from '../../../../domain/text/actorName.ts';
import type { Notice } from '../../../alarms/notifications/noticeKinds.ts';
import { notificationTextMessages as messages } from '../../../alarms/notifications/notificationTextMessages.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';

const selfApproval = (isAllowed: boolean) =>
  z.object({ intent_apply_authorization_self_approve_allowed: z.literal(isAllowed) });
const enablingSchema = z.object({ was: selfApproval(false), to: selfApproval(true) });

const disablingSchema = z.object({ was: selfApproval(true), to: selfApproval(false) });

/** Returns whether self-approval was on at a time, or `null` if it has not been switched since. */
export async function wasSelfApprovalOn(
  audit: Pick<AuditJournal, 'list'>,
  atMs: number,
): Promise<boolean | null> {
  const { entries } = await audit.list({ target: 'settings:intent', from: atMs / 1000 });
  const [next] = entries
    .filter(
      ({ result, details }) =>
        result === 'succeeded' && enablingSchema.or(disablingSchema).safeParse(details).success,
    )
    .toSorted((a, b) => a.seq - b.seq);
  return next === undefined ? null : disablingSchema.safeParse(next.details).success;
}

/** Returns a notice for each time that self-approval was turned on. Turning it off again does not hide that. */
export async function selfApprovalNotices(
  audit: Pick<AuditJournal, 'list'>,
  sinceMs: number,
): Promise<Notice[]> {
  const { entries } = await audit.list({ target: 'settings:intent', from: sinceMs / 1000 });
  return entries
    .filter(({ result, details }) => result === 'succeeded' && enablingSchema.safeParse(details).success)
    .map(({ seq, actor, at }) => ({
      id: `selfApprovalEnabled entry:${seq}`,
      kind: 'selfApprovalEnabled',
      audience: 'people',
      severity: 'warning',
      cluster: null,
      subject: actorName(actor),
      summary: messages.selfApprovalEnabled({ actor: actorName(actor) }),
      explanation: messages.selfApprovalExplanation(),
      nextStep: messages.selfApprovalNextStep(),
      guests: [],
      sinceMs: at === null ? sinceMs : Math.round(at * 1000),
      acknowledgement: null,
    }));
}
