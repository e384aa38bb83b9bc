using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>Decodes the RULES file of release 0.3.0: docs/formats/state-records.md#rules.</summary>
internal static class RulesFile
{
    public const string Name = "RULES";

    private const ulong Magic = 0x454C5552_42445354; // "TSDBRULE"
    private const uint Version = 1;

    /// <summary>A file without groups.</summary>
    public static byte[] Empty => RecordFormat.EncodeHeader(Magic, Version);

    /// <summary>Decodes the groups, skipping corrupt records.</summary>
    /// <exception cref="DataFolderException">A newer version wrote the file.</exception>
    public static (StoredGroup[] Groups, bool IsIntact) Decode(ReadOnlySpan<byte> bytes, string path)
    {
        var groups = new List<StoredGroup>();
        int corruptBytes = RecordFormat.ReadEach(bytes, Magic, Version, path, payload =>
        {
            var json = JsonElement.Parse(payload);
            groups.Add(new StoredGroup(Get("tenant"), Get("namespace"), Get("name"), Get("yaml")));
            return true;

            string Get(string name) => json.GetProperty(name).GetString()!;
        });
        return ([.. groups], corruptBytes == 0);
    }

    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    public static void Check(ReadOnlySpan<byte> bytes, string path)
    {
        if (!Decode(bytes, path).IsIntact) // the file is replaced atomically, so it has no torn writes
        {
            throw new CorruptionException(path, 0, "the header or a record is invalid");
        }
    }
}
