// The test runs, and what each leaves out. A selection depends only on the project's files.
import { suiteComponents, suiteNames } from './suites.mjs';

/** @typedef {'quick' | 'safety' | 'landing' | 'all'} RunName */

/**
 * @typedef {object} TestRun
 * @property {readonly string[]} suites
 * @property {readonly string[]} slowFiles Globs of the files that it always takes besides the quick ones.
 * @property {number | null} turns The number of rotations over which it spreads the other files, or null to take none.
 * @property {readonly string[]} omittedFiles
 * @property {readonly string[]} omittedComponents Components that only the omitted files need.
 * @property {boolean} takesSamples Whether its tests take a rotating sample of their large tables of cases.
 * @property {number | null} goalMinutes The goal for its time after the setup, on two idle cores.
 */

/** @param {readonly string[]} omitted */
const suitesExcept = (omitted) => suiteNames.filter((name) => !omitted.includes(name));

/** The slow files that guard data, access, a stored format or "OK". */
const safetyFiles = [
  // Data: guards, approvals, crashes, recoveries, each kind of write, and stored formats
  'test/unit/aggregator/changes/**',
  'test/service/*/{writeAudit,ownersYear,twoPersonRule,killedApprovals,randomKills,testRestoreCrashPoints}.*',
  'test/service/*/{replacedGuests,replicatedRequests,restore,rollback,testCopies,freeSpaceFlow,uploads}.*',
  'test/service/*/{recoverGuests,recoveryAftermath,recoveryIdentities,recoveryLosses,reinstalledHost}.*',
  'test/service/*/{recoverSharedDisks,returningOriginals,overwritePrecautions,acceptedRisks,workingAlone}.*',
  'test/service/*/{consequences,drain,intentPath,refusedActions,operate,rollingUpdate}.*',
  'test/store/{auditJournal,intentStore,restoredStore}.*',
  'test/released/*',
  // Access
  'test/service/*/{roles,limitedKeys,people,sessions,clusterTrust,credentialRules}.*',
  'test/store/identity.*',
  // "OK"
  'test/unit/aggregator/{hardwareLoss,clusterFailure,lessInformation}.*',
  'test/unit/aggregator/alarms/{lifecycle,lostGuests,reusedVmid,startObstacles,partlyChecked,hiddenObjects}.*',
  'test/unit/aggregator/collect/{backups,placement,vmids}/**',
  'test/service/*/confirmedStatus.*',
];

/** The slow files that show the main features in the editor and the browser. */
const mainFeatureFiles = [
  'test/e2e/{extension,intent,storedSecrets}.*',
  'test/host/{activation,tree,status,intent,connections,remoteSettings,beyondLoopback}.*',
  'test/browser/{firstScreens,access}.*',
];

/** The files that only `all` runs. None guards data, access, a stored format or "OK" by itself. */
const deferredFiles = [
  // Layout, labels, accessibility and other engines
  'test/browser/alarmRows.test.ts',
  'test/browser/forms.test.ts',
  'test/browser/frame.test.ts',
  'test/browser/otherBrowsers.test.ts',
  'test/browser/outage.test.ts',
  'test/browser/pages.test.ts',
  // Their rules are tested by the alarm scenarios, the flows, and the `host` and `browser` suites.
  'test/e2e/connections.test.ts',
  'test/e2e/createGuest.test.ts',
  'test/e2e/dailyWork.test.ts',
  'test/e2e/demo.test.ts',
  'test/e2e/incidents.test.ts',
  'test/e2e/operate.test.ts',
  'test/e2e/reconnect.test.ts',
  'test/e2e/sharedAggregator.test.ts',
  'test/e2e/signIn.test.ts',
  'test/e2e/upload.test.ts',
  // Installations, and the manual's examples
  'test/e2e/startBrowser.test.ts',
  'test/released/globalGitInstall.slow.test.ts',
  'test/released/installed.test.ts',
  'test/service/cli/manualExamples.slow.test.ts',
];

/**
 * `pve` changes a real cluster, so it is in no run. `smoke` is a part of `e2e`.
 * @type {Readonly<Record<RunName, TestRun>>}
 */
export const testRuns = {
  // Its files are selected by their recorded durations; see testDurations.ts.
  quick: {
    suites: ['unit', 'simulator', 'contract', 'store', 'service', 'smoke'],
    slowFiles: [],
    turns: null,
    omittedFiles: [],
    omittedComponents: [],
    takesSamples: false,
    goalMinutes: 4,
  },
  // The part of the landing run that tests the rules themselves, without an editor or a browser.
  safety: {
    suites: ['unit', 'simulator', 'contract', 'store', 'released', 'service'],
    slowFiles: safetyFiles,
    turns: null,
    omittedFiles: deferredFiles,
    omittedComponents: [],
    takesSamples: true,
    goalMinutes: 15,
  },
  landing: {
    suites: suitesExcept(['pve', 'pve-simulated', 'smoke', 'oldest', 'netbox']),
    slowFiles: [...safetyFiles, ...mainFeatureFiles],
    turns: 6,
    omittedFiles: deferredFiles,
    omittedComponents: ['other-browsers'],
    takesSamples: true,
    goalMinutes: 30,
  },
  all: {
    suites: suitesExcept(['pve', 'smoke']),
    slowFiles: [],
    turns: 1,
    omittedFiles: [],
    omittedComponents: [],
    takesSamples: false,
    goalMinutes: null,
  },
};

/**
 * @param {string | undefined} name
 * @returns {name is RunName}
 */
export function isRunName(name) {
  return name !== undefined && Object.hasOwn(testRuns, name);
}

/**
 * @param {RunName} run
 * @param {readonly string[]} suites
 * @param {readonly string[]} mochaArgs
 */
function toSelection(run, suites, mochaArgs) {
  const components = [...new Set(suites.flatMap((name) => suiteComponents[name] ?? []))].filter(
    (component) => !testRuns[run].omittedComponents.includes(component),
  );
  return { run, suites, components, mochaArgs };
}

/**
 * Interprets the arguments of `npm test`: a run, suites, or both, followed by options for mocha. Suites without a run
 * are run whole. `failed` stands for the last run, limited to the suites that have remaining files.
 * @param {readonly string[]} args
 * @param {import('./lastRun.mjs').TestPlan} [lastRun]
 */
export function selectTests(args, lastRun) {
  const [first] = args;
  const others = isRunName(first) || first === 'failed' ? args.slice(1) : args;
  const end = others.findIndex((arg) => !suiteNames.includes(arg));
  const named = end === -1 ? others : others.slice(0, end);
  const mochaArgs = others.slice(named.length);
  if (first === 'failed') {
    const candidates = named.length > 0 ? named : suitesExcept(['pve']);
    const suites = candidates.filter((name) => lastRun?.files[name] !== undefined);
    return toSelection(lastRun?.run ?? 'all', suites, mochaArgs);
  }
  const run = isRunName(first) ? first : args.length === 0 ? 'quick' : 'all';
  const includesRun = args.length === 0 || first === 'all' || (isRunName(first) && named.length === 0);
  const suites = suiteNames.filter(
    (name) => named.includes(name) || (includesRun && testRuns[run].suites.includes(name)),
  );
  return toSelection(run, suites, mochaArgs);
}
