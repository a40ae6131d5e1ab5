import assert from 'node:assert/strict';
import { followStorage } from '../../../src/simulator/backupServer/attachBackupServers.ts';
import { SimBackupServer, type SimJob } from '../../../src/simulator/backupServer/simBackupServer.ts';
import type { Step } from './scenario.ts';

/** The steps for a site's backup servers. */

/** Adds the server behind the storage `pbs`, with a prune job, and an off-site server that pulls from it. */
export const addBackupServers: Step = (site) => {
  const main = new SimBackupServer('pbs', site.clock);
  const offsite = new SimBackupServer('offsite', site.clock);
  offsite.host = '198.51.100.7';
  site.storage('pbs').configuration.fingerprint = main.fingerprint;
  main.beforeRequest = () => followStorage(main, site.actualState, site.storage('pbs'));
  main.beforeRequest();
  const at = main.now - 3_600;
  main.run(main.addJob({ type: 'prune', id: 'daily', store: 'main' }), { at });
  offsite.run(
    offsite.addJob({
      type: 'sync',
      id: 'pull',
      store: 'copies',
      sync: { remote: main, remoteStore: 'main' },
    }),
    { at },
  );
  site.backupServers.push(main, offsite);
  site.config.backupServers = site.backupServers.map(({ name, host, token }) => ({
    name,
    token,
    url: `https://${host}:8007`,
  }));
};

const onServer =
  (index: number) =>
  (run: (server: SimBackupServer, job: SimJob) => unknown): Step =>
  ({ backupServers }) => {
    for (const each of backupServers) each.beforeRequest();
    const server = backupServers[index] ?? assert.fail('no backup server');
    run(server, server.jobs[0] ?? assert.fail('no job'));
  };
export const onMain = onServer(0);
export const onOffsite = onServer(1);

export const setMain = (fields: Partial<Pick<SimBackupServer, 'fault' | 'role' | 'node'>>): Step =>
  onMain((server) => Object.assign(server, fields));

/** Runs the off-site sync, which silently skips these groups. */
export const pullWithout = (...hiddenGroups: string[]): Step =>
  onOffsite((server, job) => {
    Object.assign(job.sync ?? {}, { hiddenGroups });
    server.run(job);
  });
