import { defineConfig } from "vite";

export default defineConfig({
  base: "./", // the server may be shown below any path
  build: {
    assetsInlineLimit: 0, // the content security policy allows no data: addresses
    license: { fileName: "assets/licenses.txt" },
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
  },
  // uPlot makes a number format as it loads, which the page never uses: that delays the first view, and throws where the browser's locale is POSIX.
  define: { "Intl.NumberFormat": "Object" },
  server: { proxy: { "^/(api|metrics|write|docs|openapi|-)": { target: process.env.TSDB_SERVER ?? "http://127.0.0.1:9201" } } },
});
