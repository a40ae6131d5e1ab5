import { parseArgs } from 'node:util';

/** What is wrong with the arguments of `sync`, for the person who typed them. */
export class SyncUsageError extends Error {}

export const syncUsage = `Usage: proxbox-aggregator sync --config FILE [--dry-run] [--cluster NAME]… [--adopt NAME|all]…
                               [--sweep CODE [--delete]] [--branch NAME] [--wait] [--timeout SECONDS] [--json]

Compares Proxmox with the NetBox of the configuration and writes the difference there.

  --dry-run          shows the difference; writes nothing
  --cluster NAME     only this cluster; may be given several times
  --adopt NAME       an object that people entered in NetBox is this guest, node, cluster or address (all: each that is asked
                     about). NAME=ID names the object in NetBox; NAME=new says that it is none of them
  --sweep CODE       marks the guests that are gone from Proxmox as decommissioning: exactly those that the dry run with this
                     code has shown
  --delete           with --sweep: deletes those that were marked before
  --branch NAME      writes into this branch of netbox-branching, which is made when it is not there
  --wait             when another update of this NetBox runs here, waits for it instead of giving up
  --timeout SECONDS  gives up after that time (default 3600); what was written stays, and the next run goes on
  --json             prints the result as one JSON document

Exit codes: 0 all is as it should be, or was written; 1 it could not be done; 2 wrong arguments or configuration; 3 a part is
left (something was not read, NetBox refused objects, or a question waits for an answer); 4 out of time; 5 another update runs.
`;

export interface SyncArguments {
  readonly config: string;
  readonly isDryRun: boolean;
  /** Empty for all. */
  readonly clusters: readonly string[];
  readonly adopt: readonly string[];
  readonly sweepCode: string | null;
  readonly deletes: boolean;
  /** `null`: as the configuration has it. */
  readonly branch: string | null;
  readonly waits: boolean;
  readonly timeoutMs: number;
  readonly isJson: boolean;
}

/**
 * Reads what follows `aggregator sync`; `null` when help is wanted.
 *
 * @throws SyncUsageError
 */
export function readSyncArguments(args: readonly string[]): SyncArguments | null {
  const values = parse(args);
  if (values.help === true) return null;
  if (values.config === undefined) throw new SyncUsageError('--config FILE is required');
  const isDryRun = values['dry-run'] === true;
  if (isDryRun && values.sweep !== undefined)
    throw new SyncUsageError('--sweep writes, and --dry-run does not');
  if (values.delete === true && values.sweep === undefined)
    throw new SyncUsageError('--delete goes with --sweep CODE; the code is shown by --dry-run');
  if (values.adopt?.some((value) => value.includes('=') && !/^.+=(?:\d{1,15}|new)$/.test(value)))
    throw new SyncUsageError(
      '--adopt: expected NAME, NAME=ID with the ID of the object in NetBox, NAME=new or all',
    );
  const timeoutS = /^\d{1,6}$/.test(values.timeout ?? '3600') ? Number(values.timeout ?? 3600) : 0;
  if (timeoutS < 1) throw new SyncUsageError('--timeout: a number of seconds from 1 to 999999');
  return {
    config: values.config,
    isDryRun,
    clusters: values.cluster ?? [],
    adopt: values.adopt ?? [],
    sweepCode: values.sweep ?? null,
    deletes: values.delete === true,
    branch: values.branch ?? null,
    waits: values.wait === true,
    timeoutMs: timeoutS * 1000,
    isJson: values.json === true,
  };
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        config: { type: 'string' },
        'dry-run': { type: 'boolean' },
        cluster: { type: 'string', multiple: true },
        adopt: { type: 'string', multiple: true },
        sweep: { type: 'string' },
        delete: { type: 'boolean' },
        branch: { type: 'string' },
        wait: { type: 'boolean' },
        timeout: { type: 'string' },
        json: { type: 'boolean' },
        help: { type: 'boolean' },
      },
    }).values;
  } catch (error) {
    throw new SyncUsageError(error instanceof Error ? error.message : 'unreadable arguments');
  }
}
