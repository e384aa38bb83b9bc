using System.IO.Hashing;
using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>The file that lists the latest runs of a data directory, so that a copy knows which backups precede it: docs/formats/backups.md#lineage.</summary>
/// <param name="Fingerprint">That of the directory where the last run took place.</param>
/// <param name="Runs">Oldest first, each with the last write at its start. A restore is a run whose id is the name of the backup.</param>
internal sealed record Lineage(string Fingerprint, IReadOnlyList<(string Id, ulong Sequence)> Runs)
{
    public const string Name = "LINEAGE";

    private const int Version = 1;
    private const int MaxRuns = 256;
    private const string MachineIdPath = "/etc/machine-id"; // unlike the host name, it is not new for each run of a container

    /// <summary>Returns a hash that a copy of a data directory does not share.</summary>
    public static string FingerprintOf(IFileSystem files, DataDirectory directory)
    {
        // Of blocks/, because the data directory itself is often a mount point, which survives the deletion of the data.
        byte[] identity = Text.UTF8.GetBytes(files.FingerprintOf(directory.Blocks));
        return $"{XxHash3.HashToUInt64([.. identity, .. ReadOrEmpty(files, MachineIdPath)]):x16}";
    }

    /// <summary>Returns null if the file is missing or corrupt. The directory then has no known predecessor, so nothing is deleted for it.</summary>
    public static Lineage? TryRead(IFileSystem files, string directory)
    {
        string path = Path.Combine(directory, Name);
        try
        {
            return ReadOrEmpty(files, path) is { Length: > 0 } bytes ? ChecksummedJson.Decode(bytes, path, Read) : null;
        }
        catch (CorruptionException)
        {
            return null;
        }
    }

    /// <summary>Records that a directory is opened. One without writes is new, whatever file an earlier database has left.</summary>
    public static void TryAddRun(IFileSystem files, DataDirectory directory, ulong lastWrite, DateTimeOffset now)
    {
        Lineage? before = lastWrite == 0 ? null : TryRead(files, directory.Path);
        IReadOnlyList<(string Id, ulong Sequence)> earlier = before?.Runs ?? [];
        string fingerprint = FingerprintOf(files, directory);
        string id = $"{XxHash3.HashToUInt64(Text.UTF8.GetBytes($"{fingerprint} {now.UtcTicks} {earlier.Count}")):x16}";
        try
        {
            new Lineage(fingerprint, [.. earlier.TakeLast(MaxRuns - 1), (id, lastWrite)]).Write(files, directory.Path);
        }
        catch (IOException)
        {
            // A database opens on a full disk. Without this run, the file would hide that the directory has diverged from its copies.
            files.DeleteFile(Path.Combine(directory.Path, Name));
        }
    }

    /// <summary>Returns true if this directory went through a state.</summary>
    /// <param name="run">The run of that state.</param>
    /// <param name="sequence">Its last write.</param>
    /// <param name="currentSequence">The last write of this directory.</param>
    public bool Includes(string run, ulong sequence, ulong currentSequence) =>
        Runs.Zip(Runs.Skip(1).Select(next => next.Sequence).Append(currentSequence)).Any(pair => pair.First.Id == run && pair.Second >= sequence);

    public void Write(IFileSystem files, string directory) => files.Replace(Path.Combine(directory, Name), Encode());

    public byte[] Encode() => ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("formatVersion"u8, Version);
        json.WriteString("fingerprint"u8, Fingerprint);
        json.WriteStartObject("runs"u8);
        foreach ((string id, ulong sequence) in Runs)
        {
            json.WriteNumber(id, sequence);
        }

        json.WriteEndObject();
    });

    private static Lineage? Read(JsonElement root) => root.GetProperty("formatVersion"u8).GetInt32() > Version
        ? null
        : new Lineage(
            root.GetProperty("fingerprint"u8).ToString(), [.. root.GetProperty("runs"u8).EnumerateObject().Select(run => (run.Name, run.Value.GetUInt64()))]);

    private static byte[] ReadOrEmpty(IFileSystem files, string path)
    {
        try
        {
            return files.TryReadWhole(path) ?? [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
