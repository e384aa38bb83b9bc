import { expect, test } from "vitest";
import { grouped } from "./grouping";
import { histogramNames, needsHistogram } from "./histograms";
import { splitLabels, toLabels } from "./labels";
import { errorRange, metricText, selectorsOf, withMatcher } from "./selectors";
import { unitOfQuery } from "./units";

test.each(["up", "a:b", "sum", "inf", "°C", 'a"b\\c', "<b>"])("selects the metric %s", (name) => expect(selectorsOf(metricText(name))[0].name).toBe(name));

test.each(Object.entries({ "rate(a[1m]) / b{}": 'rate(a{m="x"}[1m]) / b{m="x"}', 'a{k="}",}': 'a{k="}", m="x"}', 'a{m="x"}': 'a{m="x"}' }))(
  "adds a matcher to %s",
  (query, narrowed) => expect(withMatcher(query, "m", "=", "x")).toBe(narrowed),
);

test.each(
  Object.entries({
    "topk(3, a_bytes offset 1h)": { of: "bytes" },
    "sum by (x) (rate(a_bytes_total[1m]))": { of: "bytes", perSecond: true },
    "histogram_quantile(0.9, sum by (le) (rate(a_seconds_bucket[1m])))": { of: "seconds" },
    "rate(a_seconds_bucket[1m])": { of: "plain", perSecond: true },
    "rate(cpu_seconds_total[1m])": { of: "plain" },
    "a_bytes / b_bytes": { of: "plain" },
    "a_bytes - on (x) b_bytes": { of: "bytes" },
    "a_bytes + b_seconds": { of: "plain" },
    "a_bytes > 5 and up": { of: "bytes" },
    "a_bytes > bool 5": { of: "plain" },
    "a_bytes * 8": { of: "plain" },
    "sum(rate(a_seconds_sum[1m])) / sum(rate(a_seconds_count[1m]))": { of: "seconds" },
    "rate(a_bytes_total[$__rate_interval])": { of: "bytes", perSecond: true },
    "count(a_bytes)": { of: "plain" },
    boot_time_seconds: { of: "plain" },
  }),
)("infers the unit of %s", (query, unit) => expect(unitOfQuery(query)).toEqual(unit));

test("error columns are UTF-8 byte offsets", () => expect(errorRange('1 +\na{b="ü"} oops', "2:11: parse error")).toEqual({ from: 13, to: 17 }));

test("grouping closes the parenthesis on a new line after a comment", () =>
  expect(grouped("rate(a[1m]) # why", "a.b")).toBe('sum by ("a.b") (rate(a[1m]) # why\n)'));

test("a label missing from some series is a differing label", () =>
  expect(splitLabels([toLabels({ job: "a", constructor: "b" }), toLabels({ job: "a" })])).toEqual({
    common: new Map([["job", "a"]]),
    differing: ["constructor"],
  }));

test.each(Object.entries({ "histogram_quantile(0.9, sum by (le) (rate(a": true, "histogram_quantile(0.9, a) / b": false, "rate(histogram_a": false }))(
  "knows whether the end of %s needs a histogram",
  (query, needs) => expect(needsHistogram(query, query.length)).toBe(needs),
);

test("the sum and count of a histogram are not suggested in its place", () =>
  expect(histogramNames(["a", "a_bucket", "a_count", "a_sum"])).toEqual(["a_bucket", "a"]));
