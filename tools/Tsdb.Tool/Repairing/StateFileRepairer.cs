using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Groups;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Records;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Tool.Inspecting;

namespace Tsdb.Tool.Repairing;

/// <summary>Acknowledges the losses of state files and WAL segments, and keeps what is intact. The caller must hold the data directory lock.</summary>
/// <remarks>It never touches the access tokens or a node's identity, since starting without them would widen access or split a cluster.</remarks>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory.</param>
/// <param name="report">Receives a message for each loss, before it is acknowledged.</param>
internal sealed class StateFileRepairer(IFileSystem files, DataDirectory directory, Action<string> report)
{
    private readonly StateFileVerifier _verifier = new(files, directory.Path);
    private readonly string[] _reported = [.. InventoryFiles.TryRead(files, directory.Path)?.Losses.Keys ?? []]; // the losses that a server has seen

    /// <summary>Repairs the state files. Call before the MANIFEST is rebuilt, whose absence may be the only sign that the tokens are lost.</summary>
    public void RepairFiles()
    {
        Dictionary<StateFile, CorruptionException> damage = _verifier.FindDamage(IsRepairable);
        List<CorruptionException> findings = _verifier.WithLosses(damage);
        if (findings.Count == 0)
        {
            return;
        }

        Record([.. findings.Select(found => $"{found.Message}.")]);
        bool lostDeletions = damage.Keys.Count(IsTombstones) > 1;
        if (lostDeletions)
        {
            report("Both copies of the tombstones were damaged, so deleted samples may reappear. Repeat the recent deletions.");
        }

        if (lostDeletions || damage.Keys.Any(file => file.Checkpoint is not null))
        {
            RequireResync();
        }

        damage.Keys.ToList().ForEach(Repair);
        InventoryFiles.Change(files, directory.Path, inventory =>
            inventory.With(StateFileTable.Existing(files, directory.Path, inCluster: false)) with { Losses = inventory.Losses.Clear() });
        report($"Repaired {findings.Count} state file(s), and acknowledged what is lost.");
    }

    /// <summary>Acknowledges the corruption of WAL segments. They stay as they are until the server flushes them.</summary>
    public void AcknowledgeWal(ManifestState state, CancellationToken cancellationToken)
    {
        foreach (int shard in Enumerable.Range(0, state.ShardCount))
        {
            Inventory known = InventoryFiles.TryRead(files, directory.Path) ?? new Inventory();
            List<WalQuarantinedRange> lost = [.. Replay(shard).Where(range => !known.Acknowledged.Contains(NameOf(range)))];
            if (lost.Count > 0)
            {
                Record(lost.ConvertAll(range =>
                    $"{range.Path} is corrupt at byte {range.OffsetBytes}: {range.Reason}. The loss of its samples is acknowledged."));
                if (lost.Exists(range => !_reported.Contains(NameOf(range))))
                {
                    RequireResync();
                }

                CheckFile.Delete(files, directory.WalEndOf(shard));
                string[] remaining = [.. Replay(shard).Select(NameOf)];
                InventoryFiles.Change(files, directory.Path, inventory => inventory with { Acknowledged = [.. inventory.Acknowledged.Union(remaining)] });
            }
        }

        string NameOf(WalQuarantinedRange range) => Inventory.NameOf(directory.Path, range.Path);

        IReadOnlyList<WalQuarantinedRange> Replay(int shard)
        {
            using var metrics = new WalMetrics();
            return WalReplay.Run(
                files, directory.WalOf(shard), shard, Math.Max(1, state.FirstSegmentOf(shard)), new NullWalVisitor(), NullLogger.Instance, metrics,
                repairs: false, durableEnd: CheckFile.TryRead(files, directory.WalEndOf(shard)), cancellationToken: cancellationToken).Quarantined;
        }
    }

    /// <summary>Checks that no damage remains that keeps a server from starting.</summary>
    /// <exception cref="CorruptionException">Some does.</exception>
    public void RequireStartable() => _verifier.Require(file => file.OnLoss == LossPolicy.Refuse);

    /// <summary>Removes a file on purpose, and keeps a copy in the quarantine directory.</summary>
    public void Remove(StateFile file)
    {
        string home = file.IsInCluster ? directory.Cluster : directory.Path;
        Quarantine(file);
        InventoryFiles.Change(files, home, inventory => inventory.Only(name => name != file.ListedName));
        files.DeleteFile(file.PathIn(directory.Path));
        files.SyncDirectory(home);
    }

    /// <summary>Makes a cluster node count its data as lost. Call before a loss is repaired.</summary>
    /// <remarks>Repaired data looks complete, so the node would pass the loss on to the nodes that still have it.</remarks>
    public void RequireResync()
    {
        if (files.FileExists(directory.DirectoryIdFile))
        {
            files.DeleteFile(directory.DirectoryIdFile);
            files.SyncDirectory(directory.Path);
            report("At its next start, this cluster node counts its data as lost, and copies that of another node.");
        }
    }

    private static bool IsTombstones(StateFile file) => file.Name is TombstoneFile.Name or TombstoneFile.CopyName;

    private static bool IsRepairable(StateFile file) => file.IsInCluster
        ? file == StateFileTable.Startup || (file.OnLoss != LossPolicy.Refuse && file.ListedName != "recovery")
        : file != StateFileTable.Tokens && file != StateFileTable.DirectoryId && file.Name != ManifestFile.Name;

    // The header of an empty file, then the records whose checksums match.
    private static byte[] WithIntactRecords(byte[] empty, byte[] damaged)
    {
        List<byte> content = [.. empty.AsSpan(0, RecordFormat.HeaderBytes)];
        for (int from = RecordFormat.HeaderBytes;
            RecordFormat.FindRecord(damaged, from) is { } offset && RecordFormat.TryGetPayload(damaged, offset, out ReadOnlySpan<byte> payload);
            from = offset + RecordFormat.RecordHeaderBytes + payload.Length)
        {
            content.AddRange(RecordFormat.EncodeRecord(payload, content.Count));
        }

        return [.. content];
    }

    // A missing file leaves nothing to quarantine, but tsdb backup --keep must spare the backups that have it.
    private void Record(List<string> losses)
    {
        losses.ForEach(report);
        QuarantinedCopy.Save(files, directory, QuarantinedCopy.Losses, System.Text.Encoding.UTF8.GetBytes(string.Join('\n', losses) + '\n'));
    }

    private void Repair(StateFile file)
    {
        if (file.ListedName is InventoryFiles.Name or InventoryFiles.CopyName)
        {
            InventoryFiles.Change(files, file.IsInCluster ? directory.Cluster : directory.Path, inventory => inventory);
        }
        else if (file.Checkpoint is { } format)
        {
            Quarantine(file);
            StateCheckpoints.Replace(files, directory.Path, format, CheckpointSalvage.Read(files, directory.Path, format));
        }
        else if (Salvage(file) is { } content)
        {
            Quarantine(file);
            file.Replace(files, directory.Path, content);
        }
        else
        {
            Remove(file);
        }
    }

    private byte[]? Salvage(StateFile file) =>
        IsTombstones(file) ? MergeTombstones()
        : file == StateFileTable.Tenants ? RecreateTenants()
        : file.Empty is { } empty ? WithIntactRecords(empty(), files.TryReadWhole(file.PathIn(directory.Path)) ?? [])
        : null;

    private byte[] MergeTombstones() => TombstoneFile.Encode([.. StateFileTable.All.Where(IsTombstones)
        .SelectMany(copy => TryList(copy.Name, (bytes, path) => TombstoneFile.Decode(bytes, path).Tombstones))
        .DistinctBy(tombstone => tombstone.Sequence)
        .OrderBy(tombstone => tombstone.Sequence.Value)]);

    // A tenant that is not listed would lose its rule groups, and on a standby its catalog. The entry of the default limits keeps multi-tenancy on.
    private byte[] RecreateTenants() => TenantFile.Encode(TryList(UsageFile.Name, (bytes, path) => UsageFile.Decode(bytes, path).Keys)
        .Union(TryList(TokenFile.Name, (bytes, path) => TokenFile.Decode(bytes, path).Tokens.SelectMany(token => token.TenantNames)))
        .Union(TryList(RulesFile.Name, (bytes, path) => RulesFile.Decode(bytes, path).Groups.Select(group => group.Tenant)))
        .Union(TryList(StateFormat.General.Name, TenantsWithRules))
        .Union([TenantScope.Any])
        .Select(name => new TenantEntry(name)));

    private static IEnumerable<string> TenantsWithRules(byte[] state, string path)
    {
        var records = new List<StateRecord>();
        StateFormat.General.Decode(state, path, records.AddRange);
        return records.Where(record => record.Kind == StateKind.RuleGroup).Select(record => RuleRecords.Decode(record).Tenant);
    }

    private IEnumerable<T> TryList<T>(string name, Func<byte[], string, IEnumerable<T>> decode)
    {
        string path = Path.Combine(directory.Path, name);
        try
        {
            return files.TryReadWhole(path) is { } bytes ? decode(bytes, path) : [];
        }
        catch (CorruptionException)
        {
            return []; // reported for that file
        }
    }

    private void Quarantine(StateFile file)
    {
        if (files.TryReadWhole(file.PathIn(directory.Path)) is { } bytes)
        {
            report($"The former {file.Name} is kept as {QuarantinedCopy.Save(files, directory, file.ListedName, bytes)}.");
        }
    }
}
