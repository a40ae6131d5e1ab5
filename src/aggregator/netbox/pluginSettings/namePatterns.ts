import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { createContext, Script } from 'node:vm';

/** Matches guest names against the NetBox plugin's Python regular expressions, with a timeout. */

/**
 * The timeout of one matching attempt. A name is skipped as too slow once it has used half of that in CPU time. After
 * a few slow names, the shorter timeout applies, so that a bad pattern cannot stall the aggregator.
 */
const initialTimeoutMs = 200;
const reducedTimeoutMs = 20;
const maxSlowNames = 3;

const script = new Script('run()');

/**
 * Compiles a pattern in Python's syntax, which the plugin uses.
 *
 * @throws SyntaxError for an invalid pattern, and for verbose mode, atomic groups and possessive quantifiers
 */
export function compilePythonPattern(pattern: string): RegExp {
  const [prefix = '', flags = ''] = /^\(\?([aimsu]+)\)/.exec(pattern) ?? [];
  const source = pattern.slice(prefix.length).replace(
    // Other escapes and character classes are matched so that their content is left alone.
    /\\.|\[\^?\]?(?:\\.|[^\\\]])*\]|\(\?P<|\(\?P=(\w+)\)|\(\?#[^)]*\)|\{,(\d+)\}/g,
    (token, group: string | undefined, max: string | undefined) => {
      if (group !== undefined) return `\\k<${group}>`;
      if (max !== undefined) return `{0,${max}}`;
      if (token.startsWith('(?#')) return '';
      return (
        { '\\A': '^', '\\Z': '$', '\\z': '$', '(?P<': '(?<' }[token] ?? token.replace(/^(\[\^?)\]/, '$1\\]')
      );
    },
  );
  return new RegExp(source, [...new Set(flags.replace(/[au]/g, ''))].join(''));
}

/**
 * Tests each name against a pattern that may backtrack indefinitely. The result is `null` for a name that took too
 * long.
 */
export async function testNames(pattern: RegExp, names: readonly string[]): Promise<(boolean | null)[]> {
  const results: (boolean | null)[] = [];
  // Only a script with a timeout can interrupt a running match.
  const context = createContext({
    run: (): void => {
      while (results.length < names.length) results.push(pattern.test(names[results.length] ?? ''));
    },
  });
  let spentMs = 0;
  for (let slowNameCount = 0; results.length < names.length; ) {
    const before = results.length;
    const timeoutMs = slowNameCount < maxSlowNames ? initialTimeoutMs : reducedTimeoutMs;
    const started = process.cpuUsage();
    try {
      script.runInContext(context, { timeout: timeoutMs });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
      // The timeout is wall time. Judge a name by the CPU time spent on it alone, so that system load cannot change the
      // result.
      spentMs = results.length === before ? spentMs + process.cpuUsage(started).user / 1000 : 0;
      if (spentMs >= timeoutMs / 2) {
        results.push(null);
        slowNameCount += 1;
        spentMs = 0;
      }
      await yieldToEventLoop();
    }
  }
  return results;
}
