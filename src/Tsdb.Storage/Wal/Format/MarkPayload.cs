namespace Tsdb.Storage.Wal.Format;

/// <summary>The payload of a MARK record. Its first byte is the kind of marker.</summary>
/// <param name="bytes">The payload.</param>
internal readonly struct MarkPayload(ReadOnlyMemory<byte> bytes) : IWalPayload
{
    /// <summary>The kind that marks where the WAL was reopened after a crash.</summary>
    public const byte Start = 1;

    /// <summary>The kind that holds a replica's position in its primary's WAL.</summary>
    public const byte Position = 2;

    /// <summary>The kind that holds a batch of state records.</summary>
    public const byte State = 3;

    /// <summary>The kind that holds an <see cref="IntentPayload"/>.</summary>
    public const byte Intent = 4;

    /// <summary>The kind that holds a <see cref="GroupPayload"/>.</summary>
    public const byte Group = 5;

    /// <summary>Marks a deletion, or nothing if the record has no sequence number.</summary>
    public static MarkPayload Plain { get; } = new(new byte[1]);

    /// <summary>Marks where the WAL was reopened after a crash.</summary>
    public static MarkPayload Reopened { get; } = new(new[] { Start });

    /// <summary>The length in bytes.</summary>
    public int Length => bytes.Length;

    /// <inheritdoc/>
    public int Write(Span<byte> destination)
    {
        bytes.Span.CopyTo(destination);
        return bytes.Length;
    }
}
