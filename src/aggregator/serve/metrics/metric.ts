import { Counter, Gauge, Registry } from 'prom-client';

/** Types and helpers for defining metrics and writing them in the Prometheus text format. */

export type Labels = Readonly<Record<string, string>>;

/** One series of a metric. An unknown value is `null` or `undefined`, and its series is omitted. */
export type Sample = readonly [labels: Labels, value: number | boolean | null | undefined];

/** Defines a metric that is computed from an input at every scrape. */
export interface Metric<Input> {
  /** A name that ends in `_total` is a counter, and any other a gauge. */
  readonly name: string;
  readonly help: string;
  readonly samples: (input: Input) => readonly Sample[];
}

/** Collects the samples of one scrape and formats them as Prometheus text. */
export class Scrape {
  readonly contentType = Registry.PROMETHEUS_CONTENT_TYPE;
  readonly #registry = new Registry();

  /** Adds the metrics with the samples of all inputs. `labelsOf` returns the labels that distinguish the inputs. */
  add<Input>(
    metrics: readonly Metric<Input>[],
    inputs: readonly Input[],
    labelsOf: (input: Input) => Labels = () => ({}),
  ): void {
    for (const { name, help, samples } of metrics) {
      const knownSamples = inputs.flatMap((input) =>
        samples(input).flatMap(([labels, value]) =>
          value == null ? [] : [{ labels: { ...labelsOf(input), ...labels }, value: Number(value) }],
        ),
      );
      if (knownSamples.length === 0) continue;
      const labelNames = [...new Set(knownSamples.flatMap(({ labels }) => Object.keys(labels)))];
      const options = { name, help, labelNames, registers: [this.#registry] };
      const metric = name.endsWith('_total') ? new Counter(options) : new Gauge(options);
      for (const { labels, value } of knownSamples)
        if (metric instanceof Gauge) metric.set(labels, value);
        else metric.inc(labels, value);
    }
  }

  text(): Promise<string> {
    return this.#registry.metrics();
  }
}

/** Returns the samples of a metric that has no labels of its own. */
export function singleSample(value: Sample[1]): Sample[] {
  return [[{}, value]];
}

/** Counts values under one label. Each of `expected` has a series even if its count is zero. */
export function countBy(label: string, values: readonly string[], expected: readonly string[]): Sample[] {
  const counts = new Map(expected.map((value) => [value, 0]));
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts].map(([value, count]) => [{ [label]: value }, count]);
}

/** Converts milliseconds, which may be unknown, to seconds. */
export function toSeconds(ms: number | null | undefined): number | null {
  return ms == null ? null : ms / 1_000;
}
