import { accessLevelMessages } from './accessLevelMessages.ts';
import { type AccessChoice, newerPrivileges, privilegesOf } from './accessLevels.ts';

/**
 * The `pveum` commands that create a token or add privileges to it, for a root shell on any node. A token has a user and
 * a role of its own, so that no other token gains a privilege.
 */

/** Before 0.8.0, all tokens shared the user `proxbox@pve`. */
const dedicatedIdPattern = /^(proxbox(?:-[0-9a-f]{6})?@pve)!([\w.-]+)$/;

/** The paths on which a token with a privilege gets only the built-in role `PVEAuditor`, which replaces its own. */
const auditOnlyPaths: Readonly<Record<string, string>> = {
  // The token could otherwise edit its own role.
  '/access': 'Sys.Modify',
};

/** Shell code for the seconds that the datacenter's policy allows a token to last, or else a year. */
const longestLifetime = `$(pvesh get /cluster/options --output-format json | grep -oP '"max-lifetime":"?\\K\\d+' || echo 31536000)`;

/** Makes Proxmox VE 9.3 refuse a VMID that was used before. The option replaces the datacenter's range, so that is repeated. */
export const uniqueVmidsCommand = String.raw`pvesh set /cluster/options --next-id unique=1,enforce=1$(grep -s ^next-id: /etc/pve/datacenter.cfg | grep -oP '(lower|upper)=\d+' | xargs -r printf ,%s)`;

/** Returns shell code for an expiration date. Proxmox compares it with the node's clock. */
export function expiryIn(seconds: number | string): string {
  return `$(($(date +%s) + ${seconds}))`;
}

/** A token's privileges on a path and below it. They replace those that the path would inherit. */
export interface PathPrivileges {
  readonly path: string;
  readonly privileges: readonly string[];
}

/**
 * Returns the ID for a new token. Its user has no password, and so cannot log in.
 *
 * @param uuid a random UUID. Proxmox shows a secret only once, so every setup needs a new ID.
 */
export function dedicatedTokenId(program: 'aggregator' | 'editor', uuid: string): string {
  return `proxbox-${uuid.slice(0, 6)}@pve!${program}`;
}

/** Returns whether the setup has created a token. Granting a role to any other user would also widen that user's logins. */
export function isDedicatedToken(tokenId: string): boolean {
  return dedicatedIdPattern.test(tokenId);
}

/**
 * Returns the commands that create a dedicated token. `findPveToken` parses their output. Running them again keeps the
 * token's secret, and removes no privilege. The token expires only if the datacenter's policy requires that.
 */
export function setupBlock({ tokenId, ...choice }: AccessChoice & { readonly tokenId: string }): string {
  const { user, name } = parseId(tokenId);
  const add = `user token add ${user} ${name} --privsep 1`;
  return (
    toBlock([
      `user add ${user} 2>/dev/null`,
      `${add} 2>/dev/null || pveum ${add} --expire ${expiryIn(longestLifetime)} || echo '${accessLevelMessages.tokenNotCreated()}'`,
    ]) +
    grantBlock(tokenId, privilegesOf(choice)) +
    (choice.enforcesUniqueVmids
      ? `${uniqueVmidsCommand} || echo '${accessLevelMessages.uniqueVmidsFailed()}'\n`
      : '')
  );
}

/** Returns what the token of {@link setupBlock} may do. */
export function setupPrivileges(choice: AccessChoice): PathPrivileges[] {
  const privileges = privilegesOf(choice);
  const auditing = privileges.filter((name) => name.endsWith('.Audit'));
  return [
    { path: '/', privileges },
    ...restrictedPaths(privileges).map((path) => ({ path, privileges: auditing })),
  ];
}

/** Returns the commands that add privileges to a dedicated token. */
export function grantBlock(tokenId: string, privileges: readonly string[]): string {
  const { user } = parseId(tokenId);
  const role = tokenId.replace('@pve!', '-');
  const append = `role modify ${role} --append 1 --privs`;
  // Proxmox rejects a whole command that names an unknown privilege.
  const common = privileges.filter((name) => !newerPrivileges.includes(name));
  return toBlock([
    `role add ${role} 2>/dev/null`,
    ...restrictedPaths(privileges).map(
      (path) => `acl modify ${path} --tokens '${tokenId}' --roles PVEAuditor`,
    ),
    ...(common.length === 0 ? [] : [`${append} ${common.join(',')}`]),
    ...privileges.filter((name) => !common.includes(name)).map((name) => `${append} ${name} 2>/dev/null`),
    // A token with privilege separation has only the privileges that its user has too.
    `acl modify / --users ${user} --tokens '${tokenId}' --roles ${role}`,
  ]);
}

/** Returns the commands that add privileges to all tokens of a cluster, or `null` unless they are dedicated. */
export function grantCommands(tokenIds: readonly string[], privileges: readonly string[]): string | null {
  if (privileges.length === 0 || tokenIds.length === 0 || !tokenIds.every(isDedicatedToken)) return null;
  return tokenIds.map((id) => grantBlock(id, privileges)).join('');
}

function restrictedPaths(privileges: readonly string[]): string[] {
  return Object.entries(auditOnlyPaths).flatMap(([path, privilege]) =>
    privileges.includes(privilege) ? path : [],
  );
}

function parseId(tokenId: string): { readonly user: string; readonly name: string } {
  const [, user, name] = dedicatedIdPattern.exec(tokenId) ?? [];
  if (user === undefined || name === undefined) throw new RangeError(`${tokenId} is not a dedicated token`);
  return { user, name };
}

function toBlock(commands: readonly string[]): string {
  return commands.map((command) => `pveum ${command}\n`).join('');
}
