import { plainText } from '../../base/text.ts';
import { changeServiceMessages as messages } from './changeServiceMessages.ts';

/** Returns a label such as `VM 101 (web-1)`. */
export function guestLabel({
  vmid,
  kind,
  name,
}: {
  readonly vmid: number;
  readonly kind: 'qemu' | 'lxc';
  readonly name: string | null;
}): string {
  const guest = (kind === 'qemu' ? messages.vm : messages.container)({ vmid });
  return name === null ? guest : messages.namedGuest({ guest, name: plainText(name, 80) });
}
