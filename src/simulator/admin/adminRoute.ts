import * as z from 'zod';
import type { AccessControl } from '../auth.ts';
import type { FaultRegistry } from '../faults/fault.ts';
import type { RequestLog } from '../requestLog.ts';
import type { ScenarioRunner } from '../scenario/scenarioRunner.ts';
import type { NodeListener } from '../server.ts';
import { type WorldBehavior, WorldCommandError } from '../world/behavior.ts';
import type { World } from '../world/world.ts';

/** Types and helpers for defining the routes of the simulator's admin API. */

/** The parts of one cluster that admin routes can access. */
export interface AdminCluster {
  readonly access: AccessControl;
  readonly faults: FaultRegistry;
  readonly requests: RequestLog;
  readonly listeners: readonly NodeListener[];
}

export interface AdminServices {
  readonly world: World;
  readonly clusters: ReadonlyMap<string, AdminCluster>;
  readonly scenario: ScenarioRunner;
  readonly token: string;
  /** Opens or closes listeners after a fault or a power change. */
  updateListeners(): Promise<void>;
}

/** A rejected admin call, with its HTTP status. */
export class AdminError extends Error {
  readonly status: number;
  readonly issues: readonly string[];

  constructor(status: number, message: string, issues: readonly string[] = []) {
    super(message);
    this.status = status;
    this.issues = issues;
  }
}

export type PathParameters = Readonly<Record<string, string>>;

export interface AdminRoute {
  readonly method: 'GET' | 'POST';
  readonly segments: readonly string[];
  run(services: AdminServices, segments: PathParameters, body: unknown): unknown;
}

/** Defines a route without a body. */
export function route(
  method: 'GET' | 'POST',
  template: string,
  run: (services: AdminServices, segments: PathParameters) => unknown,
): AdminRoute {
  return { method, segments: template.split('/').slice(1), run };
}

/** Defines a route with a validated body. Errors are reported per field. */
export function post<S extends z.ZodType>(
  template: string,
  schema: S,
  run: (services: AdminServices, segments: PathParameters, input: z.output<S>) => unknown,
): AdminRoute {
  return {
    method: 'POST',
    segments: template.split('/').slice(1),
    run(services, segments, body) {
      const parsed = schema.safeParse(body);
      if (!parsed.success) {
        const issues = parsed.error.issues.map(
          (issue) => `${issue.path.join('.') || '(body)'}: ${issue.message}`,
        );
        throw new AdminError(400, 'The request body is not valid.', issues);
      }
      return run(services, segments, parsed.data);
    },
  };
}

/** The schema for a route that takes no body. */
export const emptyBody = z.union([z.undefined(), z.strictObject({})]);

/** Returns the cluster named in the path, or throws 404. */
export function requireCluster({ clusters }: AdminServices, name: string): AdminCluster {
  const cluster = clusters.get(name);
  if (cluster === undefined) {
    throw new AdminError(
      404,
      `There is no cluster '${name}'. There are: ${[...clusters.keys()].join(', ')}.`,
    );
  }
  return cluster;
}

/** Runs a command on a cluster. Throws 409 with the reason if the command is rejected. */
export async function runCommand(
  services: AdminServices,
  { name = '' }: PathParameters,
  run: (behavior: WorldBehavior, nowMs: number) => void,
): Promise<unknown> {
  requireCluster(services, name);
  try {
    services.world.command(name, run);
  } catch (error) {
    if (error instanceof WorldCommandError) throw new AdminError(409, error.message);
    throw error;
  }
  await services.updateListeners();
  return { ok: true };
}
