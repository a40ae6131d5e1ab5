import type { RouteFacts } from './schemaFacts.ts';
import type { UsedRoutes } from './usedRoutes.ts';

/** Compares the routes that the product uses with two versions of Proxmox's API schema. */

/** The content of the fixture `apiSchema`. */
export interface RecordedSchema {
  readonly release: string;
  readonly routes: RouteFacts;
}

/** Returns the used routes and parameters that a schema lacks. */
export function findUnsupported(used: UsedRoutes, schema: RouteFacts): string[] {
  return [...used].flatMap(([route, parameters]) => {
    const facts = schema[route];
    if (facts === undefined) return route;
    return parameters
      .filter((name) => !facts.some((fact) => fact.startsWith(`parameter ${name}:`)))
      .map((name) => `${route} ${name}`);
  });
}

/** Returns the facts that differ, by route. Each begins with `-` if it is gone, or `+` if it is new. */
export function findChanges(before: RouteFacts, after: RouteFacts): RouteFacts {
  const changes = Object.keys({ ...before, ...after }).map((route) => {
    const old = new Set(before[route]);
    const current = new Set(after[route]);
    if (old.size === 0 || current.size === 0)
      return [route, [`${old.size === 0 ? '+' : '-'} route`]] as const;
    const lines = [...new Set([...old, ...current])]
      .sort()
      .flatMap((fact) => (old.has(fact) === current.has(fact) ? [] : `${old.has(fact) ? '-' : '+'} ${fact}`));
    return [route, lines] as const;
  });
  return Object.fromEntries(changes.filter(([, lines]) => lines.length > 0));
}
