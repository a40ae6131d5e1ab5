/** A simulated terminal with a minimal shell. */

/** Runs a command with its arguments and returns its output. */
export type ShellCommand = (args: readonly string[]) => string;

/** The guest or node that a simulated terminal belongs to. */
export interface TerminalTarget {
  readonly hostname: string;
  /** Whether a login prompt is shown. A root session on a node has none. */
  readonly requiresLogin: boolean;
  readonly upSinceMs: number;
  readonly now: () => number;
  /** Commands in addition to the built-in ones, by name. */
  readonly commands?: ReadonlyMap<string, ShellCommand>;
}

type Mode = 'username' | 'password' | 'shell';

/** Escape sequences of special keys such as the arrows, which are ignored. */
const specialKey = /^(?:\[[\d;]*[A-Za-z~]|O.)/;

const maxLineLength = 4_096;

/**
 * A terminal with a minimal shell. It echoes input, supports a few commands and accepts any login.
 */
export class SimulatedTerminal {
  readonly #target: TerminalTarget;
  readonly #write: (text: string) => void;
  readonly #onEnd: () => void;
  #mode: Mode;
  #line = '';
  #username = 'root';
  #size = { columns: 80, rows: 24 };
  #wasCarriageReturn = false;

  constructor(target: TerminalTarget, write: (text: string) => void, onEnd: () => void) {
    this.#target = target;
    this.#write = write;
    this.#onEnd = onEnd;
    this.#mode = target.requiresLogin ? 'username' : 'shell';
    if (target.requiresLogin) write('\r\nThis is a simulation: any name and password will do.\r\n\r\n');
    this.#prompt();
  }

  resize(columns: number, rows: number): void {
    this.#size = { columns, rows };
  }

  type(text: string): void {
    const [first = '', ...others] = text.split('\x1b');
    for (const character of [first, ...others.map((part) => part.replace(specialKey, ''))].join(''))
      this.#handleKey(character);
  }

  #handleKey(character: string): void {
    const isCarriageReturn = character === '\r';
    if (character === '\n' && this.#wasCarriageReturn) return;
    this.#wasCarriageReturn = isCarriageReturn;
    if (isCarriageReturn || character === '\n') this.#submitLine();
    else if (character === '\x7f' || character === '\b') {
      if (this.#line !== '' && this.#mode !== 'password') this.#write('\b \b');
      this.#line = [...this.#line].slice(0, -1).join('');
    } else if (character === '\x03') {
      this.#line = '';
      this.#write('^C\r\n');
      this.#prompt();
    } else if (character === '\x04') {
      if (this.#line === '') this.#logOut();
    } else if (character >= ' ' && this.#line.length < maxLineLength) {
      this.#line += character;
      if (this.#mode !== 'password') this.#write(character);
    }
  }

  #submitLine(): void {
    const line = this.#line.trim();
    this.#line = '';
    this.#write('\r\n');
    if (this.#mode === 'username') {
      if (line !== '') {
        this.#username = line;
        this.#mode = 'password';
      }
    } else if (this.#mode === 'password') this.#mode = 'shell';
    else if (line === 'exit' || line === 'logout') {
      this.#logOut();
      return;
    } else if (line !== '') {
      for (const command of line.split('&&')) {
        const response = this.#run(command.trim());
        if (response !== '') this.#write(`${response.replaceAll('\n', '\r\n')}\r\n`);
      }
    }
    this.#prompt();
  }

  #prompt(): void {
    const { hostname } = this.#target;
    const promptSign = this.#username === 'root' ? '#' : '$';
    const texts: Readonly<Record<Mode, string>> = {
      username: `${hostname} login: `,
      password: 'Password: ',
      shell: `${this.#username}@${hostname}:~${promptSign} `,
    };
    this.#write(texts[this.#mode]);
  }

  #logOut(): void {
    this.#write('logout\r\n');
    if (!this.#target.requiresLogin) {
      this.#onEnd();
      return;
    }
    this.#mode = 'username';
    this.#username = 'root';
    this.#write('\r\n');
    this.#prompt();
  }

  #run(line: string): string {
    const [command = '', ...args] = line.split(/\s+/);
    const { hostname, upSinceMs, now, commands } = this.#target;
    switch (command) {
      case 'help':
        return [
          'date, echo, exit, hostname, seq, stty size, uptime, whoami',
          ...(commands?.keys() ?? []),
        ].join(', ');
      case 'date':
        return new Date(now()).toUTCString();
      case 'echo':
        return args.join(' ');
      case 'hostname':
        return hostname;
      case 'seq':
        return Array.from(
          { length: Math.min(100_000, Number(args[0]) || 0) },
          (_value, index) => index + 1,
        ).join('\n');
      case 'stty':
        return args[0] === 'size' ? `${this.#size.rows} ${this.#size.columns}` : 'speed 38400 baud';
      case 'uptime':
        return `up ${Math.floor((now() - upSinceMs) / 60_000)} min,  1 user`;
      case 'whoami':
        return this.#username;
      default:
        return commands?.get(command)?.(args) ?? `-bash: ${command}: command not found`;
    }
  }
}
