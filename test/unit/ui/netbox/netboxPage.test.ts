import assert from 'node:assert/strict';
import type { NetBoxReport } from '../../../../src/contract/netboxReport.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { differenceOfAllKinds, objectUrl, openBench, type PageBench } from './pageBench.ts';
import { reportOf } from './support.ts';

describe('the page of what NetBox has otherwise', () => {
  let bench: PageBench;
  let difference: NetBoxReport;

  beforeEach(async () => {
    difference = differenceOfAllKinds;
    bench = await openBench(() => difference);
  });
  afterEach(() => bench.dispose());

  const content = () => bench.page.build(bench.nowMs);
  const press = (name: string, value = '') => bench.page.handle({ kind: 'input', name, value });

  it('names what is new, changed with both values, asked about, gone, and cannot be written', () => {
    const text = pageText(content());
    assert.match(text, /prod: 4 to look at/);
    assert.match(text, /105 web-1 · memory 4096 → 8192/);
    assert.match(text, /prod\/106 · not in NetBox/);
    assert.match(text, /old-web · Is it prod\/107\?.*3 parts wait for that/);
    assert.match(text, /110 scratch · active/);
    assert.match(text, /disk db scsi0: size: too large/);
  });

  it('writes all, or what was selected', async () => {
    await press('update');
    await press('choose', 'vm:prod/105');
    assert.match(content().buttons[0]?.label ?? '', /Update 1 Selected/);
    await press('update');
    assert.deepEqual(bench.ran, [
      ['proxbox.netbox.update', { connectionId: 'api', subjects: [] }],
      ['proxbox.netbox.update', { connectionId: 'api', subjects: ['vm:prod/105'] }],
    ]);
  });

  it('opens only addresses that the server named as pages of its NetBox', async () => {
    await press('open', 'https://elsewhere.example.net/');
    assert.deepEqual(bench.ran, []);
    await press('open', objectUrl);
    assert.deepEqual(bench.ran, [['vscode.open', objectUrl]]);
  });

  it('can write nothing while nothing differs', async () => {
    difference = reportOf();
    await bench.desk.compare('api');
    assert.equal(content().buttons[0]?.off, 'Nothing differs.');
    assert.match(pageText(content()), /prod: as in Proxmox/);
  });
});
