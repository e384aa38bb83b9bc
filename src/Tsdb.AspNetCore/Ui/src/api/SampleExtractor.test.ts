import { expect, test } from "vitest";
import { exactValue } from "../text/numbers";
import { SampleExtractor } from "./SampleExtractor";

test.each([1, 2, 7, 11, 1000, 1e6])("matches JSON.parse with chunks of %d bytes", (size) => {
  const numbers = [
    NaN,
    Infinity,
    -Infinity,
    -0,
    1e-7,
    ...Array.from({ length: 300 }, (_, i) => Number((Math.sin(i) * 10 ** (i % 9)).toPrecision(1 + (i % 17)))),
  ];
  const metric = { values: '"values":[[1,"2"]]', '"values': "[[ü€😀" };
  const text = JSON.stringify([{ metric, values: numbers.map((value, i) => [(i - 3) / 8, exactValue(value)]) }, { values: [[1, "2"]] }]);
  const extractor = new SampleExtractor();
  const bytes = new TextEncoder().encode(text);
  for (let offset = 0; offset < bytes.length; offset += size) extractor.add(bytes.slice(offset, offset + size));

  expect(extractor.finish()).toEqual([{ metric, values: [0] }, { values: [1] }]);
  expect([...extractor.samples[0].values]).toEqual(numbers);
  expect([...extractor.samples[0].times]).toEqual(numbers.map((_, i) => (i - 3) * 125));
});
