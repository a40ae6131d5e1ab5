import { readFileSync } from 'node:fs';
import { backupServerMessages } from '../../aggregator/collect/backupServers/backupServerMessages.ts';
import { ServerReader } from '../../aggregator/collect/backupServers/serverReader.ts';
import type { ServerState } from '../../aggregator/collect/backupServers/serverState.ts';
import type { ResolvedBackupServer } from '../../aggregator/config/config.ts';
import { toBackupServerAccess } from '../../aggregator/config/createReaders.ts';
import { systemClock } from '../../base/clock.ts';
import { checkMessages } from './checkMessages.ts';
import type { CheckResult } from './checkResult.ts';

/** Polls a backup server once, as the aggregator would. Never rejects. */
export async function probeBackupServer(server: ResolvedBackupServer): Promise<ServerState> {
  const reader = new ServerReader(toBackupServerAccess(server, readFileSync, systemClock), systemClock);
  await reader.read();
  reader.dispose();
  return reader.state;
}

/** Tests the connection to a backup server and its token's privileges. */
export async function checkBackupServer(server: ResolvedBackupServer): Promise<CheckResult[]> {
  const { error, certificate, version, notChecked, isLimited, outage } = await probeBackupServer(server);
  const result = (state: CheckResult['state'], message: string): CheckResult => ({
    state,
    subject: `${server.name} ${server.url}`,
    message,
  });
  if (error !== null) {
    const reason = error.replace(/\.$/, '');
    const isOff = server.mayBeOff === true && outage?.cause === 'noResponse';
    if (certificate === undefined)
      return [result(isOff ? 'warning' : 'failed', checkMessages.backupServerFailed({ reason }))];
    const fingerprint = certificate.fingerprint256;
    return [result('failed', checkMessages.backupServerUntrusted({ reason, fingerprint }))];
  }
  const isVerified =
    /^https:/i.test(server.url) && (server.verifyTls !== false || server.fingerprint !== undefined);
  return [
    result('ok', checkMessages.backupServerConnected({ version: version ?? '?' })),
    ...(isLimited
      ? [result('warning', backupServerMessages.limited())]
      : notChecked.map((message) => result('failed', message))),
    ...(isVerified ? [] : [result('warning', checkMessages.notVerified())]),
  ];
}
