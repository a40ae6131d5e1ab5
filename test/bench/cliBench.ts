// Times the built `proxbox` command as a whole process, against a running aggregator with 5,000 guests.
import { spawnSync } from 'node:child_process';
import { rootDir } from '../../scripts/lib/base.mjs';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { type Figure, median } from './figure.ts';
import { benchKey, startFleet, startServer } from './size/fleet.ts';

const runs = 7;

export async function measureCli(): Promise<Figure[]> {
  const fleet = await startFleet({ clusters: 5, nodes: 10, guests: 1_000, ha: 100, latencyMs: 20 });
  const server = await startServer(fleet.clusters);
  const env = { PROXBOX_URL: server.url, PROXBOX_API_KEY: benchKey };
  const run = (line: string) =>
    spawnSync(process.execPath, ['bin/proxbox.cjs', ...line.split(' ')], {
      cwd: rootDir,
      env,
      encoding: 'utf8',
      maxBuffer: 2 ** 26,
    });
  const time = (line: string): number => {
    const startedMs = performance.now();
    const { status, stderr } = run(line);
    if (status !== 0) throw new Error(`proxbox ${line} exited with ${status}: ${stderr}`);
    return performance.now() - startedMs;
  };
  try {
    await waitUntil('the first poll', async () => run('alarms').status === 0, 60_000);
    const { total } = JSON.parse(run('guests --json').stdout);
    const queries = ['--version', 'alarms', 'guests is:down', 'guests', 'guests --json'].map((line) => ({
      name: `proxbox ${line}, ${total} guests`,
      value: median(Array.from({ length: runs }, () => time(line))),
      unit: 'ms',
      goal: 1_000,
    }));
    return [compareHelp(), ...queries];
  } finally {
    await server.stop();
    await fleet.stop();
  }
}

/** Compares the CPU time of the help with that of a Node process that does nothing. */
function compareHelp(): Figure {
  const report = `process.on('exit', () => { const { user, system } = process.cpuUsage(); fs.writeSync(2, String(user + system)); });`;
  const cpuOf = (code: string): number =>
    Number(spawnSync(process.execPath, ['-e', report + code, 'proxbox', '--help'], { cwd: rootDir }).stderr);
  const ratios = Array.from({ length: 15 }, () => cpuOf(`require('./bin/proxbox.cjs')`) / cpuOf(''));
  return {
    name: 'CPU of proxbox --help relative to an empty Node process',
    value: median(ratios),
    unit: '×',
    goal: 2,
  };
}
