import { formatNameList } from '../../../base/format.ts';
import { plainText } from '../../../base/text.ts';
import { accessLevelMessages } from '../../../contract/config/accessLevelMessages.ts';
import { operatorPrivileges } from '../../../contract/config/accessLevels.ts';
import { dedicatedTokenId, grantCommands, setupBlock } from '../../../contract/config/pveumCommands.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../../domain/model/fleetRecordLookup.ts';
import { offerGrant } from '../access/offerGrant.ts';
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
  const { model } = context;
  const { id: connectionId, kind } = entry.connection;
  const cluster = plainText(clusterDisplayName(model, entry), 60);
  const tokenId = dedicatedTokenId(kind === 'proxmox' ? 'editor' : 'aggregator', context.newUuid());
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
    const choice = await offerGrant(context, entry, {
      question: isReadOnly
        ? messages.tokenReadOnly({ cluster })
        : messages.tokenIncomplete({ cluster, privileges: formatNameList(missing, maxListedPrivileges) }),
      lines: [],
      grant: {
        commands: grants ?? setupBlock({ level: 'operate', readsLogs: false, tokenId }),
        createsToken: grants === null,
        furtherPrivileges: [],
        risk: accessLevelMessages.operateRisk(),
      },
      isOptional: !isReadOnly,
    });
    if (choice === undefined) return 'canceled';
    if (choice === 'accept') return 'accepted';
  }
}
