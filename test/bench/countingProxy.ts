import { createServer, request } from 'node:http';

/** Starts a proxy for a local server that counts the requests. */
export async function startCountingProxy(target: string): Promise<{
  readonly port: number;
  /** Returns the counts since the last call. */
  take(): { readonly requests: number; readonly writes: number };
  stop(): void;
}> {
  let requests = 0;
  let writes = 0;
  const { hostname, port } = new URL(target);
  const server = createServer((incoming, response) => {
    requests += 1;
    if (!['GET', 'HEAD', 'OPTIONS'].includes(incoming.method ?? '')) writes += 1;
    const { method, url: path, headers } = incoming;
    const upstreamRequest = request({ hostname, port, method, path, headers }, (reply) => {
      response.writeHead(reply.statusCode ?? 502, reply.headers);
      reply.pipe(response);
    });
    upstreamRequest.once('error', () => response.destroy());
    incoming.pipe(upstreamRequest);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the proxy has no port');
  return {
    port: address.port,
    take() {
      const counts = { requests, writes };
      requests = 0;
      writes = 0;
      return counts;
    },
    stop() {
      server.close();
      server.closeAllConnections();
    },
  };
}
