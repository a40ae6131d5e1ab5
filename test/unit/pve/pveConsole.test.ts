import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { classifyFailure } from '../../../src/aggregator/collect/endpoints/failureCategory.ts';
import { connectToConsole, parseConsoleTicket } from '../../../src/pve/pveConsole.ts';
import { pveMessages } from '../../../src/pve/pveMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';

describe('a rejected console ticket', () => {
  it('is not treated as a rejected API credential', async () => {
    const server = createServer();
    server.on('upgrade', (_request, socket) => socket.end('HTTP/1.1 401 No ticket\r\n\r\n'));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const path = '/nodes/pve1/lxc/101';
    const consoleTicket = parseConsoleTicket({ port: 5900, ticket: 't', user: 'operator@pve' }, 'pve1');
    const failure = await connectToConsole({ path, proxy: 'termproxy' }, consoleTicket, {
      origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      trust: { mode: 'verified' },
      headers: {},
      endpoint: 'pve1',
    }).catch((error: unknown) => error);
    server.close();
    assert.match(String(failure), messagePattern(pveMessages.consoleTicketRejected));
    assert.equal(classifyFailure(failure, path), 'responded');
  });
});
