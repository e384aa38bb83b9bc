import { DescriptionList } from "../widgets/Card";
import { Dialog } from "../widgets/Dialog";

const shortcuts = {
  Global: { "Focus the query editor": "/", "Stop the query": "Esc", "Show keyboard shortcuts": "?" },
  "Query editor": {
    "Run the query": "Enter",
    "New line": "Shift+Enter",
    Autocomplete: "Ctrl+Space",
    "Accept suggestion": "Tab",
    "Browse query history": "Ctrl+↑ ↓",
  },
  Graph: {
    "Move by 1 or 10 steps": "← →, with Shift",
    "First or last step": "Home, End",
    "Next or previous series": "↑ ↓",
    Zoom: "+ −, drag, Ctrl+wheel",
    Pan: "Shift+drag",
    "Previous view": "Backspace, double-click",
    "Pin the tooltip": "Enter, click",
  },
  Legend: { "Isolate a series, or show all": "click", "Hide or show a series": "Ctrl+click" },
};

export const ShortcutHelp = ({ onClose }: { onClose: () => void }) => (
  <Dialog title="Keyboard shortcuts" onClose={onClose}>
    {Object.entries(shortcuts).map(([section, entries]) => (
      <div key={section}>
        <h3>{section}</h3>
        <DescriptionList of={entries} />
      </div>
    ))}
  </Dialog>
);
