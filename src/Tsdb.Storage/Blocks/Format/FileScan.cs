using Tsdb.Model.Files;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>Reads and hashes a file sequentially, in large pieces. Not thread-safe.</summary>
/// <param name="file">The file; the caller retains ownership.</param>
/// <param name="onUnreadable">Called with the start and end offset of each unreadable range.</param>
internal sealed class FileScan(IReadableFile file, Action<long, long>? onUnreadable = null) : IDisposable
{
    private const int PieceBytes = 1 << 20;

    private readonly MerkleTree _merkle = new();
    private readonly byte[] _piece = new byte[PieceBytes];

    /// <summary>Bytes read so far.</summary>
    public long PositionBytes { get; private set; }

    /// <summary>Reads up to at least an offset, which also loads that range into the page cache for access through the mapping.</summary>
    public void ReadTo(long offsetBytes)
    {
        while (PositionBytes < offsetBytes && file.ReadAround(PositionBytes, _piece, onUnreadable) is > 0 and var read)
        {
            _merkle.Append(_piece.AsSpan(0, read));
            PositionBytes += read;
        }
    }

    /// <summary>Reads the rest and returns the file's digest. Must be the last call.</summary>
    public FileDigest Finish()
    {
        ReadTo(file.LengthBytes);
        return new FileDigest(PositionBytes, _merkle.Finish());
    }

    /// <inheritdoc/>
    public void Dispose() => _merkle.Dispose();
}
