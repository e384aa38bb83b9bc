import { defineConfig } from "vite";

export default defineConfig({
  base: "./", // the server may be served under any path prefix
  build: {
    assetsInlineLimit: 0, // the content security policy blocks data: URLs
    license: { fileName: "assets/licenses.txt" },
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
  },
  // uPlot creates an `Intl.NumberFormat` on load, which the UI never uses. It delays the first paint, and throws if the browser's locale is POSIX.
  define: { "Intl.NumberFormat": "Object" },
  server: { proxy: { "^/(api|metrics|write|docs|openapi|-)": { target: process.env.TSDB_SERVER ?? "http://127.0.0.1:9201" } } },
});
