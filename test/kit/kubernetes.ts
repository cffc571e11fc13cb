/** Checks manifests against the schemas of Kubernetes, which have thousands of files. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { installTool } from './archive.js';

/** Throws if the manifest does not fit the schema of its `apiVersion` and `kind`. */
export async function validateManifest(manifest: { apiVersion: string; kind: string }) {
  const { apiVersion, kind } = manifest;
  const folder = await installTool('kubernetes-models', '5.1.0');
  const { [kind]: Model } = await import(
    pathToFileURL(join(folder, apiVersion, `${kind}.js`)).href
  );
  new Model(manifest).validate();
}
