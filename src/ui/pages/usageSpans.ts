import { formatPercent } from '../../base/format.ts';
import type { UsageLevels } from '../../contract/model/thresholds.ts';
import { usageLevel } from '../../contract/model/usageLevel.ts';
import type { Span } from '../../contract/page.ts';
import type { Tone } from '../../contract/stateView.ts';

/** Returns the tone of a usage that has reached an alarm threshold, and otherwise `null`. */
export function usageTone(ratio: number, levels: UsageLevels | null): Tone | null {
  const level = levels === null ? null : usageLevel(ratio, levels);
  return level === null ? null : level === 'critical' ? 'fail' : 'warn';
}

/** Returns a usage bar, which is neutral if `tone` is `null`. */
export function usageBar(ratio: number, tone: Tone | null): Span {
  return tone === null ? { meter: ratio } : { meter: ratio, tone };
}

/** Returns a percentage followed by its bar, as the figure of a tile. */
export function usageFigure(ratio: number, tone: Tone | null): Span[] {
  const percent = formatPercent(ratio);
  return [tone === null ? percent : { toned: percent, tone }, usageBar(ratio, tone)];
}
