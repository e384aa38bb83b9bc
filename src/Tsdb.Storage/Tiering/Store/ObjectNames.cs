using System.Text.RegularExpressions;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>The names of the objects in a storage tier. Part of the file formats (docs/formats/tier.md#storage-tier).</summary>
internal static partial class ObjectNames
{
    /// <summary>Has a directory for each uploaded block.</summary>
    public const string Blocks = "blocks";

    /// <summary>Has the revisions of each data directory's holder, which lists the blocks that it needs.</summary>
    public const string Holders = "holders";

    /// <summary>Ends the name of what an interrupted write leaves in a directory.</summary>
    public const string Interrupted = ".tmp";

    /// <summary>The size of each part of a data file but the last.</summary>
    public const int PartBytes = 16 << 20;

    public static string DirectoryOf(BlockId block) => $"{Blocks}/{block}";

    public static string FileOf(BlockId block, string name) => $"{DirectoryOf(block)}/{name}";

    public static string HolderOf(BlockId holder, long revision) => revision == 0 ? $"{Holders}/{holder}" : $"{Holders}/{holder}.{revision}";

    /// <summary>Returns the name of the mark that release 0.3.0 gives a block that no holder lists. It releases nothing.</summary>
    public static string MarkOf(BlockId block) => $"trash/{block}";

    /// <summary>Returns true for a name that an upload creates in a block's directory, including that of an interrupted write.</summary>
    public static bool IsUploaded(string name) => UploadedName().IsMatch(name);

    [GeneratedRegex(@"^((chunks|index)\.[0-9]+|parity\.dat|meta\.json)(\.tmp)?$")]
    private static partial Regex UploadedName();
}
