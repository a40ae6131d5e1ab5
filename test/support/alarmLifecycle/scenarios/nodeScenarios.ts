import { enableWritesPhrase } from '../../../../src/contract/intent/settings.ts';
import type { nodeKinds } from '../../../../src/domain/alarms/kinds/nodeKinds.ts';
import { reasons } from '../reasons.ts';
import type { ScenariosOf, Step } from '../scenario.ts';
import {
  clearEdits,
  deleteLastNode,
  destroy,
  editRows,
  enterMaintenance,
  evacuateLastNode,
  isolate,
  minuteMs,
  operate,
  powerOff,
  powerOn,
  reboot,
  reconnect,
  rename,
  retireNode,
  setNode,
  shutDown,
  skipTime,
  stallHaDaemon,
  stopMonitoring,
  wait,
} from '../steps.ts';
import { pinnedTo, setRules } from './haScenarios.ts';

const dropOut: Step = [isolate(2), wait(30_000), reconnect(2), wait(30_000)];

/** Sets the share of its memory that the third node reports as used. */
const setMemoryUsage = (ratio: number): Step =>
  editRows('resources', ({ id, maxmem }) =>
    id === 'node/sim-n03' && maxmem !== undefined ? { mem: Math.floor(Number(maxmem) * ratio) } : {},
  );

/** Gives the third node a certificate with this many days left, and the others one for a year. */
const setCertificate =
  (days: number): Step =>
  ({ responseEdits, clock }) => {
    const nowSeconds = Math.floor(clock.now() / 1000);
    responseEdits.set('certificates', (_rows, path) => [
      { filename: 'pve-ssl.pem', notafter: nowSeconds + (path.includes('sim-n03') ? days : 365) * 86_400 },
    ]);
  };

/** Starts a rolling update of the third node, unless it is already running. */
const startRollingUpdate: Step = async (site) => {
  if ((await site.store.rolling.listActive()).length > 0) return;
  await site.request('PATCH', '/intent/settings', {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
    endpoints: [{ cluster: 'sim', allow_writes: true }],
  });
  const { preview_id } = await site.request<{ preview_id: string }>('POST', '/rolling-updates/preview', {
    cluster: 'sim',
    mode: 'update',
    nodes: ['sim-n03'],
  });
  await site.request('POST', '/rolling-updates', { cluster: 'sim', run_uuid: 'update', preview_id });
};
const controlRollingUpdate =
  (action: string): Step =>
  (site) =>
    site.request('POST', `/rolling-updates/update/${action}`);

const aboutThirdNode = {
  move: reasons.nodeName,
  worse: { 'the node fails': powerOff(2) },
  removal: retireNode,
};

/** The scenarios of nodes. */
export const nodeScenarios: ScenariosOf<typeof nodeKinds> = {
  nodeLost: {
    site: { ha: 3 },
    harmless: reboot(2),
    fault: powerOff(2),
    evidence: ['clusterStatus', 'haStatus'],
    move: evacuateLastNode,
    worse: { 'quorum is lost': powerOff(1) },
    recovery: powerOn(2),
    removal: retireNode,
  },
  nodeFailing: {
    ...aboutThirdNode,
    site: { ha: 3 },
    harmless: [reboot(2), wait(5 * minuteMs)],
    fault: stallHaDaemon('lrm:sim-n03'),
    evidence: ['haStatus'],
    recovery: clearEdits,
  },
  nodeRemoved: {
    harmless: powerOff(2),
    fault: [powerOff(2), wait(30_000), deleteLastNode],
    evidence: ['resources', 'clusterStatus'],
    move: 'Moving the guests to another node is the recovery.',
    worse: { 'quorum is lost': powerOff(1) },
    recovery: evacuateLastNode,
    removal: [destroy(102), destroy(105)],
  },
  plannedOutage: {
    ...aboutThirdNode,
    harmless: [operate(102, 'status/shutdown'), operate(105, 'status/shutdown')],
    fault: shutDown(2),
    evidence: ['clusterStatus', 'clusterTasks'],
    worse: { 'the node does not return': wait(6 * minuteMs) },
    recovery: powerOn(2),
    restageAfterMs: 2 * minuteMs,
  },
  guestsStarting: {
    harmless: operate(102, 'status/reboot'),
    fault: [powerOff(2), wait(30_000), setNode(2, { isGuestReportDelayed: true }), powerOn(2)],
    evidence: ['resources'],
    move: rename(102),
    worse: { 'the node fails again': powerOff(2) },
    recovery: setNode(2, { isGuestReportDelayed: false }),
    removal: [destroy(102), destroy(105)],
    silent: "The messages about the node's outage cover it.",
    restageAfterMs: 30_000,
  },
  nodeFlapping: {
    ...aboutThirdNode,
    harmless: [dropOut, dropOut],
    fault: [dropOut, dropOut, dropOut],
    evidence: ['clusterStatus'],
    recovery: skipTime(30 * minuteMs),
    restageAfterMs: 20 * minuteMs,
  },
  nodeExhausted: {
    ...aboutThirdNode,
    harmless: [setMemoryUsage(0.99), wait(minuteMs), setMemoryUsage(0.8)],
    fault: setMemoryUsage(0.96),
    evidence: ['resources'],
    worse: {
      'memory runs out': setMemoryUsage(1),
      'the node stops reporting': setNode(2, { isPvestatdStopped: true }),
      ...aboutThirdNode.worse,
    },
    recovery: clearEdits,
    remedy: {
      fault: (site) => Object.assign(site.node(2), { memoryBytes: site.node(2).usedMemoryBytes }),
      subject: { vmid: 102 },
      options: { target: 'sim-n01' },
    },
  },
  nodeUnresponsive: {
    ...aboutThirdNode,
    harmless: [
      setNode(2, { isPvestatdStopped: true }),
      wait(30_000),
      setNode(2, { isPvestatdStopped: false }),
    ],
    fault: setNode(2, { isPvestatdStopped: true }),
    evidence: ['resources'],
    recovery: setNode(2, { isPvestatdStopped: false }),
  },
  rollingUpdatePaused: {
    ...aboutThirdNode,
    harmless: startRollingUpdate,
    fault: [startRollingUpdate, controlRollingUpdate('pause')],
    evidence: reasons.ownState,
    recovery: controlRollingUpdate('resume'),
    removal: controlRollingUpdate('cancel'),
  },
  nodeWarning: {
    site: { ha: 3, rules: [pinnedTo('sim-n03')] },
    harmless: enterMaintenance(1),
    fault: enterMaintenance(2),
    evidence: ['haStatus', 'haRules'],
    move: rename(102),
    worse: { 'its LRM stops responding': stallHaDaemon('lrm:sim-n03'), ...aboutThirdNode.worse },
    // Canceling is no recovery, because the LRM stays in maintenance while it has a running resource.
    recovery: setRules(pinnedTo('sim-n02', 'sim-n03')),
    removal: setRules(),
  },
  certificateExpiry: {
    ...aboutThirdNode,
    site: { addressing: 'everyNode' },
    harmless: setCertificate(15),
    fault: setCertificate(13),
    evidence: ['certificates'],
    worse: { 'it expires': setCertificate(-1), ...aboutThirdNode.worse },
    // Another node that is offline must not keep it open.
    recovery: [powerOff(1), wait(minuteMs), setCertificate(365)],
  },
  nodeRestarted: {
    site: { nodes: 1 },
    harmless: [reboot(0), wait(5 * minuteMs)],
    fault: [powerOff(0), powerOn(0)],
    evidence: ['resources'],
    move: 'Renaming a host needs a restart, after which it is another node.',
    worse: { 'the host stays off': powerOff(0) },
    recovery: skipTime(30 * minuteMs),
    removal: stopMonitoring,
    restageAfterMs: 20 * minuteMs,
  },
  nodeReturned: {
    harmless: [reboot(2), wait(5 * minuteMs)],
    fault: [powerOff(2), wait(minuteMs), powerOn(2)],
    silent: 'Only channels that have opted in to evidence get it.',
    evidence: ['resources'],
    move: 'Renaming a host needs a restart, after which it is another node.',
    worse: { 'another node fails': powerOff(1) },
    recovery: skipTime(30 * minuteMs),
    removal: stopMonitoring,
    restageAfterMs: 20 * minuteMs,
  },
  clockDrift: {
    ...aboutThirdNode,
    harmless: setNode(2, { clockOffsetSeconds: -5 }),
    fault: setNode(2, { clockOffsetSeconds: -20 }),
    evidence: ['nodeTime'],
    worse: { 'the drift grows': setNode(2, { clockOffsetSeconds: -600 }), ...aboutThirdNode.worse },
    recovery: setNode(2, { clockOffsetSeconds: 0 }),
  },
  serviceStopped: {
    ...aboutThirdNode,
    harmless: setNode(2, { stoppedServices: ['spiceproxy'] }),
    fault: setNode(2, { stoppedServices: ['chrony'] }),
    evidence: ['services'],
    recovery: setNode(2, { stoppedServices: [] }),
  },
};
