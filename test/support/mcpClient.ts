import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client';

/** Connects the official MCP client to an aggregator. `legacy` is the protocol of 2025, and `auto` negotiates the latest. */
export async function connectMcp(
  url: string,
  keyOrHeaders: string | Record<string, string>,
  mode: 'legacy' | 'auto' = 'auto',
): Promise<Client> {
  const client = new Client({ name: 'test', version: '1' }, { versionNegotiation: { mode } });
  const requestInit = {
    headers: typeof keyOrHeaders === 'string' ? { authorization: `Bearer ${keyOrHeaders}` } : keyOrHeaders,
  };
  await client.connect(new StreamableHTTPClientTransport(new URL(`${url}/mcp`), { requestInit }));
  return client;
}

/** Returns the text of a tool's result. Rejects if the tool reports an error. */
export async function callTool(
  client: Client,
  name: string,
  input: Record<string, unknown> = {},
): Promise<string> {
  const { content, isError } = await client.callTool({ name, arguments: input });
  const text = content.map((part) => (part.type === 'text' ? part.text : '')).join('');
  if (isError === true) throw new Error(`${name}: ${text}`);
  return text;
}
