import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { evidenceLines } from '../../../../src/domain/alarms/evidence/evidenceText.ts';
import { playFieldReport } from '../../../support/recordings/playFieldReport.ts';
import { itWith, referenceData } from '../../../support/referenceData.ts';

const folder = referenceData('findings/0.7.0/field/');

/** For each publicly reported failure: the kind of its alarm, and what that must show. */
const decidingFacts: Readonly<Record<string, readonly [string, ...RegExp[]]>> = {
  'bridge-removed': ['guestCannotStart', /Bridge vmbr1 missing/, /^First fix: Choose Bridge/m],
  'container-hook': [
    'guestStopped',
    /Failed to run lxc.hook.pre-start/,
    /lxc.hook.pre-start: \/usr\/local\/bin\/load-modules/,
  ],
  'dies-after-migration': ['guestStopped', /resume failed/, /load of migration failed: Invalid argument/],
  'disk-deleted': ['guestDiskMissing', /Disk missing/, /^First fix: Find Open Disk/m],
  'edited-before-start': [
    'guestStopped',
    /machine: q35 → pc, by root@pam/,
    /^First fix: Undo Change of machine/m,
  ],
  'iso-deleted': ['guestCannotStart', /installer.iso missing/, /^First fix: Eject Image/m],
  'network-card-hangs': [
    'nodeReturned',
    /Detected Hardware Unit Hang: \(3 similar lines\)/,
    /The log ends here/,
  ],
  'new-kernel': ['guestStopped', /Kernel: 6.17.4-2-pve → 6.17.9-1-pve/],
  'out-of-memory': ['guestStopped', /out-of-memory killer ended VM 101/, /^First fix: Show Processes/m],
  'storage-error': ['storageUnavailable', /fingerprint 'AA:BB' not verified/],
  'storage-skipped': ['guestCannotStart', /unsupported type 'vendor'/, /libpve-storage-perl: 9.1.0 → 9.1.1/],
};

const laterFolder = referenceData('findings/0.8.0/field/');

/** The later reports that concern evidence. */
const laterFacts: typeof decidingFacts = {
  'bind-mount-missing': ['guestStopped', /^ +mp0: \/run\/share/m],
  'image-as-disk': ['guestStopped', /^ +ide2: local:iso\/loader.iso/m],
  'kernel-oops': ['nodeRestarted', /BUG: unable/, /report from the kernel/, /^Next step: .*kernel's report/m],
  'long-error': ['backupFailed', /could not activate the snapshot.*the resource file is invalid/s],
  'mount-killed': ['storageUnavailable', /Killing process 4711 \(mfsmount\)/],
  'unreadable-file': ['backupFailed', /private: Cannot open: Permission denied/],
};

describe('the evidence of publicly reported failures', function () {
  this.timeout(60_000);

  itWith(folder)('is checked for every report', () => {
    const names = readdirSync(folder).flatMap((file) => /^(.*)\.json$/.exec(file)?.[1] ?? []);
    assert.deepEqual(names.sort(), Object.keys(decidingFacts));
  });

  for (const [name, [kind, ...facts]] of Object.entries({ ...decidingFacts, ...laterFacts })) {
    const source = name in laterFacts ? laterFolder : folder;
    itWith(source)(`shows the deciding fact of ${name}`, async () => {
      let text = '';
      await playFieldReport(
        name,
        ({ alarms }) => {
          const alarm = alarms.all().find((candidate) => candidate.kind === kind);
          const evidence = alarm && alarms.evidenceOf(alarm);
          if (alarm && evidence)
            text = [
              alarm.summary,
              `First fix: ${alarm.remedies?.[0]?.title}`,
              `Next step: ${alarm.nextStep}`,
              ...evidenceLines(evidence),
            ].join('\n');
        },
        source,
      );
      for (const fact of facts) assert.match(text, fact);
      assert.equal(/^ {2}Cause$/m.test(text), name === 'out-of-memory', text);
    });
  }
});
