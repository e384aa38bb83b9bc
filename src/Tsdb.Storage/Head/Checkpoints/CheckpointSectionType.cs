namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>The type of a checkpoint section. Part of the checkpoint format: an unknown type is treated as corruption.</summary>
internal enum CheckpointSectionType : byte
{
    /// <summary>Slots and their labels, as in a WAL SERIES record; only in versions 1 and 2.</summary>
    Series = 1,

    /// <summary>Chunks and leaves of the memtable.</summary>
    Chunks = 2,

    /// <summary>The last section: counts of series, chunks, samples in chunks, and opaque values.</summary>
    End = 3,

    /// <summary>Opaque samples of the memtable, as in a WAL OPAQUE record.</summary>
    Opaque = 4,

    /// <summary>The text of <c>name=value</c> pairs, which are numbered in file order.</summary>
    Pairs = 5,

    /// <summary>Slots and the numbers of their pairs.</summary>
    LabelSets = 6,

    /// <summary>The hash of each series' labels.</summary>
    Hashes = 7,
}
