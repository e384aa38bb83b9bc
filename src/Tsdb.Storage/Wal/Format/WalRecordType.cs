namespace Tsdb.Storage.Wal.Format;

/// <summary>The type of a record. Part of the WAL format; a reader rejects a segment with an unknown type.</summary>
internal enum WalRecordType : byte
{
    /// <summary>Slots and their labels.</summary>
    Series = 1,

    /// <summary>Float samples, as columns.</summary>
    Samples = 2,

    /// <summary>Opaque samples, as columns.</summary>
    Opaque = 4,

    /// <summary>
    /// A marker. Written last on a clean shutdown, so that its header confirms that earlier records are durable. With a sequence number, it marks a deletion.
    /// </summary>
    Mark = 6,
}
