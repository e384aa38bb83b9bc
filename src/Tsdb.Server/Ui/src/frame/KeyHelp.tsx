import { Facts } from "../widgets/Card";
import { Dialog } from "../widgets/Dialog";

const keys = {
  Anywhere: { "Go to the query": "/", "Stop the query": "Esc", "Show these keys": "?" },
  "In the query": { Run: "Enter", "Break the line": "Shift+Enter", Suggest: "Ctrl+Space", "Take the first suggestion": "Tab", "Walk the history": "Ctrl+↑ ↓" },
  "In the chart": {
    "One step, ten steps": "← →, with Shift",
    "First and last step": "Home, End",
    "Next series": "↑ ↓",
    Zoom: "+ −, drag, Ctrl+wheel",
    Move: "Shift+drag",
    "The view before": "Backspace, double click",
    "Pin the values": "Enter, click",
  },
  "In the legend": { "Only this series, or all again": "click", "Hide or show it": "Ctrl+click" },
};

export const KeyHelp = ({ onClose }: { onClose: () => void }) => (
  <Dialog title="Keys" onClose={onClose}>
    {Object.entries(keys).map(([where, facts]) => (
      <div key={where}>
        <h3>{where}</h3>
        <Facts of={facts} />
      </div>
    ))}
  </Dialog>
);
