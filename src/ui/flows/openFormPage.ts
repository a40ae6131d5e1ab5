import { operations } from '../../contract/operate/operations.ts';
import { creationMessages } from '../drafts/creationMessages.ts';
import { editMessages } from '../drafts/editMessages.ts';
import { FormPage } from '../forms/formPage.ts';
import { type FormKind, parseFormPageKey } from '../forms/formRequest.ts';
import type { PageController } from '../pages/pageController.ts';
import { recoveryViewMessages } from '../recovery/recoveryViewMessages.ts';
import type { FlowContext } from './flowContext.ts';
import { loadBackupJobForm } from './forms/backupJobForm.ts';
import { loadCloneForm } from './forms/cloneForm.ts';
import { loadCreationForm } from './forms/creationForm.ts';
import type { FormLoader } from './forms/formTarget.ts';
import { loadHaGroupForm, loadHaRuleForm } from './forms/haForms.ts';
import { loadHardwareForm } from './forms/hardwareForm.ts';
import { loadRecoveryForm } from './forms/recoveryForm.ts';
import { loadRestoreForm } from './forms/restoreForm.ts';
import { loadRetentionForm } from './forms/retentionForm.ts';
import { loadSnapshotForm } from './forms/snapshotForm.ts';

interface FormDefinition {
  readonly title: (subject: string) => string;
  readonly load: FormLoader;
}

const { create_ha_rule, change_ha_rule, create_ha_group, change_ha_group } = operations;

const forms: Readonly<Record<FormKind, FormDefinition>> = {
  'create-vm': { title: () => creationMessages.vmTitle(), load: loadCreationForm('qemu') },
  'create-container': { title: () => creationMessages.containerTitle(), load: loadCreationForm('lxc') },
  clone: { title: () => creationMessages.cloneTitle(), load: loadCloneForm },
  hardware: { title: () => editMessages.hardwareTitle(), load: loadHardwareForm },
  snapshot: { title: () => operations.snapshot.title, load: loadSnapshotForm },
  restore: { title: () => operations.restore.title, load: loadRestoreForm },
  'backup-job': { title: () => operations.create_backup_job.title, load: loadBackupJobForm },
  retention: { title: () => operations.set_retention.title, load: loadRetentionForm },
  recovery: { title: () => recoveryViewMessages.title(), load: loadRecoveryForm },
  'ha-rule': {
    title: (id) => (id.startsWith('rule:') ? change_ha_rule : create_ha_rule).title,
    load: loadHaRuleForm,
  },
  'ha-group': {
    title: (id) => (id.startsWith('group:') ? change_ha_group : create_ha_group).title,
    load: loadHaGroupForm,
  },
};

/** Opens the page of a form. Returns `null` if the key is not that of a form. */
export function openFormPage(
  pageKey: string,
  context: FlowContext,
  openRun: (runPageKey: string) => PageController | null,
): PageController | null {
  const address = parseFormPageKey(pageKey);
  if (address === null) return null;
  const { title, load } = forms[address.kind];
  const { model, clock, host, runFinished } = context;
  return new FormPage({
    pageKey,
    model,
    clock,
    openRun,
    title: title(address.subject),
    load: (presets) => load(context, address.subject, presets),
    drafts: host.drafts,
    onDidFinishRun: runFinished.event,
  });
}
