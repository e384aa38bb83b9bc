using Tsdb.Codecs;
using Tsdb.Codecs.Columns;
using Tsdb.Codecs.Entropy;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>
/// State shared by a block's sealed chunks: codebooks, cached values, and timestamp columns, whose checksums are verified on first read. Safe for concurrent
/// use.
/// </summary>
internal sealed unsafe class SealedColumns : ISharedColumns
{
    private readonly BlockFile? _chunks; // null in a tiered block, whose readers supply the bytes
    private readonly TimestampColumns _columns;
    private readonly CodebookSet _codebooks;
    private readonly CheckedParts _checked; // the columns whose checksum matched
    private readonly DecodedValues _decoded;

    /// <summary>Reads the codebooks.</summary>
    /// <exception cref="CorruptionException">The codebooks are corrupt.</exception>
    public SealedColumns(Section codebooks, TimestampColumns columns, BlockFile? chunks, DecodedValues decoded)
    {
        _decoded = decoded;
        _chunks = chunks;
        _columns = columns;
        _codebooks = CodebookSet.TryRead(codebooks.Bytes, out CodebookSet? read) ? read : throw codebooks.Corruption(0, "the codebooks are invalid");
        _checked = new CheckedParts(columns.Count);
    }

    /// <summary>Memory usage, excluding mapped files.</summary>
    public long MemoryBytes => _codebooks.MemoryBytes + _checked.MemoryBytes + _decoded.MemoryBytes;

    /// <summary>Releases decoding tables and cached values that were not used since the last call.</summary>
    public void ReleaseIdleDecoders()
    {
        _codebooks.ReleaseIdleTables();
        _decoded.ReleaseIdle();
    }

    /// <summary>Releases the cached values when the block is closed.</summary>
    public void ReleaseDecoded() => _decoded.Release();

    /// <summary>Makes the next read of each timestamp column verify its checksum again.</summary>
    public void ResetChecks() => _checked.Reset();

    /// <inheritdoc/>
    public void DecodeTimestamps(int column, Span<long> timestampsNs)
    {
        ThrowIfCorrupt(column);
        (long offsetBytes, int lengthBytes) = _columns.FrameOf(column);
        DecodeTimestamps(column, new ReadOnlySpan<byte>(_chunks!.PointerTo(offsetBytes, lengthBytes), lengthBytes), _chunks.Path, timestampsNs);
        ThrowIfCorrupt(column); // a page may have been lost meanwhile
    }

    /// <summary>Decodes a timestamp column from its verified bytes, which are from the file <paramref name="path"/>.</summary>
    /// <exception cref="CorruptionException">They are invalid.</exception>
    public void DecodeTimestamps(int column, ReadOnlySpan<byte> bytes, string path, Span<long> timestampsNs)
    {
        if (!TimestampColumnDecoder.TryDecode(bytes, _codebooks, timestampsNs))
        {
            throw new CorruptionException(path, FrameOf(column).OffsetBytes, $"a timestamp column does not decode to {timestampsNs.Length} timestamps");
        }
    }

    /// <inheritdoc cref="TimestampColumns.FrameOf"/>
    public (long OffsetBytes, int LengthBytes) FrameOf(int column) => _columns.FrameOf(column);

    /// <inheritdoc/>
    public CachedValues FindValues(in ChunkSlice chunk) => new(_decoded.Find(chunk.Ordinal), 0);

    /// <inheritdoc/>
    public bool TryDecodeValues(in ChunkSlice chunk, int from, int to, Span<double> values)
    {
        if (_decoded.Find(chunk.Ordinal) is { } kept)
        {
            kept.CopyTo(from, values[from..to]);
            return true;
        }

        // Constants and steady counters decode as fast as they are copied, and would fill the cache.
        bool isKept = !chunk.IsScanned && chunk.Codec != ChunkCodec.Arithmetic && _decoded.CountDecoded(chunk.Ordinal, to - from, chunk.Count);
        if (!ValueColumnDecoder.TryDecode(chunk.Codec, chunk.Bytes, _codebooks, isKept ? 0 : from, isKept ? chunk.Count : to, values))
        {
            return false;
        }

        if (isKept)
        {
            chunk.Confirm();
            _decoded.Keep(chunk.Ordinal, values[..chunk.Count]);
        }

        return true;
    }

    private void ThrowIfCorrupt(int column)
    {
        if (Check(column) is { } corruption)
        {
            throw corruption;
        }
    }

    /// <summary>Verifies the checksum of a timestamp column unless already verified; returns the error, or null.</summary>
    public CorruptionException? Check(int column)
    {
        long lostPages = LostPages.Count;
        if (_checked.Contains(column, lostPages))
        {
            return null;
        }

        (long offsetBytes, int lengthBytes) = _columns.FrameOf(column);
        int frameBytes = lengthBytes + sizeof(uint);
        if (!ChunkFrame.IsIntact(new ReadOnlySpan<byte>(_chunks!.PointerTo(offsetBytes, frameBytes), frameBytes)))
        {
            return new CorruptionException(_chunks.Path, offsetBytes, "the checksum of a timestamp column does not match");
        }

        _checked.Add(column, lostPages);
        return null;
    }
}
