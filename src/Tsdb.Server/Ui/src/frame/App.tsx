import { useEffect, useErrorBoundary, useLayoutEffect, useState } from "preact/hooks";
import { hasSignedOut, readAccess } from "../api/status";
import { wantedField } from "../pages/query/model/drafts";
import { stop } from "../pages/query/model/runner";
import { go, view } from "../state/address";
import { untilAnswered, useLoaded } from "../widgets/hooks";
import { Problem } from "../widgets/Notice";
import { Header } from "./Header";
import { KeyHelp } from "./KeyHelp";
import { places } from "./places";

export function App() {
  const { page, tenant, queries } = view.value;
  const { title, Page } = places[page];
  const [showsKeys, setShowsKeys] = useState(false);
  const [fault, forgetFault] = useErrorBoundary(reportError);
  const { error } = useLoaded(readAccess, [tenant], untilAnswered);

  useEffect(() => {
    document.title = `${(page === "query" && queries[0]) || title} · TsdbServer`;
    return forgetFault;
  }, [view.value]);
  useLayoutEffect(() => {
    const press = (event: KeyboardEvent) => {
      if (event.defaultPrevented || document.querySelector("dialog, :popover-open")) return;
      if (event.key === "Escape") stop();
      if (event.ctrlKey || event.metaKey || (event.target as Element).closest("input:not([type=checkbox]), textarea, select, [contenteditable]")) return;
      if (event.key === "?") setShowsKeys(true);
      if (event.key === "/") {
        event.preventDefault();
        go({ page: "query", tab: "", match: "" });
        wantedField.value = 0;
      }
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, []);

  if (hasSignedOut.value)
    return (
      <main class="empty">
        <h1>Signed out</h1>
        <a href="login">Sign in</a>
      </main>
    );
  return (
    <>
      <Header onKeys={() => setShowsKeys(true)} />
      <main class={page === "query" ? "query-page" : "page stack"}>
        <h1 class="unseen">{title}</h1>
        {page === "server" && <Problem error={error} />}
        {fault ? <Problem error={new Error(`Failed to render this page: ${fault}`)} /> : <Page key={tenant} />}
      </main>
      {showsKeys && <KeyHelp onClose={() => setShowsKeys(false)} />}
    </>
  );
}
