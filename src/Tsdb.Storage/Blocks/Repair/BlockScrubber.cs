using System.Buffers;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Reading;

namespace Tsdb.Storage.Blocks.Repair;

/// <summary>
/// Verifies every chunk checksum and the Merkle roots of a block in one sequential read. <see cref="BlockVerifier"/> checks that the chunks decode. Not
/// thread-safe.
/// </summary>
/// <param name="block">The block; the caller holds it.</param>
/// <param name="onCorruption">Called for each corrupt part.</param>
/// <param name="onRead">Called with the number of bytes after each read; may be null.</param>
internal sealed class BlockScrubber(Block block, Action<CorruptionException> onCorruption, Action<long>? onRead = null)
{
    private readonly ArrayBufferWriter<byte> _labels = new(512);

    /// <summary>Checks the block's local files, continuing after corruption.</summary>
    public void Run()
    {
        if (!block.IsTiered)
        {
            CheckChunks();
        }

        using FileScan index = block.IndexFile.StartScan(onCorruption);
        Compare(index, block.IndexFile.Path, block.Meta.Index);
    }

    private void CheckChunks()
    {
        using FileScan chunks = block.ChunksFile.StartScan(onCorruption);
        for (uint row = 0; row < block.SeriesLimit; row++)
        {
            long before = chunks.PositionBytes;
            try
            {
                CheckChunks(row, chunks);
            }
            catch (CorruptionException corruption)
            {
                onCorruption(corruption); // the index is corrupt
            }

            onRead?.Invoke(chunks.PositionBytes - before);
        }

        try
        {
            CheckPacks(chunks);
        }
        catch (CorruptionException corruption)
        {
            onCorruption(corruption); // the index is corrupt
        }

        Compare(chunks, block.ChunksFile.Path, block.Meta.Chunks);
    }

    private void CheckChunks(uint row, FileScan chunks)
    {
        ChunkEntryReader entries = block.ChunkEntriesOf(row);
        while (entries.TryRead(out ChunkEntry entry))
        {
            chunks.ReadTo(entry.OffsetBytes + entry.FrameBytes);
            if (block.Check(entry) is { } corruption)
            {
                onCorruption(new CorruptionException(
                    corruption.Path, corruption.OffsetBytes, $"{corruption.Detail}: {entry.Column.Count} samples of {LabelsOf(row)} from {entry.Range}"));
            }
        }
    }

    private void CheckPacks(FileScan chunks)
    {
        foreach ((PackedField packed, ChunkEntry frame) in block.Packs?.Frames() ?? [])
        {
            long before = chunks.PositionBytes;
            chunks.ReadTo(frame.OffsetBytes + frame.FrameBytes);
            if (block.Check(frame) is { } corruption)
            {
                string lost = $"{frame.Column.Count} samples of {packed.Column.Field.MetricName} from {frame.Range}";
                onCorruption(new CorruptionException(corruption.Path, corruption.OffsetBytes, $"{corruption.Detail}: {lost}"));
            }

            onRead?.Invoke(chunks.PositionBytes - before);
        }
    }

    private LabelSet LabelsOf(uint row)
    {
        _labels.ResetWrittenCount();
        block.CopyLabels(row, _labels);
        return LabelSet.FromTrusted(_labels.WrittenSpan);
    }

    private void Compare(FileScan file, string path, FileDigest written)
    {
        long before = file.PositionBytes;
        FileDigest found = file.Finish();
        onRead?.Invoke(file.PositionBytes - before);
        if (found != written)
        {
            onCorruption(new CorruptionException(path, 0, $"its Merkle root is {found.MerkleRoot}; {BlockNames.Meta} records {written.MerkleRoot}"));
        }
    }
}
