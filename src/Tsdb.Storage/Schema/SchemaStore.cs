using Tsdb.Model.Schema;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Schema;

/// <summary>The schema catalogs of all tenants, decoded from the state log. Thread-safe.</summary>
internal sealed class SchemaStore
{
    private volatile SchemaState _state = SchemaState.Empty;

    /// <param name="log">Holds the entries.</param>
    /// <param name="registrar">Registers fields.</param>
    /// <param name="onPoliciesChanged">Receives the state after each change of a retention policy, in order.</param>
    public SchemaStore(StateLog log, FieldRegistrar registrar, Action<SchemaState> onPoliciesChanged)
    {
        Registrar = registrar;
        log.Observe(StateKind.Schema, Apply);
        log.Observe(StateKind.ConfirmedDuration, confirmations =>
            Apply(confirmations.Select(confirmation => log.TableOf(StateKind.Schema).Find(confirmation.Tenant, confirmation.Key)).OfType<StateRecord>()));

        void Apply(IEnumerable<StateRecord> records)
        {
            SchemaEdit[] edits = [.. records.Select(record => ConfirmedDurations.Read(record, log))];
            _state = _state.With(edits);
            if (Array.Exists(edits, edit => edit.Change.Entry is PolicyEntry)) // the observer reads all tenants, which is too slow for each new field
            {
                onPoliciesChanged(_state);
            }
        }
    }

    public SchemaState State => _state;

    public FieldRegistrar Registrar { get; }

    /// <summary>The warning for queries while entries may be missing; null otherwise.</summary>
    public string? LossWarning { get; init; }

    /// <inheritdoc cref="ISchemaCatalog.MayLackMarkers"/>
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
