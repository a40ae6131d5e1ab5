import type { Span } from '../../contract/pages/page.ts';

/** Puts a comma between the parts of a line. */
export function joinWithCommas(spans: readonly Span[]): Span[] {
  return spans.flatMap((span, index) => (index === 0 ? [span] : [', ', span]));
}
