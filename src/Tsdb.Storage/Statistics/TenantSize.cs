namespace Tsdb.Storage.Statistics;

/// <summary>What a tenant holds.</summary>
/// <param name="Series">Its series in memory: those that were written to in the last hours.</param>
/// <param name="Bytes">Its share of the blocks, and its encoded samples in memory.</param>
public readonly record struct TenantSize(long Series, long Bytes);
