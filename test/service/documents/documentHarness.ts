/** Plans, applies and exports documents on the simulated cluster `lab`. */

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readGuestState } from '../../../src/aggregator/changes/facts/cluster/guestState.ts';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import { type PlanReply, planReplySchema } from '../../../src/contract/intent/plan.ts';
import type { IntentRun } from '../../../src/contract/intent/run.ts';
import { parseIntent } from '../../../src/ui/documents/parseIntent.ts';
import { enableWrites, type IntentServiceOptions, people, startIntentService } from '../intentHarness.ts';

export type Entry = Record<string, unknown>;
export type Documents = Awaited<ReturnType<typeof startDocuments>>;

export const viewerKey = 'viewer'.repeat(8);

export async function startDocuments(options: IntentServiceOptions = {}) {
  const apiKeys = [
    { actor: 'mira', key: people.mira, permissions: [...permissions] },
    { actor: 'viewer', key: viewerKey, permissions: ['view' as const] },
  ];
  const service = await startIntentService({ ...options, config: { apiKeys } });
  await enableWrites(service);
  const { world } = service.simulator.world.cluster('lab');
  const { api } =
    service.opened[0]?.changes?.intent.resolveCluster({ cluster: 'lab' }) ?? assert.fail('no store');
  const toDiffs = (entries: readonly Entry[]) =>
    entries.map(({ op, kind, secret_value, ...payload }) => ({ op, kind, secret_value, payload }));
  const requestPlan = async (
    entries: readonly Entry[],
    key: string = people.mira,
    isReadOnly = false,
  ): Promise<PlanReply> => {
    const response = await fetch(`${service.urls[0]}/intent/plan`, {
      method: 'POST',
      headers: { 'x-proxbox-api-key': key, 'content-type': 'application/json' },
      body: JSON.stringify({ cluster: 'lab', read_only: isReadOnly, diffs: toDiffs(entries) }),
    });
    return planReplySchema.parse(await response.json());
  };
  const verdictOf = async (entry: Entry, key?: string, isReadOnly?: boolean) => {
    const verdict = (await requestPlan([entry], key, isReadOnly)).verdicts[0] ?? assert.fail('no verdict');
    return { ...verdict, codes: verdict.findings.map(({ code }) => code) };
  };
  const addressOf = (vmid: number) =>
    [world.store.guestNodes.get(vmid) ?? '', world.guests.get(vmid)?.type ?? 'qemu', vmid] as const;
  const tryApply = async (...entries: Entry[]) => {
    const plan = await requestPlan(entries);
    assert.ok(plan.permitted, plan.verdicts.map(({ message }) => message).join());
    const body = { run_uuid: randomUUID(), plan_hash: plan.plan_hash, diffs: toDiffs(entries) };
    const reply = await service.request('mira', 'POST', '/intent/apply?cluster=lab', body);
    return (reply.body as unknown as IntentRun).results ?? assert.fail(reply.text);
  };
  return {
    service,
    world,
    api,
    plan: (entry: Entry) => verdictOf(entry),
    compare: (entry: Entry) => verdictOf(entry, people.mira, true),
    planAsViewer: (entry: Entry) => verdictOf(entry, viewerKey),
    requestPlan,
    toDiffs,
    tryApply,
    /** Applies entries, and asserts that a second apply would change nothing. */
    async apply(...entries: Entry[]) {
      for (const { status, message } of await tryApply(...entries))
        assert.match(status, /succeeded|skipped/, message ?? '');
      for (const verdict of (await requestPlan(entries)).verdicts)
        assert.ok(verdict.no_change, JSON.stringify(verdict));
    },
    state: (vmid: number) => readGuestState(api, ...addressOf(vmid)),
    config: async (vmid: number) => (await readGuestState(api, ...addressOf(vmid))).next,
    editInProxmox: (vmid: number, params: Record<string, string | number>) =>
      api.write('PUT', `/nodes/${addressOf(vmid).join('/')}/config`, params),
    async exportEntries(query = ''): Promise<Entry[]> {
      const { body } = await service.request(
        'mira',
        'GET',
        `/intent/clusters/lab/document?complete=true&baseline=true${query}`,
      );
      const { document, findings } = parseIntent(String(body.text), 'yaml');
      return document?.guests ?? assert.fail(JSON.stringify(findings));
    },
    async exportEntry(vmid: number): Promise<Entry> {
      return (await this.exportEntries(`&vmids=${vmid}`))[0] ?? assert.fail('no entry');
    },
    /** Returns the entry of a small guest with a disk on shared storage and one network device. */
    newGuest: (kind: 'qemu' | 'lxc', vmid: number): Entry => ({
      op: 'ensure',
      kind,
      vmid,
      node: 'pve1',
      name: `guest-${vmid}`,
      storage: 'nas',
      disk_gb: 1,
      nics: [{ bridge: 'vmbr0' }],
      ...(kind === 'lxc' && {
        ostemplate: [...world.volumes.all].find(({ volid }) => volid.includes(':vztmpl/'))?.volid,
      }),
    }),
    async createTemplate(entry: Entry) {
      await this.apply({ ...entry, make_template: true });
    },
  };
}
