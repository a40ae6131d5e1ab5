import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { fileURLToPath } from 'node:url';
import { brotliDecompressSync } from 'node:zlib';
import { type ResolvedConfig, resolveConfig } from '../../../src/aggregator/config/config.ts';
import { parseConfig } from '../../../src/aggregator/config/parseConfig.ts';
import { type OpenedAggregator, openAggregator } from '../../../src/aggregator/openAggregator.ts';
import { withoutJitter } from '../../../src/aggregator/recording/recordCluster.ts';
import { type Recording, recordingSchema } from '../../../src/aggregator/recording/recording.ts';
import { readRecordingFile } from '../../../src/aggregator/recording/recordingFile.ts';
import type { IncidentEvent } from '../../../src/aggregator/store/records/incident.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import type { FleetSnapshot } from '../../../src/contract/model/fleet.ts';
import { type PveReader, toReadOnlyEndpoint } from '../../../src/pve/pveClient.ts';
import { FakeClock } from '../fakeClock.ts';
import { RecordedCluster } from './recordedCluster.ts';

/** What the aggregator reports at the end of a replay. */
export interface ReplayResult {
  readonly alarms: readonly FleetAlarm[];
  readonly fleet: FleetSnapshot;
  /** What a channel for every severity has received. */
  readonly sent: readonly IncidentEvent[];
  /** The requested paths that the recording lacks, except the storages' histories, which none has. */
  readonly missingPaths: readonly string[];
}

/** A key that can read the aggregator of a replay. */
export const replayKey = 'key-of-the-replayed-aggregator-0123456789';

const stepMs = 5_000;
/** Each endpoint gets its own port, because several can share a host. */
const firstPort = 8006;

/**
 * Runs a whole aggregator against a recording or its file, on a fake clock. It fails if the aggregator logs an error.
 *
 * @param onStep is called after every five recorded seconds.
 */
export async function replay(
  source: Recording | URL,
  onStep?: (aggregator: OpenedAggregator, elapsedMs: number, clock: FakeClock) => unknown,
  createCluster = (recording: Recording, clock: FakeClock) => new RecordedCluster(recording, clock),
): Promise<ReplayResult> {
  const recording = source instanceof URL ? readFixture(source) : source;
  const clock = new FakeClock(Date.parse(recording.startedAt));
  const cluster = createCluster(recording, clock);
  const sent: IncidentEvent[] = [];
  const errors: unknown[] = [];
  const dispose = () => undefined;
  const aggregator = await openAggregator({
    config: toConfig(recording),
    clock,
    logger: { ...nullLogger, error: (...entry) => errors.push(entry) },
    random: withoutJitter,
    allowedHosts: null,
    clients: {
      pve({ origin }) {
        const { host, port } = new URL(origin);
        const get: PveReader['get'] = async (path, _timeoutMs, scan) => {
          const data = await cluster.get(Number(port) - firstPort, host, path);
          return scan?.([Buffer.from(JSON.stringify({ data }))]) ?? data;
        };
        // Unlike the recorder, a real aggregator gets its long lists from the scanner.
        return { ...toReadOnlyEndpoint({ endpoint: host, get, dispose }), get };
      },
      pbs: () => assert.fail('a recording has no backup servers'),
    },
    receivers: { openChannel: () => ({ send: async ({ events }) => void sent.push(...events), dispose }) },
  });
  try {
    await aggregator.app.ready();
    while (cluster.elapsedMs < recording.durationMs) {
      await clock.advance(Math.min(stepMs, recording.durationMs - cluster.elapsedMs));
      await onStep?.(aggregator, cluster.elapsedMs, clock);
    }
    assert.deepEqual(errors, []);
    return {
      alarms: aggregator.alarms.all(),
      fleet: aggregator.collector.snapshot(),
      sent: [...sent],
      missingPaths: [...cluster.missingPaths].filter((path) => !path.includes('/rrddata')),
    };
  } finally {
    await Promise.all([aggregator.dispose(), clock.advance(60_000)]);
  }
}

function readFixture(file: URL): Recording {
  return file.pathname.endsWith('.br')
    ? recordingSchema.parse(JSON.parse(brotliDecompressSync(readFileSync(file)).toString()))
    : readRecordingFile(fileURLToPath(file));
}

function toConfig({ cluster: name, endpoints, settings }: Recording): ResolvedConfig {
  const { onlyMyGuests, thresholds, ...timing } = settings;
  const addresses = endpoints.map(({ host, user }, index) => ({
    url: `https://${isIPv6(host) ? `[${host}]` : host}:${firstPort + index}`,
    ...credentialOf(user),
  }));
  const channel = { name: 'replay', type: 'webhook', url: 'https://receiver.invalid', minSeverity: 'info' };
  const config = parseConfig({
    ...timing,
    clusters: [{ name, onlyMyGuests, endpoints: addresses }],
    apiKeys: [{ key: replayKey }],
    notifications: { channels: [channel] },
  });
  return { ...resolveConfig(config, {}), thresholds: { global: thresholds, byCluster: new Map() } };
}

function credentialOf(user: string | null): object {
  const secret = '11111111-1111-4111-8111-111111111111';
  if (user === null) return { noCredential: true };
  return user.includes('!') ? { token: `${user}=${secret}` } : { username: user, password: secret };
}
