using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Tables.Storage;

/// <summary>The data of one tenant, as statements read and change it. Changes complete when they are durable. Safe for concurrent use.</summary>
internal interface ITableStore
{
    /// <summary>The float series.</summary>
    ISeriesSource Series { get; }

    /// <summary>The series of strings and wide integers, whose values are in the opaque column.</summary>
    ISeriesSource TypedSeries { get; }

    /// <summary>True if wide integers are written with exact copies.</summary>
    bool WritesCopies { get; }

    ISchemaCatalog Schema { get; }

    /// <summary>True if <see cref="DatabaseResolver.Listed"/> includes each database that has written to shared series.</summary>
    bool ListsWrittenDatabases { get; }

    /// <summary>Which durations of retention policies expire data.</summary>
    PolicyEnforcement PolicyEnforcement { get; }

    /// <summary>Resolves the names of databases.</summary>
    DatabaseResolver Databases { get; }

    /// <summary>The oldest timestamp that the retention lets a write have.</summary>
    long OldestAcceptedNs { get; }

    /// <summary>Returns this store or, with a warning, one with the last known catalog if its shard group is unavailable. Only for queries.</summary>
    ITableStore ForPartialRead(ReadingNotes notes);

    ValueTask AddDatabaseAsync(string name);

    ValueTask RemoveDatabaseAsync(string name);

    /// <summary>Deletes the matching samples of both kinds of series.</summary>
    Task DeleteAsync(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken);

    /// <summary>Writes line protocol with nanosecond timestamps.</summary>
    /// <param name="database">The database.</param>
    /// <param name="policy">The retention policy; null for the default.</param>
    /// <param name="lines">The lines.</param>
    /// <param name="cancellationToken">Cancels the write.</param>
    /// <returns>The error of the first rejected line; null if all were stored.</returns>
    ValueTask<string?> WriteAsync(string database, string? policy, ReadOnlyMemory<byte> lines, CancellationToken cancellationToken);
}
