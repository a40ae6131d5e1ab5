import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import type { Services } from '../services.ts';

/** Maintains the context keys that show and hide commands in the Command Palette. */

/** The minimum time between two evaluations, which bounds their cost on a large fleet. */
const intervalMs = 500;

/** Keeps the context keys of the Command Palette up to date. The rules are loaded when the model first changes. */
export function trackPaletteContext({ model, logger }: Services): Disposable {
  let published: Readonly<Record<string, boolean>> = {};
  let timer: Disposable | null = null;
  const publish = async (): Promise<void> => {
    const { paletteContext } = await import('../monitoring.ts');
    const current = paletteContext(model, systemClock.now());
    for (const [key, value] of Object.entries(current))
      if (published[key] !== value) void vscode.commands.executeCommand('setContext', key, value);
    published = current;
  };
  const subscription = model.onDidChange(() => {
    timer ??= systemClock.setTimeout(() => {
      timer = null;
      publish().catch((error: unknown) => logger.error('Failed to update the Command Palette', { error }));
    }, intervalMs);
  });
  return toDisposable(() => {
    subscription.dispose();
    timer?.dispose();
  });
}
