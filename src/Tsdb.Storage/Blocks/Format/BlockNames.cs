using Tsdb.Model.Files;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>The names of a block's files and directory. Part of the file formats.</summary>
internal static class BlockNames
{
    /// <summary>The chunks' bytes.</summary>
    public const string Chunks = "chunks.dat";

    /// <summary>Symbols, series, postings and chunk locations.</summary>
    public const string Index = "index.dat";

    /// <summary>The block's metadata; written last.</summary>
    public const string Meta = "meta.json";

    /// <summary>Parity for restoring lost pages of the other files. Absent in blocks of earlier versions.</summary>
    public const string Parity = "parity.dat";

    /// <summary>An empty marker: a MANIFEST edit is about to add or remove the block, or has removed it.</summary>
    public const string Pending = "PENDING";

    /// <summary>The prefix of directories that are being written or deleted. Startup removes them.</summary>
    public const string TemporaryPrefix = "tmp-";

    /// <summary>Returns true for the name of a block directory, complete or not.</summary>
    public static bool IsBlock(string name) =>
        BlockId.TryParse(name.AsSpan(name.StartsWith(TemporaryPrefix, StringComparison.Ordinal) ? TemporaryPrefix.Length : 0), out _);

    /// <summary>Likewise for an entry of a directory. A block of Prometheus has such a name too, but keeps its chunks in a subdirectory.</summary>
    public static bool IsBlockIn(IFileSystem files, string directory, string name) =>
        IsBlock(name) && !files.DirectoryExists(Path.Combine(directory, name, "chunks"));
}
