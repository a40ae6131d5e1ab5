import { defineFindings, informs, later, unchecked } from '../../contract/operate/findingCatalog.ts';

/** What a client adds to the server's findings about steps. */
export const stepFindingMessages = defineFindings('step', {
  skipped: informs('Skipped', 'Nothing to do'),
  refused: later('Left out', 'Would be refused'),
  notChecked: unchecked('Side effects', 'Not checked'),
  forcedAfter: informs('Timeout', 'Forced off after {time}'),
  keptStopped: informs('HA', 'Stays stopped'),
});
