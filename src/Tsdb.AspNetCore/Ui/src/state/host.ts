/** True if an application serves the page, with `MapTsdb`. It lacks the server's administration, scraping, rules and API reference. */
export const isApplication = Boolean(globalThis.document?.querySelector('meta[name="host"][content="application"]'));
