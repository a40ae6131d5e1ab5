import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';
import { quietSettings, writeSettings } from '../../scripts/lib/editorServer.ts';
import { notificationKinds } from '../../src/domain/alarms/alarmKinds.ts';
import { notificationSettingKey } from '../../src/extension/notifications/notificationSettingKey.ts';

/** The set-up that the host suite needs, in the browser-based and in the desktop editor. */

/** Keeps notifications from consuming the stubbed answers of other tests. The notification test enables its own kind. */
const notificationsOff = Object.fromEntries(
  notificationKinds.map((kind) => [`proxbox.${notificationSettingKey(kind)}`, false]),
);

/** Creates the workspace and the settings in an empty folder. Only the user's own settings can mute a notification. */
export function prepareRun(workDir: string) {
  const workspace = path.join(workDir, 'workspace');
  const dataDir = path.join(workDir, 'data');
  const grepAt = process.argv.indexOf('--grep');
  const editorSettings = { ...quietSettings, 'workbench.reduceMotion': 'on' };
  mkdirSync(workspace);
  writeSettings(dataDir, 'User', { ...editorSettings, ...notificationsOff });
  writeSettings(dataDir, 'Machine', {});
  return {
    workspace,
    dataDir,
    testsPath: path.join(rootDir, 'dist', 'test', 'host', 'index.cjs'),
    env: {
      PROXBOX_TEST_REPORT: process.env.PROXBOX_TEST_REPORT ?? path.join(workDir, 'report.jsonl'),
      PROXBOX_TEST_FILES: process.argv
        .filter((arg) => arg.endsWith('.test.ts'))
        .map((file) => path.resolve(rootDir, file))
        .join(path.delimiter),
      PROXBOX_TEST_GREP: grepAt > 0 ? process.argv[grepAt + 1] : process.env.PROXBOX_TEST_GREP,
    },
  };
}
