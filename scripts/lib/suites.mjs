// The suites in the order they run, and what each needs on the machine.
export const suiteNeeds = {
  unit: [],
  store: ['postgres'],
  released: ['postgres'],
  simulator: [],
  contract: [],
  webview: ['browser'],
  service: ['proxies', 'sshd'],
  'pve-simulated': [],
  host: ['editor-host', 'browser'],
  oldest: ['editor-host-oldest', 'browser'],
  e2e: ['editor-host', 'browser'],
  netbox: process.env.PROXBOX_TEST_NETBOX ? [] : ['postgres', 'netbox'],
  pve: [],
};

export const suiteNames = Object.keys(suiteNeeds);

/** Suites that `all` stands for. `pve` changes a real cluster, so it runs only when it is named. */
export const allSuiteNames = suiteNames.filter((name) => name !== 'pve');

/** Suites that run when none is named: the oldest editor host and a real NetBox take minutes to set up. */
export const usualSuiteNames = allSuiteNames.filter((name) => name !== 'oldest' && name !== 'netbox');
