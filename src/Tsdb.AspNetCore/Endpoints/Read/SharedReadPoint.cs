using Tsdb.Model.Reading;

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary>Lets the selections of one request see a deletion whole or not at all.</summary>
internal static class SharedReadPoint
{
    /// <summary>Returns the point for all of them; null for a single one, which takes its own.</summary>
    public static IReadPoint? Take(ISeriesSource source, int selectionCount) => selectionCount > 1 ? source.TakeReadPoint(hidesLaterWrites: false) : null;
}
