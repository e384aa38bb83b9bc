using Tsdb.Model.Placement;
using Tsdb.Model.Writing;

namespace Tsdb.Storage.Tenants;

/// <summary>The series of one priority that a tenant has beyond its series limit. Not thread-safe.</summary>
/// <remarks>It lists them instead of comparing the tenant's total with a higher limit, since a limit may be set far below that total.</remarks>
/// <param name="stored">Knows which series have been evicted.</param>
/// <param name="priority">The priority.</param>
internal sealed class SeriesReserve(IAppender stored, SeriesPriority priority)
{
    private const int LimitDivisor = 10;
    private const int MinResults = 1000;
    private const int MinReports = 10_000; // 2,000 targets

    private readonly List<SeriesHandle> _series = [];
    private long _forgettings;

    /// <summary>Returns true if one more series fits beyond a limit.</summary>
    public bool HasRoom(long limit)
    {
        long forgettings = stored.Forgettings;
        if (forgettings != _forgettings)
        {
            _series.RemoveAll(series => !stored.AreKnown([series]));
            _forgettings = forgettings;
        }

        return _series.Count < Math.Max(limit / LimitDivisor, priority == SeriesPriority.ScrapeReport ? MinReports : MinResults);
    }

    public void Add(SeriesHandle series) => _series.Add(series);
}
