import { randomBytes } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import { redactText } from '../../base/redact.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { NetBoxReport } from '../../contract/netbox/netboxReport.ts';
import { type AdoptionPredicate, keyToName, newObjectKeyword } from '../../netbox/matching/match.ts';
import { sweepPlan } from '../../netbox/reconcile/orphans.ts';
import type { NetBoxPlan } from '../../netbox/reconcile/plan.ts';
import { selectChanges } from '../../netbox/selection.ts';
import type { ClusterApiClient } from '../collect/clusterApiClient.ts';
import {
  type ComparisonOptions,
  compareWithNetBox,
  type FleetAccess,
  type SyncProgress,
} from './compareWithNetBox.ts';
import type { NetBoxClient } from './netboxClient.ts';
import { netboxSyncMessages } from './netboxSyncMessages.ts';
import { computeSweepCode, confirmOrphans } from './orphanConfirmation.ts';
import { toReport } from './report.ts';
import type { ResolvedNetBox } from './resolveNetBox.ts';
import { useBranch } from './write/useBranch.ts';
import { writePlan } from './write/writePlan.ts';

/** Runs one NetBox sync: compares Proxmox with NetBox, then writes the differences. */

/** The options of one sync run. */
export interface RunRequest {
  /** If true, nothing is written. */
  readonly isDryRun: boolean;
  /** Names (`prod/105`) of the manually entered objects to adopt. See {@link parseAdoptions}. */
  readonly adopt: readonly string[];
  /** Keys of the clusters, nodes and guests (`vm:prod/105`) to write, or `null` for all. */
  readonly subjects: readonly string[] | null;
  /** See {@link ComparisonOptions.changed}. Omitted for a full comparison. */
  readonly changed?: readonly string[];
  /** Marks or deletes the orphaned VMs instead of writing the difference. */
  readonly sweep: { readonly code: string; readonly shouldDelete: boolean } | null;
  /** Recorded in NetBox's change log. */
  readonly startedBy: string;
}

/** The interface through which a sync run reads the Proxmox clusters. */
export interface SyncFleetAccess extends FleetAccess {
  readonly apiClients: readonly ClusterApiClient[];
}

export interface RunOptions {
  readonly client: NetBoxClient;
  readonly config: ResolvedNetBox;
  readonly fleet: SyncFleetAccess;
  readonly request: RunRequest;
  readonly clock: Clock;
  readonly onProgress: (progress: SyncProgress) => void;
}

/** NetBox could not be read or written. The message includes its address and the cause. */
export class NetBoxRunError extends Error {}

/** The orphaned VMs differ from those that the user reviewed. */
export class SweepRejectedError extends Error {}

/**
 * Compares Proxmox with NetBox and, unless it is a dry run, writes the difference.
 *
 * @throws NetBoxRunError, SweepRejectedError
 */
export async function runNetBoxSync(options: RunOptions): Promise<NetBoxReport> {
  const { client, fleet, request, clock, onProgress } = options;
  const startedMs = clock.monotonicMs();
  const { branch = null } = options.config;
  const { shouldAdopt, mappings } = parseAdoptions(request.adopt);
  const comparison = await withNetBoxError(client, '', async () => {
    if (branch !== null) await useBranch(client, branch, { isDryRun: request.isDryRun, clock });
    return compareWithNetBox({
      client,
      config: { ...options.config, mappings: { ...options.config.mappings, ...mappings } },
      fleet,
      changed: request.changed === undefined ? null : new Set(request.changed),
      shouldAdopt,
      shouldPreviewAllOrphans: request.isDryRun,
      onProgress,
    });
  });
  const orphans = await confirmOrphans(comparison.plan.orphans, fleet.apiClients);
  const plan = planFor(request, { ...comparison.plan, orphans });
  const run = randomBytes(4).toString('hex');
  const outcome = request.isDryRun
    ? null
    : await withNetBoxError(client, netboxSyncMessages.syncIncomplete(), () =>
        writePlan(plan, client, {
          clock,
          message: `Proxbox run ${run}, started by ${request.startedBy}`,
          onWritten: (done, total) => onProgress({ step: 'writing', done, total }),
        }),
      );
  return toReport({
    run,
    netbox: client.endpoint,
    url: options.config.url,
    branch,
    comparison: { ...comparison, plan },
    outcome,
    requests: { ...client.requestCounts },
    endedAtMs: clock.now(),
    durationMs: clock.monotonicMs() - startedMs,
  });
}

/** Returns the part of a plan that the request selects. */
function planFor({ sweep, subjects }: RunRequest, plan: NetBoxPlan): NetBoxPlan {
  if (sweep === null) return subjects === null ? plan : selectChanges(plan, new Set(subjects));
  if (computeSweepCode(plan.orphans) !== sweep.code)
    throw new SweepRejectedError(netboxSyncMessages.sweepCodeOutdated());
  return sweepPlan(plan.orphans, sweep.shouldDelete, plan);
}

/**
 * Runs an action and wraps its error with NetBox's address.
 *
 * @param consequence a sentence to append to the error, or an empty string
 * @throws NetBoxRunError
 */
export async function withNetBoxError<T>(
  client: NetBoxClient,
  consequence: string,
  action: () => Promise<T>,
): Promise<T> {
  try {
    return await action();
  } catch (error) {
    const cause =
      error instanceof Error
        ? plainText(redactText(error.message), 400)
        : netboxSyncMessages.unexpectedError();
    throw new NetBoxRunError(
      joinSentences(
        netboxSyncMessages.runFailed({ endpoint: client.endpoint, cause: cause.replace(/\.$/, '') }),
        consequence,
      ),
    );
  }
}

/** The user's decisions about objects that already exist in NetBox. */
interface Adoptions {
  readonly shouldAdopt: AdoptionPredicate;
  readonly mappings: Readonly<Record<string, number | string>>;
}

/**
 * Parses the values of `--adopt`: `all`, `prod/105`, `prod/105=42` for the NetBox object with that ID, and
 * `prod/105=new`.
 */
function parseAdoptions(values: readonly string[]): Adoptions {
  const names = new Set(values);
  const pairs = values.flatMap((value) => {
    const [, name, target] = /^(.+)=(\d+|new)$/.exec(value) ?? [];
    return name === undefined ? [] : [[name, target === newObjectKeyword ? target : Number(target)] as const];
  });
  return {
    shouldAdopt: (key, isSuggested) => (isSuggested && names.has('all')) || names.has(keyToName(key)),
    mappings: Object.fromEntries(pairs),
  };
}
