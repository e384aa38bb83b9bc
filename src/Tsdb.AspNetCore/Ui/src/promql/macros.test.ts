// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the syntax of macros
import { expect, test } from "vitest";
import { keepingMacros } from "./macros";
import { selectorsOf } from "./selectors";

test("a macro is not a selector", () => expect(selectorsOf("rate(a[$__rate_interval]) * $__range_s").map(({ text }) => text)).toEqual(["a"]));

test("formatting keeps macros", async () =>
  expect(await keepingMacros("a[$__range]  /  b[${__range_s}s]", async (query) => query.replace(/\$| /g, ""))).toBe("a[$__range]/b[${__range_s}s]"));
