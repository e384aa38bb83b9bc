using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Fields;

/// <summary>Turns stored floats into values of a field's type. NaN, which includes staleness markers, is null. Not thread-safe.</summary>
/// <param name="exactAt">Returns the exact copy of the wide integer in a row, given its float; or else what is in its place.</param>
/// <param name="identify">Returns the tags and the time of a row.</param>
/// <param name="context">Is notified of what is left out.</param>
internal sealed class NumberConverter(Func<int, double, FieldValue> exactAt, Func<int, (LabelSet Tags, long TimeNs)> identify, StatementContext context)
{
    private readonly UnmatchedIntegers _unmatched = new(identify, context);
    private StoredField? _notedNaN;

    /// <summary>Converts a column in place.</summary>
    /// <param name="field">The field.</param>
    /// <param name="values">The bits of the floats, with the wanted type.</param>
    /// <param name="timesNs">The time of each row. Needed only if the field has periods of Booleans or of integers.</param>
    /// <param name="areSmallIntegers">See <see cref="ColumnRun.AreSmallIntegers"/>.</param>
    /// <param name="isPlain">True if statistics show that no float is NaN or a wide integer.</param>
    /// <param name="isPresent">The rows that have a value; empty if all do. The others are left as they are.</param>
    public void Convert(
        StoredField field, ColumnBuffer values, ReadOnlySpan<long> timesNs, bool areSmallIntegers, bool isPlain, ReadOnlySpan<bool> isPresent = default)
    {
        Span<long> bits = values.Bits;
        if (field.Request.IsStaleness)
        {
            ConvertStaleness(values);
            return;
        }

        if (field.BooleanPeriods is null && !field.Request.IsWideOnly && TryConvertAll(field.Request, bits, areSmallIntegers, isPlain))
        {
            return;
        }

        for (int row = 0; row < bits.Length; row++)
        {
            if (isPresent.IsEmpty || isPresent[row])
            {
                values.Set(row, ValueOf(field, row, BitConverter.Int64BitsToDouble(bits[row]), timesNs));
            }
        }
    }

    // Any other NaN stays what it is for the field itself: no row.
    private static void ConvertStaleness(ColumnBuffer values)
    {
        Span<long> bits = values.Bits;
        for (int row = 0; row < bits.Length; row++)
        {
            double number = BitConverter.Int64BitsToDouble(bits[row]);
            bits[row] = 0;
            if (double.IsNaN(number))
            {
                values.Set(row, StalenessMarker.Is(number) ? FieldValue.From(1.0) : default);
            }
        }
    }

    private static bool TryConvertAll(ScanField wanted, Span<long> bits, bool areSmallIntegers, bool isPlain)
    {
        switch (wanted.Type)
        {
            case FieldType.Float64:
                double limit = wanted.IsInferred || wanted.RefusesWide ? OpaqueValue.WideInteger - 1 : double.PositiveInfinity;
                return areSmallIntegers || isPlain || Vectorized.AreWithin(bits, limit);
            case FieldType.Signed64 when areSmallIntegers:
                Vectorized.ToIntegers(bits);
                return true;
            default:
                return Vectorized.TryToIntegers(
                    bits, wanted.Type == FieldType.Signed64 ? double.MinValue : 0, wanted.Type == FieldType.Bool ? 1 : double.MaxValue);
        }
    }

    private static bool IsAmongBooleans(StoredField field, long timeNs, double number) =>
        (field.Request.IsInferred || FieldType.Bool.Holds(number)) && IsInAny(field.BooleanPeriods!, timeNs);

    private static bool IsInAny(TimeRange[] periods, long timeNs) => Array.Exists(periods, period => period.Contains(timeNs));

    private FieldValue ValueOf(StoredField field, int row, double number, ReadOnlySpan<long> timesNs)
    {
        FieldType wanted = field.Request.Type;
        if (double.IsNaN(number))
        {
            NoteNaN(field, number);
            return default;
        }

        if (field.Request.IsWideOnly)
        {
            return IntegerOf(field, row, number, timesNs) switch
            {
                { IsNull: true } => FieldTypes.Cast(FieldValue.From(ScanField.OmittedWide), wanted),
                { } wide when wide.Type == wanted => wide,
                _ => default,
            };
        }

        if (field.BooleanPeriods is not null && !IsAmongBooleans(field, timesNs[row], number))
        {
            return default;
        }

        if (field.Request.IsStrict && !wanted.Holds(number))
        {
            string problem = $"the field {field.Entry.Name} is read as {wanted.Keyword}, which cannot hold some of its values: read them with PromQL";
            context.Notes.Warn(context.Notes.AllowsPartial ? problem : throw new StatementException(problem));
            return default;
        }

        if (field.Request.RefusesWide && IntegerOf(field, row, number, timesNs) is { Type.IsInteger: true })
        {
            string name = field.Entry.Name;
            throw new StatementException(
                $"the field {name} has several types of numbers and is read as float, which would round its integers of 2^53 or more: " +
                $"where its table is read, use \"{name}\"::text for the exact values, or \"{name}\"::double to round them");
        }

        // A value that does not fit the catalog's type was stored before the catalog knew the field.
        if ((wanted == FieldType.Float64 && !field.Request.IsInferred) || !field.StoredType.Holds(number))
        {
            return FieldValue.From(number);
        }

        if (IntegerOf(field, row, number, timesNs) is { } exact)
        {
            return wanted == FieldType.Float64 ? exact : FieldTypes.Cast(exact, wanted);
        }

        return wanted == FieldType.Bool ? FieldValue.From(number != 0) : FieldTypes.Cast(FieldValue.From(number), wanted);
    }

    private void NoteNaN(StoredField field, double number)
    {
        if (!ReferenceEquals(_notedNaN, field) && !StalenessMarker.Is(number))
        {
            _notedNaN = field;
            context.Notes.NoteOmitted($"the NaN samples of {field.Entry.MetricName}, which PromQL reads");
        }
    }

    // Returns the wide integer that a float stands for, or no value if that is left out; null if the float is the value.
    private FieldValue? IntegerOf(StoredField field, int row, double number, ReadOnlySpan<long> timesNs)
    {
        if (Math.Abs(number) < OpaqueValue.WideInteger)
        {
            return null;
        }

        FieldValue copy = exactAt(row, number);
        if (copy.RoundsTo(number))
        {
            return copy;
        }

        bool hasString = copy.Type == FieldType.Text;
        bool expectsCopy = hasString && field.IntegerPeriods is { } periods
            ? IsInAny(periods, timesNs[row])
            : field.StoredType.IsInteger && !field.Request.IsWideOnly;
        return expectsCopy ? _unmatched.Resolve(field, row, number, hasString) : null;
    }
}
