import { isWide, sidebarCollapsed } from "../../state/preferences";
import { view } from "../../state/url";
import { Dialog } from "../../widgets/Dialog";
import { lazy } from "../../widgets/lazy";
import { QueryBar } from "./controls/QueryBar";
import { closeSidebar, Sidebar, sidebarIsOpen } from "./controls/Sidebar";
import { targetsOf } from "./model/evaluate";
import { isInitialLoad } from "./model/runner";
import { Notices } from "./results/Notices";
import { Results } from "./results/Results";

const Welcome = lazy(async () => (await import("./controls/Welcome")).Welcome);

export function QueryPage() {
  return (
    <>
      {isWide.value && !sidebarCollapsed.value && <div class="side">{!isInitialLoad.value && <Sidebar />}</div>}
      {sidebarIsOpen.value && (
        <Dialog title="Browse" onClose={closeSidebar}>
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
