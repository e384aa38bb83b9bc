export const RulerOff = () => (
  <p>
    The ruler API, which stores alerts, is off. To create them from a chart, restart the server with <code>--rules-api</code>.
  </p>
);
