namespace Tsdb.Storage.Statistics;

/// <summary>The resource usage of a tenant.</summary>
/// <param name="Series">Its head series: those written in the last few hours.</param>
/// <param name="Bytes">Its share of the blocks, and its encoded samples in memory.</param>
public readonly record struct TenantSize(long Series, long Bytes);
