using System.Buffers;
using System.IO.Pipelines;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Databases;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Embedded;

/// <summary>Gives InfluxQL and SQL access to one tenant's data.</summary>
internal sealed class TableStore(OpenDatabase open) : ITableStore
{
    public ISeriesSource Series { get; } = RecordingSource.Of(open.Data.Series, open.Tenant.Id, open.Options);

    public ISeriesSource TypedSeries => open.Data.TypedSeries;

    public bool WritesCopies => open.Options.LineProtocol.StoreStrings;

    public ISchemaCatalog Schema { get; private init; } = open.Data.Schema;

    public bool ListsWrittenDatabases => open.Options.ListsWrittenDatabases;

    public PolicyEnforcement PolicyEnforcement => open.Options.Storage.PolicyEnforcement;

    public DatabaseResolver Databases { get; private init; } = open.Databases;

    public long OldestAcceptedNs => open.Data.Appender.OldestAcceptedTimestampNs;

    public ITableStore ForPartialRead(ReadingNotes notes)
    {
        if (open.Data.FindLastCatalog() is not var (schema, names))
        {
            return this;
        }

        notes.Warn(schema.LossWarning!);
        return new TableStore(open) { Schema = schema, Databases = new DatabaseResolver(schema, names, open.Options.AddDatabaseLabel) };
    }

    public async ValueTask AddDatabaseAsync(string name)
    {
        if (!await Databases.TryRegisterAsync(name).ConfigureAwait(false))
        {
            throw new StatementException(DatabaseNames.LimitMessage);
        }
    }

    public ValueTask RemoveDatabaseAsync(string name) => open.Data.Databases.RemoveAsync(name);

    public Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken) =>
        open.DeleteAsync(selectors, range, cancellationToken);

    public async ValueTask<string?> WriteAsync(string database, string? policy, ReadOnlyMemory<byte> lines, CancellationToken cancellationToken)
    {
        LineProtocolRequest request = open.Options.Request(LineProtocolPrecision.Nanoseconds) with
        {
            Database = Databases.Resolve(database),
            RetentionPolicy = policy,
            IsDerived = true,
        };
        WriteReport report = await open.LineProtocol.WriteAsync(PipeReader.Create(new ReadOnlySequence<byte>(lines)), request, cancellationToken)
            .ConfigureAwait(false);
        return !report.IsComplete ? report.Message : report.SkippedStringFields > 0 ? "strings are not stored (setting StoreStrings)" : null;
    }
}
