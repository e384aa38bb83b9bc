namespace Tsdb.Tool.PrometheusData;

/// <summary>A tombstone: a deleted time interval of a series.</summary>
/// <param name="FirstMs">The first millisecond.</param>
/// <param name="LastMs">The last millisecond, inclusive.</param>
internal readonly record struct DeletedInterval(long FirstMs, long LastMs);
