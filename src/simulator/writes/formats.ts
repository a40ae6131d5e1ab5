import { isIP } from 'node:net';
import { type Rule, text } from '../parameters.ts';

/** Validation rules for Proxmox's named parameter formats, with Proxmox's error messages. */

const label = '[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?';
const dnsName = new RegExp(`^(?:${label}\\.)*${label}$`);

export const name: Rule = text({
  format: (value) => (dnsName.test(value) ? null : 'value does not look like a valid DNS name'),
});
export const haSid: Rule = text({
  format: (value) =>
    /^(?:(?:vm|ct):)?\d+$/.test(value) ? null : 'value does not look like a valid ha resource id',
});
export const storageId: Rule = text({
  format: (value) =>
    /^[a-zA-Z][a-zA-Z0-9\-_.]*[a-zA-Z0-9]$/.test(value)
      ? null
      : `storage ID '${value}' contains illegal characters`,
});
export const nodeName: Rule = text({
  format: (value) =>
    new RegExp(`^${label}$`).test(value) ? null : 'value does not look like a valid node name',
});
export const poolId: Rule = text({
  format: (value) =>
    /^[A-Za-z0-9._-]+(?:\/[A-Za-z0-9._-]+){0,2}$/.test(value)
      ? null
      : 'value does not look like a valid pool name',
});
export const tagList: Rule = text({
  format: (value) =>
    value.split(/[;,\s]+/).every((tag) => tag === '' || /^[a-zA-Z0-9_][a-zA-Z0-9_\-+.]*$/.test(tag))
      ? null
      : 'invalid characters in tag',
});
export const configIdList: Rule = text({
  format: (value) =>
    value.split(/[;,\s]+/).every((id) => id === '' || /^[a-zA-Z][a-zA-Z0-9_-]+$/.test(id))
      ? null
      : 'invalid configuration ID',
});
export const urlEncoded: Rule = text({
  format: (value) => (/^[-%a-zA-Z0-9_.!~*'()]*$/.test(value) ? null : 'invalid urlencoded string'),
});
const isAddress = (value: string): boolean => isIP(value) !== 0 && !value.includes('%');
/** Name servers of a VM: addresses or names. */
export const addressList: Rule = text({
  format: (value) => {
    const invalid = splitList(value).find((address) => !isAddress(address) && !dnsName.test(address));
    return invalid === undefined ? null : `value does not look like a valid address: ${invalid}`;
  },
});
/** Name servers of a container. */
export const ipList: Rule = text({
  format: (value) =>
    splitList(value).every(isAddress) ? null : 'value does not look like a valid IP address',
});

/** Splits a list at any of the separators that Proxmox accepts. */
export function splitList(value = ''): string[] {
  return value.split(/[;,\s]+/).filter((part) => part !== '');
}
