/** Returns whether a configured address is the endpoint (`host:port`) that a connection error refers to. */
export function isEndpoint(
  address: { readonly host: string; readonly port: number },
  endpoint: string | null,
): boolean {
  const host = address.host.includes(':') ? `[${address.host}]` : address.host;
  return endpoint !== null && endpoint.toLowerCase() === `${host}:${address.port}`.toLowerCase();
}
