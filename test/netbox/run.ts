import assert from 'node:assert/strict';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';
import { startOwned } from '../../scripts/lib/processes.ts';
import { startNetBox } from '../support/netbox/netboxServer.ts';
import { realNetBox } from '../support/netbox/netboxUnderTest.ts';

/*
 * Runs the stand-in's tests against a real NetBox too. It uses and empties the one in PROXBOX_TEST_NETBOX, or else
 * starts its own.
 */

const files = [
  'update',
  'identities',
  'pluginRecords',
  'clusterLink',
  'pluginDefaults',
  'pluginRules',
  'pluginProtections',
  'guestRecords',
  'vlans',
  'ownership',
  'dependents',
  'deletedVms',
  'overwriteFlags',
  'takeover',
  'nodeNetwork',
  'namesAndTags',
  'skippedAddresses',
].map((name) => `test/unit/aggregator/netbox/${name}.test.ts`);

/** Returns the pattern of the test titles that a NetBox can run, and logs its versions. */
async function titlesFor(
  { url, token }: { url: string; token: string },
  log: (text: string) => void,
): Promise<string> {
  const response = await fetch(`${url}/api/status/`, { headers: { authorization: `Bearer ${token}` } });
  if (!response.ok)
    throw new Error(`NetBox at ${url} returned HTTP ${response.status}. Check PROXBOX_TEST_NETBOX.`);
  const status = (await response.json()) as { 'netbox-version': string; plugins: Record<string, string> };
  const plugin = status.plugins.netbox_proxbox;
  log(
    `NetBox ${status['netbox-version']}, ${plugin ? `netbox-proxbox ${plugin}` : 'without the plugin and its tests'}`,
  );
  return plugin ? 'a real NetBox' : 'a real NetBox(?! with the plugin)';
}

async function main(): Promise<number | null> {
  const log = (text: string): void => void process.stdout.write(`  ${text} …\n`);
  const startedNetBox = realNetBox() === null ? await startNetBox(log, { skipsUnusedFilters: true }) : null;
  try {
    const titles = await titlesFor(startedNetBox ?? realNetBox() ?? assert.fail(), log);
    const mocha = startOwned(
      process.execPath,
      [
        path.join(rootDir, 'node_modules', 'mocha', 'bin', 'mocha.js'),
        ...['--reporter', path.join(rootDir, 'scripts', 'lib', 'reporter.mjs')],
        ...['--forbid-only', '--grep', titles],
        ...process.argv.slice(2),
        ...files,
      ],
      {
        cwd: rootDir,
        inherit: true,
        ...(startedNetBox === null
          ? {}
          : {
              env: {
                PROXBOX_TEST_NETBOX: `${startedNetBox.url} ${startedNetBox.token} ${startedNetBox.database}`,
              },
            }),
      },
    );
    return await mocha.exited;
  } finally {
    await startedNetBox?.stop();
  }
}

process.exitCode = (await main()) ?? 1;
