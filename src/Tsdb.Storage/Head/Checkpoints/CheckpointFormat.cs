namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>The constants of the checkpoint format, version 3 (docs/formats/wal.md#checkpoint). They never change meaning.</summary>
internal static class CheckpointFormat
{
    /// <summary>The version this release writes, and the newest it reads.</summary>
    public const uint Version = 3;

    /// <summary>The first version that has opaque values.</summary>
    public const uint OpaqueVersion = 2;

    /// <summary>The first version that stores series as pairs, label sets and hashes instead of as text.</summary>
    public const uint PairsVersion = 3;

    /// <summary>Bytes of the header; the first section follows.</summary>
    public const int HeaderBytes = 64;

    /// <summary>Bytes before a section's payload.</summary>
    public const int SectionHeaderBytes = 16;

    /// <summary>The maximum payload size of a section, stored or decompressed. Bounds the reader's buffers.</summary>
    public const int MaxPayloadBytes = 32 << 20;

    /// <summary>Payload bytes at which the writer closes a section.</summary>
    public const int TargetPayloadBytes = 128 << 10;

    public static ReadOnlySpan<byte> Magic => "TSDBCKPT"u8;
}
