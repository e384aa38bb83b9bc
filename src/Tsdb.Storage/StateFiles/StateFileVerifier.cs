using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.StateFiles;

/// <summary>Finds the state files of a data directory or snapshot that are missing, truncated or corrupt. The directory may be in use.</summary>
/// <param name="files">The file system; only read.</param>
/// <param name="directory">The data directory.</param>
internal sealed class StateFileVerifier(IFileSystem files, string directory)
{
    /// <summary>The detail of a finding about a missing file.</summary>
    public const string Missing = "the file is missing";

    /// <summary>Receives the length of each file that is verified.</summary>
    public Action<long>? OnRead { private get; init; }

    /// <summary>Adds the advice of a file's row to a finding.</summary>
    public static CorruptionException WithAdvice(StateFile? file, CorruptionException found) =>
        file is { Advice.Length: > 0 } ? new CorruptionException(found.Path, found.OffsetBytes, $"{found.Detail}. {file.Advice}") : found;

    /// <summary>Returns all current damage, and the earlier losses that no operator has acknowledged.</summary>
    /// <exception cref="DataFolderException">A file has a newer format version.</exception>
    public List<CorruptionException> Verify() => WithLosses(FindDamage(_ => true));

    /// <summary>Returns the given damage with its advice, and the earlier losses of other files.</summary>
    public List<CorruptionException> WithLosses(Dictionary<StateFile, CorruptionException> damage) =>
        [.. damage.Select(found => WithAdvice(found.Key, found.Value)).Concat(FindLosses()).DistinctBy(found => found.Path)];

    /// <summary>Returns the earlier losses that no operator has acknowledged.</summary>
    public IEnumerable<CorruptionException> FindLosses() =>
        from loss in (InventoryFiles.TryRead(files, directory) ?? new Inventory()).Losses
        let detail = $"an earlier loss, which tsdb repair has not acknowledged ({loss.Value})"
        select WithAdvice(StateFileTable.Find(loss.Key), new CorruptionException(Path.Combine(directory, loss.Key), 0, detail));

    /// <summary>Returns the current damage of some files.</summary>
    /// <exception cref="DataFolderException">A file has a newer format version.</exception>
    public Dictionary<StateFile, CorruptionException> FindDamage(Func<StateFile, bool> isWanted)
    {
        bool isNode = files.DirectoryExists(new DataDirectory(directory).Cluster) && !files.FileExists(StateFileTable.Left.PathIn(directory));
        var damage = new Dictionary<StateFile, CorruptionException>();
        foreach (StateFile file in StateFileTable.All.Where(file => !file.IsPattern && (isNode || !file.IsInCluster) && isWanted(file)))
        {
            // A server may be changing the file. Real damage persists on a second read.
            if (Find(file, OnRead) is not null && Find(file, onRead: null) is { } found)
            {
                damage[file] = found;
            }
        }

        return damage;
    }

    /// <summary>Checks that some files are intact, or have never existed.</summary>
    /// <exception cref="CorruptionException">One is missing or corrupt.</exception>
    public void Require(Func<StateFile, bool> isWanted)
    {
        if (FindDamage(isWanted).FirstOrDefault() is ({ } file, { } found))
        {
            throw WithAdvice(file, found);
        }
    }

    private CorruptionException? Find(StateFile file, Action<long>? onRead)
    {
        string path = file.PathIn(directory);
        try
        {
            if (file == StateFileTable.DirectoryId)
            {
                CheckDirectoryId(path);
            }
            else if (!file.ExistsIn(files, directory))
            {
                return IsExpected(file) ? new CorruptionException(path, 0, Missing) : null;
            }
            else if (file.Checkpoint is { } format)
            {
                CheckCheckpoint(format, path, onRead);
            }
            else if ((file.Check is not null || HasContentCheck(file)) && file.Read(files, directory) is ({ } bytes, var check))
            {
                onRead?.Invoke(bytes.Length);
                CheckContent(file, bytes, check, path);
            }

            return null;
        }
        catch (CorruptionException corruption)
        {
            return corruption;
        }
    }

    private void CheckCheckpoint(StateFormat format, string path, Action<long>? onRead)
    {
        Inventory? before = InventoryFiles.TryRead(files, directory);
        byte[] bytes = files.TryReadWhole(path) ?? throw new CorruptionException(path, 0, Missing);
        uint[]? expected = before?.Until(InventoryFiles.TryRead(files, directory)).Checkpoints.GetValueOrDefault(format.Name);
        onRead?.Invoke(bytes.Length);
        format.Check(bytes, path);
        if (expected is not null && !expected.Contains(StateFormat.ChecksumOf(bytes)))
        {
            throw new CorruptionException(path, RecordFormat.ValidLength(bytes), "the file is truncated or is not the last one written");
        }
    }

    private void CheckContent(StateFile file, byte[] bytes, FileCheck? check, string path)
    {
        file.Check?.Invoke(bytes, path);
        if (file.Name is TombstoneFile.Name or TombstoneFile.CopyName)
        {
            CompareTombstones(bytes, path, Path.Combine(directory, file.Name == TombstoneFile.Name ? TombstoneFile.CopyName : TombstoneFile.Name));
        }

        if (file.IsLog)
        {
            check?.RequireInLog(bytes, path);
        }
        else if (check is not null && check != FileCheck.OfContent(bytes) && HasContentCheck(file))
        {
            throw new CorruptionException(path, 0, $"the content does not match {Path.GetFileName(path)}{CheckFile.Extension}");
        }
    }

    private bool IsExpected(StateFile file) =>
        file.OnLoss != LossPolicy.Ignore
        && InventoryFiles.TryRead(files, file.IsInCluster ? new DataDirectory(directory).Cluster : directory) is { } inventory
        && (file.ListedName is InventoryFiles.Name or InventoryFiles.CopyName
            ? !files.FileExists(file.PathIn(directory) + ".tmp")
            : inventory.Files.Contains(file.ListedName));

    // After a rollback, release 0.3.0 has changed the node's files without their checks. It rewrites startup.json at each start.
    private bool HasContentCheck(StateFile file) =>
        file.NeedsContentCheck && files.FileExists(file.PathIn(directory) + CheckFile.Extension)
        && !(file.IsInCluster && TryDecode(StateFileTable.Startup, bytes => ClusterFormats.DecodeStartup(bytes, "", ClusterFormats.IsEarlierStartup)));

    // Without a check file, only the other copy tells a corrupt last record from a torn write.
    private void CompareTombstones(byte[] bytes, string path, string otherPath)
    {
        if (files.TryReadWhole(otherPath) is { } other
            && TombstoneFile.Decode(bytes, path).CorruptionGiven(TombstoneFile.Decode(other, otherPath)) is { } corruption)
        {
            throw corruption;
        }
    }

    private void CheckDirectoryId(string path)
    {
        string? expected = TryDecode(
            StateFileTable.Role,
            bytes => ClusterFormats.DecodeRole(bytes, "", role => role.TryGetProperty("directoryId", out JsonElement id) ? id.GetString() : null));
        if (expected is not null && System.Text.Encoding.UTF8.GetString(files.TryReadWhole(path) ?? []).Trim() != expected)
        {
            throw new CorruptionException(path, 0, $"{Missing} or does not match {StateFileTable.Role.Name}, so the node counts its data as lost");
        }
    }

    private T? TryDecode<T>(StateFile file, Func<byte[], T> decode)
    {
        try
        {
            return files.TryReadWhole(file.PathIn(directory)) is { } bytes ? decode(bytes) : default;
        }
        catch (CorruptionException)
        {
            return default; // reported for that file
        }
    }
}
