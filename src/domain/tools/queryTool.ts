import * as z from 'zod';
import { queryRoutes } from '../../contract/fleet/queryRoutes.ts';
import type { RouteCaller } from '../../contract/http/routeCall.ts';
import type { ClusterSummary, DataStatus } from '../../contract/model/fleetQueries.ts';
import { queryMessages } from '../queries/queryMessages.ts';
import { summaryMessages } from '../summary/summaryMessages.ts';

/** A read-only query for language models. The MCP server and the extension offer the same ones. */
export interface QueryTool {
  readonly title: string;
  readonly description: string;
  readonly input: z.ZodObject;
  /** Validates the input, and reads the result through the routes of one aggregator. */
  run(call: RouteCaller, input: unknown): Promise<ToolResult>;
}

export interface ToolResult {
  /** The age of the oldest cluster data; `null` if there is none. */
  readonly dataAgeMs: number | null;
  readonly unreadableClusters: readonly DataStatus[];
  readonly result: unknown;
}

interface Selection {
  readonly cluster?: string | undefined;
  readonly node?: string | undefined;
  readonly nodes?: readonly string[];
}

/** Defines a tool whose result also states the age of the data and the clusters that could not be read. */
export function defineTool<Input extends z.ZodObject & z.ZodType<Selection>>(
  title: string,
  description: string,
  input: Input,
  read: (call: RouteCaller, input: z.output<Input>, clusters: readonly ClusterSummary[]) => unknown,
): QueryTool {
  const run: QueryTool['run'] = async (call, values) => {
    const parsed = input.safeParse(values);
    if (!parsed.success)
      throw new Error(queryMessages.invalidToolInput({ problems: z.prettifyError(parsed.error) }));
    const { cluster, node, nodes = node === undefined ? [] : [node] }: Selection = parsed.data;
    const { clusters } = await call(queryRoutes.summary, { query: { cluster } });
    const unknown = nodes.find((name) => !clusters.some(({ nodeNames }) => nodeNames.includes(name)));
    const unread = clusters.find(({ nodeNames }) => nodeNames.length === 0);
    if (unknown !== undefined && unread?.onlyMyGuests)
      throw new Error(summaryMessages.onlyGuestsMonitored({ cluster: unread.cluster }));
    if (unknown !== undefined && unread !== undefined)
      throw new Error(queryMessages.nodesUnknown({ cluster: unread.cluster, reason: unread.error ?? '' }));
    if (unknown !== undefined)
      throw new Error(queryMessages.unknownNode({ cluster: cluster ?? '', node: unknown }));
    const ages = clusters.flatMap(({ ageMs }) => ageMs ?? []);
    return {
      dataAgeMs: ages.length === 0 ? null : Math.max(...ages),
      unreadableClusters: clusters.flatMap(({ cluster, ageMs, error }) =>
        error === null ? [] : { cluster, ageMs, error },
      ),
      result: await read(call, parsed.data, clusters),
    };
  };
  return { title, description, input, run };
}
