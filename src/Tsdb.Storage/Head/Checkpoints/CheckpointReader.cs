using Tsdb.Codecs.Bits;
using Tsdb.Codecs.Compression;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>Reads a checkpoint sequentially into a visitor. Single use; not thread-safe.</summary>
internal sealed class CheckpointReader
{
    private readonly IReadableFile _file;
    private readonly ICheckpointVisitor _visitor;
    private readonly CheckpointSeriesReader _series;
    private readonly HistogramColumns _opaque = new();
    private uint _version;
    private byte[] _section = [];
    private byte[] _raw = [];
    private long _offsetBytes;
    private long _chunkCount;
    private long _sampleCount;
    private long _opaqueCount;

    private CheckpointReader(IReadableFile file, ICheckpointVisitor visitor)
    {
        _file = file;
        _visitor = visitor;
        _series = new CheckpointSeriesReader(visitor);
    }

    private bool HasPairs => _version >= CheckpointFormat.PairsVersion;

    /// <summary>Reads a checkpoint.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The shard's directory.</param>
    /// <param name="shard">The shard's index.</param>
    /// <param name="firstSegment">The first WAL segment needed.</param>
    /// <param name="tailSegment">The segment in the checkpoint's name.</param>
    /// <param name="visitor">Receives the contents; may have received part of them when corruption is detected.</param>
    /// <param name="cancellationToken">Checked between sections.</param>
    /// <exception cref="CorruptionException">The checkpoint is corrupt or belongs to another WAL.</exception>
    public static void Read(
        IFileSystem files,
        string directory,
        int shard,
        long firstSegment,
        long tailSegment,
        ICheckpointVisitor visitor,
        CancellationToken cancellationToken)
    {
        using IReadableFile file = files.OpenDamaged(CheckpointName.PathOf(directory, tailSegment));
        Read(file, shard, firstSegment, tailSegment, visitor, cancellationToken);
    }

    /// <summary>Reads an open checkpoint; see the other overload.</summary>
    public static void Read(
        IReadableFile file, int shard, long firstSegment, long tailSegment, ICheckpointVisitor visitor, CancellationToken cancellationToken)
    {
        var reader = new CheckpointReader(file, visitor);
        reader.ReadHeader((uint)shard, firstSegment, tailSegment);
        while (reader.ReadSection())
        {
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private void ReadHeader(uint shard, long firstSegment, long tailSegment)
    {
        Span<byte> bytes = stackalloc byte[CheckpointFormat.HeaderBytes];
        int read = _file.ReadAround(0, bytes);
        if (!CheckpointHeader.TryRead(bytes[..read], out CheckpointHeader header, out _version))
        {
            throw Corruption("the header is invalid");
        }

        if (_version > CheckpointFormat.Version)
        {
            throw Corruption($"it has format version {_version}; this release reads up to version {CheckpointFormat.Version}");
        }

        if (header.Shard != shard || header.FirstSegment != firstSegment || header.TailSegment != tailSegment)
        {
            throw Corruption($"it belongs to shard {header.Shard}, segments {header.FirstSegment} to {header.TailSegment} (exclusive)");
        }

        _visitor.OnHeader(header);
        _offsetBytes = CheckpointFormat.HeaderBytes;
    }

    // False after the last section.
    private bool ReadSection()
    {
        Span<byte> header = stackalloc byte[CheckpointFormat.SectionHeaderBytes];
        int read = _file.ReadAround(_offsetBytes, header);
        if (!CheckpointSection.TryRead(header[..read], out CheckpointSection section) || section.TotalBytes > _file.LengthBytes - _offsetBytes)
        {
            throw Corruption("a section is missing or truncated");
        }

        ReadOnlySpan<byte> payload = ReadPayload(section);
        bool isBeforeSamples = _chunkCount + _opaqueCount == 0;
        bool isValid = section.Type switch
        {
            CheckpointSectionType.Series => !HasPairs && isBeforeSamples && _series.TryReadSeries(payload),
            CheckpointSectionType.Pairs => HasPairs && isBeforeSamples && _series.TryReadPairs(payload),
            CheckpointSectionType.LabelSets => HasPairs && isBeforeSamples && _series.TryReadLabelSets(payload),
            CheckpointSectionType.Hashes => HasPairs && isBeforeSamples && _series.TryReadHashes(payload),
            CheckpointSectionType.Chunks => TryReadChunks(payload),
            CheckpointSectionType.Opaque => _version >= CheckpointFormat.OpaqueVersion && TryReadOpaque(payload),
            CheckpointSectionType.End => IsEnd(payload),
            _ => false,
        };
        if (!isValid)
        {
            throw Corruption($"a section of type {(byte)section.Type} has invalid content");
        }

        _offsetBytes += section.TotalBytes;
        return section.Type != CheckpointSectionType.End;
    }

    private ReadOnlySpan<byte> ReadPayload(CheckpointSection section)
    {
        if (_section.Length < section.TotalBytes)
        {
            _section = new byte[section.TotalBytes + (section.TotalBytes / 8)]; // sections differ slightly in size
        }

        Span<byte> bytes = _section.AsSpan(0, section.TotalBytes);
        if (_file.ReadAround(_offsetBytes, bytes) < bytes.Length || !CheckpointSection.IsIntact(bytes, _offsetBytes))
        {
            throw Corruption("a section's checksum does not match");
        }

        Span<byte> stored = bytes[CheckpointFormat.SectionHeaderBytes..];
        if (!section.IsCompressed)
        {
            return stored;
        }

        if (_raw.Length < section.RawLengthBytes)
        {
            _raw = new byte[section.RawLengthBytes];
        }

        Span<byte> raw = _raw.AsSpan(0, section.RawLengthBytes);
        return Lz4Block.TryDecompress(stored, raw) ? raw : throw Corruption("a section cannot be decompressed");
    }

    private unsafe bool TryReadChunks(ReadOnlySpan<byte> payload)
    {
        fixed (byte* pinned = payload)
        {
            uint slot = 0;
            for (int position = 0; position < payload.Length && _opaqueCount == 0;)
            {
                if (!Varint.TryReadUInt32(payload, ref position, out uint jump) || !Varint.TryReadCount(payload, ref position, payload.Length, out int count))
                {
                    return false;
                }

                slot += jump;
                if (!_series.Slots.Contains(slot) || !TryReadChunksOf(slot, count, payload, pinned, ref position))
                {
                    return false;
                }
            }
        }

        return true;
    }

    private unsafe bool TryReadChunksOf(uint slot, int count, ReadOnlySpan<byte> payload, byte* pinned, ref int position)
    {
        long rank = -1;
        long lastTimeNs = long.MinValue;
        for (int i = 0; i < count; i++)
        {
            if (!CheckpointChunk.TryRead(payload, pinned, ref position, out ChunkSlice chunk, out bool isLast)
                || chunk.Rank < rank
                || (chunk.Rank == rank && chunk.MinTimeNs <= lastTimeNs)
                || !_visitor.OnChunk(slot, chunk, isLast))
            {
                return false;
            }

            rank = chunk.Rank;
            lastTimeNs = chunk.MaxTimeNs;
            _sampleCount += chunk.Count;
        }

        _chunkCount += count;
        return true;
    }

    private bool TryReadOpaque(ReadOnlySpan<byte> payload)
    {
        _opaque.Clear();
        if (!WalOpaquePayload.TryRead(payload, _opaque) || !_series.Slots.ContainsAll(_opaque.Series) || !_visitor.OnOpaque(_opaque))
        {
            return false;
        }

        _opaqueCount += _opaque.Count;
        return true;
    }

    private bool IsEnd(ReadOnlySpan<byte> payload)
    {
        int position = 0;
        ulong opaqueCount = 0;
        return Varint.TryRead(payload, ref position, out ulong seriesCount)
            && Varint.TryRead(payload, ref position, out ulong chunkCount)
            && Varint.TryRead(payload, ref position, out ulong sampleCount)
            && (_version < CheckpointFormat.OpaqueVersion || Varint.TryRead(payload, ref position, out opaqueCount))
            && seriesCount == (ulong)_series.Slots.Count
            && (!HasPairs || _series.HasAllHashes)
            && chunkCount == (ulong)_chunkCount
            && sampleCount == (ulong)_sampleCount
            && opaqueCount == (ulong)_opaqueCount;
    }

    private CorruptionException Corruption(string detail) => new(_file.Path, _offsetBytes, detail);
}
