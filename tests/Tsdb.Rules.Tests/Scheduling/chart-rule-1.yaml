name: Tank level is too high
rules:
- alert: Tank level is too high
  expr: SELECT time, id, level FROM tank WHERE $__timeFilter(time) AND id IN ($id)
  chart:
    title: Tank level
    unit: percent
    language: sql
    db: tsdb
    variables: '[{"name":"id","values":[],"options":{"language":"sql","query":"SELECT DISTINCT id FROM tank"}}]'
    range: 1h
    step: 1m
    zone: Europe/Berlin
    column: level
    reduce: current
    scale: "100"
    above: "90"
