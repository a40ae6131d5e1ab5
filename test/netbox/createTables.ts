import { constants, setPriority } from 'node:os';
import { findTablesDump, startNetBox } from '../support/netbox/netboxServer.ts';
import { realNetBox } from '../support/netbox/netboxUnderTest.ts';

/* Creates NetBox's tables for the `netbox` suite, with the CPU time that the suites before it leave unused. */

if (realNetBox() === null && findTablesDump() === undefined) {
  setPriority(constants.priority.PRIORITY_LOW);
  const netbox = await startNetBox(() => undefined);
  await netbox.stop();
}
