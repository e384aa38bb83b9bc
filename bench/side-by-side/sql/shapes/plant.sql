-- The queries of scenario "plant", for TsdbServer and DuckDB.

-- query: trend
SELECT date_trunc('minute', time) AS minute, min(s101) AS low, avg(s202) AS mean FROM plant GROUP BY 1;
-- query: newest
SELECT * FROM plant ORDER BY time DESC LIMIT 1;
-- query: five-minutes
SELECT * FROM plant WHERE time >= '2025-12-31T23:50:00' AND time < '2025-12-31T23:55:00' ORDER BY time;
-- query: count
SELECT count(*) AS n FROM plant;
-- query: by-mode
SELECT s010 AS mode, avg(s011) AS mean, count(*) AS n FROM plant GROUP BY 1;
-- query: steps
SELECT time, step FROM (SELECT time, s007 - lag(s007) OVER (ORDER BY time) AS step FROM plant) WHERE abs(step) > 1.105;
