// Lists what scripts around `proxbox` and MCP clients depend on, in the format of currentGuarantees.ts.
import path from 'node:path';
import { exitCodes } from '../../src/cli/exitCodes.ts';
import { operatorCommands } from '../../src/cli/operator/commandTable.ts';
import { runOperatorCommandLine } from '../../src/cli/operator/operatorCommands.ts';
import { callTool, connectMcp } from '../support/mcpClient.ts';
import { waitUntil } from '../support/processes.ts';
import { runCommand } from '../support/runCommand.ts';
import { createCheckedClient, type RunningStore } from './runningStore.ts';
import { type JsonSchema, schemaGuarantees } from './schemaGuarantees.ts';

const deadlineMs = 120_000;
const intentDocument = path.join(import.meta.dirname, 'commands.proxbox-intent.yaml');

const toolInputs: Record<string, Record<string, unknown>> = {
  what_if: { cluster: 'lab', nodes: ['pve2'] },
  what_if_data_loss: { cluster: 'lab' },
  maintenance_readiness: { cluster: 'lab', node: 'pve2' },
  ok_to_stop: { cluster: 'lab', node: 'pve2' },
  read_system_log: { cluster: 'lab', node: 'pve2' },
  explain_alarm: { id: 'unreachable cluster:lab' },
  explain_performance: { cluster: 'lab', vmid: 101 },
  explain_placement: { cluster: 'lab', sid: 'vm:101' },
};

/** Returns the sorted list of guarantees. It changes and destroys guests of `lab`. */
export async function clientGuarantees(
  running: RunningStore,
  keys: Record<string, string>,
): Promise<string[]> {
  await fillHistoryPage(running, keys);
  const lines = [
    ...(await flagGuarantees()),
    ...Object.entries(exitCodes).map(([name, code]) => `The exit code "${name}" of proxbox is ${code}`),
    ...(await roleGuarantees(running, keys)),
    ...(await commandGuarantees(running, keys)),
    ...(await toolGuarantees(running, keys.reader ?? '')),
  ];
  return [...new Set(lines)].sort();
}

/** `list_changes` has a cursor only after 50 changes in a week, and a recorded store's own changes soon get older. */
async function fillHistoryPage(running: RunningStore, keys: Record<string, string>): Promise<void> {
  const call = createCheckedClient(running, keys);
  for (let index = 0; index < 50; index++)
    await call('admin', 'POST', '/auth/keys', { actor: `script ${index}`, roles: ['viewer'] });
}

async function flagGuarantees(): Promise<string[]> {
  const commands = [...operatorCommands].map(async ([, entry]) => [entry, await entry.load()] as const);
  return (await Promise.all(commands)).flatMap(([entry, command]) => {
    const flags = command.declare(entry).options.flatMap(({ long, short }) => [long, short]);
    return [...flags, ...(command.actions ?? [])]
      .filter((word) => word !== undefined)
      .map((word) => `proxbox ${entry.name} has ${word}`);
  });
}

async function roleGuarantees(running: RunningStore, keys: Record<string, string>): Promise<string[]> {
  const call = createCheckedClient(running, keys);
  const lines: string[] = [];
  for (const role of ['viewer', 'operator', 'approver', 'administrator']) {
    const created = await call('admin', 'POST', '/auth/keys', { actor: `only ${role}`, roles: [role] });
    const { permissions } = (await running.request(created.raw_key, 'GET', '/me')).body;
    lines.push(...permissions.map((permission: string) => `The role ${role} has ${permission}`));
  }
  return lines;
}

/** Lists the fields of the two outer levels. Deeper ones vary with the cluster's state, and the route schemas cover them. */
function describeJson(what: string, value: unknown, depth = 2): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => describeJson(`${what}[]`, item, depth));
  if (value === null) return [];
  if (typeof value !== 'object') return [`${what} is a ${typeof value}`];
  if (depth === 0) return [];
  return Object.entries(value).flatMap(([name, item]) => [
    `${what}.${name} exists`,
    ...describeJson(`${what}.${name}`, item, depth - 1),
  ]);
}

async function commandGuarantees(running: RunningStore, keys: Record<string, string>): Promise<string[]> {
  const lines: string[] = [];
  const placeholders: Record<string, string> = { DOCUMENT: intentDocument };
  const run = (line: string, role = 'asker') =>
    runCommand(
      [...line.split(' ').map((word) => placeholders[word] ?? word), '--json'],
      { PROXBOX_URL: running.url, PROXBOX_API_KEY: keys[role] ?? '' },
      runOperatorCommandLine,
    );
  const record = async (line: string, role = 'asker') => {
    const { code, stdout } = await run(line, role);
    const output = JSON.parse(stdout || 'null');
    const what = `proxbox ${line} as ${role}`;
    lines.push(`${what} ends with ${code}`, ...describeJson(`${what}: output`, output));
    return output;
  };

  await waitUntil(
    'the data for predictions',
    async () => (await run('ok-to-stop pve2 --ignore-guests')).code === exitCodes.ok,
    deadlineMs,
  );
  await waitUntil(
    'an alarm',
    async () => (await run('alarms')).stdout.includes('noFailureTolerance'),
    deadlineMs,
  );
  for (const line of [
    'clusters',
    'guests web-1',
    'what-if pve2 pve3',
    'readiness pve2',
    'ok-to-stop pve2',
    'ok-to-stop pve2 --ignore-guests',
    'drain pve2 --dry-run',
    'return pve2 --dry-run',
    'rolling-update preview --cluster lab --reboot-only',
    'plan DOCUMENT',
    'stop 111',
    'stop no-such-guest --yes',
  ])
    await record(line);
  await record('stop 111 --yes', 'reader');
  await record('plan DOCUMENT', 'reader');

  placeholders.ALARM = (await record('alarms')).alarms.find(
    ({ kind }: { kind: string }) => kind === 'noFailureTolerance',
  ).id;
  await record('acknowledge ALARM --for 1h');
  await record('silence --node pve3 --for 2h');
  placeholders.SILENCE = String((await record('silences')).silences[0].id);
  await record('unsilence SILENCE');

  for (const line of ['snapshot 111 --name before', 'shutdown 111', 'start 111', 'apply DOCUMENT'])
    await record(`${line} --yes`);
  // Request 1 is in the recorded store, and the document has added requests 2 and 3.
  for (const line of ['approvals', 'approvals 2', 'approve 2 --confirm 150']) await record(line);
  await record('approve 2 --confirm 150', 'decider');
  await record('execute 2 --confirm scratch');
  await record('reject 3 --reason needed', 'decider');
  return lines;
}

async function toolGuarantees({ url }: RunningStore, key: string): Promise<string[]> {
  const client = await connectMcp(url, key);
  try {
    const lines: string[] = [];
    for (const { name, inputSchema, annotations } of (await client.listTools()).tools) {
      const what = `Tool ${name}`;
      lines.push(...schemaGuarantees(what, inputSchema as JsonSchema, 'request'));
      if (annotations?.readOnlyHint) lines.push(`${what} is read-only`);
      // A task's ID exists only in one simulator.
      if (inputSchema.required?.includes('upid')) continue;
      lines.push(
        ...describeJson(`${what}: output`, JSON.parse(await callTool(client, name, toolInputs[name]))),
      );
    }
    return lines;
  } finally {
    await client.close();
  }
}
