// The suites in the order they run, and what each needs on the machine. The first ones need nothing, and run during set-up in CI.
export const suiteNeeds = {
  unit: [],
  simulator: [],
  contract: [],
  store: ['postgres'],
  released: ['postgres'],
  webview: ['browser'],
  service: ['proxies', 'sshd'],
  'pve-simulated': [],
  smoke: ['editor-host', 'browser'],
  host: ['editor-host', 'browser'],
  oldest: ['editor-host-oldest', 'browser'],
  e2e: ['editor-host', 'browser'],
  netbox: process.env.PROXBOX_TEST_NETBOX ? [] : ['postgres', 'netbox'],
  pve: [],
};

export const suiteNames = Object.keys(suiteNeeds);

/** Suites that `all` stands for. `pve` changes a real cluster, so it runs only when it is named; `smoke` is a part of `e2e`. */
export const allSuiteNames = suiteNames.filter((name) => name !== 'pve' && name !== 'smoke');

const slowSuites = ['released', 'host', 'oldest', 'e2e', 'netbox'];

/** Suites that run when none is named. */
export const usualSuiteNames = suiteNames.filter((name) => name !== 'pve' && !slowSuites.includes(name));

/** Needs that take minutes to install. Only the suites after the first ones wait for them. */
export const slowNeeds = ['editor-host', 'editor-host-oldest', 'netbox'];
