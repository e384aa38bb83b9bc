namespace Tsdb.Storage.Wal.Format;

/// <summary>How a record's payload is stored. Part of the WAL format; a reader rejects a segment with an unknown flag.</summary>
[Flags]
internal enum WalRecordFlags : byte
{
    /// <summary>Uncompressed.</summary>
    None = 0,

    /// <summary>Compressed as one LZ4 block.</summary>
    Lz4 = 1,
}
