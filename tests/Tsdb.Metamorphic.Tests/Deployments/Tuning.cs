using Tsdb.Storage.Packing;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>Settings that must change no answer.</summary>
/// <param name="Shards">The writers of a node.</param>
/// <param name="MemtableMiB">The size at which a memtable is flushed.</param>
/// <param name="Workers">The threads of a query.</param>
/// <param name="PacksAll">True to pack the rows of small tables too.</param>
internal sealed record Tuning(int Shards, long MemtableMiB, int Workers, bool PacksAll)
{
    public static Tuning Plain { get; } = new(Shards: 2, MemtableMiB: 16, Workers: 1, PacksAll: false);

    public string[] Flags => ["--storage-shard-count", $"{Shards}", "--storage-memtable-bytes", $"{MemtableMiB}MiB", "--storage-wal-segment-bytes", "1MiB"];

    public PackingOptions Packing => PacksAll ? new() { MinTagSets = 1, MaxFlushedSamples = 1000, MaxCompactedSamples = 1000, GroupRows = 7 } : new();

    public static Tuning Draw(Random random) => new(random.Next(1, 6), random.Next(2) == 0 ? 1 : 16, 1 << random.Next(4), random.Next(2) == 0);

    public override string ToString() => $"{Shards} shards, memtables of {MemtableMiB} MiB, {Workers} workers{(PacksAll ? ", all rows packed" : "")}";
}
