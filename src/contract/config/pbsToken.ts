import { findPveToken } from './pveToken.ts';

/** Parses API tokens of Proxmox Backup Server, and builds the commands that create one. */

const dedicatedUser = 'proxbox@pbs';

/** Parses `user@realm!name:secret`. It also accepts the header's prefix, and "=" as in Proxmox VE. */
export function parsePbsToken(text: string): { readonly token: string; readonly secret: string } | null {
  const bare = text.trim().replace(/^(?:Authorization:\s*)?PBSAPIToken=/i, '');
  const [, id, secret] = /^([^\s:!]{1,200}@[\w.-]+![\w.-]+)[:=]([\w-]+)$/.exec(bare) ?? [];
  return id === undefined || secret === undefined ? null : { token: `${id}:${secret}`, secret };
}

/** Returns the token in pasted text, such as the output of `generate-token`, or `null`. */
export function parsePastedPbsToken(text: string, defaultId?: string): string | null {
  const { id = defaultId, secret } = findPveToken(text);
  return parsePbsToken(id === undefined || secret === undefined ? text : `${id}:${secret}`)?.token ?? null;
}

/** Returns the ID of the token that {@link createPbsTokenCommands} creates. */
export function pbsTokenId(tokenName: string): string {
  return `${dedicatedUser}!${tokenName}`;
}

/**
 * Returns the commands that create an audit token, for a root shell on the backup server. A token has only the
 * privileges that its user has too. `Audit` alone would hide the sync jobs that use a remote.
 */
export function createPbsTokenCommands(tokenName: string): string {
  const grants = [dedicatedUser, `'${pbsTokenId(tokenName)}'`].flatMap((id) => [
    `acl update / Audit --auth-id ${id}`,
    `acl update /remote RemoteAudit --auth-id ${id}`,
  ]);
  return [
    `user create ${dedicatedUser} 2>/dev/null`,
    `user generate-token ${dedicatedUser} ${tokenName}`,
    ...grants,
  ]
    .map((command) => `proxmox-backup-manager ${command}\n`)
    .join('');
}
