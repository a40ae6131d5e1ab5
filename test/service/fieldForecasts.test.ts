import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { parseConfig, resolveConfig } from '../../src/aggregator/config/config.ts';
import { type OpenedAggregator, openAggregator } from '../../src/aggregator/openAggregator.ts';
import { loopbackHosts } from '../../src/aggregator/serve/access/sameSite.ts';
import { systemClock } from '../../src/base/clock.ts';
import { nullLogger } from '../../src/base/logger.ts';
import { backupServerAlarmMessages } from '../../src/domain/alarms/rules/backupServerAlarmMessages.ts';
import { attentionMessages } from '../../src/domain/attention/attentionMessages.ts';
import { itWith, referenceData } from '../support/referenceData.ts';
import { configFor, eventually, request, serviceKey } from './harness.ts';

const folder = referenceData('findings/0.5.0/field/');
const it = itWith(folder);

describe('the capacity of sites from public reports', () => {
  let site: ChildProcess | undefined;
  let opened: OpenedAggregator | undefined;
  afterEach(async () => {
    await opened?.dispose();
    site?.kill();
  });

  /** Serves a site, and returns the URL of an aggregator that monitors it. */
  async function open(file: string): Promise<string> {
    const child = spawn(process.execPath, ['serve.mjs', '0', file], { cwd: fileURLToPath(folder) });
    site = child;
    let printed = '';
    for await (const line of createInterface(child.stdout)) {
      printed += line;
      if (line === '}') break;
    }
    opened = await openAggregator({
      config: resolveConfig(parseConfig(configFor([], JSON.parse(printed))), {}),
      clock: systemClock,
      logger: nullLogger,
      random: () => 0.5,
      allowedHosts: loopbackHosts,
    });
    return opened.app.listen({ host: '127.0.0.1', port: 0 });
  }

  const offsite = attentionMessages.datastore({ datastore: 'copy', server: 'offsite' });
  for (const [file, route, text] of [
    ['sudden-growth.json', 'attention', attentionMessages.storageFull({ storage: '', days: 4 })],
    ['offsite-fills.json', 'attention', attentionMessages.storageFull({ storage: offsite, days: 9 })],
    ['s3-cache-full.json', 'alarms', backupServerAlarmMessages.cacheFullNextStep()],
  ] as const)
    it(`is reported for ${file}`, async () => {
      const url = await open(file);
      const read = async () =>
        JSON.stringify((await request(`${url}/fleet/${route}`, { key: serviceKey })).body);
      await eventually(read, (body) => body.includes(text));
    });
});
