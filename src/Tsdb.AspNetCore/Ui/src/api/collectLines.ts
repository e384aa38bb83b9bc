import { formatCount } from "../text/numbers";
import { serverUnreachable } from "./client";
import { createTimeSlicer } from "./pacing";

const maxShownCells = 1_000_000;

/** What a browser's tab can hold. */
const maxExportedCells = 20_000_000;

interface Collector {
  cellCount: number;
  warnings: string[];
  lacksRows: boolean;
  add(line: string): void;
}

/** If the response is too large to read to its end, the collector `lacksRows`, and has a warning with the `advice`. An export fails instead. */
export async function collectLines(response: Response, collector: Collector, advice: string, isExport = false) {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  const maybeYield = createTimeSlicer();
  let unfinished = "";
  while (reader) {
    const { done, value } = await reader.read().catch(() => {
      throw serverUnreachable();
    });
    if (done) break;
    const lines = value.split("\n");
    lines[0] = unfinished + lines[0];
    unfinished = lines.pop() ?? "";
    for (const line of lines) {
      if (collector.cellCount > (isExport ? maxExportedCells : maxShownCells)) {
        collector.warnings.push(`Only the first ${formatCount(collector.cellCount)} values were loaded. ${advice}`);
        await reader.cancel();
        if (isExport) throw new Error(`The result has more than ${formatCount(maxExportedCells)} values. ${advice}`);
        collector.lacksRows = true;
        return;
      }
      collector.add(line);
    }
    await maybeYield();
  }
}
