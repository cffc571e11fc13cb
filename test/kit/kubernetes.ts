/** Checks manifests against the schemas of Kubernetes, which have thousands of files. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { installTool } from './archive.js';

/** Throws if the manifest does not fit the schema of its `apiVersion` and `kind`. */
export async function validateManifest(manifest: { apiVersion: string; kind: string }) {
  const { apiVersion, kind } = manifest;
  const load = createRequire(join(await installTool('kubernetes-models', '5.1.0'), 'package.json'));
  const Model = load(`kubernetes-models/${apiVersion}/${kind}`)[kind];
  new Model(manifest).validate();
}
