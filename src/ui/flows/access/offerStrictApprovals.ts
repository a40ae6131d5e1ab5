import {
  strictApprovalsMessages as messages,
  strictApprovalsSetting,
} from '../../../contract/access/strictApprovals.ts';
import type { Host } from '../../host/host.ts';

/** Offers strict approvals in a notification, which may stay open. */
export async function offerStrictApprovals(host: Host): Promise<void> {
  if (await host.notify('info', messages.offer(), { showHow: messages.showHow() }))
    await explainStrictApprovals(host);
}

/** Shows how to turn on strict approvals, which no key can do. */
export async function explainStrictApprovals(host: Host): Promise<void> {
  const detail = [messages.instructions(), strictApprovalsSetting, messages.effect()].join('\n\n');
  if (await host.ask(messages.question(), detail, { copy: messages.copy() }))
    await host.copy(`${strictApprovalsSetting}\n`);
}
