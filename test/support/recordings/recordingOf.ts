import type { RecordedReply, Recording } from '../../../src/aggregator/recording/recording.ts';
import { defaultThresholds } from '../../../src/contract/model/usageLevel.ts';

/** Builds a recording of two endpoints. By default, a reply comes from the first, at the start. */
export function recordingOf(
  replies: readonly (Partial<RecordedReply> & { readonly path: string })[],
): Recording {
  return {
    productVersion: '0.6.0',
    proxmoxVersions: [],
    startedAt: '2026-01-01T00:00:00.000Z',
    durationMs: 60_000,
    cluster: 'acme',
    endpoints: ['zeus.acme.example', '192.168.7.12'].map((host) => ({ host, user: 'alice@pve!grafana' })),
    settings: {
      pollIntervalMs: 10_000,
      callDeadlineMs: 5_000,
      onlyMyGuests: false,
      thresholds: { ...defaultThresholds, layers: [] },
    },
    alarms: [],
    replies: replies.map((reply) => ({ endpoint: 0, sentAtMs: [0], latencyMs: 0, ...reply })),
  };
}
