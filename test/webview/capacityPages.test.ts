import assert from 'node:assert/strict';
import { Emitter } from '../../src/base/event.ts';
import { openCapacityPage } from '../../src/ui/capacity/capacityPage.ts';
import { spaceMessages } from '../../src/ui/capacity/spaceMessages.ts';
import { openGuestPage } from '../../src/ui/guest/guestPage.ts';
import { guestPageMessages } from '../../src/ui/guest/guestPageMessages.ts';
import type { OpenPage, PageController } from '../../src/ui/pages/pageController.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { settle } from '../support/fakeClock.ts';
import {
  buildDetail,
  buildFleet,
  buildGuest,
  buildNode,
  buildStorage,
  builtAtMs,
} from '../support/fleetBuilders.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { onlyConnection, openModel } from '../unit/ui/support.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<img src=x onerror="window.hacked=1">';
const gib = 2 ** 30;
const nowSeconds = builtAtMs / 1000;

const storages = [
  buildStorage('local-lvm', { usedRatio: 0.93 }),
  buildStorage('local-lvm', { node: 'pve2' }),
  buildStorage('ceph', { node: null, content: ['images', hostile] }),
  buildStorage('nas', { node: null, unresponsiveNodes: ['pve2'], type: 'nfs' }),
];

/** The fake server's responses, by path. */
const answers: Readonly<Record<string, unknown>> = {
  '/fleet/clusters/prod/storages/local-lvm': {
    serverTimeMs: builtAtMs,
    storage: storages[0],
    usedBytes: 930 * gib,
    totalBytes: 1000 * gib,
    thinPool: {
      name: 'pve/data',
      usedBytes: 93,
      totalBytes: 100,
      metadataUsedBytes: 85,
      metadataTotalBytes: 100,
    },
    growth: Array.from({ length: 30 }, (_, index) => ({
      timeSeconds: nowSeconds - (30 - index) * 3_600,
      usedBytes: (900 + index) * gib,
      totalBytes: 1000 * gib,
    })),
    growthTimeframe: 'week',
    forecast: { trend: 'growing', bytesPerDay: 24 * gib, daysLeft: 3, reason: null },
    guests: [{ vmid: 101, sizeBytes: 32 * gib }],
    totalGuests: 3,
    loadedGuests: 2,
  },
  '/fleet/clusters/prod/guests/101/facts': {
    serverTimeMs: builtAtMs,
    cluster: 'prod',
    vmid: 101,
    nics: [{ name: 'net0', mac: 'BC:24:11:00:00:01', addresses: ['10.0.0.5/24', 'fd00::5/64'] }],
    agent: 'unresponsive',
    hostName: hostile,
    osName: 'Debian GNU/Linux 13 (trixie)',
    replications: [
      { id: '101-0', target: 'pve2', failures: 2, error: 'no route', lastSyncSeconds: nowSeconds - 9_000 },
    ],
  },
  '/fleet/clusters/prod/guests/101/backups': {
    serverTimeMs: builtAtMs,
    backups: [
      { storage: 'pbs', takenAtSeconds: nowSeconds - 86_400 * 3, sizeBytes: 12 * gib, verification: 'ok' },
    ],
    hasAllBackups: true,
  },
};

const openGuest: OpenPage = (about, surroundings) =>
  openGuestPage(about, surroundings, { snapshot: () => undefined, onDidChange: new Emitter<void>().event });

const pages: Readonly<Record<string, readonly [OpenPage, about: string, expected: RegExp]>> = {
  capacity: [openCapacityPage, 'all', /local-lvm[\s\S]*93%/],
  storage: [
    openCapacityPage,
    'storage:demo.prod/local-lvm@pve1',
    messagePattern(spaceMessages.aboutDays, { days: /\d+/ }),
  ],
  guestFacts: [
    openGuest,
    'guest:demo.prod/101',
    inOrder(messagePattern(guestPageMessages.replicationFailed, { count: 2 }), '10.0.0.5/24'),
  ],
};

describe('capacity, task and guest pages in a browser', () => {
  let shown: PageHarness;
  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());

  const open = async (name: string): Promise<PageController> => {
    const [openKind, about] = pages[name] ?? assert.fail(name);
    const fixture = openModel({
      demo: {
        ...buildFleet('prod'),
        storages,
        nodes: ['pve1', 'pve2', 'pve3'].map((node) => buildNode(node)),
        guests: [buildGuest(101, { name: 'db' })],
      },
    });
    onlyConnection(fixture).responder = (path) => answers[path] ?? assert.fail(path);
    onlyConnection(fixture).detail = async () => buildDetail({ vmid: 101 });
    const { model, clock } = fixture;
    const page = openKind(about, { model, clock, run: async () => undefined, copy: async () => undefined });
    assert.ok(page);
    page.setVisible?.(true);
    await settle();
    return page;
  };

  for (const [name, [, , expected]] of Object.entries(pages))
    for (const theme of Object.keys(themes) as ThemeName[])
      it(`${name} is accessible in ${theme} at every width`, async () => {
        const page = await open(name);
        await shown.page.setViewportSize({ width: 1280, height: 800 });
        await shown.show(page.build(builtAtMs), builtAtMs);
        assert.match(await shown.page.locator('main').innerText(), expected);
        assert.equal(await shown.page.evaluate('window.hacked'), undefined);
        await assertLayoutAndAccessibility(shown, name, theme);
        assert.deepEqual(shown.errors, []);
        page.dispose();
      });

  it('a chart that spans several days labels them with dates', async () => {
    await shown.page.evaluate(() => {
      const { prototype } = CanvasRenderingContext2D;
      const { fillText } = prototype;
      prototype.fillText = function (text, ...place) {
        this.canvas.title += `${text};`;
        fillText.call(this, text, ...place);
      };
    });
    const page = await open('storage');
    await shown.page.setViewportSize({ width: 1100, height: 800 });
    await shown.show(page.build(builtAtMs), builtAtMs);
    const drawn = (await shown.page.locator('canvas[title]').getAttribute('title')) ?? '';
    assert.match(drawn, /\b\d+ [A-Z][a-z]{2};/);
    assert.doesNotMatch(drawn, /00:00/);
    page.dispose();
  });
});
