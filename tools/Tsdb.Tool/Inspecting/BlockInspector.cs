using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Tool.Inspecting;

/// <summary>Shows blocks: their metadata, files, sections, checksums, series and chunks (docs/formats/blocks.md#block).</summary>
/// <param name="files">The disk; only read.</param>
/// <param name="report">The output.</param>
/// <param name="showsSeries">Whether to show each series too.</param>
internal sealed class BlockInspector(IFileSystem files, InspectionReport report, bool showsSeries)
{
    private readonly BlockFileView _fileView = new(files, report);

    /// <summary>Shows and verifies a block, omitting what corruption makes unreadable.</summary>
    /// <exception cref="DataFolderException">The directory does not exist.</exception>
    public void Inspect(string directory)
    {
        if (!files.DirectoryExists(directory))
        {
            throw new DataFolderException(directory, $"{directory} is not a directory; a block is a directory with {BlockNames.Meta} and two data files.");
        }

        report.Heading(directory);
        BlockMeta? meta = null;
        report.TryCheck(() => meta = BlockMetaFile.Read(files, Path.Combine(directory, BlockNames.Meta)));
        if (meta is null)
        {
            return; // the id and lengths to check the files against are not known
        }

        ShowMeta(meta);
        bool isIndexIntact = _fileView.Show(Path.Combine(directory, BlockNames.Index), BlockFileFormat.IndexMagic, meta.FilesId, meta.Index);
        if (meta.Tier is { } tiered)
        {
            report.Note($"The chunks are in the storage tier, under {ObjectNames.DirectoryOf(tiered.Id)}. tsdb verify --tier verifies them.");
            return;
        }

        bool isChunksFrameIntact = _fileView.Show(Path.Combine(directory, BlockNames.Chunks), BlockFileFormat.ChunksMagic, meta.FilesId, meta.Chunks);
        if (isIndexIntact && isChunksFrameIntact)
        {
            report.TryCheck(() => ShowSeries(directory));
        }
        else
        {
            report.Note("The series of this block cannot be read.");
        }
    }

    private void ShowMeta(BlockMeta meta)
    {
        using PagedTable table = report.CreateTable(BlockNames.Meta, "");
        table.Add("id", meta.Id.ToString());
        table.Add("format version", FieldText.Number(meta.FormatVersion));
        table.Add("tenant", FieldText.Number(meta.Tenant.Value));
        table.Add("level", FieldText.Number(meta.Level));
        table.Add("first sample", FieldText.Time(meta.Range.MinTimeNs));
        table.Add("last sample", FieldText.Time(meta.Range.MaxTimeNs));
        table.Add("sequences", $"{meta.MinSequence.Value} to {meta.MaxSequence.Value}");
        table.Add("series", FieldText.Number(meta.SeriesCount));
        table.Add("chunks", FieldText.Number(meta.ChunkCount));
        table.Add("samples", FieldText.Number(meta.SampleCount));
    }

    private void ShowSeries(string directory)
    {
        var block = Block.Open(files, directory);
        try
        {
            using var chunks = MappedFrame.Open(files, Path.Combine(directory, BlockNames.Chunks));
            new BlockSeriesView(block, chunks.Frame, report).Show(showsSeries);
        }
        finally
        {
            block.Release();
        }
    }
}
