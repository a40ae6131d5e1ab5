import assert from 'node:assert/strict';
import { type RouteScope, routePath } from '../../src/contract/http/routeDefinition.ts';
import type { Guest } from '../../src/contract/model/guests/guest.ts';

/** Builds a valid request for any route from the OpenAPI document. */

const anyUuid = '00000000-0000-4000-8000-000000000000';

type TargetGuest = Pick<Guest, 'vmid' | 'node'>;

interface BodySchema {
  readonly properties?: object;
  readonly required?: string[];
  readonly oneOf?: BodySchema[];
}

/** The part of an OpenAPI operation from which requests are built. */
export interface Operation {
  readonly 'x-cluster-scope': RouteScope;
  readonly security: readonly unknown[];
  readonly parameters: readonly { readonly name: string; readonly in: string; readonly required: boolean }[];
  readonly requestBody?: {
    readonly content: { 'application/json'?: { schema: BodySchema } };
  };
}

/** Values for path parameters, query parameters and body fields, by name. */
export type Inputs = Readonly<Record<string, unknown>>;

/** Valid values for all other required inputs. A route with a new required input needs one here. */
const commonInputs = (path: string, target: Inputs, guest: TargetGuest): Inputs => ({
  vmid: guest.vmid,
  vmids: [guest.vmid],
  node: guest.node,
  nodes: [guest.node],
  kind: 'qemu',
  sid: `vm:${guest.vmid}`,
  verb: 'migrate',
  option: 'target',
  target: guest.node,
  steps: [{ verb: 'start', vmid: guest.vmid }],
  diffs: [],
  choices: { source: target.cluster, target: target.cluster },
  group: 'any',
  job: 'absent',
  snapshot: 'before',
  storage: 'local',
  change: { job: 'absent' },
  volumes: ['local:iso/absent.iso'],
  format: 'json',
  since: 0,
  address: '10.',
  alarm: 'any',
  guests: [],
  atMs: 0,
  reason: 'not needed',
  actor: 'eva',
  permissions: ['view'],
  mode: 'reboot',
  executor_id: 'executor',
  preview_id: anyUuid,
  step: 'update',
  console_id: anyUuid,
  upload_id: anyUuid,
  filename: 'absent.iso',
  size_bytes: 1,
  offset: 0,
  server: 'pbs',
  backupServer: 'pbs',
  backup: 'local:backup/any',
  type: 'node',
  id: path.startsWith('/auth/')
    ? target.keyId
    : /\/(silences|attention|alarms)/.test(path)
      ? anyUuid
      : target.requestId,
  ...target,
});

/** Builds a request with the required inputs and at most one selector. */
export function requestFor(
  path: string,
  operation: Operation,
  target: Inputs,
  selector: string | null,
  guest: TargetGuest,
) {
  const inputs = commonInputs(path, target, guest);
  const pick = (names: readonly string[]) =>
    Object.fromEntries(
      names.map((name) => [name, inputs[name] ?? assert.fail(`${path} needs a value for ${name}`)]),
    );
  const queryNames = operation.parameters
    .filter(({ name, required, in: place }) => place === 'query' && (required || name === selector))
    .map(({ name }) => name);
  const declared = operation.requestBody?.content['application/json']?.schema;
  const schema = declared?.oneOf?.[0] ?? declared;
  const fields = Object.keys(schema?.properties ?? {}).filter(
    (name) =>
      schema?.required?.includes(name) || name === selector || name === 'vmid' || name === 'permissions',
  );
  const body =
    path === '/intent/settings' && schema
      ? { endpoints: [{ cluster: target.cluster, allow_writes: false }] }
      : schema && pick(fields);
  // The ID of a new run is the caller's own choice.
  if (body !== undefined && 'run_uuid' in body) body.run_uuid = 'new-run';
  const query = new URLSearchParams(pick(queryNames) as Record<string, string>);
  return { url: `${routePath(path, inputs as Record<string, string>)}?${query}`, body };
}
