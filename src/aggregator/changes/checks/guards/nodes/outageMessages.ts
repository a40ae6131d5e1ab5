import { defineFindings, unchecked, weakens } from '../../../../../contract/operate/findingCatalog.ts';

/** Texts about the risks and side effects of rebooting or shutting down a node. */
export const outageMessages = defineFindings('nodeOutage', {
  checkOutdated: 'The step was delayed after its safety check, so it was not sent. Try again.',
  startAtBoot: weakens(
    'Start at boot',
    '{count} stopped {count:guest|guests} will start',
    '{guests} {count:is|are} stopped, but set to start when {node} boots. To prevent this, turn off "Start at boot".',
  ),
  mayStartAtBoot: unchecked(
    'Start at boot',
    'Not checked for {count} stopped {count:guest|guests}',
    'Cannot determine whether {guests} will start when {node} boots.',
  ),
  stoppedGuestsFailOver: weakens(
    'Stopped guests',
    'HA may reassign them without their disks',
    'If {node} is down for more than a minute, HA will assign {guests} to another node without moving any local disks. To prevent this, enable maintenance mode first.',
  ),
});
