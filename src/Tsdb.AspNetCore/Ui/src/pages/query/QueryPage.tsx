import { isWide, sidebarCollapsed } from "../../state/preferences";
import { view } from "../../state/url";
import { Dialog } from "../../widgets/Dialog";
import { MetricList, metricsAreOpen } from "./controls/MetricList";
import { QueryBar } from "./controls/QueryBar";
import { Welcome } from "./controls/Welcome";
import { targetsOf } from "./model/evaluate";
import { isInitialLoad } from "./model/runner";
import { Notices } from "./results/Notices";
import { Results } from "./results/Results";

export function QueryPage() {
  return (
    <>
      {isWide.value && !sidebarCollapsed.value && <div class="side">{!isInitialLoad.value && <MetricList />}</div>}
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
      <div class="workspace">
        <QueryBar />
        <Notices />
        {targetsOf(view.value).length ? <Results /> : <Welcome />}
      </div>
    </>
  );
}
