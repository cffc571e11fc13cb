// The oldest version of Node that Hearsay supports. Every version of Node can run this file.
const majorMin = 26;

/**
 * Says why this Node is too old, or returns undefined if it is not.
 * @param {{ node: string, bun?: string, deno?: string }} versions as in `process.versions`.
 */
exports.nodeProblem = ({ node, bun, deno }) => {
  // Bun and Deno name the version of Node that they imitate.
  if (bun || deno || Number.parseInt(node, 10) >= majorMin) return undefined;
  return `Node ${node} is too old: install Node ${majorMin} or later (https://nodejs.org)`;
};
