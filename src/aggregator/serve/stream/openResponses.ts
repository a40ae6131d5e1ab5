import type { ServerResponse } from 'node:http';

/** Tracks unfinished responses by API key, so that streams and exports can be aborted when the key is revoked. */
export class OpenResponses {
  readonly #keyIds = new Map<ServerResponse, string>();

  /** Tracks a response until it is closed. */
  add(response: ServerResponse, keyId: string): void {
    if (response.destroyed) return;
    this.#keyIds.set(response, keyId);
    response.once('close', () => this.#keyIds.delete(response));
  }

  /** Whether a key or session has an unfinished response. */
  has(keyId: string): boolean {
    return [...this.#keyIds.values()].includes(keyId);
  }

  /**
   * Aborts the responses that a key is receiving, which also stops the work behind them. That includes reads that have
   * not started, because they may become streams. Writes that have not responded yet are left alone, because one of
   * them may be the revocation itself.
   */
  abortResponsesOfKey(keyId: string): void {
    for (const [response, owner] of this.#keyIds) {
      if (owner !== keyId || response.writableEnded) continue;
      if (response.headersSent || response.req.method === 'GET') response.destroy();
    }
  }
}
