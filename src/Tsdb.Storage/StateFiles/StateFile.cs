using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.State;

namespace Tsdb.Storage.StateFiles;

/// <summary>One row of the <see cref="StateFileTable"/>. Immutable.</summary>
/// <param name="Name">The path in the data directory, with forward slashes. A <c>*</c> matches any text.</param>
/// <param name="OnLoss">What a server does if the file is missing or corrupt.</param>
/// <param name="Check">Given the bytes and the path, throws <see cref="CorruptionException"/> if they are corrupt; null if they have no checksum.</param>
internal sealed record StateFile(string Name, LossPolicy OnLoss, Action<byte[], string>? Check = null)
{
    /// <summary>The prefix of the files of a cluster node. They have their own inventory, which is deleted with them when the node is retired.</summary>
    public const string ClusterPrefix = "cluster/";

    /// <summary>True for a record log, which grows while the directory is open. Any other file is replaced as a whole.</summary>
    public bool IsLog { get; init; }

    /// <summary>The format, for a checkpoint of the state log. A node that has lost it must be repaired from another.</summary>
    public StateFormat? Checkpoint { get; init; }

    /// <summary>For a file whose records are independent: its content without any records, to which a repair adds the intact ones.</summary>
    public Func<byte[]>? Empty { get; init; }

    /// <summary>True if only a check file can reveal that the content has changed.</summary>
    public bool NeedsContentCheck { get; init; }

    /// <summary>True if snapshots and backups include the file.</summary>
    public bool IsCopied { get; init; }

    /// <summary>Given the bytes and the path, returns what a backup stores in their place; null to store them as they are.</summary>
    public Func<byte[], string, byte[]>? ForBackup { get; init; }

    /// <summary>Like <see cref="ForBackup"/>, for a snapshot. A corrupt file is copied as it is.</summary>
    public Func<byte[], string, byte[]>? ForSnapshot { get; init; }

    /// <summary>True if a full resync neither sends nor replaces the file.</summary>
    public bool IsNodeLocal { get; init; }

    /// <summary>What a loss means, and what the operator can do about it.</summary>
    public string Advice { get; init; } = "";

    public bool IsPattern => Name.Contains('*', StringComparison.Ordinal);

    public bool IsInCluster => Name.StartsWith(ClusterPrefix, StringComparison.Ordinal);

    /// <summary>The name in its inventory.</summary>
    public string ListedName => IsInCluster ? Name[ClusterPrefix.Length..] : Name;

    public string PathIn(string dataDirectory) => Path.Combine(dataDirectory, Name.Replace('/', Path.DirectorySeparatorChar));

    public bool ExistsIn(IFileSystem files, string dataDirectory) => files.FileExists(PathIn(dataDirectory)) || files.DirectoryExists(PathIn(dataDirectory));

    /// <summary>Reads the file, which may be in use, and the check that belongs to these bytes. Either is null if there is none.</summary>
    public (byte[]? Bytes, FileCheck? Check) Read(IFileSystem files, string dataDirectory)
    {
        string path = PathIn(dataDirectory);
        FileCheck? check = CheckFile.TryRead(files, path);
        byte[]? bytes = files.DirectoryExists(path) ? [.. ReadTree(files, path)] : files.TryReadWhole(path);
        return (bytes, check == CheckFile.TryRead(files, path) ? check : null);
    }

    /// <summary>Atomically replaces the file, and keeps its check and the inventory right.</summary>
    public void Replace(IFileSystem files, string dataDirectory, ReadOnlySpan<byte> content)
    {
        string path = PathIn(dataDirectory);
        CheckFile.Delete(files, path);
        files.Replace(path, content);
        if (NeedsContentCheck)
        {
            CheckFile.Write(files, path, FileCheck.OfContent(content));
        }

        if (OnLoss != LossPolicy.Ignore)
        {
            InventoryFiles.Add(files, path);
        }
    }

    // The content of a directory is the name and checksum of each file in it.
    private static IEnumerable<byte> ReadTree(IFileSystem files, string directory) => files.List(directory).SelectMany(name =>
        Path.Combine(directory, name) is var path && files.DirectoryExists(path)
            ? ReadTree(files, path)
            : System.Text.Encoding.UTF8.GetBytes($"{name} {Castagnoli.Compute(files.TryReadWhole(path)):x8}\n"));
}
