namespace Tsdb.Storage.Blocks.Format;

/// <summary>The type of a section in a block file. Part of the file formats: numbers never change meaning.</summary>
/// <remarks>
/// A reader skips unknown sections from <see cref="FirstOptional"/> upward. An unknown lower type is required for reading, so the block is rejected.
/// </remarks>
internal enum SectionType : ushort
{
    /// <summary>The chunks' frames; the one section of <c>chunks.dat</c>. Each frame has its own checksum.</summary>
    Chunks = 1,

    /// <summary>Every label name and value, sorted.</summary>
    Symbols = 2,

    /// <summary>Label names, their values, and the location of each pair's posting list.</summary>
    Labels = 3,

    /// <summary>The labels of each series.</summary>
    Series = 4,

    /// <summary>Posting lists.</summary>
    Postings = 5,

    /// <summary>The location of each virtual shard's posting list.</summary>
    VirtualShards = 6,

    /// <summary>The distinct timestamp columns of the chunks.</summary>
    TimestampColumns = 7,

    /// <summary>The location and statistics of each series' chunks.</summary>
    ChunkIndex = 8,

    /// <summary>The codebooks of the sealed chunks, if the block has any.</summary>
    Codebooks = 9,

    /// <summary>The tag sets, fields and row groups of the packs, if the block has any.</summary>
    Packs = 10,

    /// <summary>The times of their rows, and which of these have a value.</summary>
    PackedTimes = 11,

    /// <summary>The first type whose sections may be skipped.</summary>
    FirstOptional = 0x8000,

    /// <summary>A Bloom filter over the name=value pairs, in blocks written by compaction.</summary>
    BloomFilter = 0x8001,

    /// <summary>A copy of <c>meta.json</c> without the file digests, used to rebuild that file if it is corrupt.</summary>
    Description = 0x8002,
}
