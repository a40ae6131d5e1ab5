import type { ServerResponse } from 'node:http';
import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { stageStreamMessages } from './stageStreamMessages.ts';

/** Streams the progress of a sync stage to the NetBox plugin. */

/** The result of one sync stage. */
export interface StageResult {
  readonly created: number;
  readonly updated: number;
  readonly deleted: number;
  /** One message for each object that NetBox rejected. */
  readonly failed: readonly string[];
  /**
   * Whether nothing could be written, because of missing permissions or because NetBox does not accept this object
   * type.
   */
  readonly hasFailed: boolean;
  /** Messages about objects that were skipped for other reasons, and other warnings. */
  readonly warnings: readonly string[];
}

/** Proxies and the plugin close a stream that stays idle. */
const keepAliveMs = 15_000;

/** How many objects are listed individually. The summary counts all of them. */
const maxDetails = 100;

/**
 * Writes the server-sent events of one stage. The plugin expects an `event:` line followed by exactly one `data:`
 * line. Any other line between them makes it drop the event, even if that reports a failure.
 */
export class StageStream implements Disposable {
  readonly #reply: ServerResponse;
  readonly #stage: string;
  readonly #clock: Clock;
  readonly #warningEvent: string;
  #timer: Disposable | null = null;
  #lastMessage = '';

  /** @param warningEvent the event name to use for warnings. */
  constructor(reply: ServerResponse, stage: string, clock: Clock, warningEvent: 'error' | 'step' = 'error') {
    this.#warningEvent = warningEvent;
    this.#reply = reply;
    this.#stage = stage;
    this.#clock = clock;
    reply.writeHead(200, {
      'content-type': 'text/event-stream; charset=utf-8',
      'cache-control': 'no-cache',
      'x-accel-buffering': 'no',
      'x-content-type-options': 'nosniff',
    });
    this.#scheduleKeepAlive();
  }

  /** Adds a line to the job log, unless it repeats the previous line. */
  step(status: 'started' | 'progress' | 'completed', message: string): void {
    if (message === this.#lastMessage) return;
    this.#lastMessage = message;
    this.#send('step', { step: this.#stage, status, message });
  }

  /**
   * Ends the stream with the result. A failed stage aborts the plugin's whole job, so a single rejected object must
   * not fail it.
   *
   * @param skippedClusters one message for each cluster that was skipped.
   */
  complete(result: StageResult, skippedClusters: readonly string[]): void {
    const { created, updated, deleted, failed, warnings } = result;
    const writtenCount = created + updated + deleted;
    const allWarnings = [...skippedClusters, ...failed, ...warnings];
    // The plugin's job log keeps every `error` event, but throttles other events to one per 1.5s. Only `complete`
    // determines the stage's result.
    for (const message of allWarnings.slice(0, maxDetails))
      this.#send(this.#warningEvent, { step: this.#stage, status: 'warning', message });
    const counts = {
      created,
      updated,
      deleted,
      failed: failed.length,
      skipped: 0,
      total: writtenCount + failed.length,
    };
    const message = [
      stageStreamMessages.counts({ created, updated, deleted }),
      ...(failed.length > 0 ? [stageStreamMessages.rejected({ count: failed.length })] : []),
      ...(skippedClusters.length > 0
        ? [stageStreamMessages.skippedClusters({ count: skippedClusters.length })]
        : []),
    ].join(', ');
    this.#send('phase_summary', {
      event: 'phase_summary',
      phase: this.#stage,
      status: failed.length + skippedClusters.length > 0 ? 'completed_with_errors' : 'completed',
      message,
      result: counts,
    });
    if (result.hasFailed && writtenCount === 0) {
      this.fail(
        stageStreamMessages.allRejected({ stage: this.#stage, errors: failed.slice(0, 3).join('; ') }),
      );
      return;
    }
    this.step('completed', message);
    this.#send('complete', {
      ok: true,
      message: `${this.#stage}: ${message}`,
      result: {
        ...counts,
        ...(allWarnings.length > 0 ? { degraded: true, warnings: allWarnings.slice(0, maxDetails) } : {}),
      },
    });
    this.dispose();
  }

  /** Reports an orphaned VM in a dry run, with the event that proxbox-api uses for it. */
  reportOrphan(item: object, message: string): void {
    this.#send('item_progress', {
      event: 'item_progress',
      phase: 'sweep_orphans',
      operation: 'would_delete',
      status: 'completed',
      message,
      item,
    });
  }

  fail(message: string): void {
    this.#send('error', { step: this.#stage, status: 'failed', error: message, detail: message });
    this.#send('complete', { ok: false, message, errors: [{ detail: message }] });
    this.dispose();
  }

  dispose(): void {
    this.#timer?.dispose();
    this.#reply.end();
  }

  #send(event: string, data: object): void {
    if (!this.#reply.writableEnded) this.#reply.write(`event: ${event}\ndata: ${JSON.stringify(data)}\n\n`);
  }

  #scheduleKeepAlive(): void {
    this.#timer = this.#clock.setTimeout(() => {
      this.#reply.write(': keepalive\n\n');
      this.#scheduleKeepAlive();
    }, keepAliveMs);
  }
}
