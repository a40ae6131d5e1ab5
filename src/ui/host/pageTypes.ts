/** All page types. VS Code restores drafts and the tabs of earlier releases by these names, so package.json lists them in `activationEvents`. */
export const pageTypes = [
  'proxbox.haStatus',
  'proxbox.guest',
  'proxbox.node',
  'proxbox.plan',
  'proxbox.deletion',
  'proxbox.difference',
  'proxbox.updates',
  'proxbox.access',
  'proxbox.rollingUpdate',
  'proxbox.overview',
  'proxbox.alarms',
  'proxbox.alarm',
  'proxbox.approvalList',
  'proxbox.timeline',
  'proxbox.guests',
  'proxbox.capacity',
  'proxbox.backups',
  'proxbox.dataLoss',
  'proxbox.whatIf',
] as const;

export type PageType = (typeof pageTypes)[number];

/** The type of the editor's reusable tab. Its saved state names the type of its page. */
export const sharedPanelType = 'proxbox.page';

/** The types of pages that earlier releases had, and the pages that restore their tabs. These accept the old keys. */
export const formerPageTypes: Readonly<Record<string, PageType>> = {
  'proxbox.activityList': 'proxbox.timeline',
  'proxbox.tasks': 'proxbox.timeline',
};

/** Whether pages of this type can have input that is not applied yet. They get a tab of their own. */
export function holdsDraft(type: string): boolean {
  return type === 'proxbox.plan' || type === 'proxbox.rollingUpdate';
}
