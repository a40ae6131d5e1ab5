/**
 * Returns the output of the discovery commands on a node with two physical interfaces. The second is a bond member
 * without a link.
 */
export function hardwareOutputs(first: string, second: string, serial = '7XK4Q93'): Record<string, string> {
  const link = (index: number, name: string, rest: string): string =>
    `${index}: ${name}: <BROADCAST,MULTICAST,UP> mtu 1500 qdisc mq state UP mode DEFAULT group default qlen 1000\\    ${rest}\n`;
  return {
    'dmidecode -t 1':
      '# dmidecode 3.4\nHandle 0x0100, DMI type 1, 27 bytes\nSystem Information\n\tManufacturer: Dell Inc.\n\tProduct Name: PowerEdge R650\n\tVersion: Not Specified\n\tSerial Number: SYSTEM1\n',
    'dmidecode -t 3': `Handle 0x0300, DMI type 3, 22 bytes\nChassis Information\n\tManufacturer: Dell Inc.\n\tSerial Number: ${serial}\n`,
    'ip -o link show': [
      link(1, 'lo', 'link/loopback 00:00:00:00:00:00 brd 00:00:00:00:00:00'),
      link(2, first, 'link/ether b0:7b:25:00:00:01 brd ff:ff:ff:ff:ff:ff'),
      link(3, second, 'link/ether b0:7b:25:00:00:01 brd ff:ff:ff:ff:ff:ff permaddr b0:7b:25:00:00:02'),
      link(4, 'vmbr0', 'link/ether b0:7b:25:00:00:01 brd ff:ff:ff:ff:ff:ff'),
      link(5, 'a;id', 'link/ether b0:7b:25:00:00:05 brd ff:ff:ff:ff:ff:ff'),
    ].join(''),
    [`ethtool ${first}`]: `Settings for ${first}:\n\tSpeed: 25000Mb/s\n\tDuplex: Full\n\tLink detected: yes\n`,
    [`ethtool ${second}`]: `Settings for ${second}:\n\tSpeed: Unknown!\n\tDuplex: Unknown! (255)\n\tLink detected: no\n`,
  };
}
