import { formatDestination, type SshDestination } from '../../ui/ssh/sshDestination.ts';

/** Returns the authority of a Remote-SSH window. Capitals and colons survive only as hex-encoded JSON. */
export function remoteAuthority(destination: SshDestination): string {
  const text = formatDestination(destination);
  if (/^(?:[a-z\d_.-]+@)?[a-z\d_.-]+$/.test(text)) return `ssh-remote+${text}`;
  const { host: hostName, user, port } = destination;
  return `ssh-remote+${Buffer.from(JSON.stringify({ hostName, user, port })).toString('hex')}`;
}
