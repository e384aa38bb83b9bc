using Tsdb.Storage.Blocks.Packs;

namespace Tsdb.Storage.Packing;

/// <summary>Decides which tables are packed. Tests lower the limits, so that a few rows take the paths of many.</summary>
internal sealed record PackingOptions
{
    public static PackingOptions Default { get; } = new();

    /// <summary>A table with fewer tag sets is never packed: what its series cost is then small in all.</summary>
    public int MinTagSets { get; init; } = 1024;

    /// <summary>A flush packs a table whose series have fewer samples on average. Monitoring has more, even if its memtables fill early.</summary>
    public int MaxFlushedSamples { get; init; } = 64;

    /// <summary>The same for a compaction. From here on, a series costs less to find than to decode.</summary>
    public int MaxCompactedSamples { get; init; } = 256;

    /// <summary>The most series of the memtables that a query lists at once to keep them packed, unless one field has more. They take 64 MiB.</summary>
    public int MaxListedSeries { get; init; } = 1 << 19;

    /// <summary>The most rows of a row group.</summary>
    public int GroupRows { get; init; } = GroupEntry.MaxRows;
}
