import { toFleetError } from '../../client/clientError.ts';
import { toBoundedJson } from '../../domain/tools/boundedJson.ts';
import { queryTools } from '../../domain/tools/queryTools.ts';
import { toolMessages } from '../../domain/tools/toolMessages.ts';
import type { Services } from '../services.ts';

/** Runs a tool on each connection that it can apply to. A connection that fails is listed first, with its error. */
export async function invokeTool(
  { registry, model }: Services,
  name: string,
  { connection, ...input }: Readonly<Record<string, unknown>>,
): Promise<string> {
  const tool = queryTools[name];
  if (tool === undefined) throw new Error(`${name} has no definition`);
  const enabled = [...registry.active.values()];
  const named = enabled.filter(({ setting }) => (connection ?? setting.name) === setting.name);
  if (named.length === 0)
    throw new Error(
      toolMessages.noConnection({ names: JSON.stringify(enabled.map(({ setting }) => setting.name)) }),
    );
  const owners = named.filter(({ setting }) =>
    model
      .clusters()
      .some((entry) => entry.connection.id === setting.id && entry.record.key === input.cluster),
  );
  const results = await Promise.all(
    (owners.length > 0 ? owners : named).map(async ({ setting, intent }) => ({
      connection: setting.name,
      ...(await tool.run(intent.call, input).catch((error: unknown) => ({ error: explain(error) }))),
    })),
  );
  return toBoundedJson({
    failedConnections: results.filter((result) => 'error' in result),
    connections: results.filter((result) => !('error' in result)),
  });
}

function explain(error: unknown): string {
  const { code, message } = toFleetError(error);
  return code === 'unsupported' ? toolMessages.notSupported() : message;
}
