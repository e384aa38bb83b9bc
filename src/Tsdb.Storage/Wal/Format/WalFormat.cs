namespace Tsdb.Storage.Wal.Format;

/// <summary>The constants of the WAL format, version 2 (docs/formats/wal.md#wal). They never change meaning.</summary>
internal static class WalFormat
{
    /// <summary>In the tenant field of a record, which earlier releases ignore: a move has copied its samples from another shard group.</summary>
    public const uint MovedTenant = uint.MaxValue;

    /// <summary>The version this release writes, and the newest it reads.</summary>
    public const uint Version = 2;

    /// <summary>Bytes of a segment's header; the first record follows.</summary>
    public const int SegmentHeaderBytes = 64;

    /// <summary>Bytes of a record's header; the payload follows.</summary>
    public const int RecordHeaderBytes = 36;

    /// <summary>The maximum payload size of a record, stored or decompressed. Bounds the reader's buffers.</summary>
    public const int MaxPayloadBytes = 16 << 20;

    /// <summary>The maximum samples per record; larger batches are split. Bounds the loss from one corrupt record.</summary>
    public const int MaxSamplesPerRecord = 1 << 16;

    public static ReadOnlySpan<byte> Magic => "TSDBWAL\n"u8;
}
