namespace Tsdb.Model.Elections;

/// <summary>Reports that a replica has sent samples with timestamps in a range, in milliseconds.</summary>
internal readonly record struct ReplicaClaim(string Cluster, string Replica, long OldestMs, long NewestMs, ClaimKind Kind = ClaimKind.Compete);
