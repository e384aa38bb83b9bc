import { view } from "../../state/address";
import { isWide, metricsFolded } from "../../state/preferences";
import { Dialog } from "../../widgets/Dialog";
import { Notices } from "./answer/Notices";
import { Results } from "./answer/Results";
import { MetricList, metricsAreOpen } from "./asking/MetricList";
import { QueryBar } from "./asking/QueryBar";
import { Welcome } from "./asking/Welcome";
import { askedIn } from "./model/evaluate";
import { isOpening } from "./model/runner";

export function QueryPage() {
  return (
    <>
      {isWide.value && !metricsFolded.value && <div class="side">{!isOpening.value && <MetricList />}</div>}
      {metricsAreOpen.value && (
        <Dialog
          title="Metrics"
          onClose={() => {
            metricsAreOpen.value = false;
          }}
        >
          <MetricList />
        </Dialog>
      )}
      <div class="work">
        <QueryBar />
        <Notices />
        {askedIn(view.value).length ? <Results /> : <Welcome />}
      </div>
    </>
  );
}
