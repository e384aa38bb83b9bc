using System.Diagnostics.CodeAnalysis;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Labels;

/// <summary>The error for two values of one label set at one step.</summary>
internal static class SeriesConflict
{
    /// <summary>Throws if two series with the same labels both have a value at some step.</summary>
    public static void ThrowIfOverlapping(PresenceBitmap one, PresenceBitmap other)
    {
        if (one.Overlaps(other))
        {
            Throw();
        }
    }

    [DoesNotReturn]
    public static void Throw() => throw new QueryExecutionException("vector cannot contain metrics with the same labelset");
}
