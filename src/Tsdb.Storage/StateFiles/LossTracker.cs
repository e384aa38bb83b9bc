using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.Schema;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.StateFiles;

/// <summary>Checks the state files when the engine opens, and keeps their losses in the inventory. Safe for concurrent reads once the engine is open.</summary>
internal sealed class LossTracker : IDisposable
{
    private const string Remedy = "to accept the loss, stop the server and run tsdb repair";
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    private readonly IFileSystem _files;
    private readonly DataDirectory _directory;
    private readonly TimeProvider _time;
    private readonly Dictionary<StateFile, CorruptionException> _damage;
    private readonly int _earlierReplicated;
    private readonly Lock _gate = new(); // guards saving
    private Inventory _found;
    private ITimer? _retry;
    private bool _isOpen;

    /// <summary>Reads the files, before any store repairs its own. The caller must hold the data directory lock.</summary>
    /// <exception cref="CorruptionException">Deletions are lost.</exception>
    /// <exception cref="DataFolderException">A file has a newer format version.</exception>
    public LossTracker(IFileSystem files, DataDirectory directory, TimeProvider time, ILogger log)
    {
        (_files, _directory, _time) = (files, directory, time);
        var verifier = new StateFileVerifier(files, directory.Path);
        _damage = verifier.FindDamage(file => !file.IsInCluster && file.OnLoss != LossPolicy.Ignore);
        RequireTombstones();
        foreach (CorruptionException found in verifier.WithLosses(_damage))
        {
            StorageLog.StateFileLost(log, found.Message);
        }

        Inventory? stored = InventoryFiles.TryRead(files, directory.Path);
        _earlierReplicated = CountReplicated(stored);
        _found = _damage.Where(found => found.Key.OnLoss == LossPolicy.Report)
            .Aggregate(stored ?? new Inventory(), (inventory, found) => inventory.WithLoss(found.Key.Name, found.Value.Detail));
        _found = HasEarlierSchemaLoss() ? _found.WithLoss(SchemaFile.Name, "a corrupt copy is in the quarantine directory") : _found;
        if (stored is not null)
        {
            Open();
        }
    }

    /// <summary>The number of files whose loss no operator has acknowledged.</summary>
    public int Count => _found.Losses.Count;

    /// <summary>How many of those are WAL segments or state checkpoints: as earlier starts have recorded them, and now.</summary>
    public (int Earlier, int Now) Replicated => (_earlierReplicated, CountReplicated(_found));

    /// <summary>False only while a full disk keeps a directory from getting its first inventory.</summary>
    public bool HasInventory => _files.FileExists(Path.Combine(_directory.Path, InventoryFiles.Name));

    /// <summary>Describes the damage to the state log's checkpoints that this start has found; null if there was none.</summary>
    public string? StateDamage => _damage.FirstOrDefault(found => found.Key.Checkpoint is not null).Value?.Message;

    /// <summary>True if schema entries may be missing, from their checkpoint or from the WAL that holds the state records.</summary>
    public bool IsSchemaLost => IsLost(SchemaFile.Name) || IsStateWalLost;

    /// <summary>Describes a loss of the catalog; null if there is none.</summary>
    public string? CatalogWarning =>
        IsSchemaLost ? $"the schema catalog was corrupt or missing, so fields, types and retention policies may be missing; {Remedy}"
        : IsLost(DatabaseFile.Name) || IsLost(DatabaseFile.UnlabeledName) ? $"the list of databases was corrupt or missing, and may be incomplete; {Remedy}"
        : null;

    /// <summary>Describes a loss that may affect any read of samples; null if there is none.</summary>
    public string? SampleWarning =>
        IsWalLost ? $"samples may be missing: a WAL segment was corrupt or missing; {Remedy}"
        : IsLost(InventoryFiles.Name) ? $"the inventory of state files was lost, so deletions and schema entries may be missing; {Remedy}"
        : null;

    /// <summary>True if acknowledged writes may be missing from the WAL.</summary>
    public bool IsWalLost => _found.Losses.Keys.Any(name => StateFileTable.Find(name) is null);

    private bool IsStateWalLost =>
        _found.Losses.Keys.Any(name => name.StartsWith(Inventory.NameOf(_directory.Path, _directory.WalOf(0)), StringComparison.Ordinal));

    /// <summary>Returns the warning for reads of one kind of state; null if they need none.</summary>
    public string? WarningOf(StateKind kind)
    {
        if (Count == 0)
        {
            return null;
        }

        string[] own = [.. from file in StateFileTable.All where file.Checkpoint?.Kind == kind select file.Name];
        string[] sources = own.Length > 0 ? own : [StateFormat.General.Name, RulesFile.Name];
        string? lost = IsStateWalLost ? "a WAL segment" : sources.Append(InventoryFiles.Name).FirstOrDefault(IsLost);
        return lost is null ? null : $"the result may be incomplete or outdated: {lost} was corrupt or missing; {Remedy}";
    }

    /// <summary>Returns true if the loss of a file is not acknowledged yet.</summary>
    public bool IsLost(string name) => _found.Losses.ContainsKey(name);

    /// <summary>Returns the usable records of a checkpoint that this start has found damaged; null for an intact one.</summary>
    public StateRecord[]? Salvage(StateFormat format) =>
        _damage.Keys.Any(file => file.Name == format.Name) ? CheckpointSalvage.Read(_files, _directory.Path, format) : null;

    /// <summary>Starts writing the inventory. Until its MANIFEST is open, a directory without one may belong to another program.</summary>
    public void Open()
    {
        _isOpen = true;
        Save();
    }

    /// <summary>Records the corruption that WAL replay has found.</summary>
    public void Add(IEnumerable<WalQuarantinedRange> ranges)
    {
        foreach (WalQuarantinedRange range in ranges)
        {
            string name = Inventory.NameOf(_directory.Path, range.Path);
            _found = _found.Acknowledged.Contains(name) ? _found : _found.WithLoss(name, range.Reason);
        }

        Save();
    }

    /// <summary>Saves what a full disk has kept from being saved.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            Save();
            _isOpen = false;
            _retry?.Dispose();
        }
    }

    private static int CountReplicated(Inventory? inventory) =>
        inventory?.Losses.Keys.Count(name => StateFileTable.Find(name) is null or { Checkpoint: not null }) ?? 0;

    private void Save()
    {
        lock (_gate)
        {
            if (_isOpen && !InventoryFiles.TryChange(_files, _directory.Path, Update))
            {
                _retry?.Dispose();
                _retry = _time.CreateTimer(_ => Save(), null, RetryInterval, Timeout.InfiniteTimeSpan);
            }
        }
    }

    // A file that is rebuilt from others stays absent while there is nothing to put in it.
    private Inventory Update(Inventory stored) => stored with
    {
        Files = stored.Files.Union(IsLost(InventoryFiles.Name) ? _found.Files : [])
            .Except(_damage.Keys.Where(file => file.OnLoss == LossPolicy.Rebuild).Select(file => file.Name))
            .Union(StateFileTable.Existing(_files, _directory.Path, inCluster: false)),
        Losses = stored.Losses.SetItems(_found.Losses),
    };

    // Either copy repairs the other. TombstoneFiles compares their corrupt ranges, but cannot see that records were cut off.
    private void RequireTombstones()
    {
        StateFile[] copies = [StateFileTable.Find(TombstoneFile.Name)!, StateFileTable.Find(TombstoneFile.CopyName)!];
        if (copies.All(copy => _damage.ContainsKey(copy) || !copy.ExistsIn(_files, _directory.Path))
            && copies.Where(_damage.ContainsKey).FirstOrDefault(IsCutOff) is { } cut)
        {
            throw new CorruptionException(
                _damage[cut].Path,
                _damage[cut].OffsetBytes,
                $"{_damage[cut].Detail}, and the other copy is not intact either, so deleted samples could reappear. {TombstoneFiles.Remedy}");
        }

        bool IsCutOff(StateFile copy) => copy.Read(_files, _directory.Path) is var (bytes, check) && (bytes is null || bytes.Length < check?.LengthBytes);
    }

    // Release 0.3.0 remembered a corrupt catalog by its quarantined copy.
    private bool HasEarlierSchemaLoss() =>
        !_found.Files.Contains(SchemaFile.Name) && StateFileTable.Catalog.ExistsIn(_files, _directory.Path) && _files.DirectoryExists(_directory.Quarantine)
        && _files.List(_directory.Quarantine).Any(name => name.StartsWith($"{SchemaFile.Name}-", StringComparison.Ordinal));
}
