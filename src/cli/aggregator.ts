import { runCommandLine } from './runCommandLine.ts';
import { runProgram } from './runProgram.ts';

/** Entry point of `proxbox-aggregator`: starts the server, or runs one of its commands. */

void runProgram(runCommandLine);
