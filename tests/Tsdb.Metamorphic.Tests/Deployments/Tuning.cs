using Tsdb.Storage.Packing;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>Settings that must change no answer.</summary>
/// <param name="Shards">The writers of a node.</param>
/// <param name="MemtableMiB">The size at which a memtable is flushed.</param>
/// <param name="Workers">The threads of a query.</param>
/// <param name="PackRows">The rows of a group of a pack, with limits so low that small tables are packed; 0 for the defaults.</param>
internal sealed record Tuning(int Shards, long MemtableMiB, int Workers, int PackRows)
{
    public static Tuning Plain { get; } = new(Shards: 2, MemtableMiB: 16, Workers: 1, PackRows: 0);

    public string[] Flags => ["--storage-shard-count", $"{Shards}", "--storage-memtable-bytes", $"{MemtableMiB}MiB", "--storage-wal-segment-bytes", "1MiB"];

    public PackingOptions Packing => PackRows == 0
        ? new()
        : new() { MinTagSets = 1 + (PackRows % 4), MaxFlushedSamples = PackRows, MaxCompactedSamples = 4 * PackRows, GroupRows = PackRows };

    public static Tuning Draw(Random random) =>
        new(random.Next(1, 6), random.Next(2) == 0 ? 1 : 16, 1 << random.Next(4), random.Next(2) == 0 ? 0 : random.Next(2, 40));

    public override string ToString() =>
        $"{Shards} shards, memtables of {MemtableMiB} MiB, {Workers} workers{(PackRows == 0 ? "" : $", packs of {PackRows} rows")}";
}
