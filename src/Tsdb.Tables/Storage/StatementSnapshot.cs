using Tsdb.Model.Reading;

namespace Tsdb.Tables.Storage;

/// <summary>The moment as of which a statement reads rows, so that all its selections agree on them. Not thread-safe.</summary>
/// <remarks>It is taken before the catalog is read, which therefore has the fields of every visible row.</remarks>
/// <param name="source">The series.</param>
internal sealed class StatementSnapshot(ISeriesSource source) : IDisposable
{
    private IReadPoint? _point = source.TakeReadPoint();

    /// <summary>The read point; null with shard groups, which take their own for each selection.</summary>
    public IReadPoint? Point => _point ??= source.TakeReadPoint();

    /// <summary>
    /// Lets later selections see a later moment. Call it before a client gets a part of the result, so that a slow one pins no more than its open cursors.
    /// A scan opens all selections of a row before it returns that row.
    /// </summary>
    public void Release()
    {
        _point?.Dispose();
        _point = null;
    }

    public void Dispose() => Release();
}
