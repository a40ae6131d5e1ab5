export const rootDir: string;
export const cacheDir: string;
export const resultsDir: string;
export const editorHostPackage: string;
export type EditorHostName = 'newest' | 'oldest';
export interface EditorHostPaths {
  readonly vscodeDir: string;
  readonly serverMain: string;
}
export interface EditorHost extends EditorHostPaths {
  readonly name: EditorHostName;
  /** The version of the npm package, not of the VS Code that it contains. */
  readonly version: string;
  readonly nodeMajor: number;
  readonly dir: string;
  /** The binary that each native module builds, by module name. */
  readonly natives: Readonly<Record<string, string>>;
  /** Registry versions that replace non-registry dependencies. */
  readonly pins: Readonly<Record<string, string>>;
}
export function editorHost(name?: EditorHostName): EditorHost;
export function editorHostPaths(dir: string): EditorHostPaths;
export class SetupError extends Error {}
export interface RunStepOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** Returns the progress to show in the periodic status line. */
  readonly detail?: () => string | undefined;
  /** Keeps the command in this process's group and terminal instead of creating a new group. */
  readonly sharesTerminal?: boolean;
}
export const testV8Options: readonly string[];
export const savesScreenshots: boolean;
export function findBrowser(): string | undefined;
export function cleanNpmEnv(extra?: Record<string, string>): NodeJS.ProcessEnv;
export function secondsSince(startedAt: number): string;
export function announce(text: string): void;
export function runStep(
  title: string,
  command: string,
  args: readonly string[],
  options?: RunStepOptions,
): Promise<void>;
export function withLock<T>(name: string, body: () => Promise<T> | T): Promise<T>;
export function runMain(main: () => Promise<void> | void): Promise<void>;
