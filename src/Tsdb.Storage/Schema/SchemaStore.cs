using Tsdb.Storage.State;

namespace Tsdb.Storage.Schema;

/// <summary>The schema catalogs of all tenants, decoded from the state log. Thread-safe.</summary>
internal sealed class SchemaStore
{
    private volatile SchemaState _state = SchemaState.Empty;

    /// <param name="log">Holds the entries.</param>
    /// <param name="registrar">Registers fields.</param>
    /// <param name="onChanged">Receives the first and each later state, in order.</param>
    public SchemaStore(StateLog log, FieldRegistrar registrar, Action<SchemaState> onChanged)
    {
        Registrar = registrar;
        log.Observe(StateKind.Schema, records => onChanged(_state = _state.With(records.Select(SchemaFile.Read))));
    }

    public SchemaState State => _state;

    public FieldRegistrar Registrar { get; }

    /// <summary>The warning for queries while entries may be missing; null otherwise.</summary>
    public string? LossWarning { get; init; }

    /// <inheritdoc cref="Model.Schema.ISchemaCatalog.MayLackMarkers"/>
    public bool MayLackMarkers { get; init; }

    /// <summary>Returns the records that <see cref="FieldRegistrar.Register"/> leads to. The state log enumerates them under its lock.</summary>
    public IEnumerable<StateRecord> Registrations(params IEnumerable<SchemaEdit> wanted)
    {
        SchemaState state = _state;
        foreach (SchemaEdit edit in wanted)
        {
            state = Registrar.Register(state, edit);
            if (SchemaTable.Find(state.Of(edit.Tenant).Read(edit.Change.Database), edit.Change.Entry) is { } entry)
            {
                yield return SchemaFile.RecordOf(edit with { Change = edit.Change with { Entry = entry } });
            }
        }
    }
}
