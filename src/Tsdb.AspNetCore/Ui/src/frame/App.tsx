import { useEffect, useErrorBoundary, useLayoutEffect, useState } from "preact/hooks";
import { hasSignedOut, readAccess } from "../api/status";
import { signInRequest } from "../api/token";
import { fieldToFocus } from "../pages/query/model/drafts";
import { stop } from "../pages/query/model/runner";
import { navigate, view } from "../state/url";
import { retryUntilSuccess, useRequest } from "../widgets/hooks";
import { ErrorNotice } from "../widgets/Notice";
import { Header } from "./Header";
import { routes } from "./routes";
import { ShortcutHelp } from "./ShortcutHelp";
import { SignIn } from "./SignIn";

export const App = () => (signInRequest.value ? <SignIn {...signInRequest.value} /> : <Pages />);

function Pages() {
  const { page, tenant, queries } = view.value;
  const { title, Page } = routes[page];
  const [showsShortcuts, setShowsShortcuts] = useState(false);
  const [renderError, resetRenderError] = useErrorBoundary((error) => reportError(error));
  const { error } = useRequest(readAccess, [tenant], retryUntilSuccess);

  useEffect(() => {
    document.title = `${(page === "query" && queries[0]) || title} · TsdbServer`;
    return resetRenderError;
  }, [view.value]);
  useLayoutEffect(() => {
    const handleKeyDown = (event: KeyboardEvent) => {
      if (event.defaultPrevented || document.querySelector("dialog, :popover-open")) return;
      if (event.key === "Escape") stop();
      if (event.ctrlKey || event.metaKey || (event.target as Element).closest("input:not([type=checkbox]), textarea, select, [contenteditable]")) return;
      if (event.key === "?") setShowsShortcuts(true);
      if (event.key === "/") {
        event.preventDefault();
        navigate({ page: "query", tab: "", match: "" });
        fieldToFocus.value = 0;
      }
    };
    addEventListener("keydown", handleKeyDown);
    return () => removeEventListener("keydown", handleKeyDown);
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
      <Header onShowShortcuts={() => setShowsShortcuts(true)} />
      <main class={page === "query" ? "query-page" : "page stack"}>
        <h1 class="sr-only">{title}</h1>
        {page === "server" && <ErrorNotice error={error} />}
        {renderError ? <ErrorNotice error={new Error(`Failed to render this page: ${renderError}`)} /> : <Page key={tenant} />}
      </main>
      {showsShortcuts && <ShortcutHelp onClose={() => setShowsShortcuts(false)} />}
    </>
  );
}
