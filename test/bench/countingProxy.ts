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
  const server = createServer((incoming, answer) => {
    requests += 1;
    if (!['GET', 'HEAD', 'OPTIONS'].includes(incoming.method ?? '')) writes += 1;
    const { method, url: path, headers } = incoming;
    const passed = request({ hostname, port, method, path, headers }, (reply) => {
      answer.writeHead(reply.statusCode ?? 502, reply.headers);
      reply.pipe(answer);
    });
    passed.once('error', () => answer.destroy());
    incoming.pipe(passed);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the proxy has no port');
  return {
    port: address.port,
    take() {
      const taken = { requests, writes };
      requests = 0;
      writes = 0;
      return taken;
    },
    stop() {
      server.close();
      server.closeAllConnections();
    },
  };
}
