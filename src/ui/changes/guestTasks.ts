import { redactText } from '../../base/redact.ts';
import { plainText } from '../../base/text.ts';
import type { GuestTask } from '../../contract/model/guests/guestDetail.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateView } from '../../domain/states/states.ts';
import { guestTaskMessages } from './guestTaskMessages.ts';
import { runStateMessages } from './runStateMessages.ts';

/** Formats the names and results of Proxmox tasks. */

/** Display names by task type. Other types are shown as they are. */
const taskNames: Readonly<Record<string, () => string>> = {
  qmstart: guestTaskMessages.start,
  qmstop: guestTaskMessages.stop,
  qmshutdown: guestTaskMessages.shutdown,
  qmreboot: guestTaskMessages.reboot,
  qmreset: guestTaskMessages.reset,
  qmsuspend: guestTaskMessages.suspend,
  qmresume: guestTaskMessages.resume,
  qmpause: guestTaskMessages.pause,
  qmcreate: guestTaskMessages.create,
  qmclone: guestTaskMessages.clone,
  qmconfig: guestTaskMessages.configure,
  qmigrate: guestTaskMessages.migrate,
  qmdestroy: guestTaskMessages.destroy,
  qmtemplate: guestTaskMessages.template,
  qmrestore: guestTaskMessages.restore,
  qmsnapshot: guestTaskMessages.snapshot,
  qmdelsnapshot: guestTaskMessages.deleteSnapshot,
  qmrollback: guestTaskMessages.rollback,
  qmmove: guestTaskMessages.moveDisk,
  move_volume: guestTaskMessages.moveDisk,
  resize: guestTaskMessages.resizeDisk,
  vzstart: guestTaskMessages.start,
  vzstop: guestTaskMessages.stop,
  vzshutdown: guestTaskMessages.shutdown,
  vzreboot: guestTaskMessages.reboot,
  vzcreate: guestTaskMessages.create,
  vzclone: guestTaskMessages.clone,
  vzmigrate: guestTaskMessages.migrate,
  vzdestroy: guestTaskMessages.destroy,
  vzrestore: guestTaskMessages.restore,
  vzsnapshot: guestTaskMessages.snapshot,
  vzdelsnapshot: guestTaskMessages.deleteSnapshot,
  vzrollback: guestTaskMessages.rollback,
  vzdump: guestTaskMessages.backup,
  hastart: guestTaskMessages.haStart,
  hastop: guestTaskMessages.haStop,
  hashutdown: guestTaskMessages.haShutdown,
  hamigrate: guestTaskMessages.haMigrate,
  harelocate: guestTaskMessages.haRelocate,
  vncproxy: guestTaskMessages.console,
  spiceproxy: guestTaskMessages.console,
  vncshell: guestTaskMessages.shell,
  aptupdate: guestTaskMessages.updatePackageList,
  startall: guestTaskMessages.bulkStart,
  stopall: guestTaskMessages.bulkShutdown,
  migrateall: guestTaskMessages.bulkMigrate,
  srvreload: guestTaskMessages.reloadService,
  srvrestart: guestTaskMessages.restartService,
  imgdel: guestTaskMessages.deleteVolume,
  download: guestTaskMessages.download,
};

/** Returns the display name of a task type, such as "Migrate" for `qmigrate`. */
export function taskName(type: string): string {
  return taskNames[type]?.() ?? plainText(type, 60);
}

/** Returns the state of a task from its exit status. A task that ended without one has an unknown outcome. */
export function taskState(
  task: Pick<GuestTask, 'type' | 'status' | 'startSeconds' | 'endSeconds'>,
  clockOffsetMs = 0,
): StateView {
  const { status } = task;
  if (status === null || status === '') {
    return task.endSeconds === null
      ? stateView(
          runStateMessages.running,
          'busy',
          'sync',
          runStateMessages.runningExplanation(),
          null,
          task.startSeconds === null ? null : task.startSeconds * 1000 + clockOffsetMs,
        )
      : stateView(
          runStateMessages.outcomeUnknown,
          'unknown',
          'question',
          guestTaskMessages.noExitStatus(),
          runStateMessages.seeTaskLog(),
        );
  }
  if (status === 'OK') {
    return task.type.startsWith('ha')
      ? stateView(guestTaskMessages.requested, 'neutral', 'pass', guestTaskMessages.requestedExplanation())
      : stateView(runStateMessages.completed, 'neutral', 'pass', runStateMessages.completedExplanation());
  }
  const message = plainText(redactText(status), 200);
  if (status.startsWith('WARNINGS'))
    return stateView(
      runStateMessages.completedWithWarnings,
      'warn',
      'warning',
      guestTaskMessages.warningsExplanation({ status: message }),
      runStateMessages.seeTaskLog(),
    );
  return stateView(
    guestTaskMessages.failed.message({ error: plainText(message, 80) }),
    'fail',
    'error',
    guestTaskMessages.proxmoxError({ error: message }),
    runStateMessages.seeTaskLog(),
  );
}
