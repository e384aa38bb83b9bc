using Tsdb.Model.Files;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Databases;

/// <summary>Encodes the on-disk list of InfluxDB databases: a header, then one record per UTF-8 name.</summary>
/// <remarks>
/// The labeling mode is encoded in the file name, so corruption inside the file cannot change it. Specification: docs/formats/state-records.md#databases.
/// </remarks>
internal static class DatabaseFile
{
    /// <summary>The file name in a data directory whose samples carry their database in the db label.</summary>
    public const string Name = "DATABASES";

    /// <summary>The file name in any other data directory.</summary>
    public const string UnlabeledName = "DATABASES-UNLABELLED";

    /// <summary>Returns true if the samples of a data directory carry the db label. The inventory remembers that if the file is lost.</summary>
    public static bool AreLabelsIn(IFileSystem files, string directory) =>
        files.FileExists(Path.Combine(directory, Name)) || InventoryFiles.TryRead(files, directory)?.Files.Contains(Name) == true;

    /// <summary>Makes a directory without data keep its databases as labels. Can be repeated after a crash.</summary>
    public static void CreateLabeled(IFileSystem files, string directory, bool unifiesDefault)
    {
        if (!AreLabelsIn(files, directory))
        {
            StateCheckpoints.Replace(files, directory, FormatOf(areLabels: true), []);
        }

        if (unifiesDefault)
        {
            files.ReplaceListed(Path.Combine(directory, UnifiedFile.Name), UnifiedFile.Content);
        }
    }

    public static StateFormat FormatOf(bool areLabels) =>
        new(areLabels ? Name : UnlabeledName, 0x45534142_42445354, StateKind.Database, name => [RecordOf(name.ToArray())]); // "TSDBBASE"

    /// <summary>Returns the record of a stored name, which is both its key and its value.</summary>
    public static StateRecord RecordOf(string name) => RecordOf(System.Text.Encoding.UTF8.GetBytes(name));

    private static StateRecord RecordOf(byte[] name) => new(StateKind.Database, SeriesNamespace.OwnerOfName(name), name, name);
}
