-- The queries of scenario "meters", for TsdbServer and DuckDB.

-- query: consumption
SELECT region, sum(used) AS used FROM (SELECT region, kwh - lag(kwh) OVER (PARTITION BY meter ORDER BY time) AS used FROM meters) GROUP BY 1;
-- query: surges
SELECT meter, time, used FROM (SELECT meter, time, kwh - lag(kwh) OVER (PARTITION BY meter ORDER BY time) AS used FROM meters) WHERE used > 1.9985;
-- query: completeness
SELECT meter, count(*) AS n FROM meters WHERE time >= '2025-12-31' AND time < '2026-01-01' GROUP BY 1;
-- query: history
SELECT time, kwh, volts FROM meters WHERE meter = 'm2718' ORDER BY time;
-- query: latest
SELECT DISTINCT ON (meter) meter, time, kwh FROM meters ORDER BY meter, time DESC;
-- query: voltage
SELECT date_trunc('day', time) AS day, region, min(volts) AS low, avg(volts) AS mean FROM meters GROUP BY 1, 2;
