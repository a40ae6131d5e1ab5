// The test suites, and the components that each requires.
/** @type {Readonly<Record<string, readonly string[]>>} */
export const suiteComponents = {
  unit: [],
  simulator: [],
  contract: [],
  store: ['postgres'],
  released: ['postgres'],
  webview: ['browser'],
  browser: ['browser', 'other-browsers'],
  service: ['proxies', 'sshd', 'receivers'],
  'pve-simulated': [],
  smoke: ['editor-host', 'browser'],
  host: ['editor-host', 'browser'],
  oldest: ['editor-host-oldest', 'browser'],
  e2e: ['editor-host', 'browser', 'sshd'],
  netbox: process.env.PROXBOX_TEST_NETBOX ? [] : ['postgres', 'netbox'],
  pve: [],
};

export const suiteNames = Object.keys(suiteComponents);

/** The suites that run while the slow components are installed, because they hardly depend on real time. */
export const suitesDuringSetUp = ['unit', 'simulator', 'contract'];

/** The components that take minutes to install. */
export const slowComponents = ['editor-host', 'editor-host-oldest', 'netbox'];
