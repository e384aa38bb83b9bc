using System.Runtime.InteropServices;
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

/// <summary>Turns the float samples of a field into values of its type. NaN, which includes staleness markers, is null. Notes what it skips.</summary>
/// <param name="exactAt">Returns the exact copy of a wide integer, or null.</param>
/// <param name="memory">Owns the buffers.</param>
/// <param name="context">The statement's context.</param>
internal sealed class NumberReader(Func<SourceSeries, StoredField, long, FieldValue> exactAt, BatchMemory memory, StatementContext context)
    : StoredReader(context)
{
    private readonly ColumnBuffer _values = new(memory);
    private IColumnReader _runs = null!;
    private ISeriesCursor? _unchecked; // until its histograms are looked for, which a remote cursor has after the floats
    private bool _hasNotedNaN;
    private long[] _timesNs = [];
    private (ulong Id, int Count) _timeColumn; // identifies the contents of _timesNs
    private bool _hasFloats; // of the current run, in _values
    private bool? _hasNext; // set if _runs has moved ahead

    /// <summary>True if the selection has only the first or last samples of each series.</summary>
    public bool ReadsEnds { private get; init; }

    public override bool HasNoNulls => PlainTypeOf(_runs.Current) != FieldType.None;

    private FieldType Wanted => Field.Request.Type;

    public override void Open(SourceSeries series, StoredField field, ISeriesCursor cursor)
    {
        base.Open(series, field, cursor);
        (_runs, _hasNext, _unchecked, _hasNotedNaN) = (cursor.Columns, null, field.IsMetric ? cursor : null, false);
    }

    public override ColumnRun? DescribeNext() => Times.IsEmpty && (_hasNext ??= _runs.MoveNext()) ? _runs.Current : null;

    public override void SkipNext()
    {
        CountRun(_runs.Current.Count);
        _hasNext = null;
    }

    protected override ReadOnlyMemory<long> NextRun(long fromNs)
    {
        while (_hasNext ?? _runs.MoveNext())
        {
            _hasNext = null;
            ref readonly ColumnRun run = ref _runs.Current;
            CountRun(run.Count);
            if (run.MaxTimeNs < fromNs || IsExcluded(run) || Shortcut?.Invoke(Series, Field.Column, run, PlainTypeOf(run)) == true)
            {
                continue;
            }

            bool hasTimes = run.TimestampColumnId != 0 && _timeColumn == (run.TimestampColumnId, run.Count);
            (_timeColumn, _hasFloats) = ((run.TimestampColumnId, run.Count), false);
            if (!hasTimes && !_runs.TryReadTimestamps(memory.Reserve(ref _timesNs, run.Count)))
            {
                ReadFloats(hasTimes: false);
            }

            return _timesNs.AsMemory(0, run.Count);
        }

        NoteHistograms();
        return default;
    }

    protected override ColumnVector DecodeRun()
    {
        if (!_hasFloats)
        {
            ReadFloats(hasTimes: true);
        }

        Span<long> bits = _values.Bits;
        if (Field.BooleanPeriods is not null || Field.Request.IsWideOnly || !TryConvertAll(bits))
        {
            for (int i = 0; i < bits.Length; i++)
            {
                _values.Set(i, ValueOf(_timesNs[i], BitConverter.Int64BitsToDouble(bits[i])));
            }
        }

        return _values.Values;
    }

    private static bool Fits(double number, FieldType type) => type switch
    {
        FieldType.Bool => number is 0 or 1,
        FieldType.Signed64 => double.IsInteger(number) && number is >= long.MinValue and <= long.MaxValue,
        FieldType.Unsigned64 => double.IsInteger(number) && number is >= 0 and <= ulong.MaxValue,
        _ => true,
    };

    private void NoteNaN(double number)
    {
        if (!_hasNotedNaN && !StalenessMarker.Is(number))
        {
            _hasNotedNaN = true;
            Context.Notes.NoteOmitted($"the NaN samples of {Field.Entry.MetricName}, which PromQL reads");
        }
    }

    // Storage skips the blocks beyond the ends of a series, and searching them all would slow each read of the latest rows of lines.
    private void NoteHistograms()
    {
        bool isOfLines = ReadsEnds && Field.IsInCatalog && SampleCount > 0;
        if (!isOfLines && _unchecked is { MayHaveHistograms: true } cursor && cursor.Histograms.MoveNext())
        {
            Context.Notes.NoteOmitted($"the native histograms of {Field.Entry.MetricName}, which PromQL reads");
        }

        _unchecked = null;
    }

    private bool IsExcluded(in ColumnRun run) => Field.Needed is { } needed && run.Statistics is { } known && !needed.Overlaps(known.Min, known.Max);

    private FieldType PlainTypeOf(in ColumnRun run) =>
        run.Statistics is { Min: > -OpaqueValue.WideInteger, Max: < OpaqueValue.WideInteger }
        && (Wanted == FieldType.Float64 || (Wanted == FieldType.Signed64 && run.AreSmallIntegers)) ? Wanted : FieldType.None;

    private void ReadFloats(bool hasTimes)
    {
        _runs.Read(_timesNs, MemoryMarshal.Cast<long, double>(_values.Reset(_timeColumn.Count, Wanted)), hasTimes);
        _hasFloats = true;
    }

    private bool TryConvertAll(Span<long> bits)
    {
        ref readonly ColumnRun run = ref _runs.Current;
        switch (Wanted)
        {
            case FieldType.Float64:
                return run.AreSmallIntegers || PlainTypeOf(run) == Wanted
                    || Vectorized.AreWithin(bits, Field.Request.IsInferred ? OpaqueValue.WideInteger - 1 : double.PositiveInfinity);
            case FieldType.Signed64 when run.AreSmallIntegers:
                Vectorized.ToIntegers(bits);
                return true;
            default:
                return Vectorized.TryToIntegers(bits, Wanted == FieldType.Signed64 ? double.MinValue : 0, Wanted == FieldType.Bool ? 1 : double.MaxValue);
        }
    }

    private FieldValue ValueOf(long timeNs, double number)
    {
        if (double.IsNaN(number))
        {
            NoteNaN(number);
            return default;
        }

        if (Field.Request.IsWideOnly)
        {
            return ExactCopyOf(timeNs, number) is var wide && wide.Type == Wanted ? wide : default;
        }

        if (Field.BooleanPeriods is { } periods && !IsAmongBooleans(periods, timeNs, number))
        {
            return default;
        }

        if (Field.Request.IsStrict && !Fits(number, Wanted))
        {
            Context.Notes.Warn($"the field {Field.Entry.Name} is read as {Wanted.Keyword}, so its values of other types are left out");
            return default;
        }

        // A value that does not fit the catalog's type was stored before the catalog knew the field.
        if ((Wanted == FieldType.Float64 && !Field.Request.IsInferred) || !Fits(number, Field.StoredType))
        {
            return FieldValue.From(number);
        }

        if (ExactCopyOf(timeNs, number) is { IsNumber: true } exact)
        {
            return Wanted == FieldType.Float64 ? exact : FieldTypes.Cast(exact, Wanted);
        }

        return Wanted == FieldType.Bool ? FieldValue.From(number != 0) : FieldTypes.Cast(FieldValue.From(number), Wanted);
    }

    // An exact copy that does not round to the float is outdated.
    private FieldValue ExactCopyOf(long timeNs, double number) =>
        Math.Abs(number) >= OpaqueValue.WideInteger && exactAt(Series, Field, timeNs) is { IsNumber: true } copy && copy.AsDouble() == number ? copy : default;

    private bool IsAmongBooleans(TimeRange[] periods, long timeNs, double number) =>
        (Field.Request.IsInferred || Fits(number, FieldType.Bool)) && Array.Exists(periods, period => period.Contains(timeNs));
}
