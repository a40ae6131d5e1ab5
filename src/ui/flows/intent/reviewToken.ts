import { formatNameList } from '../../../base/format.ts';
import { joinSentences, plainText } from '../../../base/text.ts';
import { operatorPrivileges } from '../../../contract/config/accessLevels.ts';
import { dedicatedTokenId, grantCommands, setupBlock } from '../../../contract/config/pveumCommands.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../../domain/model/fleetRecordLookup.ts';
import type { FlowContext } from '../flowContext.ts';
import { intentCommandMessages as messages } from './intentCommandMessages.ts';

const maxListedPrivileges = 6;

/**
 * Checks that a cluster's Proxmox token can operate, and offers the `pveum` commands for what it lacks until it can. The
 * user may accept a token that has some of the privileges.
 */
export async function reviewToken(
  context: FlowContext,
  entry: ClusterEntry,
): Promise<'accepted' | 'notChecked' | 'canceled'> {
  const { host, model } = context;
  const { id: connectionId, kind } = entry.connection;
  const cluster = plainText(clusterDisplayName(model, entry), 60);
  const tokenId = dedicatedTokenId(kind === 'proxmox' ? 'editor' : 'aggregator', context.newUuid());
  let isCopied = false;
  for (;;) {
    const check = await context
      .server(connectionId)
      ?.intent.tokenCheck(entry.record.key)
      .catch(() => undefined);
    if (check?.missing == null) return 'notChecked';
    const { credentials, missing } = check;
    if (missing.length === 0) return 'accepted';
    const isReadOnly = operatorPrivileges.every((privilege) => missing.includes(privilege));
    // Such a token is limited on purpose, and its user is not root.
    if (entry.record.onlyMyGuests && !isReadOnly) return 'accepted';
    const grants = grantCommands(credentials, missing);
    const canPaste = grants === null && kind === 'proxmox';
    const copy = { copy: messages.copyCommands() };
    const next = { paste: canPaste ? messages.pasteToken() : null, check: messages.checkAgain() };
    const choice: 'copy' | 'paste' | 'check' | 'accept' | undefined = await host.ask(
      isReadOnly
        ? messages.tokenReadOnly({ cluster })
        : messages.tokenIncomplete({ cluster, privileges: formatNameList(missing, maxListedPrivileges) }),
      joinSentences(
        grants === null ? messages.newTokenAdvice() : messages.grantAdvice(),
        grants === null && !canPaste ? messages.replaceOnServer() : null,
        isCopied ? messages.commandsCopied() : null,
      ),
      {
        ...(isCopied ? { ...next, ...copy } : { ...copy, ...next }),
        accept: isReadOnly ? null : messages.continueAnyway(),
      },
    );
    if (choice === undefined) return 'canceled';
    if (choice === 'accept') return 'accepted';
    if (choice === 'copy')
      await host.copy(grants ?? setupBlock({ level: 'operate', readsLogs: false, tokenId }));
    if (choice === 'paste')
      await host.changeConnection?.({ kind: 'connection', connectionId, command: 'updateKey' });
    isCopied = choice === 'copy';
  }
}
