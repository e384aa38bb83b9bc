// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the syntax of macros
import { expect, test } from "vitest";
import { hour, minute, second } from "../text/duration";
import { expandMacros, keepingMacros, rateInterval } from "./macros";
import { selectorsOf } from "./selectors";

const values = { step: 15 * second, range: hour };

test.each(
  Object.entries({
    "rate(a[$__rate_interval])": "rate(a[4m])",
    "a[${__range}:$__interval]": "a[1h:15s]",
    "a[${__range_s}s]/$__range_ms*$__interval_ms": "a[3600s]/3600000*15000",
    'a{b="$__range"}#$__range': 'a{b="$__range"}#$__range',
    "a[$__ranges]": "a[$__ranges]",
  }),
)("expands %s without moving the text around it", (query, expanded) => {
  expect(expandMacros(query, values).replaceAll(" ", "")).toBe(expanded);
  expect(expandMacros(query, values)).toHaveLength(query.length);
});

test("the rate interval spans 4 samples, and a step and a sample", () =>
  expect([second, hour].map((step) => rateInterval({ step, sampleInterval: 15 * second }))).toEqual([minute, hour + 15 * second]));

test("a macro is not a selector", () => expect(selectorsOf("rate(a[$__rate_interval]) * $__range_s").map(({ text }) => text)).toEqual(["a"]));

test("formatting keeps macros", async () =>
  expect(await keepingMacros("a[$__range]  /  b[${__range_s}s]", async (query) => query.replace(/\$| /g, ""))).toBe("a[$__range]/b[${__range_s}s]"));
