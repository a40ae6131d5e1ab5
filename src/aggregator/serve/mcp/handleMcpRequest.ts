import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { McpServer } from '@modelcontextprotocol/server';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { KeyedQueue } from '../../../base/keyedQueue.ts';
import { parseJson } from '../../../base/parseJson.ts';
import { productVersion } from '../../../base/productVersion.ts';
import { sessionRequestHeader } from '../../../contract/access/signInRoutes.ts';
import { parseErrorBody } from '../../../contract/http/errorBody.ts';
import { type RouteCaller, toRouteRequest } from '../../../contract/http/routeCall.ts';
import { apiKeyHeader } from '../../../contract/http/routeDefinition.ts';
import { parseWire } from '../../../contract/wireNames.ts';
import { toBoundedJson } from '../../../domain/tools/boundedJson.ts';
import { queryTools } from '../../../domain/tools/queryTools.ts';
import { toolMessages } from '../../../domain/tools/toolMessages.ts';
import { presentedKey } from '../access/presentedKey.ts';
import { createCallerSignal } from '../callerSignal.ts';

/** Responds to one MCP message. No state outlives the request, so any aggregator behind a load balancer can respond. */
export async function handleMcpRequest(
  app: FastifyInstance,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const signal = createCallerSignal(reply);
  const sdk = await import('./mcpSdk.ts');
  const handler = sdk.createMcpHandler(() => createServer(sdk.McpServer, callerFor(app, request, signal)), {
    maxSubscriptions: 0,
  });
  const headers = Object.entries(request.headers).flatMap(([name, value]): [string, string][] =>
    /^(accept$|content-type$|mcp-)/.test(name) ? [[name, String(value)]] : [],
  );
  const body = Buffer.isBuffer(request.body) ? request.body.toString() : '';
  try {
    const response = await handler.fetch(
      new Request('http://localhost/mcp', { method: 'POST', headers, body }),
    );
    const text = await response.text();
    return await reply
      .code(response.status)
      .type(response.headers.get('content-type') ?? 'text/plain')
      .send(text);
  } finally {
    await handler.close();
  }
}

function createServer(Server: typeof McpServer, call: RouteCaller): McpServer {
  const server = new Server(
    { name: 'proxbox', version: productVersion },
    { instructions: toolMessages.instructions(), capabilities: { tools: { listChanged: false } } },
  );
  const annotations = {
    readOnlyHint: true,
    destructiveHint: false,
    idempotentHint: true,
    openWorldHint: false,
  };
  // The SDK starts all calls of a batch at once.
  const batch = new KeyedQueue();
  for (const [name, { title, description, input, run }] of Object.entries(queryTools))
    server.registerTool(name, { title, description, inputSchema: input, annotations }, async (values) => ({
      content: [
        { type: 'text', text: await batch.run('', async () => toBoundedJson(await run(call, values))) },
      ],
    }));
  return server;
}

/** Sends each call through the server's own router with the caller's credential, so that every access check applies. */
function callerFor(app: FastifyInstance, { headers, ip }: FastifyRequest, signal: AbortSignal): RouteCaller {
  const forwarded = Object.entries(headers).filter(([name]) =>
    ['host', 'cookie', sessionRequestHeader].includes(name),
  );
  return async (route, options = {}) => {
    // A cached answer involves no I/O, so a batch would otherwise keep polls and other requests waiting.
    await yieldToEventLoop();
    signal.throwIfAborted();
    const { statusCode, body } = await app.inject({
      ...toRouteRequest(route, options),
      signal,
      remoteAddress: ip,
      headers: {
        ...Object.fromEntries(forwarded),
        'content-type': 'application/json',
        [apiKeyHeader]: presentedKey(headers, true) ?? '',
      },
    });
    if (statusCode !== 200) throw new Error(parseErrorBody(body)?.detail ?? body);
    const parsed = parseWire<(typeof route)['reply']>(route.reply, parseJson(body));
    if (!parsed.success) throw parsed.error;
    return parsed.data;
  };
}
