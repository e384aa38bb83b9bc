using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Tables.Fields;

/// <summary>Reads a wide integer again whose float and exact copy disagree. An overwrite can show in one while the read point hides the other.</summary>
internal static class OverwrittenInteger
{
    private const int MaxPauses = 100;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Returns its old or its present value, which is none if it was deleted; null if no exact copy matches its float.</summary>
    /// <param name="context">The statement's context.</param>
    /// <param name="tags">The labels of its row.</param>
    /// <param name="field">Its field.</param>
    /// <param name="timeNs">Its time.</param>
    /// <param name="number">The float that was read.</param>
    /// <param name="isAmbiguous">True if the result is null because it is unknown whether the float or a copy is newer.</param>
    public static FieldValue? Reread(StatementContext context, LabelSet tags, StoredField field, long timeNs, double number, out bool isAmbiguous)
    {
        isAmbiguous = false;
        int pauses = 0;
        (LabelSet floats, LabelSet copies) = (Join(tags, field), Join(tags, field with { IsTyped = true }));
        for ((double, FieldValue)? before = null; ;)
        {
            using IReadPoint? point = context.Store.Series.TakeReadPoint(); // waits for the writes that have begun
            double? current = Read(context.Store.Series, floats, cursor => cursor.Columns.ReadSamples().Select(one => (double?)one.Value).FirstOrDefault());
            FieldValue copy = Read(
                context.Store.TypedSeries, copies, cursor => cursor.Histograms is var all && all.MoveNext() ? OpaqueValue.Decode(all.Encoded) : default);
            if (copy.IsNumber && (copy.AsDouble() == number || copy.AsDouble() == current))
            {
                return copy;
            }

            if (current is not { } value || !(Math.Abs(value) >= OpaqueValue.WideInteger))
            {
                return current is { } small && !double.IsNaN(small) ? FieldValue.From(small) : default(FieldValue);
            }

            if (before == (value, copy))
            {
                // Shard groups have no common read point that would wait for a float on its way.
                bool mayFollow = copy.IsNumber && context.Store.WritesCopiesFirst;
                if (!mayFollow || ++pauses > MaxPauses)
                {
                    isAmbiguous = mayFollow;
                    return null;
                }

                context.Stop.WaitHandle.WaitOne(Pause);
            }

            before = (value, copy);

            T? Read<T>(ISeriesSource source, LabelSet series, Func<ISeriesCursor, T> read)
            {
                LabelMatcher[] matchers = [.. series.Select(label => new LabelMatcher(MatchType.Equal, label.Name, label.Value))];
                var selection = new SeriesSelection(matchers, new TimeRange(timeNs, timeNs)) { AsWritten = true, ReadPoint = point, Notes = context.Notes };
                using ISeriesCursor cursor = source.Select(selection, context.Stop);
                while (cursor.MoveNext())
                {
                    if (cursor.Labels.SequenceEqual(series.Canonical))
                    {
                        return read(cursor);
                    }
                }

                return default;
            }
        }
    }

    private static LabelSet Join(LabelSet tags, StoredField field) => LabelSet.Of([.. tags.Concat(field.Labels).Select(label => (label.Name, label.Value))]);
}
