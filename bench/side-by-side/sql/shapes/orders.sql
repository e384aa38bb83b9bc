-- The queries of scenario "orders", for TsdbServer and DuckDB.

-- query: customer
SELECT * FROM orders WHERE customer = 'u31415' ORDER BY time;
-- query: count
SELECT count(*) AS n FROM orders;
-- query: revenue
SELECT date_trunc('day', time) AS day, country, sum(amount) AS revenue FROM orders GROUP BY 1, 2;
-- query: regulars
SELECT customer, count(*) AS n, max(amount) AS largest FROM orders GROUP BY 1 HAVING count(*) >= 14;
-- query: best-sellers
SELECT product, count(*) AS n FROM orders WHERE items > 1 GROUP BY 1 ORDER BY n DESC, product LIMIT 20;
-- query: newest
SELECT * FROM orders ORDER BY time DESC LIMIT 50;
-- query: last-day
SELECT country, count(DISTINCT customer) AS n FROM orders WHERE time >= '2025-12-31' GROUP BY 1;
