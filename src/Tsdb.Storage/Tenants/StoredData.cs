using Tsdb.Storage.Compaction;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Elections;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Metadata;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Schema;
using Tsdb.Storage.Selecting;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles;

namespace Tsdb.Storage.Tenants;

/// <summary>The data of all tenants in stored form. Tenant views filter it, and replication copies it.</summary>
/// <param name="Appender">Writes samples.</param>
/// <param name="Series">Reads series.</param>
/// <param name="State">Everything other than samples. The next four are views of it.</param>
/// <param name="Metadata">The metric metadata.</param>
/// <param name="Exemplars">The latest exemplars.</param>
/// <param name="Databases">The InfluxDB databases.</param>
/// <param name="Schema">The schema catalogs.</param>
/// <param name="Retention">The per-tenant retention limits.</param>
/// <param name="Policies">The durations of retention policies.</param>
/// <param name="Losses">What is known to be missing.</param>
/// <param name="DefaultRetention">Changes the retention of all tenants.</param>
internal sealed record StoredData(
    EngineAppender Appender, EngineSeriesSource Series, StateLog State, MetadataStore Metadata, ExemplarStore Exemplars, DatabaseList Databases,
    SchemaStore Schema, TenantRetention Retention, PolicyRetention Policies, LossTracker Losses, RetentionChanger DefaultRetention)
{
    /// <summary>The default retention and its rules.</summary>
    public required RetentionPolicy Periods { get; init; }

    /// <summary>Writes the rows that have a rule.</summary>
    public required RowOwner Rows { get; init; }

    /// <summary>Whether the tenant views accept writes and deletions.</summary>
    public DirectWrites Direct { get; } = new();

    /// <summary>The elections of HA replicas.</summary>
    public ElectionStore Elections { get; } = new(State);

    /// <summary>Whose data each tenant id has.</summary>
    public TenantIncarnations Incarnations { get; } = new(State);
}
