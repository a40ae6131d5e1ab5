import assert from 'node:assert/strict';
import type { HaEvent } from '../../../src/ha/haEvent.ts';
import { haCaptureNames, readHaCapture } from '../../support/fixtureFiles.ts';
import { ClusterSim } from '../../support/haSimulation/clusterSim.ts';
import { readScenario } from '../../support/haSimulation/scenario.ts';
import { batchesAt, eventsOfFrames, type Frame } from './parseHaLog.ts';

type Row = Readonly<Record<string, unknown>>;

/** Guests that were set up to fail during the recording. */
const dummies = /\bvm:(190|401|1001|120)\b/g;

/** The nodes that ran an old release, which the responses do not show. */
const oldNodes: Readonly<Record<string, readonly string[]>> = { '13-group-to-rule-migration': ['pve3'] };

function rowsOf(value: unknown): readonly Row[] {
  return Array.isArray(value) ? value : [];
}

/** Replays a capture from the boot of the cluster. */
function replay(file: string, frames: readonly Frame[], reported: readonly HaEvent[]): ClusterSim {
  const responses = frames[0]?.changed ?? {};
  const nodes = rowsOf(responses['/nodes']).map(({ node }) => String(node));
  const commands = reported
    .filter(({ event, source }) => event === 'execute' && source === 'cmdlist')
    .map(({ t, command }) => ({ t, command: String(command).replace(dummies, 'fa:$1') }));
  const boot = nodes.map((node) => ({ t: 20, command: `power ${node} on` }));
  const groups = sectionsOf(responses['/cluster/ha/groups'], 'group');
  const sim = new ClusterSim(
    readScenario({
      hardware_status: Object.fromEntries(
        nodes.map((node) => [
          node,
          {
            power: 'off',
            network: 'off',
            'pve-manager-version': oldNodes[file]?.includes(node) === true ? '8.4.1' : '9.2.3',
          },
        ]),
      ),
      service_config: servicesOf(responses),
      // Before the migration, the listed rules are derived from the groups.
      rules: groups.length > 0 ? [] : sectionsOf(responses['/cluster/ha/rules'], 'rule'),
      groups,
      // The static load scheduler was unavailable during the recording. Nodes without metrics have the same effect.
      datacenter: {
        crs: JSON.stringify(frames[0]?.rows).includes('static load CRS') ? { ha: 'static' } : {},
      },
      cmdlist: batchesAt(commands.some(({ t }) => t === 20) ? commands : [...boot, ...commands]),
    }),
  );
  sim.run();
  return sim;
}

/** Renames the failing dummies back to their recorded guest IDs. */
function recorded<T>(value: T): T {
  return JSON.parse(JSON.stringify(value).replaceAll('fa:', 'vm:'));
}

/** Removes timestamps and job IDs, which differ between runs. */
function withoutVolatileFields({ timestamp, ...record }: Row): Row {
  const services = Object.entries((record.service_status ?? {}) as Record<string, Row>).map(
    ([sid, { uid, ...service }]) => [sid, service],
  );
  const { node_request: requests = {}, ...rest } = record;
  return {
    ...rest,
    service_status: Object.fromEntries(services),
    ...(Object.keys(requests as Row).length === 0 ? {} : { node_request: requests }),
  };
}

/** Returns an LRM's last report, with its results sorted independently of job IDs. */
function lastReport({ state, mode, results }: Row): Row {
  const ends = Object.values(results as Record<string, Row>).map(
    ({ sid, state: job, exit_code }) => `${sid} ${job} ${exit_code}`,
  );
  return { state, mode, ends: ends.sort() };
}

function servicesOf(responses: Readonly<Record<string, unknown>>): Record<string, Row> {
  const nodeBySid = new Map(
    rowsOf(responses['/cluster/resources']).map(({ vmid, node }) => [String(vmid), node]),
  );
  return Object.fromEntries(
    rowsOf(responses['/cluster/ha/resources']).map(({ sid, ...config }) => {
      const name = String(sid);
      const node = nodeBySid.get(name.split(':')[1] ?? '');
      return [name.replace(dummies, 'fa:$1'), { state: 'started', ...config, node }];
    }),
  );
}

function sectionsOf(value: unknown, idField: string): Row[] {
  return rowsOf(value).map((row) => ({ ...row, id: row[idField] }));
}

describe('recorded logs of the HA daemons', () => {
  // Two captures contain handwritten states and have no log.
  const files = haCaptureNames().filter((name) => !/^1[89]-/.test(name));
  for (const file of files)
    it(`${file} replays line by line and ends with the same records`, () => {
      const frames = readHaCapture<Frame>(file);
      const reported = eventsOfFrames(frames);
      const firstSeconds = reported[0]?.t ?? 0;
      const sim = replay(file, frames, reported);
      assert.ok(reported.length > 0);
      assert.deepEqual(recorded(sim.events.filter(({ t }) => t >= firstSeconds)), reported);
      const last: Row = Object.assign({}, ...frames.map(({ changed }) => changed));
      const { manager_status: manager, lrm_status: locals } = last['/cluster/ha/status/manager_status'] as {
        manager_status: Row;
        lrm_status: Record<string, Row>;
      };
      assert.deepEqual(
        withoutVolatileFields(recorded({ ...sim.stores.manager })),
        withoutVolatileFields(manager),
      );
      for (const [node, local] of Object.entries(locals)) {
        const lrm = sim.stores.lrm(node);
        const results = Object.fromEntries(lrm.results);
        assert.deepEqual(lastReport(recorded({ ...lrm, results })), lastReport(local));
      }
    });
});
