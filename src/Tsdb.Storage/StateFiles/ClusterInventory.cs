using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.StateFiles;

/// <summary>Keeps the inventory and the check files of <c>cluster/</c>. The caller must hold that directory's lock.</summary>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory.</param>
internal sealed class ClusterInventory(IFileSystem files, string directory)
{
    private readonly string _cluster = new DataDirectory(directory).Cluster;
    private readonly string _raft = StateFileTable.Raft.PathIn(directory);

    /// <summary>Logs the damage that a node starts with, and records the files that an earlier release has written. Call before Raft starts.</summary>
    public void Open(ILogger log)
    {
        CheckFile.Delete(files, _raft);
        Dictionary<StateFile, CorruptionException> damage =
            new StateFileVerifier(files, directory).FindDamage(file => file.IsInCluster || file == StateFileTable.DirectoryId);
        foreach (CorruptionException found in damage.Values)
        {
            StorageLog.StateFileLost(log, found.Message);
        }

        foreach (StateFile file in StateFileTable.All.Where(file => file is { IsInCluster: true, NeedsContentCheck: true }).Except(damage.Keys))
        {
            if (file != StateFileTable.Raft)
            {
                WriteCheck(file);
            }
        }

        ListExisting();
    }

    /// <summary>Lists the files that exist now. A failure is made up for by the next call.</summary>
    public void ListExisting() => InventoryFiles.TryChange(files, _cluster, inventory => new Inventory()
        .With(inventory.Files.Remove(InventoryFiles.TokensName))
        .With(StateFileTable.Existing(files, directory, inCluster: true)));

    /// <summary>Deletes the Raft directory on purpose. It is renamed first, so that a crash leaves all of it or none.</summary>
    public void DeleteRaft()
    {
        InventoryFiles.Change(files, _cluster, inventory => inventory.Only(name => name.Split('/')[0] != StateFileTable.Raft.ListedName));
        string discarded = _raft + ".tmp";
        files.DeleteDirectory(discarded);
        if (files.DirectoryExists(_raft))
        {
            files.Rename(_raft, discarded);
            files.SyncDirectory(_cluster);
            files.DeleteDirectory(discarded);
        }
    }

    /// <summary>Records the content of the Raft directory, once Raft has stopped.</summary>
    public void CloseRaft()
    {
        try
        {
            Sync(_raft);
            WriteCheck(StateFileTable.Raft);
            ListExisting();
        }
        catch (IOException)
        {
            // The directory then has no check, as after a crash.
        }
    }

    private void WriteCheck(StateFile file)
    {
        if (file.Read(files, directory) is ({ } bytes, var check) && FileCheck.OfContent(bytes) is var current && check != current)
        {
            CheckFile.Delete(files, file.PathIn(directory));
            CheckFile.Write(files, file.PathIn(directory), current);
        }
    }

    // A check must not outlive a power loss that its content does not.
    private void Sync(string path)
    {
        if (files.DirectoryExists(path))
        {
            files.List(path).ToList().ForEach(name => Sync(Path.Combine(path, name)));
            files.SyncDirectory(path);
            return;
        }

        using IWritableFile file = files.OpenForWriting(path);
        file.Sync();
    }
}
