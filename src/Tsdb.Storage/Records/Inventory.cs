using System.Collections.Immutable;
using System.Text.Json;
using Tsdb.Model.Errors;

namespace Tsdb.Storage.Records;

/// <summary>The state files that a directory has, and those that it has lost (docs/formats/state-files.md#inventory). Immutable.</summary>
/// <remarks>Names are relative to the directory, with forward slashes.</remarks>
internal sealed record Inventory
{
    private const int Version = 1;

    /// <summary>The files that must exist.</summary>
    public ImmutableSortedSet<string> Files { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>What was wrong with each file whose loss no operator has acknowledged.</summary>
    public ImmutableSortedDictionary<string, string> Losses { get; init; } = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The WAL segments whose corruption is acknowledged. Replay finds it again until they are flushed.</summary>
    public ImmutableArray<string> Acknowledged { get; init; } = [];

    /// <summary>The checksum of each state checkpoint, and that of its successor while it is being replaced.</summary>
    public ImmutableSortedDictionary<string, uint[]> Checkpoints { get; init; } = ImmutableSortedDictionary.Create<string, uint[]>(StringComparer.Ordinal);

    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">It has a newer version.</exception>
    public static Inventory Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, root =>
        root.GetProperty("version").GetInt32() is > Version and var version
            ? throw new DataFolderException(path, $"{path} has format version {version}; this release reads up to version {Version}.")
            : new Inventory
            {
                Files = ReadNames(root, "files").ToImmutableSortedSet(StringComparer.Ordinal),
                Losses = root.GetProperty("losses").EnumerateObject()
                    .ToImmutableSortedDictionary(loss => loss.Name, loss => loss.Value.GetString()!, StringComparer.Ordinal),
                Acknowledged = [.. ReadNames(root, "acknowledged")],
                Checkpoints = (root.TryGetProperty("checkpoints", out JsonElement listed) ? listed.EnumerateObject().ToArray() : [])
                    .ToImmutableSortedDictionary(
                        file => file.Name, file => file.Value.EnumerateArray().Select(checksum => checksum.GetUInt32()).ToArray(), StringComparer.Ordinal),
            });

    /// <summary>Returns the name of a file in the inventory of a directory.</summary>
    public static string NameOf(string directory, string path) => Path.GetRelativePath(directory, path).Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>Returns a copy that also has a loss.</summary>
    public Inventory WithLoss(string name, string detail) => this with { Losses = Losses.SetItem(name, detail) };

    /// <summary>Returns a copy that also lists these files.</summary>
    public Inventory With(params IEnumerable<string> names) => this with { Files = Files.Union(names) };

    /// <summary>Returns a copy that knows only of some files.</summary>
    public Inventory Only(Func<string, bool> isKept) => new()
    {
        Files = Files.Intersect(Files.Where(isKept)),
        Losses = Losses.RemoveRange(Losses.Keys.Where(name => !isKept(name))),
        Acknowledged = [.. Acknowledged.Where(isKept)],
        Checkpoints = Checkpoints.RemoveRange(Checkpoints.Keys.Where(name => !isKept(name))),
    };

    /// <summary>Returns a copy that lists a checkpoint, which must have one of these checksums.</summary>
    public Inventory WithCheckpoint(string name, params uint[] checksums) => With(name) with { Checkpoints = Checkpoints.SetItem(name, checksums) };

    /// <summary>Returns a copy that holds for the checkpoints that were read between this inventory and a later one.</summary>
    public Inventory Until(Inventory? later) => this with
    {
        Checkpoints = Checkpoints.RemoveRange(
            Checkpoints.Keys.Where(name => !Checkpoints[name].SequenceEqual(later?.Checkpoints.GetValueOrDefault(name) ?? []))),
    };

    public byte[] Encode() => ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("version", Version);
        json.WriteStrings("files", Files);
        json.WriteStartObject("losses");
        foreach ((string name, string detail) in Losses)
        {
            json.WriteString(name, detail);
        }

        json.WriteEndObject();
        json.WriteStrings("acknowledged", Acknowledged);
        json.WriteStartObject("checkpoints");
        foreach ((string name, uint[] checksums) in Checkpoints)
        {
            json.WriteStartArray(name);
            Array.ForEach(checksums, json.WriteNumberValue);
            json.WriteEndArray();
        }

        json.WriteEndObject();
    });

    private static IEnumerable<string> ReadNames(JsonElement root, string member) =>
        root.GetProperty(member).EnumerateArray().Select(name => name.GetString()!);
}
