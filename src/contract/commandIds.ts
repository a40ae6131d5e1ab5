/*
 * The IDs of the commands that pages, flows and notifications may run. Every host implements all of them, which the
 * compiler checks. Commands that only the editor's own menus run are not listed.
 */

/** The commands that start an operation. Each operation's labels name its command. */
export const operationCommandIds = [
  'proxbox.guest.backup',
  'proxbox.guest.clone',
  'proxbox.guest.deleteSnapshot',
  'proxbox.guest.growDisk',
  'proxbox.guest.migrate',
  'proxbox.guest.moveDisk',
  'proxbox.guest.reboot',
  'proxbox.guest.reset',
  'proxbox.guest.addToBackupJob',
  'proxbox.guest.createBackupJob',
  'proxbox.guest.enableBackupJob',
  'proxbox.guest.protectBackups',
  'proxbox.guest.replicate',
  'proxbox.guest.syncReplication',
  'proxbox.guest.scheduleReplication',
  'proxbox.guest.enableReplication',
  'proxbox.guest.disableReplication',
  'proxbox.guest.repairReplication',
  'proxbox.guest.removeReplication',
  'proxbox.guest.restoreBackup',
  'proxbox.guest.testRestore',
  'proxbox.guest.resume',
  'proxbox.guest.revert',
  'proxbox.guest.setPool',
  'proxbox.guest.shutdown',
  'proxbox.guest.snapshot',
  'proxbox.guest.start',
  'proxbox.guest.stop',
  'proxbox.guest.suspend',
  'proxbox.ha.add',
  'proxbox.ha.arm',
  'proxbox.ha.change',
  'proxbox.ha.changeGroup',
  'proxbox.ha.changeRule',
  'proxbox.ha.createGroup',
  'proxbox.ha.createRule',
  'proxbox.ha.deleteGroup',
  'proxbox.ha.deleteRule',
  'proxbox.ha.disarm',
  'proxbox.ha.migrate',
  'proxbox.ha.relocate',
  'proxbox.ha.remove',
  'proxbox.ha.setState',
  'proxbox.node.downloadIso',
  'proxbox.node.downloadTemplate',
  'proxbox.node.reboot',
  'proxbox.node.shutDown',
  'proxbox.node.startService',
  'proxbox.node.wake',
] as const;

export type OperationCommandId = (typeof operationCommandIds)[number];

/** The commands with one flow for all hosts. */
export type SharedCommandId =
  | OperationCommandId
  | 'proxbox.showOverview'
  | 'proxbox.showAlarms'
  | 'proxbox.showGuests'
  | 'proxbox.showUpdates'
  | 'proxbox.openNode'
  | 'proxbox.view.search'
  | 'proxbox.view.refresh'
  | 'proxbox.guests.export'
  | 'proxbox.cluster.open'
  | 'proxbox.cluster.openHaStatus'
  | 'proxbox.cluster.copySummary'
  | 'proxbox.cluster.whatIf'
  | 'proxbox.cluster.timeline'
  | 'proxbox.cluster.exportTimeline'
  | 'proxbox.cluster.capacity'
  | 'proxbox.cluster.whatIfLost'
  | 'proxbox.cluster.recoverGuests'
  | 'proxbox.showBackups'
  | 'proxbox.storage.freeSpace'
  | 'proxbox.cluster.failedTasks'
  | 'proxbox.cluster.setProtection'
  | 'proxbox.row.openConsole'
  | 'proxbox.row.openSsh'
  | 'proxbox.row.openRemoteWindow'
  | 'proxbox.row.copySshCommand'
  | 'proxbox.row.changeSshDestination'
  | 'proxbox.row.openInProxmox'
  | 'proxbox.row.manageInProxmox'
  | 'proxbox.row.openInNetBox'
  | 'proxbox.row.copyId'
  | 'proxbox.row.copyName'
  | 'proxbox.row.copyMarkdown'
  | 'proxbox.row.copyJson'
  | 'proxbox.quorum.acknowledge'
  | 'proxbox.alarm.acknowledge'
  | 'proxbox.alarm.silence'
  | 'proxbox.alarm.manageSilences'
  | 'proxbox.alarm.markIntentionallyOff'
  | 'proxbox.alarm.unmarkIntentionallyOff'
  | 'proxbox.ha.recover'
  | 'proxbox.off.noQuorum'
  | 'proxbox.off.nodeLost'
  | 'proxbox.off.notPermitted'
  | 'proxbox.guest.open'
  | 'proxbox.guest.explainPlacement'
  | 'proxbox.guest.rollBack'
  | 'proxbox.guest.compareSnapshots'
  | 'proxbox.guest.delete'
  | 'proxbox.guest.unlock'
  | 'proxbox.guest.change'
  | 'proxbox.guest.createVm'
  | 'proxbox.guest.createContainer'
  | 'proxbox.guest.editTags'
  | 'proxbox.guest.editNotes'
  | 'proxbox.guest.rename'
  | 'proxbox.guest.editStartAtBoot'
  | 'proxbox.guest.editHardware'
  | 'proxbox.guest.editCpu'
  | 'proxbox.guest.editMemory'
  | 'proxbox.guest.resizeDisk'
  | 'proxbox.guest.changeIso'
  | 'proxbox.guest.editNetworkDevice'
  | 'proxbox.guest.editBootOrder'
  | 'proxbox.guest.addDisk'
  | 'proxbox.guest.addNetworkDevice'
  | 'proxbox.guest.editCloudInit'
  | 'proxbox.guest.editDevices'
  | 'proxbox.node.maintenanceReadiness'
  | 'proxbox.storage.upload'
  | 'proxbox.node.drain'
  | 'proxbox.node.returnGuests'
  | 'proxbox.node.enterMaintenance'
  | 'proxbox.node.leaveMaintenance'
  | 'proxbox.rollingUpdate.start'
  | 'proxbox.rollingUpdate.open'
  | 'proxbox.intent.newDocument'
  | 'proxbox.cluster.export'
  | 'proxbox.guest.export'
  | 'proxbox.intent.plan'
  | 'proxbox.intent.planAgain'
  | 'proxbox.intent.showPlan'
  | 'proxbox.intent.apply'
  | 'proxbox.intent.cancelRest'
  | 'proxbox.intent.openRun'
  | 'proxbox.intent.openTaskLog'
  | 'proxbox.intent.turnOnWrites'
  | 'proxbox.intent.turnOffWrites'
  | 'proxbox.intent.changeRules'
  | 'proxbox.run.pause'
  | 'proxbox.run.resume'
  | 'proxbox.run.cancel'
  | 'proxbox.deletion.open'
  | 'proxbox.deletion.compare'
  | 'proxbox.deletion.approve'
  | 'proxbox.deletion.reject'
  | 'proxbox.deletion.execute'
  | 'proxbox.deletion.refresh'
  | 'proxbox.demo.openTourStep'
  | 'proxbox.showAccess'
  | 'proxbox.audit.open'
  | 'proxbox.audit.verify'
  | 'proxbox.audit.export'
  | 'proxbox.netbox.open'
  | 'proxbox.netbox.compare'
  | 'proxbox.netbox.update'
  | 'proxbox.netbox.adopt'
  | 'proxbox.netbox.sweep';

/** The commands that each host implements in its own way. */
export type HostCommandId =
  | 'proxbox.connection.add'
  | 'proxbox.connection.test'
  | 'proxbox.demo.remove'
  | 'proxbox.demo.stageFailure'
  | 'proxbox.demo.start'
  | 'proxbox.demo.switchIdentity'
  | 'proxbox.row.revealInTree'
  | 'proxbox.view.openLog'
  | 'proxbox.view.openManual'
  | 'workbench.trust.manage';

export type CommandId = SharedCommandId | HostCommandId;
