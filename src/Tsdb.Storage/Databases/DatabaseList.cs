using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Databases;

/// <summary>The persistent list of the InfluxDB databases of all tenants, by stored name. Thread-safe.</summary>
internal sealed class DatabaseList : IDisposable
{
    private const int MaxNames = 1000; // per tenant: clients can send any number of names
    private const int MaxNameBytes = 16 << 10;
    private const int MinRewriteBytes = 1 << 20;

    private readonly Lock _gate = new(); // guards the file
    private readonly RecordLog _file;
    private readonly ILogger _log;
    private volatile ImmutableDictionary<TenantId, ImmutableHashSet<string>> _names = []; // replaced atomically under _gate

    private DatabaseList(IFileSystem files, string directory, bool areLabels, ILogger log)
    {
        _file = new RecordLog(files, directory, areLabels ? DatabaseFile.Name : DatabaseFile.UnlabeledName, MinRewriteBytes);
        _log = log;
        AreLabels = areLabels;
    }

    /// <summary>Whether samples carry their database name in the db label. Fixed when the data directory is created.</summary>
    public bool AreLabels { get; }

    /// <summary>The names, unordered. Returns the same instance until they change.</summary>
    public ImmutableHashSet<string> All { get; private set; } = [];

    public ImmutableHashSet<string> Of(TenantId tenant) => _names.GetValueOrDefault(tenant, []);

    /// <summary>As <see cref="DatabaseNames.AddAsync"/>.</summary>
    public ValueTask AddAsync(string name) => IsKnownOrOverLimit(name) ? ValueTask.CompletedTask : new ValueTask(Task.Run(() => Add(name)));

    /// <summary>Removes the names of a tenant.</summary>
    public void Remove(TenantId tenant) => Remove(Of(tenant));

    /// <summary>Removes names.</summary>
    public void Remove(IReadOnlyCollection<string> names)
    {
        lock (_gate)
        {
            if (All.Overlaps(names))
            {
                All = All.Except(names);
                _names = _names.SetItems(names.GroupBy(OwnerOf).Select(owned => KeyValuePair.Create(owned.Key, Of(owned.Key).Except(owned))));
                Save(added: null);
            }
        }
    }

    /// <summary>Closes the file. No call may be in flight.</summary>
    public void Dispose() => _file.Dispose();

    /// <summary>Opens the list. The caller must hold the data directory lock.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The data directory.</param>
    /// <param name="createLabeled">True for a new directory whose samples get the db label. The mode is persisted before this returns.</param>
    /// <param name="log">Receives corruption warnings.</param>
    /// <exception cref="Model.Errors.DataFolderException">The file has a newer format version.</exception>
    public static DatabaseList Open(IFileSystem files, string directory, bool createLabeled, ILogger log)
    {
        bool isMarked = DatabaseFile.AreLabelsIn(files, directory);
        var names = new DatabaseList(files, directory, areLabels: isMarked || createLabeled, log);
        if (createLabeled && !isMarked)
        {
            names._file.Rewrite(DatabaseFile.Encode([]));
        }
        else
        {
            names.Read();
        }

        return names;
    }

    private static TenantId OwnerOf(string name) => name.StartsWith(SeriesNamespace.Marker, StringComparison.Ordinal)
        ? SeriesNamespace.OwnerOfName(System.Text.Encoding.UTF8.GetBytes(name))
        : TenantId.Default;

    private void AddInMemory(string name)
    {
        TenantId owner = OwnerOf(name);
        All = All.Add(name);
        _names = _names.SetItem(owner, Of(owner).Add(name));
    }

    private bool IsKnownOrOverLimit(string name) =>
        Of(OwnerOf(name)) is var all && (all.Contains(name) || all.Count >= MaxNames || System.Text.Encoding.UTF8.GetByteCount(name) > MaxNameBytes);

    private void Read()
    {
        if (_file.TryReadAll() is not { } bytes)
        {
            return;
        }

        var names = new List<string>();
        int corruptBytes = DatabaseFile.Decode(bytes, _file.FilePath, names);
        names.ForEach(AddInMemory);
        if (corruptBytes > 0)
        {
            StorageLog.DatabasesCorrupt(_log, _file.FilePath, corruptBytes); // the next write repairs the file
            return;
        }

        _file.OpenForAppend(bytes.Length, contentBytes: bytes.Length);
    }

    private void Add(string name)
    {
        lock (_gate)
        {
            if (!IsKnownOrOverLimit(name))
            {
                AddInMemory(name);
                Save(name);
            }
        }
    }

    private void Save(string? added)
    {
        try
        {
            if (added is null || _file.NeedsRewrite || !_file.TryAppend(DatabaseFile.EncodeRecord(added, _file.LengthBytes)))
            {
                _file.Rewrite(DatabaseFile.Encode(All));
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            StorageLog.DatabaseNotSaved(_log, _file.FilePath, failure.Message); // the next addition rewrites the whole file
        }
    }
}
