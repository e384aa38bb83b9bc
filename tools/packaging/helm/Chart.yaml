apiVersion: v2
name: tsdb
description: TsdbServer, a time series database, as one server or as a replicated and sharded cluster
version: 0.7.0
appVersion: 0.7.0
