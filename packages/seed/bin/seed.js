#!/usr/bin/env node
// The `seed` command.
const { launch } = require('../../runtime/bin/launch.cjs');

launch('seed');
