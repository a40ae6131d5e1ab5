import type { Guest } from '../../contract/model/guests/guest.ts';

/**
 * Returns the memory that a guest will occupy on another node, or `null` if it was not reported. A VM can claim all
 * of its memory. A container's memory is only a limit, so its current usage counts where it is known.
 */
export function expectedMemoryBytes({
  kind,
  status,
  memoryBytes,
  maxMemoryBytes,
}: Pick<Guest, 'kind' | 'status' | 'memoryBytes' | 'maxMemoryBytes'>): number | null {
  return kind === 'lxc' && status === 'running' ? (memoryBytes ?? maxMemoryBytes) : maxMemoryBytes;
}
