import type { LocalResourceChecker } from './localResourceChecker.ts';
/** Returns the most promising verdict on starting an HA guest on one of these nodes, whatever its rules allow. */
export function bestStart(
  checker: LocalResourceChecker,
  sid: string,
  nodes: readonly string[],
): ReturnType<LocalResourceChecker['start']> | undefined {
  const verdicts = nodes.map((node) => checker.start(sid, node));
  return (
    verdicts.find(({ isPossible }) => isPossible) ??
    verdicts.find(({ isPossible }) => isPossible === null) ??
    verdicts[0]
  );
}
