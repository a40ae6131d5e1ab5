import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { SimulatedCluster } from '../../src/simulator/simulator.ts';
import { registerClusters } from '../support/netbox/netboxEndpoint.ts';
import { type RealNetBox, startNetBox } from '../support/netbox/netboxServer.ts';
import { useRealNetBox } from '../support/netbox/netboxUnderTest.ts';
import { syncOnce } from '../support/netbox/syncOnce.ts';
import { freePort, startOwned, waitUntil } from '../support/processes.ts';
import { startCountingProxy } from './countingProxy.ts';
import type { Figure } from './figure.ts';

interface MeasuredUpdate {
  readonly seconds: number;
  /** The number of requests to NetBox, and how many of them were writes. */
  readonly requests: number;
  readonly writes: number;
}

const log = (text: string): void => console.error(`  ${text}`);

/**
 * Measures a first and a second sync into an empty NetBox, once with `sync` and once with proxbox-api through a job
 * of the NetBox plugin. Both write NetBox's own objects and the plugin's records. `python` is an interpreter with
 * proxbox-api installed.
 */
export async function compareWithProxboxApi(
  python: string,
  clusters: readonly SimulatedCluster[],
): Promise<Figure[]> {
  const [first, again] = await updateWithSync(clusters);
  const [proxboxApiFirst, proxboxApiSecond] = await updateWithProxboxApi(python, clusters);
  const figures = (name: string, update: MeasuredUpdate | undefined): Figure[] =>
    update === undefined
      ? []
      : [
          { name, value: update.seconds, unit: 's' },
          { name, value: update.requests, unit: 'requests' },
          { name, value: update.writes, unit: 'writes' },
        ];
  return [
    ...figures('NetBox with its plugin, first update', first),
    ...figures('the same by proxbox-api', proxboxApiFirst),
    ...figures('NetBox with its plugin, again, nothing changed', again),
    ...figures('the same by proxbox-api, again', proxboxApiSecond),
  ];
}

async function updateWithSync(clusters: readonly SimulatedCluster[]): Promise<MeasuredUpdate[]> {
  const netbox = await startNetBox(log);
  try {
    const { url, token } = netbox;
    await registerClusters(useRealNetBox(netbox), clusters);
    const updates: MeasuredUpdate[] = [];
    for (const _time of ['first', 'again']) {
      const { requests, durationMs, failed } = await syncOnce(clusters, {
        url,
        token,
        callDeadlineMs: 600_000,
      });
      if (failed.length > 0) throw new Error(`NetBox refused ${failed[0]?.object}: ${failed[0]?.reason}`);
      updates.push({
        seconds: durationMs / 1_000,
        requests: requests.reads + requests.writes,
        writes: requests.writes,
      });
      log(`sync: ${JSON.stringify(updates.at(-1))}`);
    }
    return updates;
  } finally {
    await netbox.stop();
  }
}

async function updateWithProxboxApi(
  python: string,
  clusters: readonly SimulatedCluster[],
): Promise<MeasuredUpdate[]> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-api-'));
  const cleanups: (() => unknown)[] = [() => rmSync(folder, { recursive: true, force: true })];
  try {
    const netbox = await startNetBox(log);
    cleanups.unshift(netbox.stop);
    const proxy = await startCountingProxy(netbox.url);
    cleanups.unshift(proxy.stop);
    const port = await freePort();
    const backend = startOwned(
      python,
      ['-m', 'uvicorn', 'proxbox_api.main:app', '--host', '127.0.0.1', '--port', String(port)],
      {
        cwd: folder,
        env: {
          PROXBOX_DATABASE_PATH: path.join(folder, 'proxbox.db'),
          PROXBOX_ENCRYPTION_KEY: randomBytes(32).toString('base64url'),
          OTEL_SDK_DISABLED: 'true',
        },
      },
    );
    cleanups.unshift(backend.stop);
    const isUp = async (): Promise<boolean> =>
      backend.child.exitCode !== null ||
      (await fetch(`http://127.0.0.1:${port}/health`).then(
        ({ ok }) => ok,
        () => false,
      ));
    await waitUntil('proxbox-api to answer', isUp, 300_000);
    if (backend.child.exitCode !== null) throw new Error(`proxbox-api ended.\n${backend.output()}`);
    const call = createApiCaller(netbox);
    await registerServers(call, { backendPort: port, netboxPort: proxy.port, token: netbox.token });
    for (const id of await registerClusters(useRealNetBox(netbox), clusters))
      await approve(call, `${plugin}/endpoints/proxmox/${id}`);
    netbox.startWorker();
    const updates: MeasuredUpdate[] = [];
    for (const _time of ['first', 'again']) {
      proxy.take();
      const startedMs = performance.now();
      await runJob(call);
      updates.push({ seconds: (performance.now() - startedMs) / 1_000, ...proxy.take() });
      log(`proxbox-api: ${JSON.stringify(updates.at(-1))}`);
    }
    return updates;
  } finally {
    for (const stop of cleanups) await stop();
  }
}

type Call = <Result>(method: string, apiPath: string, body?: unknown) => Promise<Result>;

const plugin = '/plugins/proxbox';

function createApiCaller({ url, token }: RealNetBox): Call {
  return async <Result>(method: string, apiPath: string, body?: unknown): Promise<Result> => {
    const reply = await fetch(`${url}/api${apiPath}`, {
      method,
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json', connection: 'close' },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    const text = await reply.text();
    if (!reply.ok) throw new Error(`${method} ${apiPath}: ${reply.status} ${text.slice(0, 500)}`);
    return JSON.parse(text) as Result;
  };
}

const localEndpoint = { domain: 'localhost', verify_ssl: false };

/** Registers proxbox-api and NetBox itself with the plugin. */
async function registerServers(
  call: Call,
  { backendPort, netboxPort, token }: { backendPort: number; netboxPort: number; token: string },
): Promise<void> {
  await call('POST', `${plugin}/endpoints/fastapi/`, {
    ...localEndpoint,
    name: 'backend',
    port: backendPort,
    use_https: false,
    token: randomBytes(32).toString('hex'),
  });
  const [key = '', secret = ''] = token.split('.');
  const { id } = await call<{ id: number }>('POST', `${plugin}/endpoints/netbox/`, {
    ...localEndpoint,
    name: 'netbox',
    port: netboxPort,
    token_version: 'v2',
    token_key: key,
    token_secret: secret,
  });
  await approve(call, `${plugin}/endpoints/netbox/${id}`);
}

/** Approves an endpoint, which the plugin requires before it sends credentials there. */
async function approve(call: Call, endpoint: string): Promise<void> {
  const { target_fingerprint } = await call<{ target_fingerprint: string }>(
    'GET',
    `${endpoint}/connection-authority/`,
  );
  await call('PUT', `${endpoint}/connection-authority/`, { target_fingerprint });
}

async function runJob(call: Call): Promise<void> {
  const { job_id: job } = await call<{ job_id: number }>('POST', `${plugin}/sync/schedule/`, {
    sync_types: ['all'],
  });
  for (;;) {
    await pause(1_000);
    const { status, error } = await call<{ status: { value: string }; error: string }>(
      'GET',
      `/core/jobs/${job}/`,
    );
    if (status.value === 'completed') return;
    if (!['pending', 'scheduled', 'running'].includes(status.value))
      throw new Error(`the job of the plugin ended as ${status.value}: ${error}`);
  }
}
