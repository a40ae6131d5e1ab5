import assert from 'node:assert/strict';
import { findPveToken } from '../../../src/contract/config/pveToken.ts';
import { setupBlock } from '../../../src/contract/config/pveumCommands.ts';
import { parseAddressList } from '../../../src/extension/connections/connectionDraft.ts';

const id = 'proxbox@pve!editor-1';
const secret = '00000000-1111-4222-8333-444444444444';
const table = `┌──┬──┐\n│ full-tokenid │ ${id} │\n│ info │ {"privsep":"1"} │\n│ value │ ${secret} │\n└──┴──┘`;

describe('a pasted token', () => {
  it('is found in every output format, and among prompts and commands', () => {
    for (const text of [
      table,
      `<${id}>\u00a0${secret}\u200b`,
      `${id.replace('!', '\\!')}=${secret}`,
      `${id}:${secret}`,
      table.replaceAll('\n', ''),
      table.replaceAll('│', '|'),
      JSON.stringify({ value: secret, 'full-tokenid': id }),
      `full-tokenid: ${id}\r\nvalue: ${secret}`,
      ` “${id} = ${secret}” `,
      `-H 'Authorization: PVEAPIToken=${id}=${secret}'`,
      `old@pve!one ${secret.replace('0', 'f')} root@pve1:~# ${setupBlock({ level: 'operate', readsLogs: false, tokenId: 'proxbox@pve!editor-1' })}${table}\nroot@pve1:~#`,
    ])
      assert.deepEqual(findPveToken(text), { id, secret }, text);
  });

  it('has no secret while that is incomplete', () => {
    assert.deepEqual(findPveToken(`${id}=${secret.slice(0, -1)}`), { id, secret: undefined });
  });
});

describe('pasted addresses', () => {
  const parse = (text: string) =>
    parseAddressList(text).map((address) =>
      'host' in address ? `${address.host} ${address.port}` : 'invalid',
    );

  it("may have quotes, table borders or the rest of a browser's URL", () => {
    for (const text of [
      ' "pve1:8006" ',
      '│ pve1:8006 │',
      '<https://pve1:8006/>',
      'pve1 : 8006',
      'pve1:8006/#v1:0:18:4:::::::',
      'https://pve1:8006/?a=1,2#v1:0:=qemu%2F100:4',
      "'https://pve1:8006/api2/json'",
    ])
      assert.deepEqual(parse(text), ['pve1 8006'], text);
  });

  it('may have any separator, but no credentials', () => {
    assert.deepEqual(parse('a, 2001:db8::1; [::1]:9 root:pw@b'), [
      'a null',
      '2001:db8::1 null',
      '::1 9',
      'invalid',
    ]);
  });
});
