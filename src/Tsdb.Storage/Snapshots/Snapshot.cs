namespace Tsdb.Storage.Snapshots;

/// <summary>A snapshot of an open data directory.</summary>
/// <param name="DirectoryPath">The snapshot's directory, owned by the caller.</param>
/// <param name="EndSegments">For each shard, the first WAL segment that is not included; later writes are in it.</param>
internal sealed record Snapshot(string DirectoryPath, IReadOnlyList<long> EndSegments);
