import type * as z from 'zod';
import type { AnyRoute, CallOptions } from '../contract/routeCall.ts';
import type { Route } from '../contract/routes.ts';
import { parse, sendRequest } from './apiCaller.ts';
import { ClientError, errorFromResponse } from './clientError.ts';
import type { HttpClient } from './httpClient.ts';

/** Calls the aggregator's GET routes and parses their responses. */

/**
 * Returns the raw body of a GET route. Rejects with `ClientError`, with the code `unsupported` if the route does not
 * exist.
 */
export async function readText(
  client: HttpClient,
  route: AnyRoute,
  options: CallOptions<AnyRoute>,
): Promise<string> {
  const reply = await sendRequest(client, route, options);
  const failure = errorFromResponse(reply, '');
  if (failure !== null) throw new ClientError(failure);
  return reply.body;
}

/** Like {@link readText}, but parses the body with the route's schema. */
export async function readRoute<Reply extends z.ZodType>(
  client: HttpClient,
  route: Route<z.ZodType, z.ZodType, Reply, z.ZodType>,
  params: Readonly<Record<string, string | number>> = {},
  query: Readonly<Record<string, string>> = {},
): Promise<z.output<Reply>> {
  return parse(route.reply, await readText(client, route, { params, query }));
}
