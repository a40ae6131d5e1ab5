import assert from 'node:assert/strict';
import { pageToHostSchema } from '../../src/contract/pages/pageProtocol.ts';
import { planHeading, summaryFacts } from '../../src/ui/drafts/planSummary.ts';
import { parseMemory, parseName } from '../../src/ui/drafts/settingInputs.ts';
import { nameOptions } from '../../src/ui/drafts/sourceOptions.ts';
import type { Form } from '../../src/ui/forms/form.ts';
import { formContent } from '../../src/ui/forms/formContent.ts';
import { textUpTo } from '../../src/ui/forms/formFields.ts';
import { FormPlanner } from '../../src/ui/forms/formPlanner.ts';
import { ruleKinds } from '../../src/ui/operations/haDrafts.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<img src=x onerror="window.hacked=1">';
const nodes = Array.from({ length: 14 }, (_, index) => `pve${index + 1}`);

/** A form with every kind of control. */
const form: Form<unknown> = {
  subtitle: 'in lab',
  submitLabel: 'Create',
  read(fields) {
    const name = fields.text('name', { label: 'Name', initial: 'web', parse: parseName });
    fields.select('source', { label: 'Source', options: nameOptions([hostile]), hint: 'A template' });
    fields.section('Details');
    fields.text('memory', { label: 'Memory', initial: 4, unit: 'GiB', width: 'third', parse: parseMemory });
    fields.text('password', {
      label: 'Password',
      control: 'password',
      placeholder: 'None',
      parse: textUpTo(9),
    });
    fields.text('notes', { label: 'Notes', control: 'lines', width: 'full', parse: textUpTo(9) });
    fields.checkbox('start', { label: 'Start', initial: true });
    const options = [
      { value: 'a', ...ruleKinds.apart },
      { value: 'b', ...ruleKinds.together },
    ];
    fields.select('kind', { label: 'Type', control: 'radio', width: 'full', options });
    fields.checklist('nodes', {
      label: 'Nodes',
      options: nameOptions(nodes),
      initial: ['pve2'],
      minCount: 1,
    });
    return name;
  },
  plan: async () => ({
    view: () => ({
      blocks: [planHeading('VM 100 (web)', 'pve1', 'Full clone'), summaryFacts([['Memory', '4 GiB']])],
      notices: [{ tone: 'warn', text: hostile, field: 'memory' }],
    }),
    submit: async () => undefined,
  }),
};

describe('the page of a form', () => {
  let shown: PageHarness;
  let planner: FormPlanner;
  const clock = new FakeClock();
  const show = () =>
    shown.show(
      formContent(planner, {
        title: 'Create VM',
        nowMs: 0,
        isSubmitting: false,
        isRestored: true,
        submitFailure: null,
        focus: { field: '', request: 0 },
      }),
      0,
    );
  const inputs = async () =>
    (await shown.sent()).flatMap((message) => {
      const parsed = pageToHostSchema.parse(message);
      return parsed.type === 'action' && parsed.action.kind === 'input'
        ? `${parsed.action.name}=${parsed.action.value}`
        : [];
    });
  beforeEach(async () => {
    shown = await openPage();
    planner = new FormPlanner(
      async () => form,
      { presets: {}, edits: {} },
      clock,
      () => undefined,
    );
    planner.reload();
    await clock.advance(0);
    await show();
  });
  afterEach(async () => {
    planner.dispose();
    assert.deepEqual(shown.errors, []);
    await shown.close();
  });

  it('fits and is accessible in every theme', async () => {
    for (const theme of Object.keys(themes) as ThemeName[])
      await assertLayoutAndAccessibility(shown, 'form', theme);
    assert.equal(await shown.page.locator('img').count(), 0);
  }).timeout(120_000);

  it('keeps what the user is typing when a late update arrives', async () => {
    await shown.page.keyboard.type('db-1');
    planner.draft = { presets: {}, edits: { name: 'db' } };
    await show();
    assert.equal(await shown.page.getByLabel('Name').inputValue(), 'db-1');
    assert.equal((await inputs()).at(-1), 'field.name=db-1');
  });

  it('moves to the button on Enter, which submits only a current plan', async () => {
    await shown.page.keyboard.press('Enter');
    assert.deepEqual(await inputs(), []);
    await shown.page.keyboard.press('Enter');
    planner.draft = { presets: {}, edits: { name: 'db' } };
    await show();
    await shown.page.keyboard.press('Enter');
    assert.deepEqual(await inputs(), ['submit=1']);
  });

  it('filters a long checklist without changing its selection', async () => {
    await shown.page.getByRole('searchbox').fill('pve14');
    await shown.page.getByRole('group', { name: 'Nodes' }).getByRole('checkbox').check();
    assert.deepEqual(await inputs(), ['field.nodes=+pve14']);
  });
});
