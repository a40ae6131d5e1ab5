/** The ways in which changing an option can harm a guest, each with the condition that the reference shows. */
export const optionRisks = {
  firmware: 'it changes',
  machine: 'the chipset changes, or the version for Windows',
  controller: 'SCSI disks need another driver',
  cpuDowngrade: 'it may have fewer features',
  cpuUpgrade: 'it needs a recent CPU',
  system: 'it changes to or from Windows, or for a container',
  memory: 'it is reduced by half or more',
  bootDiskDropped: 'the boot disk is removed from it',
  bootDevice: 'another device is tried first',
  autostart: 'it is turned off',
  screen: 'the screen is removed',
  hostGpu: 'it needs a GPU',
  serialPort: 'it is turned off',
  agent: 'it is turned off',
  nestingOff: 'it is turned off',
  nestingOn: 'it is turned on',
  dns: 'it changes',
  login: 'it changes',
  address: 'it changes',
  protection: 'it is turned off',
  platform: 'it changes',
  hostDevice: 'it changes',
  consoleShell: 'it becomes `shell`',
} as const;

/** The name of a rule by which a plan warns about a changed option. */
export type OptionRisk = keyof typeof optionRisks;
