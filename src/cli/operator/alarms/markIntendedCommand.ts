import { Argument } from 'commander';
import {
  type IntendedKind,
  intendedKinds,
  intendedMark,
  isMarkedPerGuest,
} from '../../../contract/model/alarms/intendedAdvisory.ts';
import { UsageError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult } from '../common/output.ts';
import { clusterOfNodes, resolveGuest } from '../common/targets.ts';

/** Marks a lasting advisory as intended, or removes that mark. */
export const markIntendedCommand = defineCommand<{ readonly undo?: boolean }>(
  (command) =>
    withCluster(command)
      .addArgument(new Argument('<KIND>', messages.intendedKindArgument()).choices(intendedKinds))
      .argument('[GUEST...]', messages.guestArgument())
      .option('--undo', messages.undoIgnoreOption()),
  async (server, [name, ...guests], options) => {
    const kind = name as IntendedKind;
    if (isMarkedPerGuest(kind) !== guests.length > 0)
      throw new UsageError(
        (guests.length > 0 ? messages.intendedGuestsUnexpected : messages.intendedGuestsRequired)({ kind }),
      );
    const targets: { cluster: string; vmid: number | null }[] = [];
    for (const guest of guests) {
      const { cluster, vmid } = await resolveGuest(server, guest, options.cluster);
      targets.push({ cluster, vmid });
    }
    if (guests.length === 0)
      targets.push({ cluster: await clusterOfNodes(server, [], options.cluster), vmid: null });
    const isIntended = options.undo !== true;
    for (const { cluster, vmid } of targets)
      await server[isIntended ? 'markIntentionallyOff' : 'unmarkIntentionallyOff'](
        cluster,
        intendedMark({ kind, vmid }),
      );
    printResult(options, { kind, targets, isIntended }, () => [
      (isIntended ? messages.markedIntended : messages.unmarkedIntended)({ kind }),
    ]);
    return exitCodes.ok;
  },
);
