using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Tables.Fields;

/// <summary>Decides the value of a wide integer whose float was read without a matching exact copy. Not thread-safe.</summary>
/// <remarks>
/// It reads both again, since an overwrite can show in one while the read point hides the other. What it finds for a field is assumed for its later values,
/// so that they are not all read twice.
/// </remarks>
/// <param name="identify">Returns the tags and the time of a row.</param>
/// <param name="context">Is notified of what is rounded or left out.</param>
internal sealed class UnmatchedIntegers(Func<int, (LabelSet Tags, long TimeNs)> identify, StatementContext context)
{
    private const int MaxPauses = 100;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private static readonly FieldValue? LeftOut = default(FieldValue);

    private StoredField? _withoutCopies;
    private StoredField? _withUnreadableCopies;
    private StoredField? _overwrittenInPart;

    /// <summary>Returns its old or its present value, or none if it is deleted or left out; null if the float is all that was stored.</summary>
    /// <param name="field">Its field.</param>
    /// <param name="row">Its row.</param>
    /// <param name="number">The float that was read.</param>
    /// <param name="hasCopy">True if a copy was read that does not match.</param>
    public FieldValue? Resolve(StoredField field, int row, double number, bool hasCopy)
    {
        bool mayBeInPart = hasCopy && context.Store.WritesCopiesFirst;
        if (ReferenceEquals(_withUnreadableCopies, field) || (mayBeInPart && ReferenceEquals(_overwrittenInPart, field)))
        {
            return LeftOut;
        }

        bool mayBeUnreadable = context.Store.WritesCopies && context.Notes.Warnings.Count > 0;
        if (ReferenceEquals(_withoutCopies, field) && !mayBeInPart && !mayBeUnreadable)
        {
            return null;
        }

        (LabelSet tags, long timeNs) = identify(row);
        return Reread(field, tags, timeNs, number);
    }

    private static LabelSet Join(LabelSet tags, StoredField field) => LabelSet.Of([.. tags.Concat(field.Labels).Select(label => (label.Name, label.Value))]);

    private FieldValue? Reread(StoredField field, LabelSet tags, long timeNs, double number)
    {
        (double?, FieldValue)? before = null;
        for (int pauses = 0; ; pauses++)
        {
            (double? current, FieldValue copy, bool isComplete) = ReadBoth(field, tags, timeNs);
            if (copy.IsNumber && (copy.AsDouble() == number || copy.AsDouble() == current))
            {
                return copy;
            }

            if (current is not { } value || !(Math.Abs(value) >= OpaqueValue.WideInteger))
            {
                return current is { } small && !double.IsNaN(small) ? FieldValue.From(small) : LeftOut;
            }

            if (!isComplete && context.Store.WritesCopies)
            {
                _withUnreadableCopies = field;
                return LeaveOut($"the exact copies of integers of 2^53 or more in {field.Entry.Name} cannot be read");
            }

            if (before != (current, copy))
            {
                (before, pauses) = ((current, copy), 0);
            }
            else if (!copy.IsNumber || !context.Store.WritesCopiesFirst)
            {
                _withoutCopies = field;
                context.Notes.Advise($"integers of 2^53 or more in {field.Entry.Name} may be rounded: their write was interrupted, or StoreStrings was off");
                return null;
            }
            else if (pauses < MaxPauses)
            {
                context.Stop.WaitHandle.WaitOne(Pause); // shard groups have no common read point that would wait for the float
            }
            else
            {
                _overwrittenInPart = field;
                return LeaveOut(
                    $"an overwrite of integers of 2^53 or more in {field.Entry.Name} is incomplete, first for {tags} at {timeNs} ns; write them again");
            }
        }
    }

    private FieldValue? LeaveOut(string problem)
    {
        context.Notes.Warn(context.ToleratesCorruption ? $"some values are left out: {problem}" : throw new StatementException(problem));
        return LeftOut;
    }

    private (double? Number, FieldValue Copy, bool IsComplete) ReadBoth(StoredField field, LabelSet tags, long timeNs)
    {
        var notes = new ReadingNotes { AllowsPartial = context.Notes.AllowsPartial, IsTierUnavailable = context.Notes.IsTierUnavailable };
        using IReadPoint? point = context.Store.Series.TakeReadPoint(); // waits for the writes that have begun
        double? number = Read(
            context.Store.Series, Join(tags, field), cursor => cursor.Columns.ReadSamples().Select(one => (double?)one.Value).FirstOrDefault());
        FieldValue copy = Read(
            context.Store.TypedSeries,
            Join(tags, field with { IsTyped = true }),
            cursor => cursor.Histograms is var all && all.MoveNext() ? OpaqueValue.Decode(all.Encoded) : default);
        notes.Warnings.ToList().ForEach(context.Notes.Warn);
        return (number, copy, notes.Warnings.Count == 0);

        T? Read<T>(ISeriesSource source, LabelSet series, Func<ISeriesCursor, T> read)
        {
            LabelMatcher[] matchers = [.. series.Select(label => new LabelMatcher(MatchType.Equal, label.Name, label.Value))];
            var selection = new SeriesSelection(matchers, new TimeRange(timeNs, timeNs)) { AsWritten = true, ReadPoint = point, Notes = notes };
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
