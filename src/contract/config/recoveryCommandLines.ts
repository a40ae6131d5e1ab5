import { shellWord } from '../../base/shellLine.ts';

/** The two commands that lead from a reinstalled host to running guests. */

/** Returns the command that reconnects a host to a server. It finds the former token's access in the store. */
export function reconnectCommandLine(cluster: string): string {
  return `proxbox-aggregator reconnect --name ${shellWord(cluster)}`;
}

/** Returns the command that recovers a cluster's lost guests in place, with their backup jobs. */
export function recoverCommandLine(cluster: string): string {
  return `proxbox recover --cluster ${shellWord(cluster)} --former-jobs`;
}
