import { deepCopy } from '../../base/deepCopy.ts';
import type { HaEnvironment } from '../haEnvironment.ts';
import {
  compareCodeUnits,
  type JobResult,
  type LrmMode,
  type ManagerRecord,
  type ServiceConfig,
  servicesWithoutRecord,
  sortedKeys,
} from '../haRecords.ts';
import { type CompiledRules, compileRules } from '../rules/compileRules.ts';
import { parseBoolean } from '../rules/sections.ts';
import { buildUsage } from '../usage/usageModel.ts';
import { LoadBalancer } from './balancing.ts';
import { processQueue } from './commandQueue.ts';
import { disarmStep } from './disarming.ts';
import { applyGroupFailback, GroupMigration } from './groupMigration.ts';
import { updateNodeStatuses } from './nodeStatus.ts';
import { Round, type SchedulerSettings } from './round.ts';
import { runPasses } from './servicePasses.ts';

/**
 * The HA manager, which runs on the master node. It works on its own copy of the manager record, which it reads at
 * creation and writes after each round.
 */
export class Manager {
  /** True once every LRM has released its watchdog, so that the master no longer needs its own. */
  isFullyDisarmed = false;
  readonly #env: HaEnvironment;
  readonly #record: ManagerRecord;
  readonly #lastSeen = new Map<string, number>();
  readonly #groupMigration = new GroupMigration();
  readonly #balancer = new LoadBalancer();
  readonly #newUid: () => string;
  #compiled: { readonly text: string; readonly rules: CompiledRules } | null = null;

  constructor(env: HaEnvironment, newUid: () => string) {
    this.#env = env;
    this.#newUid = newUid;
    const { node_status, service_status, node_request, disarm } = deepCopy(
      env.readManager(),
    ) as ManagerRecord;
    this.#record = {
      master_node: env.node,
      node_status,
      service_status,
      node_request,
      ...(disarm === undefined ? {} : { disarm }),
    };
    const { mode } = schedulerSettings(env);
    if (mode !== 'basic') env.emit('scheduler', { mode });
  }

  /** Runs one round. An exception aborts the round without writing the record. */
  round(): void {
    const env = this.#env;
    const record = this.#record;
    const online = env.onlineNodes();
    const hasNodeSetChanged =
      sortedKeys(record.node_status).join(' ') !== [...online.keys()].sort(compareCodeUnits).join(' ');
    const { modes, results } = this.#readLrmRecords();
    updateNodeStatuses(env, record, online, modes, this.#lastSeen);
    const ownStatus = record.node_status[env.node];
    if (ownStatus !== 'online' && ownStatus !== 'maintenance') return;
    const settings = schedulerSettings(env);
    this.#groupMigration.step(env, record);
    const services = { ...env.readServices() };
    if (record.disarm === undefined) this.#updateServices(services);
    const usableNodes = Object.keys(record.node_status).filter(
      (node) => record.node_status[node] === 'online',
    );
    const sids = sortedKeys(record.service_status);
    const usage = buildUsage(env, settings.mode, usableNodes, sids, record.service_status, services);
    const rules = this.#rules(services, hasNodeSetChanged);
    const round = new Round({
      env,
      record,
      sids,
      settings,
      modes,
      results,
      services,
      usage,
      rules,
      lastSeen: this.#lastSeen,
      newUid: this.#newUid,
    });
    processQueue(round);
    let deferredSids: readonly string[] | null = null;
    if (record.disarm === undefined) this.#balancer.step(round);
    else {
      const step = disarmStep(round);
      if (step.kind === 'unknown') return;
      if (step.kind === 'idle') {
        this.isFullyDisarmed = record.disarm?.state === 'disarmed';
        this.#write();
        return;
      }
      deferredSids = step.sids;
    }
    this.isFullyDisarmed = false;
    runPasses(round, deferredSids);
    this.#write();
  }

  #write(): void {
    this.#record.timestamp = this.#env.now();
    this.#env.writeManager(this.#record);
  }

  #readLrmRecords(): {
    readonly modes: ReadonlyMap<string, LrmMode>;
    readonly results: ReadonlyMap<string, JobResult>;
  } {
    const modes = new Map<string, LrmMode>();
    const results = new Map<string, JobResult>();
    for (const node of sortedKeys(this.#record.node_status)) {
      const lrm = this.#env.readLrm(node);
      modes.set(node, lrm.mode ?? 'active');
      for (const [uid, result] of lrm.results) if (!results.has(uid)) results.set(uid, result);
    }
    return { modes, results };
  }

  /** Adds records for new services, and removes those of deleted or ignored ones. */
  #updateServices(services: Readonly<Record<string, ServiceConfig>>): void {
    const records = this.#record.service_status;
    for (const sid of servicesWithoutRecord(services, records)) {
      const config = services[sid];
      if (config === undefined || config.state === 'ignored') continue;
      records[sid] = {
        state: config.state === 'started' ? 'request_start' : 'request_stop',
        node: config.node,
        uid: this.#newUid(),
      };
      this.#env.emit('service-added', { sid, node: config.node });
    }
    for (const sid of Object.keys(records)) {
      const config = services[sid];
      if (config === undefined || config.state === 'ignored') delete records[sid];
    }
  }

  /** Returns the compiled rules. The rules that stand for groups depend on which services are in them. */
  #rules(services: Record<string, ServiceConfig>, hasNodeSetChanged: boolean): CompiledRules {
    const sections = this.#env.readRules();
    const groups = this.#env.readGroups();
    applyGroupFailback(services, groups);
    const members = Object.entries(services).map(([sid, { group }]) => [sid, group]);
    const text = JSON.stringify([sections, groups, members]);
    if (this.#compiled === null || hasNodeSetChanged || this.#compiled.text !== text)
      this.#compiled = {
        text,
        rules: compileRules(sections, groups, services, sortedKeys(this.#record.node_status)),
      };
    return this.#compiled.rules;
  }
}

/** Settings of the scheduler from `datacenter.cfg`, with Proxmox's defaults. The threshold and margin are in percent there. */
export function schedulerSettings(env: HaEnvironment): SchedulerSettings {
  const { crs } = env.datacenter();
  const number = (name: string, fallback: number): number => {
    const value = Number(crs[name] ?? fallback);
    return Number.isFinite(value) ? value : fallback;
  };
  const text = (name: string): string | undefined => crs[name]?.toString();
  return {
    mode: String(crs.ha ?? 'basic'),
    rebalanceOnStart: parseBoolean(text('ha-rebalance-on-start')),
    autoRebalance: parseBoolean(text('ha-auto-rebalance')),
    threshold: number('ha-auto-rebalance-threshold', 30) / 100,
    method: String(crs['ha-auto-rebalance-method'] ?? 'bruteforce'),
    holdDuration: number('ha-auto-rebalance-hold-duration', 3),
    margin: number('ha-auto-rebalance-margin', 10) / 100,
  };
}
