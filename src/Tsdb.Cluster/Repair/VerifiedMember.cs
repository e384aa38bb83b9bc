namespace Tsdb.Cluster.Repair;

/// <summary>A data node in a <see cref="VerifyReport"/>.</summary>
/// <param name="Address">Its cluster address, as host:port.</param>
/// <param name="IsPrimary">True for the primary.</param>
/// <param name="Digest">The root hash of its compared days in the first pass.</param>
/// <param name="SampleCount">The number of its samples in those days.</param>
/// <param name="Error">Why it was not compared completely; null if it was.</param>
public sealed record VerifiedMember(string Address, bool IsPrimary, UInt128 Digest, long SampleCount, string? Error);
