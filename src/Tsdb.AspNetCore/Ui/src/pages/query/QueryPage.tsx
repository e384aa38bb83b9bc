import { isWide, sidebarCollapsed } from "../../state/preferences";
import { view } from "../../state/url";
import { Dialog } from "../../widgets/Dialog";
import { QueryBar } from "./controls/QueryBar";
import { closeSidebar, Sidebar, sidebarIsOpen } from "./controls/Sidebar";
import { Welcome } from "./controls/Welcome";
import { targetsOf } from "./model/evaluate";
import { isInitialLoad } from "./model/runner";
import { Notices } from "./results/Notices";
import { Results } from "./results/Results";

export function QueryPage() {
  return (
    <>
      {isWide.value && !sidebarCollapsed.value && <div class="side">{!isInitialLoad.value && <Sidebar />}</div>}
      {sidebarIsOpen.value && (
        <Dialog title="Metrics" onClose={closeSidebar}>
          <Sidebar />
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
