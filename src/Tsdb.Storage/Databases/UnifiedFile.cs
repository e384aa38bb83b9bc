using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Databases;

/// <summary>The file whose presence says that the default database has no label, also for a write that names it.</summary>
/// <remarks>
/// Only a new directory gets it: in any other, a write with <c>db=tsdb</c> must continue its series. Specification: docs/formats/state-records.md#unified.
/// </remarks>
internal static class UnifiedFile
{
    public const string Name = "UNIFIED";

    private const ulong Magic = 0x46494E55_42445354; // "TSDBUNIF"
    private const uint Version = 1;

    public static byte[] Content => RecordFormat.EncodeHeader(Magic, Version);

    /// <summary>Returns true if a data directory was created with the file. The inventory remembers that if the file is lost.</summary>
    public static bool IsIn(IFileSystem files, string directory) =>
        files.FileExists(Path.Combine(directory, Name)) || InventoryFiles.TryRead(files, directory)?.Files.Contains(Name) == true;

    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">The file has a newer version.</exception>
    public static void Check(byte[] bytes, string path)
    {
        if (!RecordFormat.HasHeader(bytes, Magic, Version, path) || bytes.Length != RecordFormat.HeaderBytes)
        {
            throw new CorruptionException(path, 0, "the file is not a valid header");
        }
    }
}
