import assert from 'node:assert/strict';
import type { IntentClient } from '../../src/client/intentClient.ts';
import type { RollingClient } from '../../src/client/rollingClient.ts';
import { fleetError } from '../../src/contract/model/createFleetError.ts';
import type { PageController } from '../../src/ui/pages/pageController.ts';
import { pageText } from '../../src/ui/pages/pageText.ts';
import type { PreviewAddress, RunAddress } from '../../src/ui/rolling/rollingPageKey.ts';
import type { RollingUpdateHost } from '../../src/ui/rolling/rollingUpdateHost.ts';
import { openRollingUpdatePage } from '../../src/ui/rolling/rollingUpdatePage.ts';
import { openUpdatesPage } from '../../src/ui/updates/updatesPage.ts';
import { snapshotWith } from '../unit/ui/changes/approvalRequestSupport.ts';
import { onlyConnection, openModel } from '../unit/ui/support.ts';
import { settle } from './fakeClock.ts';
import { buildFleet, builtAtMs } from './fleetBuilders.ts';
import { buildNodeUpdates, buildPreview, buildRollingUpdate, pendingUpdate } from './updateFixtures.ts';

/** Fixtures that open the Updates page and the rolling update page. */

function openFleet() {
  const fixture = openModel({ api: buildFleet('prod') });
  const calls: unknown[][] = [];
  const run = async (...call: unknown[]): Promise<void> => void calls.push(call);
  return { fixture, calls, services: { model: fixture.model, clock: fixture.clock, run, copy: run } };
}

async function show(page: PageController) {
  page.setVisible?.(true);
  await settle();
  return {
    page,
    content: () => page.build(builtAtMs),
    text: () => pageText(page.build(builtAtMs)),
    async input(name: string, value = ''): Promise<void> {
      await page.handle({ kind: 'input', name, value });
      await settle();
    },
  };
}

/** Opens the Updates page for a cluster with one current node, one that needs a reboot, and one that is not visible. */
export async function showUpdatesPage() {
  const { fixture, calls, services } = openFleet();
  const nodes = [
    buildNodeUpdates('pve1', { pending: [pendingUpdate] }),
    buildNodeUpdates('pve2', { managerVersion: '9.1.5', newestKernel: '6.17.13-4-pve', reboot: 'needed' }),
    buildNodeUpdates('pve3', {
      pendingScope: 'main',
      pendingError: fleetError('forbidden', 'Permission check failed'),
    }),
  ];
  const differences = [{ component: 'manager', versions: ['9.1.5', '9.1.4'] }];
  const server = { isLoading: false, isDown: false, maxAges: [] as unknown[] };
  onlyConnection(fixture).responder = (_path, query) => {
    server.maxAges.push(query.maxAgeSeconds);
    if (server.isDown) throw new Error('connection refused');
    return {
      serverTimeMs: builtAtMs,
      clusters: [{ cluster: 'prod', isLoading: server.isLoading, differences, nodes }],
    };
  };
  const changes = { snapshot: () => snapshotWith(), onDidChange: () => ({ dispose: () => undefined }) };
  return {
    ...(await show(openUpdatesPage('', services, changes))),
    clock: fixture.clock,
    connection: onlyConnection(fixture),
    server,
    calls,
  };
}

export const previewAddress: PreviewAddress = { clusterId: 'cluster:api.prod', choice: 'update' };
export const runAddress: RunAddress = { connectionId: 'api', runUuid: 'r1' };

/** Opens the page of a rolling update. `server` holds the later replies, and `calls` lists what the page has requested. */
export async function showRollingPage(
  address: PreviewAddress | RunAddress,
  replies: { preview?: Record<string, unknown>; run?: Record<string, unknown> } = {},
) {
  const { fixture, calls, services } = openFleet();
  const server = {
    preview: buildPreview(replies.preview),
    run: buildRollingUpdate(replies.run),
    error: null as Error | null,
    isConfirmed: true,
  };
  const reply = async <T>(value: T, ...call: unknown[]): Promise<T> => {
    if (call.length > 0) calls.push(call);
    if (server.error !== null) throw server.error;
    return value;
  };
  const rolling: Partial<RollingClient> = {
    preview: (request) => reply(server.preview, 'preview', request),
    get: () => reply(server.run),
    control: (_id, action) => reply(server.run, action),
    completeStep: (_id, action, step) => reply(server.run, action, step),
  };
  const connection = {
    id: 'api',
    name: 'api',
    isLive: true,
    clusterNameOf: String,
    intent: { rolling } as IntentClient,
  };
  const host: RollingUpdateHost = {
    poller: { snapshot: () => undefined, connection: () => connection, refresh: async () => undefined },
    start: async (_clusterId, { preview_id: id }) =>
      server.isConfirmed ? reply(server.run, 'start', id) : null,
    confirm: async () => server.isConfirmed,
    checkAccess: async () => server.isConfirmed,
    hasTerminal: true,
    openShell: (request) => reply(undefined, 'shell', request),
  };
  const page = openRollingUpdatePage(JSON.stringify(address), services, host) ?? assert.fail();
  return { ...(await show(page)), connection: onlyConnection(fixture), clock: fixture.clock, server, calls };
}
