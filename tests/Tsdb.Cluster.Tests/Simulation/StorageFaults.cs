using Tsdb.Cluster.Placement;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Corrupts, reverts, wipes, clones or fills the disks of one or two nodes of a group, the primary most often. The third keeps its data.</summary>
internal sealed class StorageFaults(SimulatedCluster cluster, MoveOperator? moves, Random random)
{
    private const string Data = SimulatedServer.DataPath;

    /// <summary>Waits until the cluster has recovered from all earlier faults, and injects the next one.</summary>
    public void Next()
    {
        cluster.Heal();
        GroupView group = ChooseGroup();
        SimulatedServer[] nodes = [.. group.Members.Select(cluster.ServerOf)];
        random.Shuffle(nodes);
        nodes = random.Next(3) > 0 ? [.. nodes.OrderBy(node => node != cluster.ServerOf(group.Primary!))] : nodes;
        SimulatedServer[] victims = nodes[..random.Next(1, 3)];
        Action<SimulatedServer>?[] afterCrash = Array.ConvertAll(victims, Prepare);
        cluster.Run(TimeSpan.FromSeconds(4 * random.NextDouble() * random.NextDouble()));
        moves?.AwaitPhase(random, group.Number);

        // A removal that was proposed during an earlier fault can be committed after the recovery. The victims then hold the only copies of new writes.
        cluster.RunUntil(() => InSyncNodesOf(group.Number).Except(victims).Any(), "only the victims are in sync");
        bool isPowerLoss = random.Next(2) == 0;
        foreach (SimulatedServer node in nodes)
        {
            Action<SimulatedServer>? damage = afterCrash.ElementAtOrDefault(Array.IndexOf(victims, node));
            if (damage is not null || (isPowerLoss && !afterCrash.Contains(null)))
            {
                node.Crash((CrashSurvivors)random.Next(3), random.Next());
                damage?.Invoke(node);
                cluster.Log.Add($"{node.Address} crashes");
                cluster.Network.After(TimeSpan.FromSeconds(2 * random.NextDouble()), node.Start);
            }
        }

        cluster.Run(TimeSpan.FromSeconds(2 + (6 * random.NextDouble())));
    }

    private static IEnumerable<string> FilesIn(InMemoryFileSystem disk, string directory) => !disk.DirectoryExists(directory) ? [] : disk.List(directory)
        .Order(StringComparer.Ordinal)
        .Select(name => Path.Combine(directory, name))
        .SelectMany(path => disk.DirectoryExists(path) ? FilesIn(disk, path) : [path]);

    private IEnumerable<SimulatedServer> InSyncNodesOf(GroupNumber number)
    {
        GroupView group = cluster.Map.ViewOf(number);
        return group.Members.Where(group.IsInSync).Select(cluster.ServerOf);
    }

    // One of three members, and if possible one that has shards to move.
    private GroupView ChooseGroup()
    {
        ShardMap map = cluster.Map;
        GroupView[] full = [.. map.Views.Where(group => group.Members.Count() == ShardGroup.MaxMembers)];
        return Array.Find(full, group => map.ListPlanned().Any(move => move.From == group.Number || move.To == group.Number)) ?? full[random.Next(full.Length)];
    }

    // Returns the action to apply to the disk after the node crashes; null for faults that affect a running node.
    private Action<SimulatedServer>? Prepare(SimulatedServer victim)
    {
        switch (random.Next(11))
        {
            case 8 or 9 or 10:
                cluster.RunUntil(CompactAsync(victim), "a compaction does not finish"); // which writes the files
                return DamageStateFile;
            case 0 or 1:
                return node => Flip(node, "wal", path => !path.Contains("spare", StringComparison.Ordinal));
            case 2:
                cluster.RunUntil(CompactAsync(victim), "a compaction does not finish");
                return node => Flip(node, "blocks", path => Path.GetFileName(path) != "parity");
            case 3 or 4:
                InMemoryFileSystem snapshot = victim.Disk.Crash(CrashSurvivors.Everything);
                cluster.Log.Add($"{victim.Address}: a snapshot is taken, to which it will be reverted");
                return node => node.Disk = snapshot;
            case 5:
                return Wipe;
            case 6:
                Fill(victim);
                return null;
            default:
                var clone = new SimulatedServer(victim, "127.0.1.1:1000");
                clone.Start();
                cluster.RunUntil(() => clone.Ended.IsCompleted, "a clone is not rejected");
                return null;
        }
    }

    private static async Task<bool> CompactAsync(SimulatedServer server)
    {
        try
        {
            await (server.Running?.Database?.CompactAsync() ?? Task.CompletedTask);
            return true;
        }
        catch (UnavailableException)
        {
            return false;
        }
    }

    private void Flip(SimulatedServer node, string directory, Func<string, bool> isWanted)
    {
        string[] files = [.. FilesIn(node.Disk, Path.Combine(Data, directory)).Where(isWanted)];
        if (files.Length == 0)
        {
            return;
        }

        string path = files[random.Next(2) == 0 ? files.Length - 1 : random.Next(files.Length)];
        byte[] bytes = node.Disk.ReadAllBytes(path);
        int length = bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
        if (length > 0)
        {
            // Corruption of the last records looks like a torn write; only the other nodes can detect the loss.
            int offset = random.Next(2) == 0 ? random.Next(length) : random.Next(Math.Max(0, length - 200), length);
            bytes[offset] ^= (byte)(1 << random.Next(8));
            node.Disk.WriteAllBytes(path, bytes);
            cluster.Log.Add($"{node.Address}: a bit flips in byte {offset} of {length} of {path}");
        }
    }

    // Any file beside the directories, such as a checkpoint of the state, its check file, the MANIFEST or the tombstones.
    private void DamageStateFile(SimulatedServer node)
    {
        string[] paths = [.. FilesIn(node.Disk, Data).Where(path => Path.GetDirectoryName(path) == Data && node.Disk.ReadAllBytes(path).Length > 0)];
        string chosen = paths[random.Next(paths.Length)];
        byte[] bytes = node.Disk.ReadAllBytes(chosen);
        switch (random.Next(3))
        {
            case 0:
                Flip(node, "", path => path == chosen);
                break;
            case 1:
                node.Disk.WriteAllBytes(chosen, bytes.AsSpan(0, random.Next(bytes.Length)));
                cluster.Log.Add($"{node.Address}: {chosen} is truncated");
                break;
            default:
                node.Disk.DeleteFile(chosen);
                cluster.Log.Add($"{node.Address}: {chosen} is deleted");
                break;
        }
    }

    private void Wipe(SimulatedServer node)
    {
        foreach (string path in node.Disk.List(Data).Where(name => name != "cluster").Select(name => Path.Combine(Data, name)))
        {
            (node.Disk.DirectoryExists(path) ? node.Disk.DeleteDirectory : (Action<string>)node.Disk.DeleteFile)(path);
        }

        cluster.Log.Add($"{node.Address} loses everything but its cluster directory");
    }

    private void Fill(SimulatedServer node)
    {
        InMemoryFileSystem disk = node.Disk;
        disk.BeforeCall = (call, path) => _ = call is FileCall.Write or FileCall.CreateFile ? throw new DiskFullException(path) : 0;
        TimeSpan duration = TimeSpan.FromSeconds(10 * random.NextDouble());
        cluster.Network.After(duration, () => disk.BeforeCall = null);
        cluster.Log.Add($"{node.Address}: the disk is full for {duration.TotalSeconds:f1} s");
    }
}
