import type { BackupServer, BackupServerJob } from '../../contract/model/storage/backupServer.ts';

/** Returns whether an alarm about this server may be absent only because data is missing or a worse problem hides it. */
export function mayPersistOn(
  server: BackupServer,
  { kind, id = '' }: { readonly kind: string; readonly id?: string },
): boolean {
  const [, subject, datastore, topic] = id.split(' ');
  if (subject !== `backupServer:${server.name}`) return false;
  if (server.state === 'pending') return true;
  if (kind === 'backupServerTokenRejected') return server.state !== 'ok';
  if (kind === 'backupServerUnreachable') return server.state === 'tokenRejected';
  if (kind === 'datastoreUnavailable')
    return server.datastores.some(({ name, state }) => name === datastore && state === 'unknown');
  const job = server.jobs.find(
    (other) => other.datastore === datastore && `${other.type}/${other.id}` === topic,
  );
  return job !== undefined && isStillTroubled(job, kind, server.readAtMs ?? 0);
}

/** A job has only one state, so one problem can replace another. */
function isStillTroubled(
  { state, result, nextRunMs }: BackupServerJob,
  kind: string,
  readAtMs: number,
): boolean {
  if (state === 'failed' || state === 'overdue') return true;
  if (state === 'disabled' || state === 'running') return false;
  if (kind === 'backupServerJobOverdue' && nextRunMs !== null && nextRunMs < readAtMs) return true;
  return (state === 'waiting' || state === 'behind') && result !== 'OK';
}
