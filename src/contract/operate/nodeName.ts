/** Whether Proxmox accepts a text as the name of a node. */
export function isNodeName(name: string): boolean {
  return /^(?=.{1,63}$)[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?$/.test(name);
}
