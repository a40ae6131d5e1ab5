/**
 * Rounds a fluctuating value to steps, with hysteresis: the previous value is kept while the new one is less than a
 * step away. This stops an idle guest near a step boundary from causing an update on every poll. Zero is always
 * reported as zero.
 *
 * @param hysteresisSteps the width of the hysteresis, in steps.
 */
export function roundWithHysteresis(
  value: number | null,
  previous: number | null | undefined,
  step: number,
  hysteresisSteps = 1,
): number | null {
  if (value === null || value === 0 || step <= 0) return value;
  if (previous !== null && previous !== undefined && Math.abs(value - previous) < hysteresisSteps * step)
    return previous;
  const rounded = Math.round(value / step) * step;
  return step < 1 ? Math.round(rounded * 1e6) / 1e6 : Math.round(rounded);
}
