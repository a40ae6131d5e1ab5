// The code that parses connection settings and opens connections. It is loaded after activation, because it includes
// the schemas of all server responses.
export { parseConnectionSettings, preserveInvalidClusters } from '../settings/connectionSettings.ts';
export { locationSettings } from '../settings/locationSettings.ts';
export { parseNetBoxSetting, toNetBoxInput } from '../settings/netboxSetting.ts';
export { thresholdSettings } from '../settings/thresholdSettings.ts';
export { retireConnectionStore } from '../storage/connectionStores.ts';
export { openConnection } from './openConnection.ts';
