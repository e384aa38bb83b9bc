using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Schema;

/// <summary>The persistent schema catalogs of all tenants. Changes are visible at once, and durable after <see cref="SaveAsync"/>. Thread-safe.</summary>
internal sealed class SchemaStore : IDisposable
{
    private const int MinRewriteBytes = 1 << 20;

    private readonly Lock _gate = new(); // guards changes of the state
    private readonly RecordLog _file;
    private readonly UnsavedChanges<SchemaEdit> _unsaved;
    private readonly Action<SchemaState> _onChanged;
    private readonly ILogger _log;
    private volatile SchemaState _state = SchemaState.Empty;
    private SchemaState _saved;
    private bool _needsEndMark;
    private bool _hasRemovedTenant; // whose names must not stay in the file

    /// <summary>Opens the store, and repairs its file. The caller must hold the data directory lock.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The data directory.</param>
    /// <param name="registrar">Registers fields.</param>
    /// <param name="onChanged">Receives the first and each later state, in order.</param>
    /// <param name="log">Receives reports of corruption.</param>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public SchemaStore(IFileSystem files, DataDirectory directory, FieldRegistrar registrar, Action<SchemaState> onChanged, ILogger log)
    {
        (Registrar, _onChanged, _log) = (registrar, onChanged, log);
        _file = new RecordLog(files, directory.Path, SchemaFile.Name, MinRewriteBytes);
        _unsaved = new UnsavedChanges<SchemaEdit>(_gate, _ => Write(), "schema catalog");
        if (_file.TryReadAll() is { } bytes)
        {
            Open(bytes, files, directory);
        }

        onChanged(_saved = _state);
    }

    public SchemaState State => _state;

    public FieldRegistrar Registrar { get; }

    /// <summary>The warning for queries while entries may be missing; null otherwise.</summary>
    public string? LossWarning { get; init; }

    /// <summary>Changes the state atomically, and returns the result.</summary>
    public SchemaState Update(Func<SchemaState, SchemaState> change)
    {
        lock (_gate)
        {
            SchemaState next = change(_state);
            if (next != _state)
            {
                _unsaved.Touch(); // first: whoever sees an entry must find it unsaved
                _onChanged(_state = next);
            }

            return next;
        }
    }

    /// <summary>Applies <see cref="FieldRegistrar.Register"/>, and returns the result.</summary>
    public SchemaState Register(IEnumerable<SchemaEdit> wanted) => Update(state => wanted.Aggregate(state, Registrar.Register));

    /// <summary>Completes when all earlier changes are durable.</summary>
    /// <exception cref="UnavailableException">The disk write failed; the next call retries.</exception>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => _unsaved.SaveAsync(cancellationToken);

    /// <summary>The synchronous form of <see cref="SaveAsync"/>.</summary>
    public void Save() => _unsaved.Save();

    /// <summary>Durably removes all entries of a tenant.</summary>
    /// <exception cref="UnavailableException">The disk write failed.</exception>
    public void Remove(TenantId tenant)
    {
        Update(state =>
        {
            SchemaState rest = state.Without(tenant);
            _hasRemovedTenant |= rest != state;
            return rest;
        });
        _unsaved.Save();
    }

    /// <summary>Saves and closes the file. No call may be in flight.</summary>
    public void Dispose()
    {
        TryWrite(() =>
        {
            _unsaved.Save();
            _needsEndMark = _needsEndMark && !_file.TryAppend(SchemaFile.EncodeEndMark(_file.LengthBytes));
        });
        _file.Dispose();
    }

    private void Open(byte[] bytes, IFileSystem files, DataDirectory directory)
    {
        int unreadBytes = SchemaFile.Decode(bytes, _file.FilePath, edit => _state = _state.With(edit));
        if (unreadBytes == 0)
        {
            _file.OpenForAppend(bytes.Length, contentBytes: bytes.Length);
            _needsEndMark = !SchemaFile.HasEndMark(bytes);
            return;
        }

        CorruptionException? corruption = SchemaFile.FindCorruption(bytes, _file.FilePath);
        if (corruption is not null)
        {
            StorageLog.SchemaCorrupt(_log, corruption.Message, unreadBytes, directory.Quarantine);
        }
        else
        {
            StorageLog.SchemaTorn(_log, _file.FilePath, unreadBytes);
        }

        TryWrite(() =>
        {
            if (corruption is not null)
            {
                QuarantinedCopy.Save(files, directory, SchemaFile.Name, bytes);
            }

            Write();
        });
    }

    private void TryWrite(Action write)
    {
        try
        {
            write();
        }
        catch (Exception failure) when (failure is UnavailableException or IOException or UnauthorizedAccessException)
        {
            StorageLog.SchemaNotSaved(_log, _file.FilePath, failure.Message);
        }
    }

    private void Write()
    {
        SchemaState state;
        bool mustRewrite;
        lock (_gate)
        {
            (state, mustRewrite, _hasRemovedTenant) = (_state, _hasRemovedTenant || _file.NeedsRewrite, false);
        }

        _needsEndMark = false; // also after a failure, which closes the file
        if (!mustRewrite && _file.TryAppend(SchemaFile.EncodeRecords(_saved.EditsTo(state), _file.LengthBytes)))
        {
            _needsEndMark = true;
        }
        else
        {
            _file.Rewrite(SchemaFile.Encode(state.Content));
        }

        _saved = state;
    }
}
