using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Fields;

/// <summary>Turns the float samples of a field into values of its type. NaN, which includes staleness markers, is null. Notes what it skips.</summary>
/// <param name="exactAt">Returns the exact copy of a wide integer, given its time and its float; or else what is in its place.</param>
/// <param name="memory">Owns the buffers.</param>
/// <param name="context">The statement's context.</param>
internal sealed class NumberReader(Func<SourceSeries, StoredField, long, double, FieldValue> exactAt, BatchMemory memory, StatementContext context)
    : StoredReader(context)
{
    private readonly ColumnBuffer _values = new(memory);
    private NumberConverter? _converter;
    private IColumnReader _runs = null!;
    private ISeriesCursor? _unchecked; // until its histograms are looked for, which a remote cursor has after the floats
    private long[] _timesNs = [];
    private (ulong Id, int Count) _timeColumn; // identifies the contents of _timesNs
    private bool _hasFloats; // of the current run, in _values
    private bool? _hasNext; // set if _runs has moved ahead

    /// <summary>True if the selection has only the first or last samples of each series.</summary>
    public bool ReadsEnds { private get; init; }

    public override bool HasNoNulls => PlainTypeOf(_runs.Current) != FieldType.None;

    public override (ulong Id, int Count)? DenseTimes => _timeColumn.Id != 0 && !Times.IsEmpty && HasNoNulls ? _timeColumn : null;

    private FieldType Wanted => Field.Request.Type;

    public override void Open(SourceSeries series, StoredField field, ISeriesCursor cursor)
    {
        base.Open(series, field, cursor);
        (_runs, _hasNext, _unchecked) = (cursor.Columns, null, field.IsMetric ? cursor : null);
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

        ref readonly ColumnRun run = ref _runs.Current;
        _converter ??= new NumberConverter((row, number) => exactAt(Series, Field, _timesNs[row], number), row => (Series.Labels, _timesNs[row]), Context);
        _converter.Convert(Field, _values, _timesNs, run.AreSmallIntegers, isPlain: PlainTypeOf(run) == Wanted);

        return _values.Values;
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

    // A reader of the ends counts samples, so it must get those that are no staleness markers too.
    private bool IsExcluded(in ColumnRun run) => Field.Request.IsStaleness
        ? !ReadsEnds && PlainTypeOf(run) != FieldType.None
        : Field.Needed is { } needed && run.Statistics is { } known && !needed.Overlaps(known.Min, known.Max);

    private FieldType PlainTypeOf(in ColumnRun run) =>
        run.Statistics is { Min: > -OpaqueValue.WideInteger, Max: < OpaqueValue.WideInteger }
        && (Wanted == FieldType.Float64 || (Wanted == FieldType.Signed64 && run.AreSmallIntegers)) ? Wanted : FieldType.None;

    private void ReadFloats(bool hasTimes)
    {
        _runs.Read(_timesNs, MemoryMarshal.Cast<long, double>(_values.Reset(_timeColumn.Count, Wanted)), hasTimes);
        _hasFloats = true;
    }
}
