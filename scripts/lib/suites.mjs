// The suites in the order they run, and what each needs on the machine.
export const suiteNeeds = {
  unit: [],
  store: ['postgres'],
  released: ['postgres'],
  simulator: [],
  contract: [],
  webview: ['browser'],
  service: ['proxies'],
  host: ['editor-host', 'browser'],
  oldest: ['editor-host-oldest', 'browser'],
  e2e: ['editor-host', 'browser'],
  netbox: process.env.PROXBOX_TEST_NETBOX ? [] : ['postgres', 'netbox'],
};

export const suiteNames = Object.keys(suiteNeeds);

/** Suites that run when none is named: the oldest editor host and a real NetBox take minutes to set up. */
export const usualSuiteNames = suiteNames.filter((name) => name !== 'oldest' && name !== 'netbox');
