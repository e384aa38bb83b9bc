using System.Buffers;
using System.IO.Pipelines;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Databases;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Embedded;

/// <summary>Gives InfluxQL access to one tenant's data.</summary>
internal sealed class TableStore(ITenantData data, TenantId tenant, LineProtocolWriter writer, TimeSeriesDatabaseOptions options) : ITableStore
{
    public ISeriesSource Series { get; } = RecordingSource.Of(data.Series, tenant, options);

    public ISeriesSource TypedSeries => data.TypedSeries;

    public ISchemaCatalog Schema => data.Schema;

    public bool ListsWrittenDatabases => options.ListsWrittenDatabases;

    public bool EnforcesDurations => options.Storage.EnforceRetentionPolicies;

    public DatabaseResolver Databases => field ??= new(data.Schema, data.Databases, options.AddDatabaseLabel);

    public long OldestAcceptedNs => data.Appender.OldestAcceptedTimestampNs;

    public async ValueTask AddDatabaseAsync(string name)
    {
        if (!await Databases.TryRegisterAsync(name).ConfigureAwait(false))
        {
            throw new StatementException(DatabaseNames.LimitMessage);
        }
    }

    public ValueTask RemoveDatabaseAsync(string name) => data.Databases.RemoveAsync(name);

    public Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken) =>
        data.DeleteAsync(selectors, range, cancellationToken);

    public async ValueTask<string?> WriteAsync(string database, string? policy, ReadOnlyMemory<byte> lines, CancellationToken cancellationToken)
    {
        LineProtocolRequest request = options.Request(LineProtocolPrecision.Nanoseconds) with
        {
            Database = Databases.Resolve(database),
            RetentionPolicy = policy,
            IsDerived = true,
        };
        WriteReport report = await writer.WriteAsync(PipeReader.Create(new ReadOnlySequence<byte>(lines)), request, cancellationToken).ConfigureAwait(false);
        return !report.IsComplete ? report.Message : report.SkippedStringFields > 0 ? "strings are not stored (setting StoreStrings)" : null;
    }
}
