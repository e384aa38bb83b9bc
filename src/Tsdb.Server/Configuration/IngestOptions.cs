using Tsdb.Embedded.Configuration;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Elections;
using Tsdb.Model.Labels;

namespace Tsdb.Server.Configuration;

/// <summary>Settings of HA deduplication and relabeling; <see cref="IngestSettings"/> describes them. Null turns either off.</summary>
internal sealed record IngestOptions(string? ReplicaLabel, string ClusterLabel, TimeSpan FailoverTimeout, int MaxClusters, string? RelabelFile)
{
    /// <exception cref="SettingException">The labels conflict.</exception>
    public static IngestOptions Read(SettingReader reader)
    {
        var options = new IngestOptions(
            UnlessNone(reader.Get(IngestSettings.HaReplicaLabel)), reader.Get(IngestSettings.HaClusterLabel), reader.Get(IngestSettings.HaFailoverTimeout),
            (int)reader.Get(IngestSettings.HaMaxClusters), UnlessNone(reader.Get(IngestSettings.RelabelConfig)));
        return options.ReplicaLabel == options.ClusterLabel || options.ReplicaLabel == LabelNames.MetricName
            ? throw new SettingException(
                $"{IngestSettings.HaReplicaLabel.Key} is {options.ReplicaLabel}, but must differ from {IngestSettings.HaClusterLabel.Key} and the metric name.")
            : options;
    }

    /// <summary>Returns the settings of HA deduplication; null if it is off.</summary>
    public HaOptions? ToHaOptions(TimeProvider time, Action<string> warn) => ReplicaLabel is null
        ? null
        : new HaOptions(ReplicaLabel, ClusterLabel, new ElectionRules((long)FailoverTimeout.TotalMilliseconds, MaxClusters, time), warn);

    private static string? UnlessNone(string value) => value == IngestSettings.None ? null : value;
}
