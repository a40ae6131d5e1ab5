/** Evaluates the `group-filter` of a sync job. */

/**
 * Returns whether a group, such as `vm/100`, passes the filters: it matches an include filter, or there is none, and no
 * exclude filter. Returns `null` if a filter cannot be interpreted.
 */
export function passesGroupFilters(group: string, filters: readonly string[]): boolean | null {
  const results = filters.map((filter) => {
    const [, behavior, type, value = ''] = /^(?:(include|exclude):)?(\w+):(.*)$/s.exec(filter) ?? [];
    return { isExclude: behavior === 'exclude', matches: matchesFilter(group, type, value) };
  });
  if (results.some(({ matches }) => matches === null)) return null;
  const includes = results.filter(({ isExclude }) => !isExclude);
  return (
    (includes.length === 0 || includes.some(({ matches }) => matches)) &&
    !results.some(({ isExclude, matches }) => isExclude && matches)
  );
}

function matchesFilter(group: string, type: string | undefined, value: string): boolean | null {
  if (type === 'group') return group === value;
  if (type === 'type') return group.startsWith(`${value}/`);
  if (type !== 'regex') return null;
  try {
    // In Unicode mode, syntax that only the server's engine knows is an error instead of a literal.
    return new RegExp(value, 'u').test(group);
  } catch {
    return null;
  }
}
