import { createHash } from 'node:crypto';

/** Reduces Proxmox's API schema to one line per fact. Its prose is dropped, or replaced with a digest. */

/** The sorted facts of each route, by method and path template. */
export type RouteFacts = Readonly<Record<string, readonly string[]>>;

interface Schema {
  readonly type?: string;
  readonly optional?: number | string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[] | null;
  /** A name, or the keys of a property string. */
  readonly format?: string | Readonly<Record<string, Schema>>;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: number | Schema;
  readonly items?: Schema;
  readonly allOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly 'type-property'?: string;
  readonly 'type-property-schema'?: Schema;
}

interface Method {
  readonly allowtoken?: number;
  readonly permissions?: { readonly check?: unknown; readonly user?: string; readonly description?: string };
  readonly parameters?: Schema;
  readonly returns?: Schema;
}

interface TreeNode {
  readonly path: string;
  readonly info?: Readonly<Record<string, Method>>;
  readonly children?: readonly TreeNode[];
}

/**
 * Returns the facts of those routes that a schema has.
 *
 * @param text `apidoc.js` of Proxmox's API viewer, or only its JSON array.
 * @throws SyntaxError for any other text.
 */
export function readRouteFacts(text: string, routes: Iterable<string>): RouteFacts {
  // The viewer's code follows the array, whose last bracket is the first that starts a line.
  const end = text.search(/^\]/m);
  const tree: TreeNode[] = JSON.parse(text.slice(text.indexOf('['), end < 0 ? undefined : end + 1));
  const methods = new Map(tree.flatMap(methodsOf));
  return Object.fromEntries(
    [...routes].flatMap((route) => {
      const method = methods.get(withoutNames(route));
      return method === undefined ? [] : [[route, [...new Set(factsOf(method))].sort()]];
    }),
  );
}

const withoutNames = (route: string): string => route.replace(/\{[^}]+\}/g, '{}');
const digestOf = (text: string): string => `#${createHash('sha256').update(text).digest('hex').slice(0, 8)}`;

function methodsOf({ path, info = {}, children = [] }: TreeNode): [string, Method][] {
  return [
    ...Object.entries(info).map(([name, method]): [string, Method] => [
      withoutNames(`${name} ${path}`),
      method,
    ]),
    ...children.flatMap(methodsOf),
  ];
}

function factsOf({ allowtoken, permissions, parameters = {}, returns = {} }: Method): string[] {
  const { check, user = 'root', description } = permissions ?? {};
  return [
    `privileges: ${check === undefined ? user : JSON.stringify(check)}`,
    // Checks in a handler's code appear only in this text.
    ...(description === undefined ? [] : [`privileges described as ${digestOf(description)}`]),
    ...(allowtoken === 0 ? ['refuses tokens'] : []),
    ...membersOf(parameters).flatMap(([name, schema]) => schemaFacts(`parameter ${name}`, schema)),
    ...schemaFacts('reply', returns),
  ];
}

function schemaFacts(subject: string, schema: Schema): string[] {
  const { type = 'any', optional, enum: values } = schema;
  const fallback = String(schema.default ?? '');
  return [
    `${subject}: ${type}${Number(optional) === 1 ? ', optional' : ''}`,
    ...(fallback === ''
      ? []
      : [`${subject} defaults to ${/\s/.test(fallback) ? digestOf(fallback) : fallback}`]),
    ...(values ?? []).map((value) => `${subject} may be ${value}`),
    ...membersOf(schema).flatMap(([name, member]) => schemaFacts(`${subject}.${name}`, member)),
  ];
}

function membersOf(schema: Schema): [name: string, schema: Schema][] {
  const { properties, format, items, additionalProperties: others, allOf = [], oneOf = [] } = schema;
  const { 'type-property': typeName, 'type-property-schema': typeSchema } = schema;
  const element = items ?? (typeof others === 'object' ? others : undefined);
  return [
    ...Object.entries({
      ...properties,
      ...(typeof format === 'object' && format),
      ...(element && { '*': element }),
      ...(typeName && typeSchema && { [typeName]: typeSchema }),
    }),
    ...[...allOf, ...oneOf].flatMap(membersOf),
  ];
}
