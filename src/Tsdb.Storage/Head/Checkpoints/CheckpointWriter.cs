using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Codecs.Compression;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Records;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>Writes one checkpoint: all series, then all chunks, then all opaque values. Not thread-safe.</summary>
internal sealed class CheckpointWriter : IDisposable
{
    private const int MaxChunksPerGroup = 1024; // at most 1 KiB each, so a section stays well below its limit for any series

    private readonly IWritableFile _file;
    private readonly PayloadBuilder _chunks = new();
    private readonly HistogramColumns _opaque = new();
    private byte[] _section = new byte[CheckpointFormat.TargetPayloadBytes + (CheckpointFormat.TargetPayloadBytes / 8)];
    private uint _previousSlot;
    private long _seriesCount;
    private long _chunkCount;
    private long _sampleCount;
    private long _opaqueCount;

    /// <summary>Starts a checkpoint in a new file and takes ownership of the file.</summary>
    public CheckpointWriter(IWritableFile file, in CheckpointHeader header)
    {
        _file = file;
        Span<byte> bytes = stackalloc byte[CheckpointFormat.HeaderBytes];
        header.Write(bytes);
        try
        {
            file.Write(0, bytes);
        }
        catch
        {
            file.Dispose(); // as on a full disk, when the caller gets no writer to dispose
            throw;
        }

        LengthBytes = CheckpointFormat.HeaderBytes;
    }

    /// <summary>Bytes written.</summary>
    public long LengthBytes { get; private set; }

    /// <summary>Writes the series. Call once, before adding samples.</summary>
    /// <param name="table">Their table, which may grow concurrently.</param>
    /// <param name="slots">Their slots, ascending.</param>
    public void WriteSeries(SeriesTable table, ReadOnlySpan<uint> slots)
    {
        new CheckpointSeriesWriter(table, WriteSection).Write(slots);
        _seriesCount = slots.Length;
    }

    /// <summary>Adds all chunks of a series added earlier. Slots must ascend.</summary>
    /// <param name="slot">The series.</param>
    /// <param name="chunks">In order of rank, and each rank's oldest first.</param>
    public void AddChunks(uint slot, List<ChunkSlice> chunks)
    {
        for (int first = 0; first < chunks.Count; first += MaxChunksPerGroup)
        {
            AddGroup(slot, CollectionsMarshal.AsSpan(chunks), first, Math.Min(chunks.Count - first, MaxChunksPerGroup));
            if (_chunks.LengthBytes >= CheckpointFormat.TargetPayloadBytes)
            {
                WriteChunks();
            }
        }
    }

    /// <summary>Adds an opaque value of a series added earlier. Call after all chunks, in order of slot and then time.</summary>
    public void AddOpaque(uint slot, long timestampNs, ReadOnlySpan<byte> encoded)
    {
        _opaque.Add(new SeriesRef(slot), timestampNs, encoded);
        _opaqueCount++;
        if (_opaque.Bytes.Length >= CheckpointFormat.TargetPayloadBytes)
        {
            WriteOpaque();
        }
    }

    /// <summary>Writes the remaining sections and fsyncs the file.</summary>
    public void Complete()
    {
        WriteOpaque();
        _chunks.WriteVarint((ulong)_seriesCount);
        _chunks.WriteVarint((ulong)_chunkCount);
        _chunks.WriteVarint((ulong)_sampleCount);
        _chunks.WriteVarint((ulong)_opaqueCount);
        WriteSection(CheckpointSectionType.End, _chunks.Payload, isCompressible: false);
        _file.Sync();
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    private void AddGroup(uint slot, ReadOnlySpan<ChunkSlice> chunks, int first, int count)
    {
        _chunks.WriteVarint(slot - _previousSlot);
        _chunks.WriteVarint((ulong)count);
        _previousSlot = slot;
        for (int i = first; i < first + count; i++)
        {
            bool isLast = i + 1 == chunks.Length || chunks[i + 1].Rank != chunks[i].Rank;
            CheckpointChunk.Write(_chunks, chunks[i], isLast);
            _sampleCount += chunks[i].Count;
        }

        _chunkCount += count;
    }

    private void WriteChunks()
    {
        if (_chunks.LengthBytes > 0)
        {
            // Chunks are compressed already.
            WriteSection(CheckpointSectionType.Chunks, _chunks.Payload, isCompressible: false);
            _chunks.Clear();
            _previousSlot = 0;
        }
    }

    private void WriteOpaque()
    {
        WriteChunks();
        for (int first = 0; first < _opaque.Count;)
        {
            int count = WalOpaquePayload.Plan(_opaque, first, out int maxBytes);
            WriteSection(CheckpointSectionType.Opaque, new OpaquePayload(_opaque, first, count), maxBytes);
            first += count;
        }

        _opaque.Clear();
    }

    private void WriteSection<TPayload>(CheckpointSectionType type, in TPayload encode, int maxBytes)
        where TPayload : struct, IWalPayload
    {
        byte[] payload = ArrayPool<byte>.Shared.Rent(maxBytes);
        try
        {
            WriteSection(type, payload.AsSpan(0, encode.Write(payload)), isCompressible: true);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(payload);
        }
    }

    private void WriteSection(CheckpointSectionType type, ReadOnlySpan<byte> payload, bool isCompressible)
    {
        if (_section.Length < CheckpointFormat.SectionHeaderBytes + payload.Length)
        {
            _section = new byte[CheckpointFormat.SectionHeaderBytes + payload.Length];
        }

        Span<byte> stored = _section.AsSpan(CheckpointFormat.SectionHeaderBytes, payload.Length);
        int storedBytes = isCompressible ? Lz4Block.Compress(payload, stored) : 0;
        if (storedBytes == 0)
        {
            payload.CopyTo(stored);
        }

        var section = new CheckpointSection(storedBytes == 0 ? payload.Length : storedBytes, type, storedBytes > 0, payload.Length);
        section.Seal(_section, LengthBytes);
        _file.Write(LengthBytes, _section.AsSpan(0, section.TotalBytes));
        LengthBytes += section.TotalBytes;
    }
}
