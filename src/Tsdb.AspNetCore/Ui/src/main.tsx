import "./styles/theme.css";
import "./styles/base.css";
import "./styles/widgets.css";
import "./styles/tables.css";
import "./styles/frame.css";
import "./styles/query.css";
import "./styles/editor.css";
import "./styles/chart.css";
import "./styles/pages.css";
import "./styles/monitoring.css";
import "./styles/upload.css";
import { effect } from "@preact/signals";
import { render } from "preact";
import { App } from "./frame/App";
import { followResults } from "./pages/query/model/exemplars";
import { followUrl } from "./pages/query/model/runner";
import { isDark } from "./state/preferences";

effect(() => {
  document.documentElement.dataset.theme = isDark.value ? "dark" : "light";
});

// Start the query from the URL while the page is rendering.
followUrl();
followResults();
render(<App />, document.body);
