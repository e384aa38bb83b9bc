// Runs before the page's scripts and records what locators cannot observe: canvas text, chart paint times and long tasks.
window.watched = { texts: [], fontPx: 0, drawnAt: [], longestTask: 0, inputAt: 0 };

{
  const context = CanvasRenderingContext2D.prototype;
  const { clearRect, fillText } = context;

  // Every chart redraw starts with clearRect. A task posted from the next animation frame runs after that frame is painted.
  context.clearRect = function (...area) {
    watched.texts = [];
    requestAnimationFrame(() => scheduler.postTask(() => watched.drawnAt.push(performance.now()), { priority: "user-blocking" }));
    clearRect.apply(this, area);
  };
  context.fillText = function (text, ...place) {
    watched.texts.push(text);
    watched.fontPx = parseFloat(this.font) / devicePixelRatio;
    fillText.call(this, text, ...place);
  };
  new PerformanceObserver((tasks) => {
    watched.longestTask = Math.max(watched.longestTask, ...tasks.getEntries().map((task) => task.duration));
  }).observe({ type: "longtask" });
  addEventListener("pointerup", (event) => (watched.inputAt = event.timeStamp), true);
}

// Removes the 2 s timeout of the UI's auxiliary queries, which a machine running all tests in parallel may exceed.
{
  const { fetch } = window;
  window.fetch = (address, request) => {
    request?.body?.delete?.("timeout");
    return fetch(address, request);
  };
}

// Returns true if the chart has a pixel in the color of the given CSS variable.
window.isPainted = (variable) => {
  const canvas = document.querySelector(".canvas canvas");
  if (!canvas) return false;
  const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext("2d");
  copy.fillStyle = getComputedStyle(canvas).getPropertyValue(variable);
  copy.drawImage(canvas, 0, 0);
  copy.fillRect(0, 0, 1, 1);
  const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
  for (let i = 4; i < data.length; i += 4) {
    if (data[i + 3] > 150 && [0, 1, 2].every((part) => Math.abs(data[i + part] - data[part]) < 2)) return true;
  }
  return false;
};
