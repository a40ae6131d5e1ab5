import assert from 'node:assert/strict';
import { notificationText } from '../../../../src/aggregator/alarms/notifications/notificationText.ts';
import type { IncidentEvent } from '../../../../src/aggregator/store/records/incident.ts';
import { alarmRoutes } from '../../../../src/contract/alarms/alarmRoutes.ts';
import { evidenceMessages } from '../../../../src/domain/alarms/evidence/evidenceMessages.ts';
import { evidenceLines, provenCause } from '../../../../src/domain/alarms/evidence/evidenceText.ts';
import { incidentReport } from '../../../../src/domain/alarms/evidence/incidentReport.ts';
import { stopGuest } from '../../../../src/simulator/world/guestJobs.ts';
import { writeJournal } from '../../../../src/simulator/world/journal.ts';
import { installUpdates, publishUpdates } from '../../../../src/simulator/world/packages.ts';
import { recordedChannel, Site } from '../../../support/alarmLifecycle/site.ts';
import type { SiteOptions } from '../../../support/alarmLifecycle/siteOptions.ts';
import { minuteMs } from '../../../support/alarmLifecycle/steps.ts';
import { parseResponse } from '../../../support/parseResponse.ts';
import { secret, secretEntries } from '../../../support/secretCommands.ts';

describe('the evidence of an alarm', function () {
  this.timeout(120_000);
  let site: Site;
  const start = async (options: SiteOptions = {}, prepare?: () => void): Promise<void> => {
    site = new Site(options);
    await site.start(prepare);
    await site.run(minuteMs);
  };
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });

  const journalRequests = () => site.requests.filter((request) => /\/(?:journal|syslog)\b/.test(request));
  const current = async (kind: string) =>
    parseResponse(alarmRoutes.alarms.reply, await site.request('GET', '/fleet/alarms')).alarms.find(
      (alarm) => alarm.kind === kind,
    ) ?? assert.fail(`no alarm of the kind ${kind}`);
  const past = async (kind: string) =>
    parseResponse(
      alarmRoutes.alarmHistory.reply,
      await site.request('GET', '/fleet/alarms/history'),
    ).alarms.find((alarm) => alarm.kind === kind) ?? assert.fail(`no past alarm of the kind ${kind}`);
  const textOf = async (kind: string): Promise<string> =>
    evidenceLines((await current(kind)).evidence ?? assert.fail('no evidence')).join('\n');
  const kill = (vmid: number) => site.command((world, nowMs) => world.killForMemory(vmid, nowMs));
  const crash = (vmid: number) => site.command(() => stopGuest(site.guest(vmid)));
  const restart = (vmid: number) => site.command((world, nowMs) => world.startStoppedGuest(vmid, nowMs));
  const setPower = (index: number, isOn: boolean) =>
    site.command((world, nowMs) => world.setNodePower(site.node(index).name, isOn, nowMs));
  const log = (...texts: string[]) =>
    writeJournal(
      site.node(1),
      texts.map((text) => ({ atMs: site.clock.now(), text })),
    );
  const bodyOf = (event: IncidentEvent) =>
    notificationText({ id: '', status: 'firing', events: [event] }).body;

  it('is never read for a healthy cluster', async () => {
    await start();
    await site.run(10 * minuteMs);
    await site.request('GET', '/fleet/alarms?advisories=true');
    assert.deepEqual(journalRequests(), []);
  });

  it('names a kill for memory, is read once, and stays in the history after a restart', async () => {
    await start();
    kill(101);
    await site.run(minuteMs);
    const { evidence, remedies = [] } = await current('guestStopped');
    assert.match(provenCause(evidence) ?? '', /out-of-memory killer ended VM 101/);
    assert.deepEqual(
      remedies.map(({ title }) => title),
      ['Show Processes', 'Start'],
    );
    const count = journalRequests().length;
    await site.run(3 * minuteMs);
    await site.start();
    await site.run(minuteMs);
    assert.deepEqual(
      [provenCause((await current('guestStopped')).evidence), journalRequests().length],
      [provenCause(evidence), count],
    );
    restart(101);
    await site.run(2 * minuteMs);
    const report = incidentReport(await past('guestStopped'));
    assert.match(report, /Killed process.*Alarm began.*Alarm ended/s);
    assert.doesNotMatch(JSON.stringify(site.sent), /Killed process|out-of-memory/);
  });

  it("quotes neither another guest's failure nor an older one", async () => {
    await start();
    kill(101);
    await site.run(minuteMs);
    restart(101);
    await site.run(minuteMs);
    kill(104);
    crash(101);
    await site.run(minuteMs);
    const { subjects = [] } = (await current('guestStopped')).evidence ?? {};
    const own = subjects.find(({ vmid }) => vmid === 101) ?? assert.fail();
    assert.equal(subjects.find(({ vmid }) => vmid === 104)?.cause?.code, 'outOfMemory');
    assert.doesNotMatch(JSON.stringify(own), /oom|memory/i);
  });

  it('is hidden from a key for another cluster, also after the alarm has ended', async () => {
    const key = 'key-that-is-limited-to-the-spare-cluster';
    await start({}, () => {
      site.addSpare({ nodes: 1, guests: 0 });
      site.config.apiKeys?.push({ key, permissions: ['view'], clusters: ['spare'] });
    });
    kill(101);
    await site.run(minuteMs);
    const path = `/fleet/alarms/evidence?${new URLSearchParams({ id: (await current('guestStopped')).id })}`;
    const check = async () => {
      assert.match(JSON.stringify(await site.request('GET', path)), /Killed process/);
      assert.deepEqual(await site.request('GET', path, undefined, key), { alarm: null });
    };
    await check();
    restart(101);
    await site.run(2 * minuteMs);
    await check();
  });

  it('quotes an unknown error as redacted text', async () => {
    await start();
    log('QEMU[77]: kvm: \u001b[2Jflux capacitor of vm-101-disk-0 desynchronized, password=hunter2secret');
    crash(101);
    await site.run(minuteMs);
    const text = await textOf('guestStopped');
    assert.match(text, /flux capacitor/);
    assert.doesNotMatch(text, /hunter2|Cause/);
    assert.ok(!text.includes('\u001b'));
  });

  it('has no command lines in its route, its report, a channel or the store', async () => {
    await start({}, () => {
      site.config.notifications = { channels: [{ ...recordedChannel, evidence: true }] };
    });
    log(...secretEntries());
    kill(101);
    await site.run(minuteMs);
    log(...secretEntries());
    setPower(1, false);
    await site.run(2 * minuteMs);
    setPower(1, true);
    await site.run(5 * minuteMs);
    for (const published of [
      await site.request('GET', '/fleet/alarms/history'),
      incidentReport(await past('nodeLost')),
      site.sent.map(bodyOf),
      await site.store.db.selectFrom('alarm_occurrences').select('evidence_json').execute(),
    ].map((value) => JSON.stringify(value))) {
      assert.ok(!published.includes(secret), published);
      assert.match(published, /CMD \([\w/]+ \[redacted\]\)/);
    }
  });

  it('assigns a failed command to the guest that its arguments name', async () => {
    await start();
    log(
      "pvedaemon[5]: command 'zfs destroy rpool/vm-101-disk-0' failed: exit code 1",
      "pvedaemon[6]: command 'lvchange -an pve/vm-104-disk-0' failed: exit code 5",
    );
    crash(101);
    await site.run(minuteMs);
    assert.deepEqual((await textOf('guestStopped')).match(/command '.*/g), [
      "command 'zfs [redacted]' failed: exit code 1",
    ]);
  });

  it('limits its reads in a flood, and says so', async () => {
    await start();
    crash(101);
    log(...Array.from({ length: 40_000 }, (_, index) => `noisy[9]: error ${index} ${'x'.repeat(200)}`));
    await site.run(minuteMs);
    const text = await textOf('guestStopped');
    assert.match(text, /too many lines/);
    assert.ok(text.length < 4_000 && journalRequests().length <= 4, journalRequests().join());
  });

  it('limits its reads if 200 guests fail at once', async () => {
    await start({ guests: 200 });
    for (const { vmid } of site.guests) crash(vmid);
    await site.run(2 * minuteMs);
    const { evidence, guests } = await current('guestStopped');
    assert.ok(guests.length > 150);
    assert.deepEqual([evidence?.subjects.length, evidence?.omittedSubjects], [3, guests.length - 3]);
    assert.ok(journalRequests().length <= 24, String(journalRequests().length));
  });

  it('says in one line how to get the privilege, and is read once that is granted', async () => {
    await start();
    site.degrader.current = { reader: 'journal', mode: 'forbidden' };
    kill(101);
    await site.run(minuteMs);
    const { gaps = [] } = (await current('guestStopped')).evidence ?? {};
    assert.deepEqual(
      gaps.map(({ code, text }) => [code, text.includes('Sys.Syslog')]),
      [['privilege', true]],
    );
    site.degrader.current = null;
    await site.run(3 * minuteMs);
    assert.match(await textOf('guestStopped'), /out-of-memory killer/);
  });

  it('says that the log of a crashed node just ends, once the node is back', async () => {
    await start({}, () => {
      site.config.notifications = {
        channels: [{ ...recordedChannel, minSeverity: 'warning', evidence: true }],
      };
    });
    log('kernel: mce: [Hardware Error]: CPU 3: Machine Check Exception');
    setPower(1, false);
    await site.run(2 * minuteMs);
    assert.match(await textOf('nodeLost'), /when the node is back/);
    setPower(1, true);
    await site.run(5 * minuteMs);
    const expected = /Machine Check Exception.*The log ends here/s;
    assert.match(await textOf('nodeReturned'), expected);
    assert.match(evidenceLines((await past('nodeLost')).evidence ?? assert.fail()).join('\n'), expected);
    const end = site.sent.find(
      ({ change, incident }) => change === 'resolved' && incident.alarm.kind === 'nodeLost',
    );
    assert.match(bodyOf(end ?? assert.fail()), /restarted without a shutdown/);
    const returns = site.sent.filter(({ incident }) => incident.alarm.kind === 'nodeReturned').map(bodyOf);
    assert.equal(returns.filter((body) => expected.test(body)).length, 1, returns.join('\n\n'));
  });

  for (const [title, release, names] of [
    [
      "lists an update from APT's history, with the packages of Proxmox first",
      '9.3',
      ['pve-firmware', 'pve-qemu-kvm', 'libssl3t64'],
    ],
    [
      'has only the packages that it has compared on a version without that history',
      '9.2',
      ['pve-firmware', 'pve-qemu-kvm'],
    ],
  ] as const)
    it(title, async () => {
      await start({ release });
      const { packages } = site.node(1);
      publishUpdates(packages, { withKernel: false });
      installUpdates(packages, site.clock.now());
      for (const run of packages.history) Object.assign(run, { upgrades: run.upgrades.toReversed() });
      await site.run(minuteMs);
      kill(101);
      await site.run(minuteMs);
      const changes = (await current('guestStopped')).evidence?.subjects[0]?.changes ?? [];
      assert.deepEqual(
        [changes.map(({ name }) => name).sort(), changes[0]?.name.startsWith('pve-')],
        [names.toSorted(), true],
      );
    });

  it('does not explain a later outage with an earlier crash', async () => {
    await start({ ha: 0 });
    const isolate = (isIsolated: boolean) =>
      site.command((world, nowMs) => world.setNodeIsolated(site.node(1).name, isIsolated, nowMs));
    setPower(1, false);
    await site.run(2 * minuteMs);
    setPower(1, true);
    await site.run(11 * minuteMs);
    isolate(true);
    await site.run(2 * minuteMs);
    isolate(false);
    await site.run(2 * minuteMs);
    const ends = site.sent.filter(
      ({ change, incident }) => change === 'resolved' && incident.alarm.kind === 'nodeLost',
    );
    assert.deepEqual(
      ends.map(({ restartedNodes }) => restartedNodes),
      [[site.node(1).name], undefined],
    );
  });

  it("adds no message about a node's return to a channel that has not opted in", async () => {
    await start({}, () => {
      site.config.notifications = { channels: [{ ...recordedChannel, minSeverity: 'info' }] };
    });
    setPower(1, false);
    await site.run(2 * minuteMs);
    setPower(1, true);
    await site.run(5 * minuteMs);
    await current('nodeReturned');
    assert.doesNotMatch(JSON.stringify(site.sent), /nodeReturned|The log ends here/);
  });

  it('spreads its background reads, so that they add little to the first minutes', async () => {
    await start({ nodes: 16 });
    const count = (pattern: RegExp) => site.requests.filter((request) => pattern.test(request)).length;
    const added = count(/\/nodes\/[^/]+\/config\b/) + 2 * count(/apt\/versions/);
    assert.ok(added > 0 && added < 0.05 * site.requests.length, `${added} of ${site.requests.length}`);
  });

  it('names the watchdog of a fenced node', async () => {
    await start({ ha: 6 });
    site.command((world, nowMs) => world.setNodeIsolated(site.node(1).name, true, nowMs));
    await site.run(3 * minuteMs);
    site.command((world, nowMs) => world.setNodeIsolated(site.node(1).name, false, nowMs));
    await site.run(4 * minuteMs);
    assert.match(await textOf('nodeReturned'), /watchdog expired, which resets/);
    assert.equal(
      (await current('nodeReturned')).nextStep,
      evidenceMessages.watchdogNextStep({ node: site.node(1).name }),
    );
  });

  it('points to the cluster network if a fenced node had lost quorum', async () => {
    await start({ ha: 6 });
    const node = site.node(1).name;
    site.command((world, nowMs) => world.setNodeIsolated(node, true, nowMs));
    log('pmxcfs[372]: [status] notice: node lost quorum');
    await site.run(3 * minuteMs);
    site.command((world, nowMs) => world.setNodeIsolated(node, false, nowMs));
    await site.run(4 * minuteMs);
    assert.equal((await current('nodeReturned')).nextStep, evidenceMessages.quorumNextStep({ node }));
  });

  it('reaches a channel that has opted in once, without delaying the alarm', async () => {
    await start({ nodes: 1 }, () => {
      site.config.notifications = { channels: [{ ...recordedChannel, evidence: true }] };
    });
    setPower(0, false);
    setPower(0, true);
    await site.run(5 * minuteMs);
    const bodies = site.sent.filter(({ incident }) => incident.alarm.kind === 'nodeRestarted').map(bodyOf);
    assert.equal(bodies.filter((body) => body.includes('The log ends here')).length, 1, bodies.join('\n\n'));
  });

  it('reaches such a channel for a guest that joins the alarm later', async () => {
    await start({}, () => {
      site.config.notifications = { channels: [{ ...recordedChannel, evidence: true }] };
    });
    crash(104);
    await site.run(minuteMs);
    kill(101);
    await site.run(minuteMs);
    assert.equal(site.sent.map(bodyOf).filter((body) => body.includes('killer ended VM 101')).length, 1);
  });

  describe('of a failed start', () => {
    const edit = async (vmid: number, params: Record<string, string | number>) => {
      await site.operatorApi.write('PUT', `/nodes/${site.node(1).name}/qemu/${vmid}/config`, params);
      await site.run(minuteMs);
    };
    const failStart = async (vmid: number) => {
      await site.operatorApi.write('POST', `/nodes/${site.node(1).name}/qemu/${vmid}/status/start`, {});
      await site.run(2 * minuteMs);
    };
    const undos = async () =>
      (await current('guestStopped')).remedies
        ?.filter(({ title }) => title.includes('Undo'))
        .flatMap(({ vmids }) => vmids);
    beforeEach(async () => {
      await start({}, () => {
        for (const vmid of [101, 104]) site.guest(vmid).config.set('onboot', '1');
      });
      for (const vmid of [101, 104]) crash(vmid);
      await site.run(minuteMs);
    });

    it('shows the disk that a failed command names, without publishing its arguments', async () => {
      const [volume] = String(site.guest(101).config.get('scsi0')).split(',');
      const { tasks } = site.actualState;
      const task = tasks.start(site.node(1).name, 'qmstart', '101', site.clock.now());
      tasks.finish(task, site.clock.now(), `command 'pvesm path ${volume} ${secret}' failed: exit code 5`);
      await site.run(2 * minuteMs);
      const alarm = await current('guestStopped');
      const own = alarm.evidence?.subjects.find(({ vmid }) => vmid === 101);
      assert.deepEqual(
        own?.namedSettings.map(({ key }) => key),
        ['scsi0'],
      );
      assert.ok(!JSON.stringify([alarm, site.sent]).includes(secret));
    });

    it('shows its error once', async () => {
      site.guest(101).config.set('ide2', 'nas:iso/gone.iso,media=cdrom');
      await failStart(101);
      const { explanation, evidence = assert.fail() } = await current('guestStopped');
      const error = evidence.subjects.find(({ vmid }) => vmid === 101)?.failures[0]?.error ?? assert.fail();
      for (const above of ['', explanation]) {
        const text = [above, ...evidenceLines(evidence, above)].join('\n');
        assert.equal(text.split(error).length, 2, text);
      }
    });

    it('offers the fix of each guest in the row', async () => {
      for (const vmid of [101, 104]) await edit(vmid, { hotplug: 'memory' });
      for (const vmid of [101, 104]) await failStart(vmid);
      assert.deepEqual((await undos())?.sort(), [101, 104]);
    });

    it('does not blame a change that followed the same failure', async () => {
      site.guest(101).config.set('ide2', 'nas:iso/gone.iso,media=cdrom');
      await failStart(101);
      await edit(101, { cores: 1, cpulimit: 1 });
      await failStart(101);
      assert.doesNotMatch(await textOf('guestStopped'), /cpulimit/);
    });
  });

  it('offers to wake only a node that has a Wake-on-LAN address, also after a restart of the aggregator', async () => {
    await start({ nodes: 5 }, () => Object.assign(site.node(2), { wakeOnLanMac: '02:00:00:00:00:03' }));
    for (const index of [1, 2]) setPower(index, false);
    await site.run(minuteMs);
    await site.start();
    await site.run(minuteMs);
    const woken = site.aggregator.alarms
      .all()
      .flatMap(({ remedies = [] }) => remedies.filter(({ verb }) => verb === 'wake_node'));
    assert.deepEqual(
      woken.map(({ node }) => node),
      [site.node(2).name],
    );
    const lost = site.aggregator.alarms.all().filter(({ kind }) => kind === 'nodeLost');
    const wakeCounts = lost.map(
      ({ remedies }) => remedies?.filter(({ verb }) => verb === 'wake_node').length,
    );
    assert.deepEqual(wakeCounts.sort(), [0, 1]);
  });
});
