import type { ServerResponse } from 'node:http';
import type { IntentService } from '../../changes/intentService.ts';
import { watchRun } from './watchRun.ts';

/** Streams the progress of a migration to the NetBox plugin. */

/** A migration and the run that started it. */
export interface StreamedMigration {
  readonly uuid: string;
  readonly vmid: number;
  readonly upid: string;
}

/** Streams the progress of a migration in the event format of the NetBox plugin, until it ends. */
export function streamMigration(
  reply: ServerResponse,
  intent: IntentService,
  { uuid, vmid, upid }: StreamedMigration,
): void {
  reply.writeHead(200, {
    'content-type': 'text/event-stream; charset=utf-8',
    'cache-control': 'no-cache',
    'x-accel-buffering': 'no',
  });
  const send = (event: string, data: object): void => {
    if (!reply.writableEnded)
      reply.write(`event: ${event}\ndata: ${JSON.stringify({ task_upid: upid, ...data })}\n\n`);
  };
  send('migrate_dispatched', { vmid });
  const poll = async (): Promise<void> => {
    const item = (await intent.store.runs.find(uuid))?.items.find((candidate) => candidate.upid === upid);
    if (item === undefined || reply.writableEnded) return;
    if (item.ended_at_ms === null) return send('migrate_progress', { progress: item.progress });
    send(item.status === 'succeeded' ? 'migrate_succeeded' : 'migrate_failed', { message: item.message });
    reply.end();
  };
  const watch = watchRun(intent, uuid, () => void poll().catch(() => reply.end()));
  reply.on('close', () => watch.dispose());
}
