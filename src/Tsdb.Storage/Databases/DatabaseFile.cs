using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Databases;

/// <summary>Encodes the on-disk list of InfluxDB databases: a header, then one record per UTF-8 name.</summary>
/// <remarks>The labeling mode is encoded in the file name, so corruption inside the file cannot change it. Specification: docs/formats.md#databases.</remarks>
internal static class DatabaseFile
{
    /// <summary>The file name in a data directory whose samples carry their database in the db label.</summary>
    public const string Name = "DATABASES";

    /// <summary>The file name in any other data directory.</summary>
    public const string UnlabeledName = "DATABASES-UNLABELLED";

    private const ulong Magic = 0x45534142_42445354; // "TSDBBASE"
    private const uint Version = 1;

    /// <summary>Returns true if the samples of a data directory carry the db label. The inventory remembers that if the file is lost.</summary>
    public static bool AreLabelsIn(IFileSystem files, string directory) =>
        files.FileExists(Path.Combine(directory, Name)) || InventoryFiles.TryRead(files, directory)?.Files.Contains(Name) == true;

    public static byte[] Encode(IEnumerable<string> names)
    {
        using var file = new MemoryStream();
        file.Write(RecordFormat.EncodeHeader(Magic, Version));
        foreach (string name in names)
        {
            file.Write(EncodeRecord(name, file.Length));
        }

        return file.ToArray();
    }

    /// <summary>Encodes the record of a name for the given file offset.</summary>
    public static byte[] EncodeRecord(string name, long offsetBytes) => RecordFormat.EncodeRecord(System.Text.Encoding.UTF8.GetBytes(name), offsetBytes);

    /// <summary>Decodes the names in a file, skipping corrupt records.</summary>
    /// <param name="bytes">The whole file.</param>
    /// <param name="path">The file, for messages.</param>
    /// <param name="names">Receives the names.</param>
    /// <returns>The number of unreadable bytes; 0 if the file is intact.</returns>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public static int Decode(ReadOnlySpan<byte> bytes, string path, ICollection<string> names) => RecordFormat.ReadEach(bytes, Magic, Version, path, payload =>
    {
        names.Add(System.Text.Encoding.UTF8.GetString(payload));
        return true;
    });

    /// <summary>Verifies a file that may still be growing: an incomplete last record is not corruption.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public static void Check(ReadOnlySpan<byte> bytes, string path) => RecordFormat.Check(bytes, Magic, Version, path);
}
