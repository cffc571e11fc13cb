#!/usr/bin/env node
// The `peer` command.
const { launch } = require('../../runtime/bin/launch.cjs');

const tool = ['keygen', 'search', 'get'].find((name) => name === process.argv[2]);
launch('peer', tool && `peer-${tool}`);
