/** The structure of a response: the type of a value, or the shapes of its fields. List rows are grouped by kind. */
export type Shape = string | { readonly [field: string]: Shape };

const kinds =
  /^(?:cluster|fencing|group|lrm|lxc|master|network|node|node-affinity|pool|qemu|quorum|resource-affinity|sdn|service|storage)$/;
const states = new Set(['running', 'stopped', 'paused', 'online', 'offline', 'unknown', 'available']);

export function shapeOf(value: unknown): Shape {
  if (Array.isArray(value)) {
    const kinds: Record<string, Shape> = {};
    for (const row of value) kinds[kindOf(row)] = merge(kinds[kindOf(row)], shapeOf(row));
    return kinds;
  }
  if (value === null || typeof value !== 'object') return value === null ? 'null' : typeof value;
  const fields: Record<string, Shape> = {};
  for (const [key, inner] of Object.entries(value)) {
    const name = nameOf(key);
    fields[name] = merge(fields[name], shapeOf(inner));
  }
  return fields;
}

/** Normalizes keys that are object names, which differ between clusters. */
function nameOf(key: string): string {
  if (/^(?:vm|ct):\d+$/.test(key)) return '{sid}';
  if (/^[A-Za-z0-9+/]{22}$/.test(key)) return '{uid}';
  return /^pve\d$/.test(key) ? '{node}' : key;
}

/** Returns the kind of a list row, which determines its fields: `[qemu running]`, `[node offline]`. */
function kindOf(row: unknown): string {
  if (row === null || typeof row !== 'object') return '[]';
  const { type, status } = row as { readonly type?: unknown; readonly status?: unknown };
  const state = states.has(String(status)) ? String(status) : '';
  const kind = kinds.test(String(type)) ? String(type) : '';
  return `[${[kind, state].filter((part) => part !== '').join(' ')}]`;
}

function merge(existing: Shape | undefined, other: Shape): Shape {
  if (existing === undefined || typeof existing === 'string' || typeof other === 'string') return other;
  const merged: Record<string, Shape> = { ...existing };
  for (const [key, shape] of Object.entries(other)) merged[key] = merge(existing[key], shape);
  return merged;
}

/** Lists the differences between an actual and an expected shape, field by field. */
export function shapeDifferences(expected: Shape, found: Shape, parentPath = 'data'): string[] {
  if (typeof expected === 'string' || typeof found === 'string')
    return expected === found
      ? []
      : [`${parentPath}: ${describeShape(found)} in place of ${describeShape(expected)}`];
  return [...new Set([...Object.keys(expected), ...Object.keys(found)])].flatMap((key) => {
    const inExpected = expected[key];
    const inFound = found[key];
    const fieldPath = `${parentPath}${key.startsWith('[') ? '' : '.'}${key}`;
    if (inFound === undefined) return [`${fieldPath}: missing`];
    if (inExpected === undefined) return [`${fieldPath}: not in the real answer`];
    return shapeDifferences(inExpected, inFound, fieldPath);
  });
}

function describeShape(shape: Shape): string {
  return typeof shape === 'string' ? shape : 'object';
}
