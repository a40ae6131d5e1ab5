import type { NetBoxClient } from '../../../src/aggregator/netbox/netboxClient.ts';
import type { ResolvedNetBox } from '../../../src/aggregator/netbox/resolveNetBox.ts';
import {
  defaultPluginSettings,
  netboxFields,
  pluginPath,
  pluginVersions,
  settingsPath,
} from './netboxFields.ts';
import { resetNetBox } from './netboxReset.ts';
import type { Row } from './netboxRow.ts';
import { type NetBoxStandIn, type StandInOptions, startNetBoxStandIn } from './netboxStandIn.ts';

/** A NetBox that tests can edit as a user would: the stand-in, or a disposable real instance. */
export interface NetBoxUnderTest {
  readonly url: string;
  readonly token: string;
  /** `null` for a real one. */
  readonly standIn: NetBoxStandIn | null;
  /** Replaces the HTTP client. */
  readonly openClient?: (config: ResolvedNetBox) => NetBoxClient;
  /** Creates an object and returns its ID. */
  put(path: string, fields: Row): Promise<number>;
  /** Calls an action. */
  post(path: string, body: Row): Promise<unknown>;
  change(path: string, id: number, fields: Row): Promise<void>;
  remove(path: string, id: number): Promise<void>;
  all(path: string): Promise<Row[]>;
  /** Returns the object with this name. Fails unless there is exactly one. */
  getByName(path: string, name: string): Promise<Row>;
  /** Deletes all objects of the types that the tests use. */
  empty(): Promise<void>;
  stop(): Promise<void>;
}

interface RealAddress {
  readonly url: string;
  readonly token: string;
  /** The connection string of its database, if tests may access it directly. */
  readonly database?: string | undefined;
}

/** Returns the real NetBox from `PROXBOX_TEST_NETBOX="URL TOKEN [DATABASE]"`, or `null`. Tests delete its data. */
export function realNetBox(): RealAddress | null {
  const [url, token, database] = (process.env.PROXBOX_TEST_NETBOX ?? '').split(/\s+/);
  return url && token ? { url, token, database } : null;
}

export async function startStandIn(options: StandInOptions = {}): Promise<NetBoxUnderTest> {
  const standIn = await startNetBoxStandIn(options);
  return { ...createHttpAccess(standIn), standIn, stop: () => standIn.stop() };
}

export function useRealNetBox(address: RealAddress): NetBoxUnderTest {
  const access = createHttpAccess(address);
  const { database } = address;
  const empty = database === undefined ? access.empty : () => resetNetBox(database, access.empty);
  return { ...access, empty, standIn: null, stop: async () => undefined };
}

type NetBoxTarget = readonly [name: string, start: () => Promise<NetBoxUnderTest>];

/** Returns the targets to test against: a stand-in for each release, and the real NetBox if one is configured. */
export function netboxTargets(): NetBoxTarget[] {
  return [
    ['a stand-in for NetBox 4.7', () => startStandIn()],
    ['a stand-in for NetBox 4.6', () => startStandIn({ release: '4.6' })],
    ['a stand-in for NetBox 4.5', () => startStandIn({ release: '4.5' })],
    ...realNetBoxTargets(),
  ];
}

/** Returns the targets that have the netbox-proxbox plugin. */
export function netboxTargetsWithPlugin(): NetBoxTarget[] {
  const standIns = pluginVersions.map(
    (pluginVersion): NetBoxTarget => [
      `a stand-in with netbox-proxbox ${pluginVersion}`,
      () => startStandIn({ hasPlugin: true, pluginVersion }),
    ],
  );
  return [...standIns, ...realNetBoxTargets('a real NetBox with the plugin')];
}

/**
 * Defines a suite for the stand-in of the newest release, and for the real NetBox if one is configured. Each test
 * starts with an empty NetBox.
 */
export function describeOnNetBox(
  title: string,
  define: (getNetBox: () => NetBoxUnderTest, isReal: boolean) => void,
): void {
  for (const [targetName, start] of [...netboxTargets().slice(0, 1), ...realNetBoxTargets()])
    describe(`${title} in ${targetName}`, function () {
      const isReal = targetName.includes('real');
      this.timeout(300_000);
      let netbox: NetBoxUnderTest;
      beforeEach(async () => {
        netbox = await start();
        if (isReal) await netbox.empty();
      });
      afterEach(() => netbox.stop());
      define(() => netbox, isReal);
    });
}

function realNetBoxTargets(name = 'a real NetBox'): NetBoxTarget[] {
  const real = realNetBox();
  return real === null ? [] : [[name, async () => useRealNetBox(real)]];
}

function createHttpAccess({ url, token }: { readonly url: string; readonly token: string }) {
  const call = async (method: string, path: string, body?: unknown): Promise<unknown> => {
    const response = await fetch(`${url}/api${path}`, {
      method,
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json', connection: 'close' },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text.slice(0, 500)}`);
    return text === '' ? null : JSON.parse(text);
  };
  return { url, token, ...createAccess(call) };
}

/** Builds the test helpers on top of a function that sends one request. */
export function createAccess(call: (method: string, path: string, body?: unknown) => Promise<unknown>) {
  const all = async (path: string): Promise<Row[]> =>
    ((await call('GET', `${path}?limit=1000`)) as { results: Row[] }).results.sort(
      (a, b) => Number(a.id) - Number(b.id),
    );
  return {
    all,
    put: async (path: string, fields: Row) => Number(((await call('POST', path, [fields])) as Row[])[0]?.id),
    post: (path: string, body: Row) => call('POST', path, body),
    change: async (path: string, id: number, fields: Row) => {
      await call('PATCH', path, [{ id, ...fields }]);
    },
    remove: async (path: string, id: number) => {
      await call('DELETE', path, [{ id }]);
    },
    async getByName(path: string, name: string) {
      const rows = (await all(path)).filter((row) => row.name === name);
      if (rows.length !== 1) throw new Error(`${path} has ${rows.length} objects called ${name}`);
      return rows[0] as Row;
    },
    async empty() {
      const { plugins } = (await call('GET', '/status/')) as { plugins: Row };
      const isAvailable = (path: string): boolean =>
        !path.startsWith(pluginPath) || 'netbox_proxbox' in plugins;
      for (const path of Object.keys(netboxFields).filter(isAvailable).reverse()) {
        const rows = await all(path);
        if (path === settingsPath)
          for (const { id } of rows) await call('PATCH', path, [{ id, ...defaultPluginSettings }]);
        else if (rows.length > 0)
          await call(
            'DELETE',
            path,
            rows.map(({ id }) => ({ id })),
          );
      }
    },
  };
}
