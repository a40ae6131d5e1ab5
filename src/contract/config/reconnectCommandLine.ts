import { shellWord } from '../../base/shellLine.ts';

/** Returns the command that reconnects a reinstalled host to a server. Without full access, it asks for the level. */
export function reconnectCommandLine(cluster: string, hadFullAccess: boolean): string {
  return `proxbox-aggregator reconnect --name ${shellWord(cluster)}${hadFullAccess ? ' --access full' : ''}`;
}
