using Tsdb.Model.Elections;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>The settings of HA deduplication, which applies to the series that have both labels.</summary>
/// <param name="ReplicaLabel">The label that tells the replicas of a cluster apart. It is not stored.</param>
/// <param name="ClusterLabel">The label that the replicas share.</param>
/// <param name="Rules">The settings of the elections.</param>
/// <param name="Warn">Logs a warning.</param>
internal sealed record HaOptions(string ReplicaLabel, string ClusterLabel, ElectionRules Rules, Action<string> Warn);
