import type { Clock } from '../base/clock.ts';
import type { FleetSnapshot } from '../contract/model/fleet.ts';
import type { FleetError } from '../contract/model/fleetError.ts';
import type { GuestDetail } from '../contract/model/guestDetail.ts';
import type { LoadTimeframe } from '../contract/model/loadTimeframe.ts';
import { routes } from '../contract/routes.ts';
import type { ServerCapabilities } from '../domain/store/fleetSource.ts';
import type { FleetStore } from '../domain/store/fleetStore.ts';
import { looksLikeHtml } from '../http/html.ts';
import { ClientError, fleetError, replyFailure, toFleetError } from './clientError.ts';
import type { HttpClient } from './httpClient.ts';
import {
  type Answer,
  type ReferenceAnswers,
  readResources,
  readStatus,
  readSummary,
} from './referenceAnswers.ts';
import { type LostEndpoint, type ReferenceEndpoints, refusals } from './referenceEndpoints.ts';
import { referenceToFleet } from './referenceToFleet.ts';

const deadlineMs = 15_000;

export interface PollResult {
  readonly snapshot: FleetSnapshot;
  readonly capabilities: ServerCapabilities;
}

/**
 * Reads a server that has only the published reference routes. Each of its answers stands by itself: the HA summary alone
 * tells quorum and HA, and one broken cluster, which turns some answers of older servers into errors, hides no other.
 * Only when nothing could be read, or the key is refused, it is a failure of the connection.
 */
export async function pollReference(
  client: HttpClient,
  endpoints: ReferenceEndpoints,
  store: FleetStore,
  clock: Clock,
): Promise<PollResult> {
  const asked = ask(
    client,
    { path: routes.version.path },
    (body): Answer<unknown> => ({ state: 'read', value: body, dropped: 0 }),
  );
  const { answers, lost } = await readAll(client, endpoints);
  const version = await asked;
  const { summary } = answers;
  const parsedVersion = routes.version.reply.safeParse(version.state === 'read' ? version.value : null);
  return {
    snapshot: referenceToFleet(answers, lost, store, clock.now()),
    capabilities: {
      version: parsedVersion.success ? parsedVersion.data.version : null,
      fleet: false,
      ha: summary.state !== 'notOffered',
    },
  };
}

interface Round {
  readonly answers: ReferenceAnswers;
  /** Endpoints that the answers leave out. */
  readonly lost: readonly LostEndpoint[];
}

/** Asks for everything, and once more without the endpoints that keep the server from answering. */
async function readAll(client: HttpClient, endpoints: ReferenceEndpoints): Promise<Round> {
  // Beside what is asked now, so that nobody waits for those that are lost.
  void endpoints.lookForLost(client);
  const first = await readOnce(client, endpoints);
  const failure = failureOf(first.answers);
  if (failure === null) return first;
  if (refusals.has(failure.code) || failure.code === 'notOffered') throw new ClientError(failure);
  try {
    await endpoints.lookAtAll(client);
  } catch (error) {
    const { code } = toFleetError(error);
    throw refusals.has(code) ? error : new ClientError(failure);
  }
  if (endpoints.lost.length === 0) throw new ClientError(failure);
  const second = await readOnce(client, endpoints);
  const stays = failureOf(second.answers);
  if (stays !== null) throw new ClientError(stays);
  return second;
}

async function readOnce(client: HttpClient, endpoints: ReferenceEndpoints): Promise<Round> {
  const { query, lost } = endpoints;
  if (!endpoints.hasUsable) {
    const none = { state: 'read', value: [], dropped: 0 } as const;
    return { answers: { summary: readSummary({ status: [] }), status: none, resources: none }, lost };
  }
  const readOrigins = (body: unknown): ReturnType<typeof readStatus> => {
    endpoints.note(body);
    return readStatus(body);
  };
  const [summary, status, resources] = await Promise.all([
    ask(client, { path: routes.haSummary.path, query }, readSummary),
    ask(client, { path: routes.clusterStatus.path, query }, readOrigins),
    ask(client, { path: routes.clusterResources.path, query }, readResources),
  ]);
  return { answers: { summary, status, resources }, lost };
}

/** Why nothing can be shown; `null` when anything was read. */
function failureOf({ summary, status, resources }: ReferenceAnswers): FleetError | null {
  const answers: readonly Answer<unknown>[] = [summary, status, resources];
  const errors = answers.flatMap((answer) => (answer.state === 'failed' ? [answer.error] : []));
  const refusal = errors.find(({ code }) => refusals.has(code));
  if (refusal !== undefined) return refusal;
  if (answers.some(({ state }) => state === 'read')) return null;
  return errors[0] ?? fleetError('notOffered', 'the server has none of the routes that this console needs');
}

/** What a server without guest routes can tell of a guest: its records; the rest says that it is not offered. */
export function referenceGuestDetail(
  store: FleetStore,
  cluster: string,
  vmid: number,
  timeframe: LoadTimeframe,
  clock: Clock,
): GuestDetail {
  const notOffered = fleetError('notOffered', 'this server does not tell it');
  const resources = [...store.idsOf(cluster, 'resources')].map((id) => store.list('resources').get(id));
  const resource = resources.find((candidate) => candidate?.vmid === vmid) ?? null;
  const rules = [...store.idsOf(cluster, 'rules')].flatMap((id) => store.list('rules').get(id) ?? []);
  return {
    serverTimeMs: clock.now(),
    cluster,
    vmid,
    guest: store.list('guests').get(`guest:${cluster}/${vmid}`) ?? null,
    resource,
    haError: null,
    rules: resource === null ? [] : rules.filter((rule) => rule.resources.includes(resource.sid)),
    config: null,
    pending: null,
    configError: notOffered,
    status: null,
    statusError: notOffered,
    snapshots: null,
    snapshotsError: notOffered,
    tasks: [],
    tasksError: notOffered,
    load: [],
    loadTimeframe: timeframe,
    loadError: notOffered,
  };
}

interface Question {
  readonly path: string;
  readonly query?: Readonly<Record<string, string>> | undefined;
}

async function ask<T>(
  client: HttpClient,
  what: Question,
  read: (body: unknown) => Answer<T>,
): Promise<Answer<T>> {
  try {
    return read(await get(client, what));
  } catch (error) {
    const failure = toFleetError(error);
    return failure.code === 'notOffered' ? { state: 'notOffered' } : { state: 'failed', error: failure };
  }
}

async function get(client: HttpClient, { path, query }: Question): Promise<unknown> {
  const reply = await client.request({
    method: 'GET',
    path,
    ...(query === undefined ? {} : { query }),
    deadlineMs,
  });
  const failure = replyFailure(reply, '');
  if (failure !== null) throw new ClientError(failure);
  try {
    return JSON.parse(reply.body);
  } catch {
    throw new ClientError(
      looksLikeHtml(reply.contentType, reply.body)
        ? fleetError('htmlInsteadOfJson', 'got a web page instead of data')
        : fleetError('invalidJson', 'the answer is not valid JSON'),
    );
  }
}
