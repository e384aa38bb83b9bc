using Tsdb.Model.Labels;
using Tsdb.Model.Reading;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Enumerates the series of an export, each once even if several selectors match it.</summary>
internal static class SelectedSeries
{
    private const int BytesPerSeries = 160; // overhead of an entry in the deduplication set

    /// <summary>Returns a cursor positioned at each series in turn.</summary>
    public static IEnumerable<ISeriesCursor> Of(ISeriesSource source, SeriesSelection[] selections, CancellationToken cancellationToken)
    {
        HashSet<LabelSet>? returned = selections.Length > 1 ? [] : null;
        IMemoryAccount memory = selections[0].Memory!;
        long heldBytes = 0;
        foreach (SeriesSelection selection in selections)
        {
            using ISeriesCursor cursor = source.Select(selection, cancellationToken);
            while (cursor.MoveNext())
            {
                if (returned is not null)
                {
                    if (!returned.Add(LabelSet.FromTrusted(cursor.Labels)))
                    {
                        continue;
                    }

                    memory.Take(cursor.Labels.Length + BytesPerSeries);
                    heldBytes += cursor.Labels.Length + BytesPerSeries;
                }

                yield return cursor;
            }
        }

        memory.Give(heldBytes);
    }
}
