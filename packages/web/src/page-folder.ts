/** Where scripts/bundle.js puts the script and the style sheet of the page. */
export const pageFolder = new URL('../../../dist/page/', import.meta.url);
