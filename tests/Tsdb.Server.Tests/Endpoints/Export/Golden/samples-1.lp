# INFLUXDB EXPORT: precision=ns
# DDL
CREATE DATABASE "d"
# DML
# CONTEXT-DATABASE:d
# CONTEXT-RETENTION-POLICY:autogen
gauge value=1 1700000000000000000
# TSDB-SAMPLES:{"metric":{"__name__":"gauge"},"values":["NaN","NaN:7ff8000000000001","Infinity","-Infinity","stale"],"timestamps":[1700000001000,1700000002000,1700000003000,1700000004000,1700000005000],"nanos":[0,1,0,0,0]}
# TSDB-SAMPLES:{"metric":{"__name__":"latency"},"histograms":[{"schema":0,"sum":9,"positiveSpans":[[0,2]],"count":5,"positiveCounts":[3,2]}],"timestamps":[1700000000000]}
# TSDB-SAMPLES:{"metric":{"__name__":"text","line":"a\nb"},"values":[2],"timestamps":[1700000000000]}
