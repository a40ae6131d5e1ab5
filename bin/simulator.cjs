#!/usr/bin/env node
// Entry point of the `proxbox-simulator` command.
'use strict';
require('./nodeVersion.cjs');
require('./startProgram.cjs')('simulator');
