import { metricsRoutes } from '../../../contract/fleet/metricsRoutes.ts';
import type { MetricSources } from '../metrics/sendMetrics.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';

/** Registers `GET /metrics`. Its code is loaded with the first request. */
export function registerMetricsRoutes(registrar: RouteRegistrar, sources: MetricSources): void {
  registrar.route(metricsRoutes.metrics, async (_input, request, reply) =>
    (await import('../metrics/sendMetrics.ts')).sendMetrics(sources, request, reply),
  );
}
