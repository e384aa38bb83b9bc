import { useState } from "preact/hooks";
import type { ChartSource } from "../../alerts/charts";
import { isScoped } from "../../api/status";
import { isApplication } from "../../state/host";
import { Button, type ButtonProps } from "../../widgets/Button";
import { Dialog } from "../../widgets/Dialog";
import { lazy } from "../../widgets/lazy";

export function CreateAlert({ chart, ...button }: { chart: ChartSource | undefined } & ButtonProps) {
  const [opened, setOpened] = useState<ChartSource>(); // a copy, so that a refresh of the chart does not reset the form
  if (isApplication || isScoped()) return null;
  return (
    <>
      <Button icon="bell" {...button} disabled={!chart?.charts.length} onClick={() => setOpened(chart)} />
      {opened && (
        <Dialog title="Create alert" onClose={() => setOpened(undefined)}>
          <LazyEditor chart={opened} />
        </Dialog>
      )}
    </>
  );
}

const LazyEditor = lazy(async () => (await import("./NewAlert")).NewAlert);
