// Lazy entry point for everything that starts when the first server responds.
export { NotificationMonitor } from '../domain/notifications/notificationMonitor.ts';
export { scheduleStartupSummary } from '../domain/notifications/startupSummary.ts';
export { PredictionMonitor } from '../domain/prediction/predictionMonitor.ts';
export { paletteContext } from '../ui/palette/paletteContext.ts';
export { BackupServerView } from './backups/backupServerView.ts';
export { ChangeViews } from './changes/changeViews.ts';
export { FindingDiagnostics } from './findings/findingDiagnostics.ts';
export { NetBoxViews } from './netbox/netboxViews.ts';
export { notificationSettings } from './notifications/notificationSettings.ts';
