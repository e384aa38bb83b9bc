using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Schema;

/// <summary>Checks the stored floats of a field against the types that the catalog gives them.</summary>
internal static class StoredNumbers
{
    /// <summary>Returns true if a selected float can have none of some types. Statistics spare most of the decoding.</summary>
    public static bool AnyMisfit(ISeriesSource source, SeriesSelection selection, FieldType[] types, CancellationToken stop)
    {
        selection = selection with { LabelsOnly = false, SummaryStepNs = long.MaxValue, SummarizesOnlyIntegers = true };
        using ISeriesCursor cursor = source.Select(selection, stop);
        (long[] timesNs, double[] values) = ([], []);
        while (cursor.MoveNext())
        {
            for (IColumnReader runs = cursor.Columns; runs.MoveNext();)
            {
                ColumnRun run = runs.Current;
                if ((run.AreSmallIntegers || run.IsSummary) && run.Statistics is { } statistics)
                {
                    if (IsMisfit(statistics.Min) || IsMisfit(statistics.Max))
                    {
                        return true;
                    }
                }
                else if (run.Kind == SampleKind.Float)
                {
                    (timesNs, values) = run.Count > timesNs.Length ? (new long[run.Count], new double[run.Count]) : (timesNs, values);
                    runs.Read(timesNs, values);
                    if (Array.FindIndex(values, 0, run.Count, IsMisfit) >= 0)
                    {
                        return true;
                    }
                }
            }
        }

        return false;

        bool IsMisfit(double number) => !double.IsNaN(number) && !Array.Exists(types, type => type.Holds(number));
    }
}
