using System.Collections.Concurrent;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;

namespace Tsdb.Tables.Storage;

/// <summary>The moment as of which a statement reads, so that all its selections and its catalog agree on the rows.</summary>
/// <remarks>
/// It lasts until the last row is computed, however slowly the client reads: a later selection could not undo a deletion that the earlier ones have not seen.
/// </remarks>
internal sealed class StatementSnapshot : IDisposable
{
    private readonly ISeriesSource _series;
    private readonly ConcurrentDictionary<string, DatabaseSchema> _firstRead = new(concurrencyLevel: 1, capacity: 1);
    private readonly Func<string, DatabaseSchema>? _frozen;

    /// <summary>Takes the present moment.</summary>
    public StatementSnapshot(ITableStore store)
    {
        _series = store.Series;
        Point = _series.TakeReadPoint();
        _frozen = InStep(store.Schema.Freeze);
    }

    /// <summary>The read point; null once disposed.</summary>
    public IReadPoint? Point { get; private set; }

    /// <summary>Returns the schema of a database. From a catalog that cannot be frozen, it is that of the first call.</summary>
    /// <remarks>No row is read before the first schema, so the read point may still move then.</remarks>
    public DatabaseSchema SchemaOf(string database, ISchemaCatalog catalog) =>
        _frozen?.Invoke(database) ?? _firstRead.GetOrAdd(database, name => _firstRead.IsEmpty ? InStep(() => catalog.Read(name)) : catalog.Read(name));

    public void Dispose()
    {
        Point?.Dispose();
        Point = null;
    }

    // A field enters the catalog before its rows are written, and leaves it after they are deleted. So a catalog that is read after the read point, and
    // before the next deletion, has the fields of every visible row. A read that deletions keep overtaking must end all the same.
    private T InStep<T>(Func<T> read)
    {
        const int maxAttempts = 8;
        for (int attempt = 1; ; attempt++)
        {
            T found = read();
            if (Point is not { PrecedesDeletion: true } outdated || attempt == maxAttempts)
            {
                return found;
            }

            outdated.Dispose();
            Point = _series.TakeReadPoint();
        }
    }
}
