import { joinSentences, plainText } from '../../../base/text.ts';
import type { RightsCheck } from '../../../contract/access/clusterAccess.ts';
import type { ClusterEntry } from '../../../domain/model/fleetRecordLookup.ts';
import { rightsMessages } from '../../access/rightsMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { intentCommandMessages as messages } from '../intent/intentCommandMessages.ts';

/** The dialog that offers the `pveum` commands for missing privileges. */
interface GrantOffer {
  readonly question: string;
  readonly lines: readonly string[];
  readonly grant: NonNullable<RightsCheck['grant']>;
  /** Whether the user may continue without the privileges. */
  readonly isOptional?: boolean;
}

/** Lets the user copy the commands, and resolves when they want another check, continue without it, or cancel. */
export async function offerGrant(
  { host }: FlowContext,
  { connection }: ClusterEntry,
  { question, lines, grant, isOptional }: GrantOffer,
): Promise<'check' | 'accept' | undefined> {
  const canPaste = grant.createsToken && connection.kind === 'proxmox';
  // The dialog does not show the commands.
  const further = plainText(grant.furtherPrivileges.join(', '), 1_000);
  const copy = { copy: messages.copyCommands() };
  const next = { paste: canPaste ? messages.pasteToken() : null, check: messages.checkAgain() };
  for (let isCopied = false; ; isCopied = true) {
    const advice = joinSentences(
      grant.createsToken ? messages.newTokenAdvice() : messages.grantAdvice(),
      grant.createsToken && !canPaste ? messages.replaceOnServer() : null,
      further === '' ? null : rightsMessages.grantsFurther({ privileges: further }),
      plainText(grant.risk, 300),
      isCopied ? messages.commandsCopied() : null,
    );
    const choice: 'copy' | 'paste' | 'check' | 'accept' | undefined = await host.ask(
      question,
      [...lines, '', advice].join('\n').trim(),
      {
        ...(isCopied ? { ...next, ...copy } : { ...copy, ...next }),
        accept: isOptional ? messages.continueAnyway() : null,
      },
    );
    if (choice === 'paste')
      await host.changeConnection?.({
        kind: 'connection',
        connectionId: connection.id,
        command: 'updateKey',
      });
    if (choice !== 'copy') return choice === 'paste' ? 'check' : choice;
    await host.copy(grant.commands);
  }
}
