namespace Tsdb.Model.Elections;

/// <summary>The sample timestamps that one replica of an HA cluster may write, in milliseconds. Both ends are inclusive.</summary>
internal readonly record struct ReplicaTerm(string Replica, long FromMs, long UntilMs);
