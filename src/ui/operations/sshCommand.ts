import { isIpAddress, type SshDestination, sshArguments } from '../ssh/sshDestination.ts';

/** Builds SSH command lines for node actions that the Proxmox API does not support. */

/** A node as its cluster reports it. A compromised cluster can report anything, so no value is trusted. */
export interface SshTarget {
  readonly name: string;
  readonly ip: string | null;
  /** The destination that the user has chosen for the node. Its user is ignored, because the commands need root. */
  readonly chosen?: SshDestination | undefined;
}

const hostName = /^(?=.{1,253}$)[a-z\d](?:[a-z\d-]*[a-z\d])?(?:\.[a-z\d](?:[a-z\d-]*[a-z\d])?)*$/i;

/**
 * Returns the `ssh` command line that runs a command on a node, or `null` if a value is not safe to type into a shell.
 * It uses the node's address where there is one, because a node's bare name rarely resolves on a workstation.
 *
 * @param args the command and its arguments. Each must have the form of a host name, which no shell interprets.
 */
export function sshCommand(target: SshTarget, args: readonly string[]): string | null {
  if (![target.name, ...args].every((arg) => hostName.test(arg))) return null;
  return `ssh ${destination(target)} ${args.join(' ')}`;
}

/** Like {@link sshCommand}, for a command line that may prompt for input. It must pass {@link isPlainCommand}. */
export function interactiveSshCommand(target: SshTarget, command: string): string | null {
  return hostName.test(target.name) && isPlainCommand(command)
    ? `ssh -t ${destination(target)} "${command}"`
    : null;
}

/**
 * Whether a command line has only plain words and `&&`. No local shell interprets those inside double quotes, and
 * typing them cannot run anything.
 */
export function isPlainCommand(command: string): boolean {
  return command.length <= 400 && command.split(' ').every((word) => /^(?:[\w.:=/@-]+|&&)$/.test(word));
}

function destination({ name, ip, chosen }: SshTarget): string {
  const host = ip !== null && isIpAddress(ip) ? ip : name;
  return sshArguments({ host, ...chosen, user: 'root' }).join(' ');
}
