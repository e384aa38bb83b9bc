using Tsdb.Model.Reading;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Metadata;
using Tsdb.Storage.Retention;

namespace Tsdb.Storage.Tenants;

/// <summary>What all tenants have, under the names as they are stored: what each sees its part of, and what is copied to other servers.</summary>
/// <param name="Appender">Takes samples.</param>
/// <param name="Series">Gives them back.</param>
/// <param name="Metadata">What senders say of their metrics.</param>
/// <param name="Exemplars">The latest exemplars.</param>
/// <param name="Databases">The databases that senders name.</param>
/// <param name="Retention">How long each tenant may keep anything.</param>
internal sealed record StoredData(
    EngineAppender Appender, ISeriesSource Series, MetadataStore Metadata, ExemplarStore Exemplars, DatabaseList Databases, TenantRetention Retention);
