using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Fields;

/// <summary>Decides the value of a wide integer whose float was read without a matching exact copy. Not thread-safe.</summary>
/// <remarks>
/// It reads them again, since an overwrite can show in one while the read point hides another. What it finds for a field is assumed for its later values,
/// so that they are not all read twice.
/// </remarks>
/// <param name="identify">Returns the tags and the time of a row.</param>
/// <param name="context">Is notified of what is rounded or left out.</param>
internal sealed class UnmatchedIntegers(Func<int, (LabelSet Tags, long TimeNs)> identify, StatementContext context)
{
    private static readonly FieldValue? LeftOut = default(FieldValue);

    private StoredField? _withoutCopies;
    private StoredField? _withOverwrittenCopies;
    private StoredField? _withUnreadableCopies;

    /// <summary>Returns its old or its present value, or none if it is deleted or left out; null if the float is all that was stored.</summary>
    /// <param name="field">Its field.</param>
    /// <param name="row">Its row.</param>
    /// <param name="number">The float that was read.</param>
    /// <param name="hasString">True if a string was read in the place of its copy.</param>
    public FieldValue? Resolve(StoredField field, int row, double number, bool hasString)
    {
        if (ReferenceEquals(_withUnreadableCopies, field) || (hasString && ReferenceEquals(_withOverwrittenCopies, field)))
        {
            return LeftOut;
        }

        bool mayBeUnreadable = context.Store.WritesCopies && context.Notes.Warnings.Count > 0;
        if (ReferenceEquals(_withoutCopies, field) && !hasString && !mayBeUnreadable)
        {
            return null;
        }

        (LabelSet tags, long timeNs) = identify(row);
        return Reread(field, tags, timeNs, number);
    }

    private static LabelSet Join(LabelSet tags, StoredField field) => LabelSet.Of([.. tags.Concat(field.Labels).Select(label => (label.Name, label.Value))]);

    private FieldValue? Reread(StoredField field, LabelSet tags, long timeNs, double number)
    {
        for ((double?, FieldValue, FieldValue)? before = null; ;)
        {
            (double? current, FieldValue[] copies, bool isComplete) = ReadAll(field, tags, timeNs);
            if (Array.Find(copies, copy => copy.RoundsTo(number) || copy.RoundsTo(current)) is { IsNumber: true } exact)
            {
                return exact;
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

            if (before == (current, copies[0], copies[1])) // shard groups have no common read point
            {
                return copies[0].Type == FieldType.Text ? OmitOverwritten(field) : KeepFloat(field);
            }

            before = (current, copies[0], copies[1]);
        }
    }

    private FieldValue? OmitOverwritten(StoredField field)
    {
        _withOverwrittenCopies = field;
        context.Notes.NoteOmitted($"integers of 2^53 or more in {field.Entry.Name} that a string has overwritten; their nearest floats remain");
        return LeftOut;
    }

    private FieldValue? KeepFloat(StoredField field)
    {
        _withoutCopies = field;
        context.Notes.Advise(
            $"integers of 2^53 or more in {field.Entry.Name} may be rounded: a float has overwritten them, StoreStrings was off, "
            + "or their exact copies were lost");
        return null;
    }

    private FieldValue? LeaveOut(string problem)
    {
        context.Notes.Warn(context.ToleratesCorruption ? $"some values are left out: {problem}" : throw new StatementException(problem));
        return LeftOut;
    }

    private (double? Number, FieldValue[] Copies, bool IsComplete) ReadAll(StoredField field, LabelSet tags, long timeNs)
    {
        var notes = new ReadingNotes
        {
            AllowsPartial = context.Notes.AllowsPartial,
            OnCorruption = context.Notes.OnCorruption,
            IsTierUnavailable = context.Notes.IsTierUnavailable,
        };
        using IReadPoint? present = context.Store.Series.TakeReadPoint(); // waits for the writes that have begun
        IReadPoint? point = context.Snapshot?.Point is { PrecedesDeletion: true } own ? own : present; // the row's other fields are from before that deletion
        var any = new SeriesSelection([], TimeRange.All) { AsWritten = true, ReadPoint = point, Notes = notes };
        (LabelSet, long) at = (Join(tags, field), timeNs);
        double? number = SamplesAt.Floats(context.Store.Series, [at], any, context.Stop).TryGetValue(at, out FieldValue found) ? found.AsDouble() : null;
        FieldValue[] copies =
        [
            SamplesAt.Values(context.Store.TypedSeries, [(Join(tags, field with { IsTyped = true }), timeNs)], any, context.Stop).Values.FirstOrDefault(),
            SamplesAt.Values(context.Store.TypedSeries, [at], any with { Matchers = [ColocatedCopies.Only] }, context.Stop).Values.FirstOrDefault(),
        ];
        notes.Warnings.ToList().ForEach(context.Notes.Warn);
        return (number, copies, notes.Warnings.Count == 0);
    }
}
