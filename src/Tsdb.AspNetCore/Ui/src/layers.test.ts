import { expect, test } from "vitest";

const order = ["frame", "pages", "alerts", "dashboards", "editor", "chart", "widgets", "api", "state", "sql", "influxql", "series", "promql", "text"];
const sources = Object.entries(import.meta.glob<string>("./*/**/*.{ts,tsx}", { query: "?raw", import: "default", eager: true }));

test("each directory imports only from lower layers", () => {
  expect(new Set(sources.map(([path]) => path.split("/")[1]))).toEqual(new Set(order));
  for (const [path, text] of sources) {
    const before = order.slice(0, order.indexOf(path.split("/")[1]));
    expect(
      before.filter((directory) => text.includes(`../${directory}/`)),
      path,
    ).toEqual([]);
  }
});
