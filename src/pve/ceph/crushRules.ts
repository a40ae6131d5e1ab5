/** Parses the rules of a decompiled CRUSH map (`GET /nodes/{node}/ceph/crush`). */

/** The steps from one `take` to its `emit`. */
export interface PveCrushSelection {
  readonly root: string;
  readonly deviceClass: string | null;
  readonly steps: { readonly type: string; readonly count: number }[];
}

/** The rules by name. A rule with steps that are not understood is `null`. */
export type PveCrushRules = ReadonlyMap<string, readonly PveCrushSelection[] | null>;

/** The rule that Ceph creates with a new cluster: one copy per host. */
export const defaultCrushRules: PveCrushRules = new Map([
  ['replicated_rule', [{ root: 'default', deviceClass: null, steps: [{ type: 'host', count: 0 }] }]],
]);

/** Returns the rules, or `null` if the response is not a CRUSH map with at least one rule. */
export function parseCrushRules(data: unknown): PveCrushRules | null {
  if (typeof data !== 'string') return null;
  const rules = [...data.replace(/#.*/g, '').matchAll(/^[ \t]*rule\s+(\S+)\s*\{([^{}]*)\}/gm)];
  return rules.length === 0
    ? null
    : new Map(rules.map(([, name = '', body = '']) => [name, parseRule(body)]));
}

function parseRule(body: string): PveCrushSelection[] | null {
  const selections: PveCrushSelection[] = [];
  let selection: PveCrushSelection | null = null;
  let hasReachedOsds = false;
  for (const [, line = ''] of body.matchAll(/^[ \t]*step[ \t]+(.*)$/gm)) {
    const step = line.trim().replace(/\s+/g, ' ');
    // These steps only tune how often CRUSH retries.
    if (step.startsWith('set_choose')) continue;
    const [, root, deviceClass = null] = /^take (\S+)(?: class (\S+))?$/.exec(step) ?? [];
    const [, leaf, count, type] = /^choose(leaf)? (?:firstn|indep) (-?\d+) type (\S+)$/.exec(step) ?? [];
    if (root !== undefined && selection === null) {
      selection = { root, deviceClass, steps: [] };
      hasReachedOsds = false;
    } else if (type !== undefined && selection !== null && !hasReachedOsds) {
      selection.steps.push({ type, count: Number(count) });
      hasReachedOsds = leaf !== undefined || type === 'osd';
    } else if (step === 'emit' && selection !== null && hasReachedOsds) {
      selections.push(selection);
      selection = null;
    } else return null;
  }
  return selection === null && selections.length > 0 ? selections : null;
}
