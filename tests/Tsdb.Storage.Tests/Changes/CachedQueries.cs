using System.Globalization;
using Tsdb.Query;
using Tsdb.Query.Errors;
using Tsdb.Query.Results;

namespace Tsdb.Storage.Tests.Changes;

/// <summary>A query engine with a result cache over a storage engine, and the comparison of its results with uncached ones.</summary>
internal sealed class CachedQueries(StorageEngine storage, long cacheBytes = 16 << 20, long maxSamples = long.MaxValue, bool allowsPartial = false)
{
    public QueryEngine Engine { get; } = new(
        storage.Series,
        new QueryEngineOptions { CacheBytes = cacheBytes, MaxSamplesPerQuery = maxSamples, AllowPartialResults = allowsPartial },
        TimeProvider.System);

    /// <summary>Describes how the cached result differs from the uncached one; null if it does not.</summary>
    /// <param name="query">The query.</param>
    /// <param name="steps">Its steps.</param>
    /// <param name="parameters">Its parameters.</param>
    /// <param name="tolerance">The relative difference that values may have; 0 compares their bits.</param>
    public string? Difference(string query, (long StartMs, long EndMs, long StepMs) steps, QueryParameters? parameters = null, double tolerance = 0)
    {
        parameters ??= QueryParameters.Default;
        while (true)
        {
            List<Item> before = Evaluate(query, steps, parameters with { BypassCache = true });
            List<Item> cached = Evaluate(query, steps, parameters);
            if (FirstDifference(before, cached, tolerance) is not { } difference)
            {
                return null;
            }

            // A background round of retention or rollups may have run between the two.
            if (FirstDifference(before, Evaluate(query, steps, parameters with { BypassCache = true }), tolerance: 0) is null)
            {
                return $"{query} at {steps}: {difference}";
            }
        }
    }

    private static string? FirstDifference(List<Item> uncached, List<Item> cached, double tolerance)
    {
        foreach ((Item expected, Item actual) in uncached.Zip(cached))
        {
            bool isClose = BitConverter.DoubleToInt64Bits(expected.Value) == BitConverter.DoubleToInt64Bits(actual.Value)
                || Math.Abs(expected.Value - actual.Value) < tolerance * Math.Abs(expected.Value);
            if (!isClose || !Equals(expected.Subject, actual.Subject) || expected.Step != actual.Step)
            {
                return string.Create(CultureInfo.InvariantCulture, $"expected {expected}, but was {actual}");
            }
        }

        return uncached.Count == cached.Count ? null : $"expected {uncached.Count} items, but there were {cached.Count}";
    }

    private List<Item> Evaluate(string query, (long StartMs, long EndMs, long StepMs) steps, QueryParameters parameters)
    {
        try
        {
            using QueryResult result = Engine.Range(query, steps.StartMs, steps.EndMs, steps.StepMs, parameters);
            List<Item> items = [new(result.IsTruncated), .. result.Warnings.Concat(result.Infos).Select(text => new Item(text))];
            foreach (ResultSeries series in result.Series)
            {
                items.Add(new Item(series.Labels, series.PointCount));
                items.AddRange(series.Select(point => new Item(point.Histogram, point.Step, point.Value)));
            }

            return items;
        }
        catch (QueryExecutionException error)
        {
            return [new Item(error.Message)];
        }
    }

    private readonly record struct Item(object? Subject, int Step = 0, double Value = 0);
}
