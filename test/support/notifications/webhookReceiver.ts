import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { webhookBody } from '../../../src/aggregator/alarms/notifications/channels/formats/webhook.ts';

/** The JSON body of a webhook. */
export type WebhookBody = ReturnType<typeof webhookBody>;

export interface ReceivedRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: http.IncomingHttpHeaders;
  readonly text: string;
  /** From `performance.now()`. */
  readonly atMs: number;
}

/** An HTTP server on loopback that records its requests. */
export interface WebhookReceiver {
  readonly origin: string;
  readonly requests: readonly ReceivedRequest[];
  /** Sends the response. By default, it confirms the request. */
  respond: (response: http.ServerResponse, request: ReceivedRequest) => void;
  /** Returns the bodies of the POST requests. */
  bodies(): WebhookBody[];
  close(): Promise<void>;
}

/** Starts a receiver on a free port. */
export async function startWebhookReceiver(): Promise<WebhookReceiver> {
  const requests: ReceivedRequest[] = [];
  const server = http.createServer(async (incoming, response) => {
    const body = await text(incoming).catch(() => null);
    if (body === null) return;
    const { method = '', url = '', headers } = incoming;
    const request = { method, url, headers, text: body, atMs: performance.now() };
    requests.push(request);
    receiver.respond(response, request);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const receiver: WebhookReceiver = {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    respond: (response) => response.end('ok'),
    bodies: () =>
      requests
        .filter(({ method }) => method === 'POST')
        .map((request) => JSON.parse(request.text) as WebhookBody),
    async close() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
  return receiver;
}
