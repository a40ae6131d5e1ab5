import type { IntentOp } from '../../../../src/contract/intent/diff.ts';
import { type PlanReply, planReplySchema } from '../../../../src/contract/intent/plan.ts';
import { type IntentRun, runSchema } from '../../../../src/contract/intent/run.ts';
import { FleetModel } from '../../../../src/domain/fleet/fleetModel.ts';
import type { ApplyRequest, IntentApi, RunHandlers } from '../../../../src/ui/changes/intentApi.ts';
import { IntentSession } from '../../../../src/ui/plans/intentSession.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import {
  buildCluster,
  buildGuest,
  buildNode,
  builtAtMs,
  FakeConnection,
} from '../../../support/fleetBuilders.ts';

/** A sample intent document, builders and a fake server for tests of plans and runs. */

export const documentText = `version: 1
cluster: prod
guests:
  - op: create
    kind: qemu
    vmid: 140
    node: pve2
    name: web-4
  - op: update
    kind: qemu
    vmid: 101
    node: pve1
    memory_mib: 4096
  - op: delete
    kind: qemu
    vmid: 105
    node: pve1
    reason: decommissioned
`;

/** The line numbers of the three guests' VMIDs. */
export const vmidLines = [6, 11, 16];

/** Builds a verdict in the server's wire format. */
export function wireVerdict(
  index: number,
  op: IntentOp,
  vmid: number,
  overrides: object = {},
): Record<string, unknown> {
  return {
    index,
    op,
    kind: 'qemu',
    vmid,
    name: `guest-${vmid}`,
    node: 'pve1',
    verdict: 'permitted',
    reason: 'default_permit',
    message: 'Can be applied.',
    findings: [],
    changes: [
      { key: 'memory', before: op === 'create' ? null : '2048', after: op === 'delete' ? null : '4096' },
    ],
    ha: [],
    ...overrides,
  };
}

/** Builds an applicable plan for the document's three guests. */
export function buildPlan(overrides: object = {}): PlanReply {
  return planReplySchema.parse({
    permitted: true,
    verdicts: [
      wireVerdict(0, 'create', 140, { name: 'web-4', node: 'pve2' }),
      wireVerdict(1, 'update', 101),
      wireVerdict(2, 'delete', 105, {
        verdict: 'warning',
        reason: 'delete_routed_to_deletion_request',
        message: 'A deletion request is filed.',
        ha: [{ subject: 'rule', id: 'keep-db', effect: 'removed', message: 'Rule keep-db goes too.' }],
      }),
    ],
    plan_hash: '3f9c2a11',
    cluster: 'prod',
    created_at: 1_000,
    expires_at: 1_300,
    actor: 'mira',
    quorum: { quorate: true, votes: 3, needed: 2 },
    ...overrides,
  });
}

/** Builds a run of that plan whose items have the given statuses. */
export function buildRun(statuses: readonly string[], overrides: object = {}): IntentRun {
  const plan = buildPlan();
  return runSchema.parse({
    run_uuid: 'run-1',
    state: 'running',
    overall: null,
    cluster: 'prod',
    actor: 'mira',
    created_at: builtAtMs / 1000,
    results: statuses.map((status, index) => ({
      ...plan.verdicts[index],
      status,
      message: null,
      started_at: builtAtMs / 1000,
      ended_at: builtAtMs / 1000 + 9,
    })),
    ...overrides,
  });
}

/** An in-memory server that returns the configured replies and records its requests. */
export class FakeIntentApi implements IntentApi {
  planReply: PlanReply | Error = buildPlan();
  applyReply: IntentRun | Error = buildRun(['queued', 'queued', 'queued']);
  knownRun: IntentRun | null | Error = null;
  readonly planned: unknown[] = [];
  readonly applied: ApplyRequest[] = [];
  readonly cancelled: string[] = [];
  handlers: RunHandlers | null = null;

  async plan(cluster: string, diffs: readonly unknown[]): Promise<PlanReply> {
    this.planned.push({ cluster, diffs });
    return orThrow(this.planReply);
  }

  async apply(_cluster: string, request: ApplyRequest): Promise<IntentRun> {
    this.applied.push(request);
    return orThrow(this.applyReply);
  }

  async run(): Promise<IntentRun | null> {
    return orThrow(this.knownRun);
  }

  async cancelRun(uuid: string): Promise<IntentRun> {
    this.cancelled.push(uuid);
    return buildRun(['succeeded', 'running', 'queued']);
  }

  followRun(_uuid: string, handlers: RunHandlers) {
    this.handlers = handlers;
    return { dispose: () => undefined };
  }
}

function orThrow<T>(reply: T | Error): T {
  if (reply instanceof Error) throw reply;
  return reply;
}

/** Opens a session for the document, with one connected cluster `prod` that has guests 101 and 105. */
export function openSession() {
  const clock = new FakeClock(builtAtMs);
  const model = new FleetModel(clock);
  const connection = new FakeConnection({
    clusters: [buildCluster()],
    nodes: [buildNode('pve1'), buildNode('pve2'), buildNode('pve3')],
    guests: [buildGuest(101), buildGuest(105)],
  });
  model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
  const intentApi = new FakeIntentApi();
  const window = { trusted: true };
  let number = 0;
  const session = new IntentSession({
    fileName: 'shop.proxbox-intent.yaml',
    language: 'yaml',
    model,
    clock,
    getIntentApi: () => intentApi,
    isTrusted: () => window.trusted,
    newUuid: () => `run-${++number}`,
  });
  session.setText(documentText);
  return { clock, model, connection, port: intentApi, window, session };
}
