-- The queries of scenario "vibration", for TsdbServer and DuckDB.

-- query: energy
SELECT date_trunc('second', time) AS second, machine, avg(x * x + y * y) AS energy FROM vibration GROUP BY 1, 2;
-- query: extremes
SELECT machine, min(z) AS low, max(z) AS high FROM vibration GROUP BY 1;
-- query: waveform
SELECT time, x, y, z FROM vibration WHERE machine = 'm2' AND time >= '2025-12-31T23:59:58' AND time < '2025-12-31T23:59:59' ORDER BY time;
-- query: shocks
SELECT date_trunc('second', time) AS second, count(*) AS n FROM vibration WHERE y > 2.4 OR y < -2.4 GROUP BY 1;
-- query: slope
SELECT machine, avg(abs(step)) AS step FROM (SELECT machine, z - lag(z) OVER (PARTITION BY machine ORDER BY time) AS step FROM vibration) GROUP BY 1;
