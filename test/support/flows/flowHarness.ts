import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../src/base/clock.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { DisposableStore } from '../../../src/base/lifecycle.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { createConsoleClient } from '../../../src/client/consoleClient.ts';
import { createFleetConnection } from '../../../src/client/fleetConnection.ts';
import { createHttpTransport } from '../../../src/client/httpTransport.ts';
import { createIntentClient } from '../../../src/client/intentClient.ts';
import type { SharedCommandId } from '../../../src/contract/commandIds.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import type { ModelConnection } from '../../../src/domain/model/fleetRecordLookup.ts';
import { ChangesPoller } from '../../../src/ui/changes/changesPoller.ts';
import { commandTable } from '../../../src/ui/flows/commandTable.ts';
import type { FlowContext } from '../../../src/ui/flows/flowContext.ts';
import { createFlowContext } from '../../../src/ui/flows/flowContext.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { NetBoxPoller } from '../../../src/ui/netbox/netboxPoller.ts';
import { eventually } from '../../service/harness.ts';
import type { IntentService, Person } from '../../service/intentHarness.ts';
import { people } from '../../service/intentHarness.ts';
import { FormDriver } from './formDriver.ts';
import type { Answer, Prompt } from './scriptedHost.ts';
import { createScriptedHost } from './scriptedHost.ts';

export type FlowHarness = Awaited<ReturnType<typeof openFlows>>;

/** Connects the command table to an aggregator, as the connection `main`, through a scripted host. */
export async function openFlows(
  service: Pick<IntentService, 'urls'>,
  kind: ModelConnection['kind'],
  person: Person = 'mira',
  cluster = 'lab',
) {
  const clock = systemClock;
  const logger = nullLogger;
  const disposables = new DisposableStore();
  const transport = disposables.add(
    await createHttpTransport({
      baseUrl: service.urls[0] ?? '',
      apiKey: async (): Promise<string> => shown.newKey ?? people[person],
      tls: { verify: true, fingerprint: null, caFile: null },
      clock,
      logger,
    }),
  );
  const client = async () => transport;
  const connection = disposables.add(
    createFleetConnection({ client, clock, logger, random: () => 0.5, pollIntervalMs: () => 1_000 }),
  );
  const server = {
    id: 'main',
    name: 'Main',
    connection,
    intent: createIntentClient(client),
    consoles: createConsoleClient(client),
  };
  const model = disposables.add(new FleetModel(clock));
  model.setConnections([{ ...server, kind, tls: null }]);
  // A faster poll shortens the wait for an execution's result.
  const pollClock: Clock = {
    ...clock,
    setTimeout: (callback, delayMs) => clock.setTimeout(callback, delayMs / 10),
  };
  const poller = disposables.add(
    new ChangesPoller({
      clock: pollClock,
      connections: () => [{ ...server, isLive: true, clusterNameOf: String }],
    }),
  );
  poller.onDidChange(() => {
    for (const snapshot of poller.snapshots) model.setPermissions(server.id, snapshot);
  });
  let form: FormDriver | null = null;
  /** Like the browser, shows one form at a time. */
  const showForm = (pageKey: string): FormDriver => {
    form?.page.dispose();
    const page = disposables.add(createPage(context, 'proxbox.plan', pageKey) ?? assert.fail(pageKey));
    page.setVisible?.(true);
    form = new FormDriver(page);
    return form;
  };
  const { host, answers, shown } = createScriptedHost(
    model,
    async (id, argument, selection): Promise<void> => {
      await (commandTable[id as SharedCommandId] ?? assert.fail(`${id} is not in the command table`))(
        context,
        argument,
        selection,
      );
    },
    (pageKey) => showForm(pageKey).page,
  );
  const netbox = disposables.add(new NetBoxPoller({ clock, connections: () => [] }));
  const context: FlowContext = disposables.add(
    createFlowContext({
      host,
      model,
      poller,
      netbox,
      clock,
      logger,
      server: (id) => (id === server.id ? server : undefined),
      acquireData: () => connection.watch(),
      newUuid: randomUUID,
    }),
  );
  disposables.add(connection.watch());
  await poller.refresh();
  const until = (isDone: () => boolean) => eventually(async () => isDone(), Boolean);
  await until(() => model.cluster(`cluster:main.${cluster}`)?.sections.resources.state === 'read');
  return {
    context,
    server,
    transport,
    shown,
    answers,
    until,
    showForm,
    /** The form that was opened last. */
    form: (): FormDriver => form ?? assert.fail(`no form is open: ${shown.notifications.at(-1)}`),
    /** Runs `proxbox.<command>` on a row or on an array of rows, and resolves to its prompts. It must use every answer. */
    async run(command: string, argument: unknown, ...script: Answer[]): Promise<Prompt[]> {
      answers.splice(0, answers.length, ...script);
      shown.prompts = [];
      await (Array.isArray(argument)
        ? host.runCommand(`proxbox.${command}` as SharedCommandId, argument[0], argument)
        : host.runCommand(`proxbox.${command}` as SharedCommandId, argument));
      assert.deepEqual(answers, [], shown.notifications.at(-1));
      return shown.prompts;
    },
    dispose: () => disposables.dispose(),
  };
}
