import { type Clock, delay, systemClock } from '../../base/clock.ts';
import { formatDuration } from '../../base/format.ts';
import { routes } from '../../contract/fleet/routes.ts';
import { HttpConnection } from '../../http/httpConnection.ts';
import { CommandError, createCommand, parseDuration, parseOptions, printNotes } from '../commandLine.ts';
import { readServiceAddress, type ServiceAddress, signInInstructions } from './serviceAddress.ts';
import { serviceMessages as messages } from './serviceMessages.ts';
import { readUnitLog, readUnitState, runtimeDirectory, type UnitState } from './systemdUnit.ts';

/** The `wait` command. `systemctl restart` succeeds before the program has run, so it proves nothing. */

const defaultTimeout = '2m';
const pollIntervalMs = 250;

/** How long a service that listens may take to open its store. */
const storeTimeoutMs = 15_000;

/** What the command reads about the service. */
export interface ServiceProbe {
  state(): UnitState;
  address(): ServiceAddress | null;
  /** Returns the status of `GET /ready`, or `null` if there was no response. */
  readiness(address: ServiceAddress): Promise<number | null>;
}

/** Runs `proxbox-aggregator wait`. */
export async function runWaitCommand(args: readonly string[]): Promise<number> {
  const command = createCommand('proxbox-aggregator wait', messages.description()).option(
    '--timeout <DURATION>',
    messages.timeoutOption({ timeout: defaultTimeout }),
  );
  const options = parseOptions<{ readonly timeout?: string }>(command, args);
  if (options === null) return 0;
  const probe = { state: readUnitState, address: () => readServiceAddress(runtimeDirectory), readiness };
  const outcome = await waitForService(probe, parseDuration(options.timeout ?? defaultTimeout), systemClock);
  if ('problem' in outcome) {
    const log = readUnitLog();
    if (log.length > 0) printNotes(messages.logHeading(), ...log.map((line) => `| ${line}`));
    throw new CommandError(outcome.problem);
  }
  printNotes(messages.ready(), ...signInInstructions(outcome));
  return 0;
}

/** Returns the address of the service once it is ready, or the reason why it is not. */
export async function waitForService(
  probe: ServiceProbe,
  timeoutMs: number,
  clock: Clock,
): Promise<ServiceAddress | { readonly problem: string }> {
  const startedAtMs = clock.monotonicMs();
  let storeFailingSinceMs: number | null = null;
  for (;;) {
    const state = probe.state();
    if (state !== 'running')
      return { problem: state === 'stopped' ? messages.failed() : messages.needsNesting() };
    const address = probe.address();
    const status = address === null ? null : await probe.readiness(address);
    if (address !== null && status === 200) return address;
    const nowMs = clock.monotonicMs();
    storeFailingSinceMs = status === 503 ? (storeFailingSinceMs ?? nowMs) : null;
    const isOverdue = nowMs - startedAtMs >= timeoutMs;
    if (storeFailingSinceMs !== null && (isOverdue || nowMs - storeFailingSinceMs >= storeTimeoutMs))
      return { problem: messages.storeFailing() };
    if (isOverdue) return { problem: messages.stillStarting({ duration: formatDuration(timeoutMs) }) };
    await delay(clock, pollIntervalMs);
  }
}

async function readiness({ url }: ServiceAddress): Promise<number | null> {
  // The request carries no secret and stays on this machine, for which the certificate may not be issued.
  const http = new HttpConnection({
    origin: url,
    trust: { mode: 'notVerified' },
    proxy: {},
    maxSockets: 1,
    maxBodyBytes: 65_536,
  });
  try {
    return (await http.request({ method: 'GET', path: routes.ready.path, headers: {}, timeoutMs: 10_000 }))
      .status;
  } catch {
    return null;
  } finally {
    http.dispose();
  }
}
