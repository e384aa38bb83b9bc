-- The queries of scenario "vehicles", for TsdbServer and DuckDB.

-- query: history
SELECT time, lat, lon, state FROM vehicles WHERE vehicle = 'v2718' ORDER BY time;
-- query: latest
SELECT DISTINCT ON (vehicle) vehicle, time, fuel FROM vehicles WHERE fleet = 'f12' ORDER BY vehicle, time DESC;
-- query: by-model
SELECT model, avg(fuel) AS fuel, max(speed) AS speed, count(*) AS n FROM vehicles GROUP BY 1;
-- query: busiest
SELECT vehicle, count(*) AS n FROM vehicles WHERE state = 'driving' GROUP BY 1 ORDER BY n DESC, vehicle LIMIT 20;
-- query: speeding
SELECT date_trunc('hour', time) AS hour, count(*) AS n FROM vehicles WHERE speed > 125 AND lon < 9 GROUP BY 1;
-- query: newest
SELECT * FROM vehicles ORDER BY time DESC LIMIT 50;
-- query: quarter-hour
SELECT fleet, avg(speed) AS speed FROM vehicles WHERE time >= '2025-12-31T22:00:00' AND time < '2025-12-31T22:15:00' GROUP BY 1;
