import * as z from 'zod';
import { productVersion } from '../../base/productVersion.ts';
import { capitalize } from '../../base/text.ts';
import { apiKeyHeader } from '../../contract/http/routeDefinition.ts';
import { clusterSchema } from '../../contract/model/cluster.ts';
import { guestSchema } from '../../contract/model/guests/guest.ts';
import { clusterNodeSchema } from '../../contract/model/node.ts';
import { haGroupSchema, haResourceSchema, haRuleSchema } from '../../contract/model/placement.ts';
import { clusterStorageSchema } from '../../contract/model/storage/storage.ts';
import { outputSchemaOf } from '../../contract/schemas/outputSchemas.ts';
import { clusterResourceSchema, clusterStatusSchema, wireNodeSchema } from '../../contract/wire/cluster.ts';
import {
  haSectionErrorSchema,
  haStatusItemSchema,
  haWireGroupSchema,
  haWireResourceSchema,
  haWireRuleSchema,
} from '../../contract/wire/ha.ts';
import { toWire, wireNameOf } from '../../contract/wireNames.ts';
import { commonFieldMessages, openApiMessages } from './openApiMessages.ts';
import type { AnyRoute } from './routeRegistrar.ts';

/** Generates the OpenAPI document from the route table. */

type JsonSchema = Readonly<Record<string, unknown>>;

export type OpenApiDocument = JsonSchema & {
  readonly info: JsonSchema & { readonly version: string };
  readonly paths: JsonSchema;
};

/** The named schemas of the document, which give generated clients named types. */
const components = {
  HaStatusItemSchema: haStatusItemSchema,
  HaResourceSchema: haWireResourceSchema,
  HaGroupSchema: haWireGroupSchema,
  HaRuleSchema: haWireRuleSchema,
  HaSectionError: haSectionErrorSchema,
  ClusterStatusSchema: clusterStatusSchema,
  ClusterResourceSchema: clusterResourceSchema,
  NodeSchema: wireNodeSchema,
  FleetCluster: clusterSchema,
  FleetNode: clusterNodeSchema,
  FleetGroup: haGroupSchema,
  FleetRule: haRuleSchema,
  FleetResource: haResourceSchema,
  FleetStorage: clusterStorageSchema,
  FleetGuest: guestSchema,
} as const;
const componentNames = new Map<object, string>(
  Object.entries(components).map(([name, schema]) => [schema, name]),
);

/** Returns the OpenAPI 3.1 document for these routes. */
export function openApiDocument(routes: readonly AnyRoute[]): OpenApiDocument {
  const paths: Record<string, Record<string, JsonSchema>> = {};
  for (const route of routes) {
    paths[route.path] = { ...paths[route.path], [route.method.toLowerCase()]: toOperation(route) };
  }
  return {
    openapi: '3.1.0',
    info: {
      title: openApiMessages.title(),
      version: productVersion,
      description: openApiMessages.description(),
    },
    paths,
    components: {
      schemas: Object.fromEntries(
        Object.entries(components).map(([name, schema]) => [name, toSchema(schema)]),
      ),
      securitySchemes: {
        apiKey: { type: 'apiKey', in: 'header', name: 'X-Proxbox-API-Key' },
        bearer: { type: 'http', scheme: 'bearer' },
      },
    },
  };
}

function toOperation(route: AnyRoute): JsonSchema {
  const errorResponse = (description: string): JsonSchema => ({
    description,
    content: { 'application/json': { schema: { type: 'object', additionalProperties: {} } } },
  });
  const permission = route.isPublic || route.permission === null ? null : (route.permission ?? 'view');
  const description = describePermissions(permission, route);
  return {
    operationId: toOperationId(route),
    summary: route.summary,
    ...(description === '' ? {} : { description }),
    ...(permission === null ? {} : { 'x-permission': permission }),
    ...(route.oneOf === undefined ? {} : { 'x-permission-one-of': route.oneOf }),
    'x-cluster-scope': route.scope ?? 'fleet',
    parameters: [...toParameters(route.params, 'path'), ...toParameters(route.query, 'query')],
    ...(route.body === undefined
      ? {}
      : {
          requestBody: {
            required: true,
            content: { 'application/json': { schema: toSchema(route.body, 'input') } },
          },
        }),
    ...(route.isFilePart && {
      requestBody: {
        required: true,
        content: { 'application/octet-stream': { schema: { type: 'string', format: 'binary' } } },
      },
    }),
    responses: {
      ...Object.fromEntries(
        (route.statuses ?? [200]).map((status) => [status, successResponse(status, route)]),
      ),
      422: errorResponse(openApiMessages.validationError()),
      ...(route.isPublic
        ? {}
        : {
            ...(description === '' ? {} : { 403: errorResponse(openApiMessages.forbidden()) }),
            401: errorResponse(openApiMessages.unauthorized({ header: apiKeyHeader })),
            429: errorResponse(openApiMessages.tooManyRequests()),
          }),
    },
    security: route.isPublic
      ? []
      : [{ apiKey: [] }, ...(route.acceptsBearerToken === true ? [{ bearer: [] }] : [])],
  };
}

/** Returns an ID such as `getIntentRunsByRunUuid`. It is as stable as the route's method and path. */
function toOperationId({ method, path }: AnyRoute): string {
  const words = path.replaceAll('{', 'by/').match(/[a-z\d]+/gi) ?? ['root'];
  return method.toLowerCase() + words.map(capitalize).join('');
}

const successDescriptions = {
  101: openApiMessages.switchingProtocols,
  200: openApiMessages.ok,
  201: openApiMessages.created,
  202: openApiMessages.accepted,
  204: openApiMessages.noContent,
  303: openApiMessages.seeOther,
  405: openApiMessages.methodNotAllowed,
  503: openApiMessages.unavailable,
} as const;

function successResponse(status: keyof typeof successDescriptions, route: AnyRoute): JsonSchema {
  const description = successDescriptions[status]();
  if (status === 101 || status === 204 || status === 303) return { description };
  const content = (route.mediaTypes ?? ['application/json']).map((type) => [
    type,
    { schema: type === 'application/json' ? toSchema(route.reply) : { type: 'string' } },
  ]);
  return { description, content: Object.fromEntries(content) };
}

/** Describes the permissions of a route. Returns an empty string if it requires none. */
function describePermissions(permission: string | null, { oneOf, permissionRule }: AnyRoute): string {
  const sentences = permission === null ? [] : [openApiMessages.requiresPermission({ permission })];
  if (permissionRule !== undefined) sentences.push(permissionRule);
  else if (oneOf !== undefined)
    sentences.push(openApiMessages.requiresOneOf({ permissions: oneOf.join(', ') }));
  return sentences.join(' ');
}

function toParameters(schema: z.ZodType, location: 'path' | 'query'): JsonSchema[] {
  if (!(schema instanceof z.ZodObject)) return [];
  return Object.entries(schema.shape as Record<string, z.ZodType>).map(([name, field]) => ({
    name,
    in: location,
    description: field.description,
    required: location === 'path' || !field.safeParse(undefined).success,
    schema: toSchema(field),
  }));
}

/**
 * Converts a zod schema, with references to the named components. Types that JSON Schema cannot express accept any
 * value.
 */
function toSchema(schema: z.ZodType, io: 'input' | 'output' = 'output'): JsonSchema {
  const { $schema: _dialect, ...plain } = z.toJSONSchema(schema, {
    io,
    unrepresentable: 'any',
    override: ({ zodSchema, jsonSchema }) => {
      const output = outputSchemaOf(zodSchema);
      const name = zodSchema === (schema as object) ? undefined : componentNames.get(zodSchema);
      // Later versions may add fields to responses.
      if (io === 'output' && jsonSchema.additionalProperties === false)
        delete jsonSchema.additionalProperties;
      applyWireNames(zodSchema, jsonSchema);
      if (output !== undefined) Object.assign(jsonSchema, toSchema(output));
      if (name === undefined) return;
      for (const keyword of Object.keys(jsonSchema)) delete jsonSchema[keyword];
      jsonSchema.$ref = `#/components/schemas/${name}`;
    },
  });
  describeCommonFields(plain);
  return plain;
}

function describeCommonFields(schema: unknown): void {
  if (typeof schema !== 'object' || schema === null) return;
  for (const part of Object.values(schema)) describeCommonFields(part);
  const { properties } = schema as z.core.JSONSchema.BaseSchema;
  if (properties === undefined) return;
  for (const [name, describe] of Object.entries(commonFieldMessages)) {
    const field = properties[name];
    if (typeof field === 'object') field.description ??= describe();
  }
}

/** Replaces internal field names and enum values with their wire names in the JSON Schema of one object or enum. */
function applyWireNames(schema: z.core.$ZodTypes, jsonSchema: z.core.JSONSchema.BaseSchema): void {
  const { def } = schema._zod;
  const { properties, required } = jsonSchema;
  if (def.type === 'default' || def.type === 'catch') jsonSchema.default = toWire(schema, jsonSchema.default);
  if (def.type === 'enum' && jsonSchema.enum !== undefined)
    jsonSchema.enum = jsonSchema.enum.map((value) => toWire(schema, value) as typeof value);
  if (def.type !== 'object' || properties === undefined) return;
  const nameOf = (key: string): string => wireNameOf(key, def.shape[key] ?? schema);
  jsonSchema.properties = Object.fromEntries(
    Object.entries(properties).map(([key, field]) => [nameOf(key), field]),
  );
  if (required !== undefined) jsonSchema.required = required.map(nameOf);
}
