using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Schema;

/// <summary>The persistent schema catalogs of all tenants. Reads take no lock. Thread-safe.</summary>
internal sealed class SchemaStore : IDisposable
{
    private const int MinRewriteBytes = 1 << 20;

    private readonly Lock _gate = new(); // guards changes of the tables
    private readonly RecordLog _file;
    private readonly UnsavedChanges<SchemaEdit> _unsaved;
    private readonly int _maxFields;
    private readonly LogThrottle _fullWarnings;
    private readonly ILogger _log;
    private volatile ImmutableDictionary<TenantId, SchemaTable> _tables = [];

    /// <summary>Opens the store. The caller must hold the data directory lock.</summary>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public SchemaStore(IFileSystem files, DataDirectory directory, int maxFields, TimeProvider time, ILogger log)
    {
        (_maxFields, _fullWarnings, _log) = (maxFields, new LogThrottle(time), log);
        _file = new RecordLog(files, directory.Path, SchemaFile.Name, MinRewriteBytes);
        _unsaved = new UnsavedChanges<SchemaEdit>(_gate, Write, "schema catalog");
        if (_file.TryReadAll() is { } bytes)
        {
            int corruptBytes = SchemaFile.Decode(bytes, _file.FilePath, edit => _tables = _tables.SetItem(edit.Tenant, Of(edit.Tenant).With(edit.Change)));
            if (corruptBytes == 0)
            {
                _file.OpenForAppend(bytes.Length, contentBytes: bytes.Length);
            }
            else
            {
                StorageLog.SchemaCorrupt(_log, _file.FilePath, corruptBytes, "");
            }
        }
    }

    public SchemaTable Of(TenantId tenant) => _tables.GetValueOrDefault(tenant, SchemaTable.Empty);

    /// <inheritdoc cref="ISchemaCatalog.Register"/>
    public FieldEntry? Register(TenantId tenant, string database, string measurement, string field, FieldType type)
    {
        if (Of(tenant).Read(database).FieldsOf(measurement).GetValueOrDefault(field) is { } known && known.Types.Contains(type))
        {
            return known;
        }

        lock (_gate)
        {
            DatabaseSchema schema = Of(tenant).Read(database);
            if (Of(tenant).FieldCount < _maxFields || schema.FieldsOf(measurement).ContainsKey(field))
            {
                FieldEntry entry = schema.Describe(measurement, field, type);
                Apply(tenant, [new SchemaChange(database, entry)]);
                return entry;
            }
        }

        if (_fullWarnings.IsDue())
        {
            StorageLog.SchemaFull(_log, _maxFields, field, measurement);
        }

        return null;
    }

    /// <inheritdoc cref="ISchemaCatalog.RegisterDatabaseTag"/>
    public void RegisterDatabaseTag(TenantId tenant, string database, string measurement, string label)
    {
        if (Of(tenant).Read(database).DatabaseTags.ContainsKey(measurement))
        {
            return;
        }

        lock (_gate)
        {
            DatabaseSchema schema = Of(tenant).Read(database);
            if (!schema.DatabaseTags.ContainsKey(measurement) && (Of(tenant).FieldCount < _maxFields || schema.Measurements.ContainsKey(measurement)))
            {
                Apply(tenant, [new SchemaChange(database, new DatabaseTagEntry(measurement, label))]);
            }
        }
    }

    /// <summary>Applies changes in order, and makes them visible together. They are durable after <see cref="SaveAsync"/>.</summary>
    public void Apply(TenantId tenant, IEnumerable<SchemaChange> changes)
    {
        lock (_gate)
        {
            SchemaTable table = Of(tenant);
            foreach (SchemaChange change in changes)
            {
                (SchemaTable before, table) = (table, table.With(change));
                if (!ReferenceEquals(before, table))
                {
                    _unsaved.Add(new SchemaEdit(tenant, change));
                }
            }

            _tables = _tables.SetItem(tenant, table); // last: whoever sees an entry must find it unsaved
        }
    }

    /// <inheritdoc cref="ISchemaCatalog.SaveAsync"/>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => _unsaved.SaveAsync(cancellationToken);

    /// <summary>The synchronous form of <see cref="SaveAsync"/>.</summary>
    public void Save() => _unsaved.Save();

    /// <summary>Durably removes all entries of a tenant.</summary>
    /// <exception cref="UnavailableException">The disk write failed.</exception>
    public void Remove(TenantId tenant)
    {
        Apply(tenant, Of(tenant).ChangesTo(SchemaTable.Empty));
        _unsaved.Save();
    }

    /// <summary>Saves and closes the file. No call may be in flight.</summary>
    public void Dispose()
    {
        try
        {
            _unsaved.Save();
        }
        catch (UnavailableException failure)
        {
            StorageLog.SchemaNotSaved(_log, failure.Message);
        }

        _file.Dispose();
    }

    private void Write(IReadOnlyList<SchemaEdit> edits)
    {
        if (_file.NeedsRewrite || !_file.TryAppend(SchemaFile.EncodeRecords(edits, _file.LengthBytes)))
        {
            _file.Rewrite(SchemaFile.Encode(_tables.SelectMany(table => table.Value.Content.Select(change => new SchemaEdit(table.Key, change)))));
        }
    }
}
