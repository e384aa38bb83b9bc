apiVersion: v2
name: tsdb
description: TsdbServer, a time series database, as one server or as a replicated and sharded cluster
version: 0.8.0
appVersion: 0.8.0
