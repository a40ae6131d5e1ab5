export interface Owner {
  readonly pid: number;
  readonly marker: string;
  readonly isAlive: boolean;
}
export function writeOwner(file: string, marker: string): void;
export function readOwner(file: string): Owner | undefined;
export function killLeftoverProcesses(owner: Owner): Promise<void>;
