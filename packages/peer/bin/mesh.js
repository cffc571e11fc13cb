// The `hearsay mesh` command.
const { launch } = require('../../runtime/bin/launch.cjs');

launch('mesh');
