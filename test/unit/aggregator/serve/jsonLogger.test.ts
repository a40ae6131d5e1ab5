import assert from 'node:assert/strict';
import { createJsonLogger } from '../../../../src/aggregator/serve/jsonLogger.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

function record(secrets: string[] = []) {
  const lines: string[] = [];
  const logger = createJsonLogger({
    clock: new FakeClock(0),
    minLevel: 'info',
    secrets,
    writeLine: (line) => lines.push(line),
  });
  return { logger, lines };
}

describe('log lines', () => {
  it('are JSON objects at or above the minimum level', () => {
    const { logger, lines } = record();
    logger.debug('not this');
    logger.warn('two\nlines', { cluster: 'lab', count: 0 });
    assert.deepEqual(
      lines.map((line) => JSON.parse(line)),
      [
        {
          time: '1970-01-01T00:00:00.000Z',
          level: 'warn',
          message: 'two\nlines',
          data: { cluster: 'lab', count: 0 },
        },
      ],
    );
    assert.ok(!lines[0]?.includes('\n'));
  });

  it('stay readable when a secret is a common word', () => {
    const { logger, lines } = record(['lab', 'a', 'prod']);
    logger.info('read all clusters', { cluster: 'lab', password: 'lab' });
    assert.deepEqual(JSON.parse(lines[0] ?? ''), {
      time: '1970-01-01T00:00:00.000Z',
      level: 'info',
      message: 'read all clusters',
      data: { cluster: 'lab', password: '[redacted]' },
    });
  });

  it('redact secrets by name, format and value', () => {
    const { logger, lines } = record(['s3cr3t-uuid', 'with"quote', '']);
    logger.error('sent PVEAPIToken=root@pam!t=abc', {
      apiKey: 'abc',
      nested: { password: 'abc' },
      cause: 'wrong secret s3cr3t-uuid and with"quote',
      header: 'Bearer abcdef',
    });
    const line = lines[0] ?? '';
    for (const secret of ['s3cr3t-uuid', 'with', 'abc', 'root@pam'])
      assert.ok(!line.includes(secret), secret);
    assert.equal(JSON.parse(line).data.cause, 'wrong secret [redacted] and [redacted]');
  });

  it('redact secrets that were added at runtime', () => {
    const secrets = ['s3cr3t-uuid'];
    const { logger, lines } = record(secrets);
    logger.info('before');
    secrets.push('sent-by-netbox');
    logger.info('Proxmox refused sent-by-netbox');
    assert.equal(JSON.parse(lines[1] ?? '').message, 'Proxmox refused [redacted]');
  });
});
