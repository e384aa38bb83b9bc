import { expect, test } from "vitest";
import { type Reading, ratesOf, withReading } from "./rates";

const polled = (seconds: number, counter: (second: number) => number) =>
  Array.from({ length: seconds + 1 }, (_, i): Reading => ({ at: i * 1000, metrics: () => counter(i) })).reduce<Reading[]>(withReading, []);

test.each([61, 74, 200])("a batch every 15 s is a steady rate after %d s", (seconds) =>
  expect(
    ratesOf(
      polled(seconds, (at) => 1500 * Math.floor(at / 15)),
      "",
    ),
  ).toMatchObject({ mean: 100, seconds: 60 }),
);

test("a restart of the server is not a negative rate", () =>
  expect(
    ratesOf(
      polled(4, (at) => [90, 100, 0, 10, 20][at]),
      "",
    ).mean,
  ).toBe(7.5));
